package io.spirula.common.auth.caps;

import io.spirula.common.types.EntityName;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The capabilities of a client with a known address at the monitors. Ceph: MonCap. */
public final class MonCaps {
    public static final MonCaps ALL = of("allow *", EntityName.client("admin"), null);

    private final String text;
    /** The grants that apply to the client's address. Profiles have been replaced by their grants. */
    private final List<MonMgrCapGrant> grants;

    private MonCaps(String text, List<MonMgrCapGrant> grants) {
        this.text = text;
        this.grants = grants;
    }

    /**
     * Checks the syntax of a caps string.
     *
     * @throws CapsSyntaxException with Ceph's message if it is invalid
     */
    public static void check(String text) {
        MonMgrCapGrant.parseAll(GrantParser.Dialect.MON, text);
    }

    /**
     * Parses capabilities and returns them in the form that Ceph prints.
     *
     * @throws CapsSyntaxException if they are invalid
     */
    public static String print(String text) {
        return MonMgrCapGrant.parseAll(GrantParser.Dialect.MON, text).stream()
                .map(MonMgrCapGrant::toString)
                .collect(Collectors.joining(", "));
    }

    /**
     * Parses capabilities. An invalid text grants nothing.
     *
     * @param from the client's address, or null if it is unknown; grants that are limited to a network then do not
     *     apply
     */
    public static MonCaps of(String text, EntityName holder, @Nullable InetAddress from) {
        try {
            List<MonMgrCapGrant> grants = MonMgrCapGrant.parseAll(GrantParser.Dialect.MON, text).stream()
                    .filter(g -> NetworkRestriction.admits(g.network(), from))
                    .flatMap(g -> MonCapProfiles.expanded(g, holder).stream())
                    .toList();
            return new MonCaps(text, grants);
        } catch (CapsSyntaxException e) {
            return new MonCaps(text, List.of());
        }
    }

    /** Returns the unchanged text that the capabilities were parsed from. */
    public String text() {
        return text;
    }

    /** Returns whether the client may read and change all keys, and so can obtain every right. */
    public boolean managesKeys() {
        return allows("auth", "rwx");
    }

    /** Returns whether the client has {@code profile rgw}. */
    public boolean hasGatewayProfile() {
        return grants.contains(GatewayProfile.REPORT);
    }

    /**
     * Returns whether only {@code profile rgw} permits an {@code osd pool set}, so that the pool must be a gateway's.
     */
    public boolean setsOnlyGatewayPools(Map<String, String> arguments) {
        List<MonMgrCapGrant> others = grants.stream()
                .filter(grant -> !grant.equals(GatewayProfile.PROTECT_POOL))
                .toList();
        return hasGatewayProfile() && !new MonCaps(text, others).allows("osd", "osd pool set", arguments, "rw");
    }

    /**
     * Returns the grants that decide which file systems the client may access: all grants if none has an
     * {@code fsname}, otherwise only the global grants and the grants for {@code fs} or {@code mds}.
     */
    private Stream<MonMgrCapGrant> aboutFileSystems() {
        boolean limited = grants.stream().anyMatch(g -> !g.fileSystem().isEmpty());
        return grants.stream()
                .filter(g -> !limited
                        || g.scope() == MonMgrCapGrant.GrantTargetKind.EVERYTHING
                        || g.name().matches("(fs|mds)( .*)?"));
    }

    /** Returns whether a file system is shown to the client. Ceph: MonCap::allowed_fs_names. */
    public boolean seesFileSystem(String name) {
        return aboutFileSystems()
                .anyMatch(g -> g.fileSystem().isEmpty() || g.fileSystem().equals(name));
    }

    /** Returns whether a permitted command may change a particular file system. Ceph: MonCap::fs_name_capable. */
    public boolean changesFileSystem(String name) {
        return aboutFileSystems()
                .anyMatch(g -> g.scope() == MonMgrCapGrant.GrantTargetKind.COMMAND
                        || g.permissions().write()
                                && (g.fileSystem().isEmpty() || g.fileSystem().equals(name)));
    }

    /**
     * Returns whether access to a service is permitted.
     *
     * @param letters the required permissions, letters of {@code rwx}; several grants together may give them
     */
    public boolean allows(String service, String letters) {
        return allows(service, "", Map.of(), letters);
    }

    /**
     * Returns whether a command is permitted, by a grant for its service or for the command itself.
     *
     * @param arguments the command's arguments as texts
     */
    public boolean allows(String service, String command, Map<String, String> arguments, String letters) {
        return MonMgrCapGrant.allow(grants, letters, grant -> switch (grant.scope()) {
            // Grants for all services do not include config-key, except for "*".
            case EVERYTHING -> !service.equals("config-key");
            case SERVICE -> grant.name().equals(service);
            case COMMAND -> grant.name().equals(command) && ArgumentConstraint.accept(grant.arguments(), arguments);
            case MODULE, PROFILE -> throw new IllegalStateException("a profile within a profile: " + grant.name());
        });
    }

    @Override
    public String toString() {
        return text;
    }
}
