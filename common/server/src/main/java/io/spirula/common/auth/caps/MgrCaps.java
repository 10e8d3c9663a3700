package io.spirula.common.auth.caps;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The capabilities of a client with a known address at the manager. Ceph: MgrCap. */
public final class MgrCaps {
    public static final MgrCaps ALL = of("allow *", null);

    /** The grants that apply to the client's address. Profiles have been replaced by their grants. */
    private final List<MonMgrCapGrant> grants;

    private MgrCaps(List<MonMgrCapGrant> grants) {
        this.grants = grants;
    }

    /**
     * Checks the syntax of a caps string.
     *
     * @throws CapsSyntaxException with Ceph's message if it is invalid
     */
    public static void check(String text) {
        parse(text);
    }

    /**
     * Parses capabilities and returns them in the form that Ceph prints.
     *
     * @throws CapsSyntaxException if they are invalid
     */
    public static String print(String text) {
        return parse(text).stream()
                .map(grant -> grant.toString().replaceFirst("^allow profile", "profile"))
                .collect(Collectors.joining(", "));
    }

    /**
     * Parses capabilities. An invalid text grants nothing.
     *
     * @param from the client's address, or null if it is unknown; grants that are limited to a network then do not
     *     apply
     */
    public static MgrCaps of(String text, @Nullable InetAddress from) {
        try {
            return new MgrCaps(parse(text).stream()
                    .filter(g -> NetworkRestriction.admits(g.network(), from))
                    .flatMap(g -> expanded(g).stream())
                    .toList());
        } catch (CapsSyntaxException e) {
            return new MgrCaps(List.of());
        }
    }

    /**
     * Parses the grants of a caps string.
     *
     * @throws CapsSyntaxException if the text or one of its profiles is invalid
     */
    private static List<MonMgrCapGrant> parse(String text) {
        List<MonMgrCapGrant> grants = MonMgrCapGrant.parseAll(GrantParser.Dialect.MGR, text);
        String wrong = grants.stream()
                .filter(grant -> grant.scope() == MonMgrCapGrant.GrantTargetKind.PROFILE)
                .map(MgrCaps::profileError)
                .collect(Collectors.joining());
        if (!wrong.isEmpty()) {
            throw new CapsSyntaxException("mgr capability parse failed during profile evaluation: " + wrong);
        }
        return grants;
    }

    private static String profileError(MonMgrCapGrant profile) {
        return switch (profile.name()) {
            case "read-only", "read-write", "crash", "osd", "mds", GatewayProfile.NAME -> "";
            case "rbd", "rbd-read-only" ->
                profile.arguments().keySet().stream()
                        .filter(key -> !key.equals("pool") && !key.equals("namespace"))
                        .findFirst()
                        .map(key -> "profile '" + profile.name() + "' does not recognize key '" + key + "'")
                        .orElse("");
            default -> "unrecognized profile '" + profile.name() + "'";
        };
    }

    /** Expands a profile into its grants. Returns a grant that is not a profile unchanged, as a list of one. */
    private static List<MonMgrCapGrant> expanded(MonMgrCapGrant grant) {
        if (grant.scope() != MonMgrCapGrant.GrantTargetKind.PROFILE) {
            return List.of(grant);
        }
        return switch (grant.name()) {
            case "read-only" -> List.of(MonMgrCapGrant.everything("r"));
            case "read-write" -> List.of(MonMgrCapGrant.everything("rw"));
            // A migration to another pool checks the free space first, and a probe asks whether the host may stop.
            case GatewayProfile.NAME ->
                List.of(MonMgrCapGrant.command("osd df"), MonMgrCapGrant.command("orch host ok-to-stop"));
            case "crash" -> List.of(MonMgrCapGrant.command("crash post"));
            case "rbd" -> List.of(MonMgrCapGrant.module("rbd_support", grant.arguments(), "rw"));
            case "rbd-read-only" -> List.of(MonMgrCapGrant.module("rbd_support", grant.arguments(), "r"));
            default -> List.of(); // The profiles osd and mds are valid, but grant nothing.
        };
    }

    public boolean allowsAll() {
        return grants.stream().anyMatch(MonMgrCapGrant::isEverything);
    }

    /**
     * Returns whether a command is permitted.
     *
     * @param module the manager module that implements the command; empty for the manager itself
     * @param arguments the command's arguments as texts
     * @param letters the required permissions, letters of {@code rwx}; several grants together may give them
     */
    public boolean allows(
            String service, String module, String command, Map<String, String> arguments, String letters) {
        return MonMgrCapGrant.allow(grants, letters, grant -> switch (grant.scope()) {
            case EVERYTHING -> true;
            case SERVICE -> grant.name().equals(service);
            // The conditions for rbd_support name pools, which the module derives from the arguments and checks itself.
            case MODULE ->
                grant.name().equals(module)
                        && (!command.isEmpty() && module.equals("rbd_support")
                                || ArgumentConstraint.accept(grant.arguments(), arguments));
            case COMMAND -> grant.name().equals(command) && ArgumentConstraint.accept(grant.arguments(), arguments);
            case PROFILE -> false;
        });
    }
}
