package io.spirula.rgw.crypt;

import io.spirula.common.config.Config;
import io.spirula.common.config.RgwConf;
import io.spirula.common.kms.WrappingKey;
import java.util.Map;

/**
 * The gateway's settings of encryption.
 *
 * @param requireTls whether clients may send keys only over TLS (rgw_crypt_require_ssl)
 * @param keys the master keys of SSE-KMS
 * @param wrappingKey protects the keys that the gateway stores
 */
public record EncryptionSettings(boolean requireTls, ConfiguredKmsKeys keys, WrappingKey wrappingKey) {
    /** The defaults, without a master key. */
    public static final EncryptionSettings DEFAULT = new EncryptionSettings(true, new ConfiguredKmsKeys(Map.of()));

    /** Creates settings without a key from outside. */
    public EncryptionSettings(boolean requireTls, ConfiguredKmsKeys keys) {
        this(requireTls, keys, WrappingKey.NONE);
    }

    /**
     * Reads the settings, and the key files that they name.
     *
     * @throws io.spirula.common.config.ConfigException if an option is invalid
     */
    public static EncryptionSettings of(Config config) {
        return new EncryptionSettings(
                config.get(RgwConf.RGW_CRYPT_REQUIRE_SSL),
                ConfiguredKmsKeys.parse(config.get(RgwConf.RGW_CRYPT_S3_KMS_ENCRYPTION_KEYS)),
                WrappingKey.of(config));
    }

    /** Returns these settings with another wrapping key. */
    public EncryptionSettings with(WrappingKey other) {
        return new EncryptionSettings(requireTls, keys, other);
    }
}
