package io.spirula.mgr.dashboard;

import static io.spirula.common.admin.http.CallEffect.CHANGE;
import static io.spirula.common.admin.http.CallEffect.READ;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.mgr.dashboard.RouteParameter.Type.ARRAY;
import static io.spirula.mgr.dashboard.RouteParameter.Type.BOOLEAN;
import static io.spirula.mgr.dashboard.RouteParameter.Type.INTEGER;
import static io.spirula.mgr.dashboard.RouteParameter.Type.STRING;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.http.ApiError;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.mgr.dashboard.account.DashboardUser;
import io.spirula.mgr.dashboard.account.DashboardUserStore;
import io.spirula.mgr.dashboard.account.Role;
import io.spirula.mgr.dashboard.account.Role.SecurityScope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The REST endpoints for users and roles. Source: dashboard/controllers/user.py and role.py. */
record UserRoutes(HttpToManagerBridge manager, DashboardUserStore accounts) {
    private static final RouteParameter USER = RouteParameter.required("username", STRING, "the user's name");
    private static final RouteParameter ROLES =
            RouteParameter.optional("roles", ARRAY, "the names of at least one role");
    private static final RouteParameter NAME = RouteParameter.optional("name", STRING, "the person's name");
    private static final RouteParameter EMAIL = RouteParameter.optional("email", STRING, "the person's address");
    private static final RouteParameter ENABLED =
            RouteParameter.optional("enabled", BOOLEAN, "whether the user may log in");

    void register(RouteTable routes) {
        String one = "/api/user/{username}";
        RouteTable.Section users = routes.in(SecurityScope.USER);
        users.get(
                READ,
                "/api/user",
                "Lists the users",
                c -> Json.list(manager.read(accounts::all).values(), DashboardUser::withoutHash));
        users.get(READ, one, "Returns one user", c -> user(c.text("username")).withoutHash(), USER);
        users.post(CHANGE, "/api/user", "Creates a user", this::create, USER)
                .required("password", STRING, "the user's password")
                .with(ROLES, NAME, EMAIL, ENABLED)
                .optional("pwdExpirationDate", INTEGER, "the password's end, in seconds since 1970")
                .optional("pwdUpdateRequired", BOOLEAN, "whether the password should be changed");
        users.put(CHANGE, one, "Changes the given properties of a user", this::change, USER)
                .optional("password", STRING, "the user's new password")
                .with(ROLES, NAME, EMAIL, ENABLED);
        users.delete(CHANGE, one, "Deletes a user", this::delete, USER);
        users.get(READ, "/api/role", "Lists the roles", c -> Json.list(List.of(Role.values()), UserRoutes::json));
        users.get(READ, "/api/role/{name}", "Returns one role", c -> role(c.text("name")))
                .required("name", STRING, "the role's name");
    }

    private static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    private DashboardUser user(String name) {
        return orMissing(
                manager.read(accounts::all).get(name), "User '" + CommandInvocation.shown(name) + "' does not exist");
    }

    private static Json role(String name) {
        return json(Role.named(name));
    }

    private static Json json(Role role) {
        return role.json().put("system", true);
    }

    /**
     * Returns the role names in a request's argument {@code roles}.
     *
     * @throws ApiError if a role does not exist
     */
    private List<String> roles(ApiCall call) {
        List<String> roles = texts(call.get("roles"));
        List<String> known = Stream.of(Role.values()).map(Role::toString).toList();
        if (!known.containsAll(roles)) {
            throw new ApiError(400, "role_does_not_exist", "the roles are " + String.join(", ", known));
        }
        return roles;
    }

    private Json create(ApiCall call) {
        String name = call.text("username");
        List<String> roles = roles(call);
        if (manager.read(accounts::all).containsKey(name)) {
            throw new ApiError(400, "username_already_exists", "there is a user '" + name + "' already");
        }
        List<@Nullable Object> arguments = new ArrayList<>();
        Collections.addAll(arguments, "username", name, "name", call.find("name"), "email", call.find("email"));
        if (call.has("pwdExpirationDate")) {
            arguments.addAll(List.of("pwd_expiration_date", call.integer("pwdExpirationDate", 0)));
        }
        arguments.addAll(List.of("enabled", call.get("enabled").asBoolean(true)));
        arguments.addAll(List.of("pwd_update_required", call.flag("pwdUpdateRequired")));
        manager.changeWithInput(call, password(call), "dashboard ac-user-create", arguments.toArray());
        setRoles(call, roles);
        return user(name).withoutHash();
    }

    /**
     * Returns a request's argument {@code password}. Rejects leading or trailing white space, which the command that
     * stores it would strip.
     */
    private static String password(ApiCall call) {
        String password = call.text("password");
        if (!password.equals(password.strip())) {
            throw ApiError.badRequest("a password must not begin or end with white space");
        }
        return password;
    }

    private void setRoles(ApiCall call, List<String> roles) {
        if (!roles.isEmpty()) {
            manager.change(call, "dashboard ac-user-set-roles", "username", call.text("username"), "roles", roles);
        }
    }

    private Json change(ApiCall call) {
        String name = call.text("username");
        DashboardUser before = user(name);
        List<String> roles = roles(call);
        if (call.has("roles") && roles.isEmpty()) {
            throw ApiError.badRequest("'roles' is empty: to lock the user out, set 'enabled' to false");
        }
        if (call.has("enabled") && !call.flag("enabled")) {
            refuseForOwnUser(call, "disable");
        }
        if (!call.text("password").isEmpty()) { // first, because a weak one is refused
            manager.changeWithInput(call, password(call), "dashboard ac-user-set-password", "username", name);
        }
        setRoles(call, roles);
        if (call.has("enabled")) {
            String command = call.flag("enabled") ? "dashboard ac-user-enable" : "dashboard ac-user-disable";
            manager.change(call, command, "username", name);
        }
        if (call.has("name") || call.has("email")) {
            String person = call.get("name").asText(Objects.requireNonNullElse(before.name(), ""));
            String email = call.get("email").asText(Objects.requireNonNullElse(before.email(), ""));
            manager.change(call, "dashboard ac-user-set-info", "username", name, "name", person, "email", email);
        }
        return user(name).withoutHash();
    }

    private Object delete(ApiCall call) {
        refuseForOwnUser(call, "delete");
        manager.change(call, "dashboard ac-user-delete", "username", call.text("username"));
        return "";
    }

    private static void refuseForOwnUser(ApiCall call, String action) {
        if (call.user().username().equals(call.text("username"))) {
            throw new ApiError(400, "cannot_" + action + "_current_user", "users may not " + action + " themselves");
        }
    }
}
