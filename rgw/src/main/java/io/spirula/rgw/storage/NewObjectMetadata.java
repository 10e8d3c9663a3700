package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.crypt.DataKey;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of an object version that is about to be written.
 *
 * @param expectedLength the length of the data in bytes, or -1 if it is not known
 * @param attributes returns the version's attributes, such as checksums, given the data's MD5 in hexadecimal digits. It
 *     is called after the last byte has arrived, and may throw to reject the upload.
 * @param etag the entity tag; null for the MD5 of the data
 * @param key encrypts the data; null if it is stored as it is
 */
public record NewObjectMetadata(
        String owner,
        String storageClass,
        long expectedLength,
        Bytes acl,
        Map<String, String> headers,
        Function<String, Map<String, String>> attributes,
        @Nullable String etag,
        @Nullable DataKey key) {
    public NewObjectMetadata(
            String owner,
            String storageClass,
            long expectedLength,
            Bytes acl,
            Map<String, String> headers,
            Supplier<Map<String, String>> attributes) {
        this(owner, storageClass, expectedLength, acl, headers, md5 -> attributes.get(), null, null);
    }

    /** Returns a copy of this metadata with another data encryption key, or with none for null. */
    public NewObjectMetadata withKey(@Nullable DataKey other) {
        return new NewObjectMetadata(owner, storageClass, expectedLength, acl, headers, attributes, etag, other);
    }
}
