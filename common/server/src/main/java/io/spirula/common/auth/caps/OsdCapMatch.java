package io.spirula.common.auth.caps;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The objects that a grant applies to. Ceph: OSDCapMatch.
 *
 * @param pool the pool's name; empty for all pools
 * @param namespace the namespace; null for all; matches by prefix if it ends with {@code *}
 * @param prefix the prefix of the objects' names
 */
record OsdCapMatch(
        String pool, @Nullable String namespace, @Nullable PoolTag tag, String prefix) {
    static final OsdCapMatch EVERYTHING = new OsdCapMatch("", null, null, "");

    /**
     * A condition on a pool: it must have an application enabled, with a key and value in its metadata. {@code *}
     * matches any text. Ceph: OSDCapPoolTag.
     */
    record PoolTag(String application, String key, String value) {
        boolean matches(Map<String, ? extends Map<String, String>> applications) {
            Map<String, String> metadata = applications.get(application);
            if (metadata == null) {
                return false;
            }
            if (key.equals("*")) {
                return value.equals("*") || metadata.containsValue(value);
            }
            String there = metadata.get(key);
            return there != null && (value.equals("*") || there.equals(value));
        }

        static @Nullable PoolTag read(CapsScanner in) {
            int start = in.position();
            String application = in.keyword("tag") && in.spaces() ? in.string() : null;
            String key = application != null && in.spaces() ? wildcardOrString(in) : null;
            boolean equals = key != null && in.all(in::anySpaces, () -> in.literal("="));
            String value = equals && in.anySpaces() ? wildcardOrString(in) : null;
            if (application == null || key == null || value == null) {
                in.backTo(start);
                return null;
            }
            return new PoolTag(application, key, value);
        }

        private static @Nullable String wildcardOrString(CapsScanner in) {
            return OsdPermissions.wildcard(in) ? "*" : in.string();
        }
    }

    /**
     * Parses the pool, namespace, tag and object prefix restrictions of a grant. Without any, the grant matches all
     * objects.
     */
    static OsdCapMatch read(CapsScanner in) {
        int start = in.position();
        String namespace = readNamespace(in);
        PoolTag tag = PoolTag.read(in);
        if (tag != null) {
            return new OsdCapMatch("", namespace, tag, "");
        }
        in.backTo(start);
        String pool = readPool(in);
        namespace = readNamespace(in);
        return new OsdCapMatch(pool, namespace, null, readPrefix(in));
    }

    static String readPool(CapsScanner in) {
        String pool = in.valueAfter(() -> in.introduces("pool"), in::string);
        return pool == null ? "" : pool;
    }

    static @Nullable String readNamespace(CapsScanner in) {
        String namespace = in.valueAfter(() -> in.introduces("namespace"), in::stringOrEmpty);
        return namespace != null && in.literal("*") ? namespace + "*" : namespace;
    }

    private static String readPrefix(CapsScanner in) {
        String prefix = in.valueAfter(() -> in.keyword("object_prefix") && in.spaces(), in::string);
        return prefix == null ? "" : prefix;
    }

    OsdCapMatch withPrefix(String newPrefix) {
        return new OsdCapMatch(pool, namespace, tag, newPrefix);
    }

    boolean isEverything() {
        return equals(EVERYTHING);
    }

    boolean matches(OsdCaps.TargetObject target) {
        return (pool.isEmpty() || pool.equals(target.pool()))
                && (namespace == null || matchesNamespace(namespace, target.namespace()))
                && (tag == null || tag.matches(target.applications()))
                && target.object().startsWith(prefix);
    }

    static boolean matchesNamespace(String pattern, String given) {
        return pattern.equals(given)
                || pattern.endsWith("*") && given.startsWith(pattern.substring(0, pattern.length() - 1));
    }

    String printPoolAndNamespace() {
        String inPool = pool.isEmpty() ? "" : "pool " + pool + " ";
        return namespace == null ? inPool : inPool + "namespace " + (namespace.isEmpty() ? "\"\"" : namespace) + " ";
    }

    @Override
    public String toString() {
        String tagged = tag == null ? "" : "app " + tag.application + " key " + tag.key + " val " + tag.value + " ";
        return printPoolAndNamespace() + tagged + (prefix.isEmpty() ? "" : "object_prefix " + prefix + " ");
    }
}
