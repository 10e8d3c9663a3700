package io.spirula.rgw.crypt;

import io.spirula.common.config.ConfigException;
import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.message.S3Error;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Master keys from the gateway's configuration, for tests, like the backend "testing" of rgw_crypt_s3_kms_backend.
 *
 * @param forOtherNames the key that stands for all other names, as tests want it; null to refuse them
 */
public record ConfiguredKmsKeys(
        Map<String, DataKey> keys, @Nullable DataKey forOtherNames) {
    public ConfiguredKmsKeys(Map<String, DataKey> keys) {
        this(keys, null);
    }

    /** Parses rgw_crypt_s3_kms_encryption_keys: names and keys in base64, as {@code name=key}, with blanks between. */
    public static ConfiguredKmsKeys parse(String text) {
        Map<String, DataKey> keys = new TreeMap<>();
        for (String pair : text.strip().split("\\s+")) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                keys.put(pair.substring(0, equals), decode(pair.substring(equals + 1)));
            }
        }
        return new ConfiguredKmsKeys(keys);
    }

    private static DataKey decode(String base64) {
        try {
            return new DataKey(Bytes.wrap(Base64.getDecoder().decode(base64)));
        } catch (IllegalArgumentException e) {
            throw new ConfigException("rgw_crypt_s3_kms_encryption_keys: write NAME=KEY, with 32 bytes in base64", e);
        }
    }

    /** Returns a master key. Fails with InvalidArgument if it does not exist. */
    public DataKey find(String masterKey) {
        return S3Error.INVALID_ARGUMENT.throwIfNull(
                keys.getOrDefault(masterKey, forOtherNames), "The key %s does not exist.", masterKey);
    }
}
