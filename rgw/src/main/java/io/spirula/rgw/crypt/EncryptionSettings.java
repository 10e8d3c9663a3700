package io.spirula.rgw.crypt;

import static io.spirula.common.config.RgwConf.RGW_CRYPT_ENCRYPT_ALL;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_REQUIRE_SSL;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_S3_KMS_BACKEND;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_S3_KMS_CACHE_TTL;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_S3_KMS_DEFAULT_KEY_ID;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_S3_KMS_ENCRYPTION_KEYS;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.kms.Kms;
import io.spirula.common.kms.VaultTransit;
import io.spirula.common.kms.WrappingKey;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's settings of encryption.
 *
 * @param requireTls whether clients may send keys only over TLS (rgw_crypt_require_ssl)
 * @param keys the test keys of SSE-KMS; with a KMS, they only read older objects
 * @param wrappingKey protects the keys that the gateway stores
 * @param kms the keys from the KMS; null if there is none
 * @param defaultKey the name of the master key for requests that name none; null to refuse them
 * @param encryptAll AES256 or aws:kms, for the new objects that would not be encrypted otherwise; or null
 */
public record EncryptionSettings(
        boolean requireTls,
        ConfiguredKmsKeys keys,
        WrappingKey wrappingKey,
        @Nullable KmsKeyCache kms,
        @Nullable String defaultKey,
        @Nullable String encryptAll) {
    /** The defaults, without a master key. */
    public static final EncryptionSettings DEFAULT = new EncryptionSettings(true, new ConfiguredKmsKeys(Map.of()));

    /** Creates settings without a key from outside. */
    public EncryptionSettings(boolean requireTls, ConfiguredKmsKeys keys) {
        this(requireTls, keys, WrappingKey.NONE);
    }

    /** Creates settings without a KMS. */
    public EncryptionSettings(boolean requireTls, ConfiguredKmsKeys keys, WrappingKey wrappingKey) {
        this(requireTls, keys, wrappingKey, null, keys.forOtherNames() == null ? null : KmsKeyName.DEFAULT_ALIAS, null);
    }

    /**
     * Reads the settings, and the key files that they name. Does not contact the KMS.
     *
     * @throws ConfigException if an option is invalid
     */
    public static EncryptionSettings of(Config config) {
        ConfiguredKmsKeys keys = ConfiguredKmsKeys.parse(config.get(RGW_CRYPT_S3_KMS_ENCRYPTION_KEYS));
        WrappingKey wrapping = WrappingKey.of(config);
        KmsKeyCache kms = switch (config.ifSet(RGW_CRYPT_S3_KMS_BACKEND).orElse("testing")) {
            case "testing" -> null;
            case "vault" -> new KmsKeyCache(VaultTransit.of(config), config.get(RGW_CRYPT_S3_KMS_CACHE_TTL));
            default -> throw new ConfigException(RGW_CRYPT_S3_KMS_BACKEND + " must be vault or testing");
        };
        String key = config.get(RGW_CRYPT_S3_KMS_DEFAULT_KEY_ID);
        if (!key.isEmpty() && kms == null && !keys.keys().containsKey(key)) {
            throw new ConfigException(RGW_CRYPT_S3_KMS_DEFAULT_KEY_ID + " needs rgw_crypt_s3_kms_backend = vault");
        }
        if (!key.isEmpty() && (!Kms.KEY_NAME.matcher(key).matches() || wrapping.usesVaultKey(key))) {
            throw new ConfigException(
                    RGW_CRYPT_S3_KMS_DEFAULT_KEY_ID + " must be the name of a key, and not that of the wrapping key");
        }
        String all = config.get(RGW_CRYPT_ENCRYPT_ALL);
        if (!RGW_CRYPT_ENCRYPT_ALL.option().permitted().contains(all) || all.equals("aws:kms") && key.isEmpty()) {
            throw new ConfigException(RGW_CRYPT_ENCRYPT_ALL + " must be none, AES256, or aws:kms with "
                    + RGW_CRYPT_S3_KMS_DEFAULT_KEY_ID);
        }
        return new EncryptionSettings(
                config.get(RGW_CRYPT_REQUIRE_SSL),
                keys,
                wrapping,
                kms,
                key.isEmpty() ? null : key,
                all.equals("none") ? null : all);
    }

    /** Returns these settings with another wrapping key. */
    public EncryptionSettings with(WrappingKey other) {
        return new EncryptionSettings(requireTls, keys, other, kms, defaultKey, encryptAll);
    }
}
