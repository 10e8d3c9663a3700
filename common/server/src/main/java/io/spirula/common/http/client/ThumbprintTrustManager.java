package io.spirula.common.http.client;

import io.spirula.common.oidc.Thumbprints;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Verifies a server's chain up to its certificate with a thumbprint, or with the trust store if it has none. The JDK
 * adds the check of the host name to trust managers of this plain type.
 */
record ThumbprintTrustManager(Thumbprints thumbprints) implements X509TrustManager, ClientTls {
    @Override
    public SSLContext context() throws GeneralSecurityException {
        return thumbprints.isEmpty() ? SSLContext.getDefault() : ClientTls.contextOf(null, new TrustManager[] {this});
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        TrustManagerFactory factory;
        try {
            KeyStore anchors = KeyStore.getInstance(KeyStore.getDefaultType());
            anchors.load(null, null);
            for (X509Certificate certificate : chain) {
                if (thumbprints.contains(certificate)) {
                    anchors.setCertificateEntry("anchor" + anchors.size(), certificate);
                }
            }
            factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(anchors.size() == 0 ? null : anchors);
        } catch (GeneralSecurityException | IOException e) {
            throw new CertificateException(e);
        }
        ((X509TrustManager) factory.getTrustManagers()[0]).checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("only servers have thumbprints");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
