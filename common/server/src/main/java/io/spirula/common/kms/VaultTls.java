package io.spirula.common.kms;

import static io.spirula.common.config.RgwConf.RGW_CRYPT_VAULT_SSL_CACERT;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_VAULT_SSL_CLIENTCERT;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_VAULT_SSL_CLIENTKEY;
import static io.spirula.common.config.RgwConf.RGW_CRYPT_VAULT_VERIFY_SSL;

import io.spirula.common.admin.http.ServerCertificate;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.env.TextFile;
import io.spirula.common.http.client.ClientTls;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Reads the certificates for connections to Vault. */
final class VaultTls {
    private VaultTls() {}

    /**
     * Returns the context that the options {@code rgw_crypt_vault_*ssl*} describe.
     *
     * @throws ConfigException if a file cannot be used
     */
    static SSLContext of(Config config) {
        try {
            return ClientTls.contextOf(identity(config), trust(config));
        } catch (IOException | GeneralSecurityException e) {
            throw new ConfigException("cannot use the files of rgw_crypt_vault_ssl_*: " + e.getMessage(), e);
        }
    }

    /** Returns whether an option names a certificate or a key. */
    static boolean isConfigured(Config config) {
        return Stream.of(RGW_CRYPT_VAULT_SSL_CACERT, RGW_CRYPT_VAULT_SSL_CLIENTCERT, RGW_CRYPT_VAULT_SSL_CLIENTKEY)
                .anyMatch(option -> !config.get(option).isEmpty());
    }

    private static KeyManager @Nullable [] identity(Config config) throws IOException {
        String chain = config.get(RGW_CRYPT_VAULT_SSL_CLIENTCERT);
        String key = config.get(RGW_CRYPT_VAULT_SSL_CLIENTKEY);
        if (chain.isEmpty() && !key.isEmpty()) {
            throw new ConfigException("rgw_crypt_vault_ssl_clientkey needs rgw_crypt_vault_ssl_clientcert");
        }
        return chain.isEmpty()
                ? null
                : new ServerCertificate(
                                TextFile.read(Path.of(chain)), TextFile.read(Path.of(key.isEmpty() ? chain : key)))
                        .keyManagers()
                        .getKeyManagers();
    }

    private static TrustManager @Nullable [] trust(Config config) throws IOException, GeneralSecurityException {
        if (!config.get(RGW_CRYPT_VAULT_VERIFY_SSL)) {
            return ClientTls.anybody();
        }
        String file = config.get(RGW_CRYPT_VAULT_SSL_CACERT);
        return file.isEmpty() ? null : ClientTls.authorities(TextFile.read(Path.of(file)));
    }
}
