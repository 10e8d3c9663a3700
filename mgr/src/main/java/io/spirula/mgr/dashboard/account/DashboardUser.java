package io.spirula.mgr.dashboard.account;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.Json;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A user of the management API.
 *
 * @param password the hash of the password
 * @param roles the names of the user's roles; a role that Spirula does not know grants no permission
 * @param updatedAt the time of the last change, in seconds since 1970; older tokens are invalid
 * @param expiresAt the time when the password expires, in seconds since 1970, or null
 */
public record DashboardUser(
        String username,
        String password,
        List<String> roles,
        @Nullable String name,
        @Nullable String email,
        long updatedAt,
        boolean enabled,
        @Nullable Long expiresAt,
        boolean mustChangePassword) {
    /** The longest name of a user. */
    public static final int MAX_NAME = 255;

    public DashboardUser {
        roles = List.copyOf(new TreeSet<>(roles));
    }

    static DashboardUser of(JsonNode stored) {
        List<String> roles =
                stored.path("roles").valueStream().map(JsonNode::asText).toList();
        JsonNode expires = stored.path("pwdExpirationDate");
        return new DashboardUser(
                stored.path("username").asText(),
                stored.path("password").asText(""),
                roles,
                stored.path("name").asText(null),
                stored.path("email").asText(null),
                stored.path("lastUpdate").asLong(),
                stored.path("enabled").asBoolean(true),
                expires.isNumber() ? expires.asLong() : null,
                stored.path("pwdUpdateRequired").asBoolean(false));
    }

    /** Returns the account as Ceph stores and prints it. */
    Json json() {
        return Json.object().put("username", username).put("password", password).putAll(withoutHash());
    }

    /** Returns the user as the management API shows it. */
    public Json withoutHash() {
        return Json.object()
                .put("username", username)
                .put("roles", roles)
                .put("name", name)
                .put("email", email)
                .put("lastUpdate", updatedAt)
                .put("enabled", enabled)
                .put("pwdExpirationDate", expiresAt)
                .put("pwdUpdateRequired", mustChangePassword);
    }

    DashboardUser withPassword(String hash, Instant now) {
        return new DashboardUser(username, hash, roles, name, email, now.getEpochSecond(), enabled, null, false);
    }

    DashboardUser withRoles(List<String> newRoles, Instant now) {
        long at = now.getEpochSecond();
        return new DashboardUser(username, password, newRoles, name, email, at, enabled, expiresAt, mustChangePassword);
    }

    DashboardUser withEnabled(boolean on, Instant now) {
        return new DashboardUser(
                username, password, roles, name, email, now.getEpochSecond(), on, expiresAt, mustChangePassword);
    }

    /**
     * Returns a copy of this account for which all tokens issued up to {@code issuedAt} (seconds since 1970) are
     * revoked.
     */
    DashboardUser withoutTokensUpTo(long issuedAt) {
        long at = Math.max(updatedAt, issuedAt + 1);
        return new DashboardUser(username, password, roles, name, email, at, enabled, expiresAt, mustChangePassword);
    }

    DashboardUser withInfo(String newName, String newEmail) {
        String person = newName.isEmpty() ? name : newName;
        String mail = newEmail.isEmpty() ? email : newEmail;
        return new DashboardUser(
                username, password, roles, person, mail, updatedAt, enabled, expiresAt, mustChangePassword);
    }

    /** Returns whether the user may log in: the account is enabled and its password has not expired. */
    public boolean isValid(Instant now) {
        return enabled && (expiresAt == null || expiresAt >= now.getEpochSecond());
    }

    private List<Role> knownRoles() {
        return roles.stream().map(Role::find).filter(Objects::nonNull).toList();
    }

    /** Returns whether the user's roles permit reading a security scope, or modifying it if {@code change} is set. */
    public boolean allows(Role.SecurityScope scope, boolean change) {
        return !mustChangePassword && knownRoles().stream().anyMatch(role -> role.allows(scope, change));
    }

    /** Returns whether the user may run a command of the monitors or the manager. */
    public boolean allows(CommandSpec command) {
        return !mustChangePassword && knownRoles().stream().anyMatch(role -> role.allows(command));
    }

    /** Returns the permissions (create, delete, read, update) of all of the user's roles, by security scope. */
    public Map<String, List<String>> permissions() {
        Map<String, List<String>> all = new TreeMap<>();
        knownRoles()
                .forEach(role -> role.permissions()
                        .forEach((scope, some) -> all.merge(scope, some, (a, b) -> a.size() < b.size() ? b : a)));
        return all;
    }
}
