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
record MonMgrCapGrant(
        GrantTargetKind scope,
        String name,
        Map<String, ArgumentConstraint> arguments,
        RwxPermissions permissions,
        @Nullable NetworkRestriction network,
        String fileSystem) {
    /** The commands or services that a grant applies to. Only the manager has modules. */
    enum GrantTargetKind {
        EVERYTHING,
        SERVICE,
        MODULE,
        COMMAND,
        PROFILE;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static MonMgrCapGrant everything(String letters) {
        return new MonMgrCapGrant(GrantTargetKind.EVERYTHING, "", Map.of(), RwxPermissions.of(letters), null, "");
    }

    static MonMgrCapGrant service(String name, String letters) {
        return new MonMgrCapGrant(GrantTargetKind.SERVICE, name, Map.of(), RwxPermissions.of(letters), null, "");
    }

    static MonMgrCapGrant module(String name, Map<String, ArgumentConstraint> arguments, String letters) {
        return new MonMgrCapGrant(GrantTargetKind.MODULE, name, arguments, RwxPermissions.of(letters), null, "");
    }

    static MonMgrCapGrant command(String prefix) {
        return command(prefix, Map.of());
    }

    static MonMgrCapGrant command(String prefix, Map<String, ArgumentConstraint> arguments) {
        return new MonMgrCapGrant(GrantTargetKind.COMMAND, prefix, arguments, RwxPermissions.NONE, null, "");
    }

    /**
     * Parses the grants of a caps string.
     *
     * @throws CapsSyntaxException if the text is invalid
     */
    static List<MonMgrCapGrant> parseAll(GrantParser.Dialect dialect, String text) {
        boolean mgr = dialect == GrantParser.Dialect.MGR;
        List<GrantParser.GrantSyntax<MonMgrCapGrant>> forms = List.of(
                in -> readPlain(in, mgr),
                in -> readProfile(in, mgr),
                in -> readNamed(in, GrantTargetKind.SERVICE, mgr),
                in -> mgr ? readNamed(in, GrantTargetKind.MODULE, mgr) : null,
                in -> readNamed(in, GrantTargetKind.COMMAND, mgr));
        return GrantParser.parse(dialect, text, forms);
    }

    private static @Nullable MonMgrCapGrant readPlain(CapsScanner in, boolean mgr) {
        RwxPermissions permissions = in.literal("allow") && in.spaces() ? RwxPermissions.read(in) : null;
        if (permissions == null) {
            return null;
        }
        NetworkRestriction network = NetworkRestriction.read(in);
        String fileSystem = mgr ? null : in.valueAfter(() -> in.introduces("fsname"), in::nameOfFileSystem);
        return new MonMgrCapGrant(
                GrantTargetKind.EVERYTHING, "", Map.of(), permissions, network, fileSystem == null ? "" : fileSystem);
    }

    private static @Nullable MonMgrCapGrant readProfile(CapsScanner in, boolean mgr) {
        in.all(() -> in.literal("allow"), in::spaces);
        String name = in.literal("profile") && in.equalsOrSpaces() ? in.string() : null;
        if (name == null) {
            return null;
        }
        Map<String, ArgumentConstraint> arguments = mgr ? ArgumentConstraint.readAll(in, true) : Map.of();
        return new MonMgrCapGrant(
                GrantTargetKind.PROFILE, name, arguments, RwxPermissions.NONE, NetworkRestriction.read(in), "");
    }

    private static @Nullable MonMgrCapGrant readNamed(CapsScanner in, GrantTargetKind scope, boolean mgr) {
        String name = in.literal("allow") && in.introduces(scope.word()) ? in.string() : null;
        if (name == null) {
            return null;
        }
        Map<String, ArgumentConstraint> arguments =
                scope == GrantTargetKind.SERVICE ? Map.of() : ArgumentConstraint.with(in, mgr);
        RwxPermissions permissions =
                scope == GrantTargetKind.COMMAND ? RwxPermissions.NONE : in.spaces() ? RwxPermissions.read(in) : null;
        return permissions == null
                ? null
                : new MonMgrCapGrant(scope, name, arguments, permissions, NetworkRestriction.read(in), "");
    }

    boolean isEverything() {
        return scope == GrantTargetKind.EVERYTHING && permissions.any() && fileSystem.isEmpty();
    }

    /**
     * Returns whether the grants that match a request together provide the required permissions, given as letters of
     * {@code rwx}.
     */
    static boolean allow(List<MonMgrCapGrant> grants, String letters, Predicate<MonMgrCapGrant> applies) {
        RwxPermissions wanted = RwxPermissions.of(letters);
        RwxPermissions granted = RwxPermissions.NONE;
        for (MonMgrCapGrant grant : grants) {
            if (grant.isEverything()) {
                return true;
            }
            if (applies.test(grant)) {
                granted = granted.with(grant.scope == GrantTargetKind.COMMAND ? RwxPermissions.ALL : grant.permissions);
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
        return "allow"
                + (scope == GrantTargetKind.EVERYTHING ? "" : " " + scope.word() + " " + GrantParser.quoted(name))
                + (arguments.isEmpty() || scope == GrantTargetKind.PROFILE ? "" : " with")
                + ArgumentConstraint.print(arguments)
                + (permissions.equals(RwxPermissions.NONE) ? "" : " " + permissions)
                + NetworkRestriction.print(network);
    }
}
