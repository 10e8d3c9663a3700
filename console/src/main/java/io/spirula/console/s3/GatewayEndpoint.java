package io.spirula.console.s3;

import io.spirula.common.aws.EndpointUrl;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The gateway to which the proxy sends a request.
 *
 * @param url the scheme, host and port at which the proxy reaches the gateway
 * @param publicUrl the same for the receivers of shared links
 * @param adminEntry the first segment of the Admin Ops API's paths (rgw_admin_entry)
 * @param authorities the PEM certificates that may sign the gateway's; empty for those that Java trusts
 * @param headers further headers for each request
 */
public record GatewayEndpoint(
        URI url, URI publicUrl, String adminEntry, String authorities, Map<String, String> headers) {
    /**
     * Parses the URL of a gateway into the form in which browsers send it, because signatures cover the host.
     *
     * @throws IllegalArgumentException if the text is not an HTTP or HTTPS URL with only a host and a port
     */
    public static URI parseUrl(String text) {
        return EndpointUrl.parse(text)
                .filter(url -> url.getHost() != null) // The JDK's HTTP client needs it.
                .orElseThrow(
                        () -> new IllegalArgumentException("the URL of a gateway has the form " + EndpointUrl.FORM));
    }

    /**
     * Returns the TLS configuration of a client that trusts only some PEM certificates.
     *
     * @throws IllegalArgumentException if the text has no valid certificate
     */
    public static SSLContext trusting(String authorities) {
        try {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            var pem = new ByteArrayInputStream(authorities.getBytes(StandardCharsets.UTF_8));
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry(Integer.toString(store.size()), certificate);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException("the certificate is not valid PEM", e);
        }
    }
}
