package io.spirula.common.auth.caps;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One grant of a capability at OSDs. Ceph: OSDCapGrant.
 *
 * @param profile the name of a profile, which stands for several grants; empty for a plain grant
 */
record OsdGrant(
        String profile,
        OsdCapMatch match,
        AllowedOps spec,
        @Nullable NetworkRestriction network) {
    /**
     * The permitted operations: {@code permissions}, or calls of one class's methods.
     *
     * @param method empty for every method
     */
    record AllowedOps(OsdPermissions permissions, String className, String method) {
        static final AllowedOps NONE = new AllowedOps(OsdPermissions.NONE, "", "");

        static AllowedOps of(OsdPermissions permissions) {
            return new AllowedOps(permissions, "", "");
        }

        static AllowedOps ofClass(String className, String method) {
            return new AllowedOps(OsdPermissions.NONE, className, method);
        }

        static @Nullable AllowedOps read(CapsScanner in) {
            OsdPermissions permissions = OsdPermissions.parse(in);
            if (permissions != null) {
                return of(permissions);
            }
            String className = in.valueAfter(() -> in.keyword("class") && in.spaces(), in::string);
            if (className == null) {
                return null;
            }
            String method = in.valueAfter(in::spaces, in::string);
            return ofClass(className, method == null ? "" : method);
        }

        boolean namesCall(String calledClass, String calledMethod) {
            return !className.isEmpty()
                    && className.equals(calledClass)
                    && (method.isEmpty() || method.equals(calledMethod));
        }

        @Override
        public String toString() {
            if (!permissions.equals(OsdPermissions.NONE)) {
                return permissions.toString();
            }
            return className.isEmpty()
                    ? ""
                    : "class '" + className + "'" + (method.isEmpty() ? "" : " '" + method + "'");
        }
    }

    /**
     * Parses the grants of a caps string.
     *
     * @throws CapsSyntaxException if the text is invalid
     */
    static List<OsdGrant> parseAll(String text) {
        return GrantParser.parse(
                GrantParser.Dialect.OSD, text, List.of(OsdGrant::specFirst, OsdGrant::matchFirst, OsdGrant::profile));
    }

    private static @Nullable OsdGrant specFirst(CapsScanner in) {
        AllowedOps spec = in.literal("allow") ? AllowedOps.read(in) : null;
        return spec == null ? null : new OsdGrant("", OsdCapMatch.read(in), spec, NetworkRestriction.read(in));
    }

    /** Parses a grant in the old order, in which the objects precede the permissions. */
    private static @Nullable OsdGrant matchFirst(CapsScanner in) {
        OsdCapMatch match = in.literal("allow") ? OsdCapMatch.read(in) : null;
        AllowedOps spec = match == null ? null : AllowedOps.read(in);
        return match == null || spec == null ? null : new OsdGrant("", match, spec, NetworkRestriction.read(in));
    }

    private static @Nullable OsdGrant profile(CapsScanner in) {
        String name = in.literal("profile") && in.equalsOrSpaces() ? in.string() : null;
        if (name == null) {
            return null;
        }
        String pool = OsdCapMatch.readPool(in);
        OsdCapMatch match = new OsdCapMatch(pool, OsdCapMatch.readNamespace(in), null, "");
        return new OsdGrant(name, match, AllowedOps.NONE, NetworkRestriction.read(in));
    }

    /**
     * Expands this profile into its grants, or into none if it is unknown. Returns a grant that is not a profile
     * unchanged. Source: OSDCapGrant::expand_profile.
     */
    List<OsdGrant> expanded() {
        OsdCapMatch anywhere = OsdCapMatch.EVERYTHING;
        return switch (profile) {
            case "" -> List.of(this);
            case "read-only" -> List.of(plain(match, AllowedOps.of(OsdPermissions.READ)));
            case "read-write" -> List.of(plain(match, AllowedOps.of(OsdPermissions.READ_WRITE)));
            case GatewayProfile.NAME -> {
                var tag = new OsdCapMatch.PoolTag(GatewayProfile.NAME, "*", "*");
                yield List.of(plain(
                        new OsdCapMatch(match.pool(), match.namespace(), tag, ""), AllowedOps.of(OsdPermissions.RWX)));
            }
            case "rbd" ->
                List.of(
                        plain(anywhere.withPrefix("rbd_info"), AllowedOps.of(OsdPermissions.READ)),
                        plain(anywhere.withPrefix("rbd_children"), AllowedOps.of(OsdPermissions.CLASS_READ)),
                        plain(anywhere.withPrefix("rbd_mirroring"), AllowedOps.of(OsdPermissions.CLASS_READ)),
                        plain(
                                new OsdCapMatch(match.pool(), "", null, "rbd_info"),
                                AllowedOps.ofClass("rbd", "metadata_list")),
                        plain(match, AllowedOps.of(OsdPermissions.RWX)));
            case "rbd-read-only" ->
                List.of(
                        plain(match, AllowedOps.of(OsdPermissions.READ_CLASS_READ)),
                        plain(match.withPrefix("rbd_header."), AllowedOps.ofClass("rbd", "child_attach")),
                        plain(match.withPrefix("rbd_header."), AllowedOps.ofClass("rbd", "child_detach")));
            default -> List.of();
        };
    }

    private static OsdGrant plain(OsdCapMatch match, AllowedOps spec) {
        return new OsdGrant("", match, spec, null);
    }

    boolean isEverything() {
        return profile.isEmpty() && match.isEverything() && spec.permissions.any();
    }

    @Override
    public String toString() {
        String what = profile.isEmpty()
                ? match.toString() + spec
                : "profile " + profile + match.printPoolAndNamespace() + " ["
                        + expanded().stream().map(OsdGrant::toString).collect(Collectors.joining(",")) + "]";
        return "grant(" + what + NetworkRestriction.print(network) + ")";
    }
}
