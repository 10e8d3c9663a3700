package io.spirula.console.s3;

import io.spirula.common.http.client.UrlAuthority;
import java.net.URI;
import java.util.Map;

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
        return UrlAuthority.endpoint(text)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the URL of a gateway has the form " + UrlAuthority.ENDPOINT_FORM));
    }
}
