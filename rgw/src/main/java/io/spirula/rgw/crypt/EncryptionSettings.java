package io.spirula.rgw.crypt;

import java.util.Map;

/**
 * The gateway's settings of encryption.
 *
 * @param requireTls whether clients may send keys only over TLS (rgw_crypt_require_ssl)
 * @param keys the master keys of SSE-KMS
 */
public record EncryptionSettings(boolean requireTls, ConfiguredKmsKeys keys) {
    /** The defaults, without a master key. */
    public static final EncryptionSettings DEFAULT = new EncryptionSettings(true, new ConfiguredKmsKeys(Map.of()));
}
