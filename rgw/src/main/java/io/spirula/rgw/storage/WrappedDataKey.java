package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.keyring.KeySet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds and rewraps the data key in the attributes of a version or an upload with SSE-S3. */
public final class WrappedDataKey {
    private WrappedDataKey() {}

    /** Returns the wrapped data key, if a key of the ring has wrapped it. */
    public static Optional<Bytes> in(Map<String, String> attributes) {
        return "AES256".equals(attributes.get(ObjectAttributeNames.ENCRYPTION))
                ? Optional.ofNullable(attributes.get(ObjectAttributeNames.ENCRYPTION_KEY))
                        .map(Bytes::ofHex)
                : Optional.empty();
    }

    /** Returns a copy of the attributes in which no replaced key wraps the data key. */
    static Map<String, String> rewrapped(Map<String, String> attributes, KeySet keys) {
        Map<String, String> copy = new TreeMap<>(attributes);
        in(attributes)
                .ifPresent(old -> copy.put(
                        ObjectAttributeNames.ENCRYPTION_KEY, keys.rewrap(old).hex()));
        return copy;
    }

    /** Returns a version in which no replaced key wraps the data key. */
    public static ObjectVersion rewrapped(ObjectVersion version, KeySet keys) {
        return in(version.attributes())
                .map(old -> version.withAttribute(
                        ObjectAttributeNames.ENCRYPTION_KEY, keys.rewrap(old).hex()))
                .orElse(version);
    }
}
