package io.spirula.common.http.client;

import io.netty.handler.ssl.util.FingerprintTrustManagerFactory;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.spirula.common.aws.Hmac;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** The certificates that a request trusts. Only requests with equal objects share connections. */
public interface ClientTls {
    /** The authorities that Java trusts. */
    ClientTls SYSTEM = SSLContext::getDefault;

    /** Checks neither the issuer of a certificate nor its host names, as with {@code rgw_verify_ssl = false}. */
    ClientTls UNVERIFIED = ClientTls::unverified;

    /** Creates the context. May block. */
    SSLContext context() throws GeneralSecurityException, IOException;

    /** Returns whether the certificate must have the host name of the URL. */
    default boolean checksHostName() {
        return true;
    }

    static ClientTls of(SSLContext context) {
        record Given(SSLContext context) implements ClientTls {}
        return new Given(context);
    }

    /** Trusts the authorities in a PEM text, or those of Java if it is empty. */
    static ClientTls trusting(String pem) {
        record Authorities(String pem) implements ClientTls {
            @Override
            public SSLContext context() throws GeneralSecurityException, IOException {
                return contextOf(null, authorities(pem));
            }
        }
        return pem.isEmpty() ? SYSTEM : new Authorities(pem);
    }

    /** Returns whether a text is valid PEM with at least one certificate. */
    static boolean hasCertificate(String pem) {
        try {
            return !certificates(pem).isEmpty();
        } catch (CertificateException e) {
            return false;
        }
    }

    /** Returns trust managers for the certificates in a PEM text, in place of Java's. */
    static TrustManager[] authorities(String pem) throws GeneralSecurityException, IOException {

        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        for (Certificate certificate : certificates(pem)) {
            store.setCertificateEntry(Integer.toString(store.size()), certificate);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        return trust.getTrustManagers();
    }

    private static Collection<? extends Certificate> certificates(String pem) throws CertificateException {
        return CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the context of {@link #UNVERIFIED}. */
    static SSLContext unverified() {
        return contextOf(null, anybody());
    }

    /** Returns trust managers that accept every certificate. */
    static TrustManager[] anybody() {
        return InsecureTrustManagerFactory.INSTANCE.getTrustManagers();
    }

    /** Accepts exactly one certificate, whatever its names and its issuer. The server proves that it has the key. */
    static ClientTls pinned(Certificate certificate) {
        record Pinned(Certificate expected) implements ClientTls {
            @Override
            public SSLContext context() throws GeneralSecurityException {
                var trust = FingerprintTrustManagerFactory.builder("SHA-256")
                        .fingerprints(Hmac.hash(expected.getEncoded()));
                return contextOf(null, trust.build().getTrustManagers());
            }

            @Override
            public boolean checksHostName() {
                return false;
            }
        }
        return new Pinned(certificate);
    }

    /** Returns a context with the own keys, if any, and with trust managers, or else those of Java. */
    static SSLContext contextOf(KeyManager @Nullable [] keys, TrustManager @Nullable [] trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
    }
}
