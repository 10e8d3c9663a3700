package io.spirula.rgw.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A self-signed certificate that is valid for 127.0.0.1, and not for localhost.
 *
 * @param keyStore a PKCS #12 file with the certificate and its key
 * @param pem a PEM file with both
 */
public record TestCertificate(Path keyStore, Path pem) {
    public static final String PASSWORD = "secret";

    /** Creates the files in a directory. {@code algorithm} is that of the key, with further arguments of keytool. */
    public static TestCertificate create(Path directory, String algorithm) throws Exception {
        TestCertificate made = new TestCertificate(directory.resolve("s3.p12"), directory.resolve("s3.pem"));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1 -genkeypair -alias s3 -dname CN=s3".split(" ")));
        command.addAll(List.of("-ext", "san=ip:127.0.0.1", "-storepass", PASSWORD));
        command.addAll(List.of("-keystore", made.keyStore.toString(), "-keyalg"));
        command.addAll(List.of(algorithm.split(" ")));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            assertThat(keytool.waitFor(Duration.ofMinutes(5))).isTrue();
        } finally {
            keytool.destroyForcibly();
        }
        KeyStore keys = made.load();
        Files.writeString(
                made.pem,
                pem("CERTIFICATE", keys.getCertificate("s3").getEncoded())
                        + pem(
                                "PRIVATE KEY",
                                keys.getKey("s3", PASSWORD.toCharArray()).getEncoded()));
        return made;
    }

    private KeyStore load() throws IOException, GeneralSecurityException {
        return KeyStore.getInstance(keyStore.toFile(), PASSWORD.toCharArray());
    }

    private static String pem(String kind, byte[] bytes) {
        return "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(bytes) + "\n-----END " + kind
                + "-----\n";
    }

    public TlsCertificate forServer() throws IOException {
        return TlsCertificate.read(pem.toFile(), pem.toFile());
    }

    /** Returns the TLS of a client that trusts only this certificate. */
    public SSLContext forClient() throws IOException, GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(load());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        return tls;
    }
}
