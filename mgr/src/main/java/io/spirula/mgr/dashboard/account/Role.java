package io.spirula.mgr.dashboard.account;

import static io.spirula.common.command.CommandPreconditions.orMissing;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.Json;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A role of a user, with Ceph's name and permissions. Source: dashboard/services/access_control.py. */
public enum Role {
    ADMINISTRATOR(
            "administrator",
            "allows full permissions for all security scopes",
            EnumSet.allOf(SecurityScope.class),
            true),
    READ_ONLY(
            "read-only",
            "allows read permission for all security scope except dashboard settings and config-opt",
            EnumSet.complementOf(EnumSet.of(SecurityScope.DASHBOARD_SETTINGS, SecurityScope.CONFIG_OPT)),
            false);

    private static final List<String> ALL = List.of("create", "delete", "read", "update");

    /**
     * The first words of the commands whose output may contain passwords or keys. Read-only users may not run even the
     * reading ones, because such a secret could make them administrators.
     */
    private static final Set<String> SECRET = Set.of("config", "config-key", "dashboard");

    /** A security scope of Ceph's dashboard: the kind of resource to which a permission applies. */
    public enum SecurityScope {
        HOSTS,
        CONFIG_OPT,
        POOL,
        OSD,
        MONITOR,
        RBD_IMAGE,
        ISCSI,
        RBD_MIRRORING,
        RGW,
        CEPHFS,
        MANAGER,
        LOG,
        GRAFANA,
        PROMETHEUS,
        USER,
        DASHBOARD_SETTINGS,
        NFS_GANESHA;

        @Override
        public String toString() {
            return name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
        }
    }

    private final String title;
    private final String description;
    private final Set<SecurityScope> scopes;
    private final boolean mayChange;

    Role(String title, String description, Set<SecurityScope> scopes, boolean mayChange) {
        this.title = title;
        this.description = description;
        this.scopes = scopes;
        this.mayChange = mayChange;
    }

    /** Returns the role with a name, or null. */
    static @Nullable Role find(String name) {
        for (Role role : values()) {
            if (role.title.equals(name)) {
                return role;
            }
        }
        return null;
    }

    /** Returns whether the role permits reading a security scope, or modifying it if {@code change} is set. */
    public boolean allows(SecurityScope scope, boolean change) {
        return scopes.contains(scope) && (mayChange || !change);
    }

    /** Returns whether the role permits a command of the monitors or the manager. */
    public boolean allows(CommandSpec command) {
        return mayChange
                || command.requiredPermission().equals("r")
                        && !SECRET.contains(command.words().getFirst());
    }

    /** Returns the role's permissions (create, delete, read, update) by security scope. */
    public Map<String, List<String>> permissions() {
        Map<String, List<String>> permissions = new TreeMap<>();
        scopes.forEach(scope -> permissions.put(scope.toString(), mayChange ? ALL : List.of("read")));
        return permissions;
    }

    /** Returns the role as {@code dashboard ac-role-show} prints it. */
    public Json json() {
        return Json.object()
                .put("name", title)
                .put("description", description)
                .put("scopes_permissions", CommandOutputFormats.object(permissions()));
    }

    /**
     * Returns the role with a name.
     *
     * @throws CommandException with ENOENT if there is none
     */
    public static Role named(String name) {
        return orMissing(find(name), "Role '" + CommandInvocation.shown(name) + "' does not exist");
    }

    @Override
    public String toString() {
        return title;
    }
}
