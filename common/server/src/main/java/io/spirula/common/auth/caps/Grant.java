package io.spirula.common.auth.caps;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One grant of a capability at the monitors or the manager. Ceph: MonCapGrant, MgrCapGrant.
 *
 * @param name the name of the service, module, command or profile
 * @param arguments the conditions on the arguments of the command or of the module's commands
 * @param fileSystem the only file system that the client may see, or empty
 */
record Grant(
        Scope scope,
        String name,
        Map<String, ArgumentRule> arguments,
        Permissions permissions,
        @Nullable Network network,
        String fileSystem) {
    /** The commands or services that a grant applies to. Only the manager has modules. */
    enum Scope {
        EVERYTHING,
        SERVICE,
        MODULE,
        COMMAND,
        PROFILE;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Grant everything(String letters) {
        return new Grant(Scope.EVERYTHING, "", Map.of(), Permissions.of(letters), null, "");
    }

    static Grant service(String name, String letters) {
        return new Grant(Scope.SERVICE, name, Map.of(), Permissions.of(letters), null, "");
    }

    static Grant module(String name, Map<String, ArgumentRule> arguments, String letters) {
        return new Grant(Scope.MODULE, name, arguments, Permissions.of(letters), null, "");
    }

    static Grant command(String prefix) {
        return command(prefix, Map.of());
    }

    static Grant command(String prefix, Map<String, ArgumentRule> arguments) {
        return new Grant(Scope.COMMAND, prefix, arguments, Permissions.NONE, null, "");
    }

    /**
     * Parses the grants of a caps string.
     *
     * @throws CapsSyntaxException if the text is invalid
     */
    static List<Grant> parseAll(Grants.Dialect dialect, String text) {
        boolean mgr = dialect == Grants.Dialect.MGR;
        List<Grants.Form<Grant>> forms = List.of(
                in -> readPlain(in, mgr),
                in -> readProfile(in, mgr),
                in -> readNamed(in, Scope.SERVICE, mgr),
                in -> mgr ? readNamed(in, Scope.MODULE, mgr) : null,
                in -> readNamed(in, Scope.COMMAND, mgr));
        return Grants.parse(dialect, text, forms);
    }

    private static @Nullable Grant readPlain(CapText in, boolean mgr) {
        Permissions permissions = in.literal("allow") && in.spaces() ? Permissions.read(in) : null;
        if (permissions == null) {
            return null;
        }
        Network network = Network.read(in);
        String fileSystem = mgr ? null : in.valueAfter(() -> in.introduces("fsname"), in::nameOfFileSystem);
        return new Grant(Scope.EVERYTHING, "", Map.of(), permissions, network, fileSystem == null ? "" : fileSystem);
    }

    private static @Nullable Grant readProfile(CapText in, boolean mgr) {
        in.all(() -> in.literal("allow"), in::spaces);
        String name = in.literal("profile") && in.equalsOrSpaces() ? in.string() : null;
        if (name == null) {
            return null;
        }
        Map<String, ArgumentRule> arguments = mgr ? ArgumentRule.readAll(in, true) : Map.of();
        return new Grant(Scope.PROFILE, name, arguments, Permissions.NONE, Network.read(in), "");
    }

    private static @Nullable Grant readNamed(CapText in, Scope scope, boolean mgr) {
        String name = in.literal("allow") && in.introduces(scope.word()) ? in.string() : null;
        if (name == null) {
            return null;
        }
        Map<String, ArgumentRule> arguments = scope == Scope.SERVICE ? Map.of() : ArgumentRule.with(in, mgr);
        Permissions permissions = scope == Scope.COMMAND ? Permissions.NONE : in.spaces() ? Permissions.read(in) : null;
        return permissions == null ? null : new Grant(scope, name, arguments, permissions, Network.read(in), "");
    }

    boolean isEverything() {
        return scope == Scope.EVERYTHING && permissions.any() && fileSystem.isEmpty();
    }

    /**
     * Returns whether the grants that match a request together provide the required permissions, given as letters of
     * {@code rwx}.
     */
    static boolean allow(List<Grant> grants, String letters, Predicate<Grant> applies) {
        Permissions wanted = Permissions.of(letters);
        Permissions granted = Permissions.NONE;
        for (Grant grant : grants) {
            if (grant.isEverything()) {
                return true;
            }
            if (applies.test(grant)) {
                granted = granted.with(grant.scope == Scope.COMMAND ? Permissions.ALL : grant.permissions);
            }
            if (granted.covers(wanted)) {
                return true;
            }
        }
        return false;
    }

    /** Returns this grant as the monitors print it. */
    @Override
    public String toString() {
        return "allow" + (scope == Scope.EVERYTHING ? "" : " " + scope.word() + " " + Grants.quoted(name))
                + (arguments.isEmpty() || scope == Scope.PROFILE ? "" : " with") + ArgumentRule.print(arguments)
                + (permissions.equals(Permissions.NONE) ? "" : " " + permissions) + Network.print(network);
    }
}
