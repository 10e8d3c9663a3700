package io.spirula.common.auth.caps;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The capabilities of a client with a known address at OSDs. Ceph: OSDCap. */
public final class OsdCaps {
    public static final OsdCaps ALL = of("allow *", null);

    /** The grants that apply to the client's address. Profiles have been replaced by their grants. */
    private final List<OsdGrant> grants;

    private final boolean allowsAll;

    private OsdCaps(List<OsdGrant> grants) {
        this.grants = grants;
        allowsAll = grants.stream().anyMatch(OsdGrant::isEverything);
    }

    /**
     * Checks the syntax of a caps string.
     *
     * @throws CapsSyntaxException with Ceph's message if it is invalid
     */
    public static void check(String text) {
        OsdGrant.parseAll(text);
    }

    /**
     * Parses capabilities and returns them in the form that Ceph prints.
     *
     * @throws CapsSyntaxException if they are invalid
     */
    public static String print(String text) {
        return OsdGrant.parseAll(text).stream()
                .map(OsdGrant::toString)
                .collect(Collectors.joining(",", "osdcap[", "]"));
    }

    /**
     * Parses capabilities. An invalid text grants nothing.
     *
     * @param from the client's address, or null if it is unknown; grants that are limited to a network then do not
     *     apply
     */
    public static OsdCaps of(String text, @Nullable InetAddress from) {
        try {
            return new OsdCaps(OsdGrant.parseAll(text).stream()
                    .filter(g -> NetworkRestriction.admits(g.network(), from))
                    .flatMap(g -> g.expanded().stream())
                    .toList());
        } catch (CapsSyntaxException e) {
            return new OsdCaps(List.of());
        }
    }

    /**
     * The object that an operation accesses.
     *
     * @param applications the pool's application metadata
     * @param object the object's locator key, or its name if it has no key
     */
    public record TargetObject(
            String pool, String namespace, Map<String, ? extends Map<String, String>> applications, String object) {}

    /**
     * A call of an object class's method by an operation.
     *
     * @param listed whether the permission {@code x} includes the class; other classes must be granted by their name
     */
    public record ClassMethodCall(String className, String method, boolean reads, boolean writes, boolean listed) {}

    /**
     * The permissions that an operation needs. Accesses by the class methods that it calls are not included in
     * {@code read} and {@code write}.
     */
    public record RequiredPermissions(boolean read, boolean write, List<ClassMethodCall> calls) {}

    public boolean allowsAll() {
        return allowsAll;
    }

    /**
     * Returns whether an operation on an object is permitted. One matching grant must permit both its reads and its
     * writes. Each class method call must be permitted by that grant, or by an earlier grant that also matches and
     * permits the reads and writes.
     */
    public boolean allows(TargetObject target, RequiredPermissions needs) {
        if (allowsAll) {
            return true;
        }
        boolean[] permitted = new boolean[needs.calls.size()];
        for (OsdGrant grant : grants) {
            OsdPermissions may = grant.spec().permissions();
            boolean applies = (may.read() || !needs.read) && (may.write() || !needs.write);
            if (applies && grant.match().matches(target) && allCalls(grant.spec(), needs.calls, permitted)) {
                return true;
            }
        }
        return false;
    }

    private static boolean allCalls(OsdGrant.AllowedOps spec, List<ClassMethodCall> calls, boolean[] permitted) {
        OsdPermissions may = spec.permissions();
        boolean all = true;
        for (int i = 0; i < permitted.length; i++) {
            ClassMethodCall call = calls.get(i);
            permitted[i] |= may.any()
                    || spec.namesCall(call.className, call.method)
                    || call.listed && (may.classRead() || !call.reads) && (may.classWrite() || !call.writes);
            all &= permitted[i];
        }
        return all;
    }

    /**
     * The objects of a pool that a grant covers, selected by namespace and name prefix.
     *
     * @param namespace matches by prefix if it ends with {@code *}
     * @param prefix the prefix of the objects' names
     */
    public record NamespaceAndPrefix(String namespace, String prefix) {
        public static final NamespaceAndPrefix WHOLE = new NamespaceAndPrefix("*", "");

        public boolean contains(NamespaceAndPrefix other) {
            return OsdCapMatch.matchesNamespace(namespace, other.namespace) && other.prefix.startsWith(prefix);
        }

        public boolean overlaps(NamespaceAndPrefix other) {
            return (OsdCapMatch.matchesNamespace(namespace, other.namespace)
                            || OsdCapMatch.matchesNamespace(other.namespace, namespace))
                    && (prefix.startsWith(other.prefix) || other.prefix.startsWith(prefix));
        }
    }

    /**
     * Returns the namespaces and object prefixes of a pool in which the client may create and remove self-managed
     * snapshots. These are the ones in which it may write. Ceph: is_unmanaged_snap_op_permitted.
     *
     * @param pool the pool's name, or null if the pool does not exist
     */
    public List<NamespaceAndPrefix> snapshotScopes(@Nullable String pool) {
        return scopesWithWriteAccess(m -> m.isEverything()
                || m.tag() == null && !m.pool().isEmpty() && m.pool().equals(pool));
    }

    /**
     * Returns the namespaces and object prefixes of a pool that a caps string could make writable, ignoring its
     * restrictions to networks and pool tags.
     */
    public static List<NamespaceAndPrefix> reachableScopes(String text, @Nullable String pool) {
        return fromAnyAddress(text)
                .scopesWithWriteAccess(m -> m.pool().isEmpty() || m.pool().equals(pool));
    }

    /** Parses capabilities and ignores their {@code network} restrictions. An invalid text grants nothing. */
    public static OsdCaps fromAnyAddress(String text) {
        try {
            return new OsdCaps(OsdGrant.parseAll(text).stream()
                    .flatMap(g -> g.expanded().stream())
                    .toList());
        } catch (CapsSyntaxException e) {
            return new OsdCaps(List.of());
        }
    }

    /**
     * Returns the namespaces and object prefixes that the client may write in a pool with the given application
     * metadata.
     */
    public List<NamespaceAndPrefix> writableScopes(
            @Nullable String pool, Map<String, ? extends Map<String, String>> applications) {
        return scopesWithWriteAccess(inPool(pool, applications));
    }

    /**
     * Returns the namespaces and object prefixes of a pool in which the client may create the header of an rbd image,
     * by plain writes or through the object class.
     */
    public List<NamespaceAndPrefix> imageScopes(
            @Nullable String pool, Map<String, ? extends Map<String, String>> applications) {
        var create = List.of(new ClassMethodCall("rbd", "create", false, true, true));
        return scopes(
                spec -> spec.permissions().write() || allCalls(spec, create, new boolean[1]),
                inPool(pool, applications));
    }

    private static Predicate<OsdCapMatch> inPool(
            @Nullable String pool, Map<String, ? extends Map<String, String>> applications) {
        return m -> (m.pool().isEmpty() || m.pool().equals(pool))
                && (m.tag() == null || m.tag().matches(applications));
    }

    private List<NamespaceAndPrefix> scopesWithWriteAccess(Predicate<OsdCapMatch> applies) {
        return scopes(spec -> spec.permissions().write(), applies);
    }

    private List<NamespaceAndPrefix> scopes(Predicate<OsdGrant.AllowedOps> permits, Predicate<OsdCapMatch> applies) {
        return grants.stream()
                .filter(g -> permits.test(g.spec()))
                .map(OsdGrant::match)
                .filter(applies)
                .map(m -> new NamespaceAndPrefix(Objects.requireNonNullElse(m.namespace(), "*"), m.prefix()))
                .distinct()
                .toList();
    }
}
