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
        String profile, OsdMatch match, Spec spec, @Nullable Network network) {
    /**
     * The permitted operations: {@code permissions}, or calls of one class's methods.
     *
     * @param method empty for every method
     */
    record Spec(OsdPermissions permissions, String className, String method) {
        static final Spec NONE = new Spec(OsdPermissions.NONE, "", "");

        static Spec of(OsdPermissions permissions) {
            return new Spec(permissions, "", "");
        }

        static Spec ofClass(String className, String method) {
            return new Spec(OsdPermissions.NONE, className, method);
        }

        static @Nullable Spec read(CapText in) {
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
        return Grants.parse(
                Grants.Dialect.OSD, text, List.of(OsdGrant::specFirst, OsdGrant::matchFirst, OsdGrant::profile));
    }

    private static @Nullable OsdGrant specFirst(CapText in) {
        Spec spec = in.literal("allow") ? Spec.read(in) : null;
        return spec == null ? null : new OsdGrant("", OsdMatch.read(in), spec, Network.read(in));
    }

    /** Parses a grant in the old order, in which the objects precede the permissions. */
    private static @Nullable OsdGrant matchFirst(CapText in) {
        OsdMatch match = in.literal("allow") ? OsdMatch.read(in) : null;
        Spec spec = match == null ? null : Spec.read(in);
        return match == null || spec == null ? null : new OsdGrant("", match, spec, Network.read(in));
    }

    private static @Nullable OsdGrant profile(CapText in) {
        String name = in.literal("profile") && in.equalsOrSpaces() ? in.string() : null;
        if (name == null) {
            return null;
        }
        String pool = OsdMatch.readPool(in);
        OsdMatch match = new OsdMatch(pool, OsdMatch.readNamespace(in), null, "");
        return new OsdGrant(name, match, Spec.NONE, Network.read(in));
    }

    /**
     * Expands this profile into its grants, or into none if it is unknown. Returns a grant that is not a profile
     * unchanged. Source: OSDCapGrant::expand_profile.
     */
    List<OsdGrant> expanded() {
        OsdMatch anywhere = OsdMatch.EVERYTHING;
        return switch (profile) {
            case "" -> List.of(this);
            case "read-only" -> List.of(plain(match, Spec.of(OsdPermissions.READ)));
            case "read-write" -> List.of(plain(match, Spec.of(OsdPermissions.READ_WRITE)));
            case "rbd" ->
                List.of(
                        plain(anywhere.withPrefix("rbd_info"), Spec.of(OsdPermissions.READ)),
                        plain(anywhere.withPrefix("rbd_children"), Spec.of(OsdPermissions.CLASS_READ)),
                        plain(anywhere.withPrefix("rbd_mirroring"), Spec.of(OsdPermissions.CLASS_READ)),
                        plain(new OsdMatch(match.pool(), "", null, "rbd_info"), Spec.ofClass("rbd", "metadata_list")),
                        plain(match, Spec.of(OsdPermissions.RWX)));
            case "rbd-read-only" ->
                List.of(
                        plain(match, Spec.of(OsdPermissions.READ_CLASS_READ)),
                        plain(match.withPrefix("rbd_header."), Spec.ofClass("rbd", "child_attach")),
                        plain(match.withPrefix("rbd_header."), Spec.ofClass("rbd", "child_detach")));
            default -> List.of();
        };
    }

    private static OsdGrant plain(OsdMatch match, Spec spec) {
        return new OsdGrant("", match, spec, null);
    }

    boolean isEverything() {
        return profile.isEmpty() && match.isEverything() && spec.permissions.any();
    }

    @Override
    public String toString() {
        String what = profile.isEmpty()
                ? match.toString() + spec
                : "profile " + profile + match.printPlace() + " ["
                        + expanded().stream().map(OsdGrant::toString).collect(Collectors.joining(",")) + "]";
        return "grant(" + what + Network.print(network) + ")";
    }
}
