package io.spirula.mgr.dashboard.account;

import static io.spirula.common.command.CommandPreconditions.invalidIf;
import static io.spirula.common.command.CommandPreconditions.orMissing;
import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.env.Clock;
import io.spirula.common.http.GuessableSecrets;
import io.spirula.common.types.Errno;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The commands for users of the management API. Source: dashboard/services/access_control.py. */
public record DashboardUserCommands(DashboardUserStore accounts, Clock clock) {
    private static final int MAX_PASSWORD = 1024;

    public void register(CommandCatalog commands) {
        commands.on("dashboard set-login-credentials", this::setCredentials);
        commands.on("dashboard ac-role-show", DashboardUserCommands::roles);
        commands.on("dashboard ac-user-show", this::show);
        commands.on("dashboard ac-user-create", this::create);
        commands.on("dashboard ac-user-enable", c -> change(account(c).withEnabled(true, clock.steadyNow())));
        commands.on("dashboard ac-user-disable", c -> change(account(c).withEnabled(false, clock.steadyNow())));
        commands.on("dashboard ac-user-delete", this::delete);
        commands.on("dashboard ac-user-set-roles", c -> change(account(c).withRoles(roleNames(c), clock.steadyNow())));
        commands.on("dashboard ac-user-add-roles", c -> {
            List<String> all = new ArrayList<>(account(c).roles());
            all.addAll(roleNames(c));
            return change(account(c).withRoles(all, clock.steadyNow()));
        });
        commands.on("dashboard ac-user-del-roles", this::removeRoles);
        commands.on(
                "dashboard ac-user-set-password",
                c -> change(account(c).withPassword(accounts.hash(password(c)), clock.steadyNow())));
        commands.on("dashboard ac-user-set-password-hash", this::setHash);
        commands.on(
                "dashboard ac-user-set-info", c -> change(account(c).withInfo(c.string("name"), c.string("email"))));
    }

    private DashboardUser account(CommandInvocation call) {
        return orMissing(
                accounts.find(call.string("username")),
                "User '" + CommandInvocation.shown(call.string("username")) + "' does not exist");
    }

    /**
     * Returns a command result with the value as one line of JSON. Like Ceph's dashboard module, ignores the requested
     * output format.
     */
    private static CommandHandlerResult output(Object value) {
        return CommandHandlerResult.output(Json.render(value, "json"));
    }

    private CommandHandlerResult change(DashboardUser account) {
        accounts.put(account);
        return CommandHandlerResult.committed("", Json.render(account.json(), "json"));
    }

    private static String input(CommandInvocation call) {
        String text = call.inputSecret();
        invalidIf(text.isEmpty(), "Please specify the file containing the password/secret with \"-i\" option.");
        return text;
    }

    private static String newPassword(CommandInvocation call) {
        String password = input(call);
        invalidIf(password.length() > MAX_PASSWORD, "a password has at most " + MAX_PASSWORD + " characters");
        GuessableSecrets.refusal(password, false).ifPresent(reason -> {
            throw new CommandException(Errno.EINVAL, "Password is too weak: it " + reason);
        });
        return password;
    }

    private static String password(CommandInvocation call) {
        String password = newPassword(call);
        String user = call.string("username").toLowerCase(Locale.ROOT);
        invalidIf(
                password.toLowerCase(Locale.ROOT).contains(user) && !call.flag("force_password"),
                "Password is too weak: it must not contain the user's name");
        return password;
    }

    private static List<String> roleNames(CommandInvocation call) {
        List<String> names = call.strings("roles");
        names.forEach(Role::named);
        return names;
    }

    private CommandHandlerResult setCredentials(CommandInvocation call) {
        String username = username(call);
        DashboardUser known = accounts.find(username);
        DashboardUser account =
                known == null ? created(call, username, "", List.of(Role.ADMINISTRATOR.toString())) : known;
        accounts.put(account.withPassword(accounts.hash(newPassword(call)), clock.steadyNow()));
        return CommandHandlerResult.committed("Username and password updated");
    }

    private static String username(CommandInvocation call) {
        String username = call.string("username");
        invalidIf(
                username.isBlank() || username.length() > DashboardUser.MAX_NAME || call.hasUnprintableArgument(),
                "a user's name has 1 to " + DashboardUser.MAX_NAME + " characters and no control characters");
        invalidIf(
                username.startsWith(SsoSessions.NAME_PREFIX),
                "names that begin with " + SsoSessions.NAME_PREFIX + " are reserved for single sign-on");
        return username;
    }

    private DashboardUser created(CommandInvocation call, String username, String hash, List<String> roles) {
        return new DashboardUser(
                username,
                hash,
                roles,
                call.find("name"),
                call.find("email"),
                clock.steadyNow().getEpochSecond(),
                !call.has("enabled") || call.flag("enabled"),
                call.has("pwd_expiration_date") ? (Long) call.integer("pwd_expiration_date", 0) : null,
                call.flag("pwd_update_required"));
    }

    private CommandHandlerResult create(CommandInvocation call) {
        String username = username(call);
        String role = call.string("rolename");
        if (!role.isEmpty()) {
            Role.named(role);
        }
        String password = password(call);
        if (accounts.find(username) != null) {
            return CommandHandlerResult.output("User '" + username + "' already exists");
        }
        DashboardUser plain = created(call, username, "", role.isEmpty() ? List.of() : List.of(role));
        invalidIf(
                !plain.isValid(clock.steadyNow()) && plain.enabled(),
                "The password expiration date must not be in the past");
        return change(created(call, username, accounts.hash(password), plain.roles()));
    }

    private CommandHandlerResult delete(CommandInvocation call) {
        String username = account(call).username();
        accounts.remove(username);
        return CommandHandlerResult.committed(
                "", io.spirula.common.encoding.Bytes.of("User '" + username + "' deleted"));
    }

    private CommandHandlerResult removeRoles(CommandInvocation call) {
        DashboardUser account = account(call);
        List<String> rest = new ArrayList<>(account.roles());
        for (String role : roleNames(call)) {
            refuseIf(
                    !rest.remove(role),
                    Errno.ENOENT,
                    "Role '" + role + "' is not associated with user '" + account.username() + "'");
        }
        return change(account.withRoles(rest, clock.steadyNow()));
    }

    private CommandHandlerResult setHash(CommandInvocation call) {
        String hash = input(call);
        invalidIf(!Bcrypt.isHash(hash), "Invalid password hash");
        return change(account(call).withPassword(hash, clock.steadyNow()));
    }

    private CommandHandlerResult show(CommandInvocation call) {
        return output(
                call.string("username").isEmpty()
                        ? List.copyOf(accounts.all().keySet())
                        : account(call).json());
    }

    private static CommandHandlerResult roles(CommandInvocation call) {
        String name = call.string("rolename");
        if (name.isEmpty()) {
            return output(Arrays.stream(Role.values()).map(Role::toString).toList());
        }
        return output(Role.named(name).json());
    }
}
