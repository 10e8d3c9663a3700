package io.spirula.rgw.crypt;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncryptionSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "s3_kms_backend, kmip",
        "vault_addr, ''",
        "vault_addr, vault:8200",
        "vault_auth, token",
        "vault_secret_engine, kv",
        "vault_prefix, /v1/transit/export/encryption-key",
        "s3_kms_default_key_id, ring",
        "s3_kms_default_key_id, a/b",
        "encrypt_all, true",
        "encrypt_all, aws:kms"
    })
    void anOptionThatCannotTakeEffectIsRefused(String name, String value) {
        Config config = Config.defaults()
                .with(Map.of(
                        "wrapping_key",
                        "vault:ring",
                        "rgw_crypt_s3_kms_backend",
                        "vault",
                        "rgw_crypt_vault_addr",
                        "http://127.0.0.1:1",
                        "rgw_crypt_vault_auth",
                        "agent"));
        assertThatThrownBy(() -> EncryptionSettings.of(config.with(Map.of("rgw_crypt_" + name, value))))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(name);
    }
}
