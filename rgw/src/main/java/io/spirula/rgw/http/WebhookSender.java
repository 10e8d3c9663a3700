package io.spirula.rgw.http;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.http.client.RestrictedHttpClient;
import io.spirula.common.http.client.UnverifiedTls;
import io.spirula.common.http.client.UrlAuthority;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;

/** Posts bucket notification events to HTTP endpoints. */
public final class WebhookSender {
    private final Reactor reactor;
    private final RestrictedHttpClient client;

    /**
     * Creates a sender that posts events only to addresses that pass the check {@code addresses}.
     *
     * @param timeout the time for one request, from the lookup of the host name to the status of the response
     */
    public WebhookSender(Reactor reactor, Duration timeout, RestrictedHttpClient.AddressCheck addresses) {
        this.reactor = reactor;
        // The queue of events limits the requests in flight.
        client = new RestrictedHttpClient(
                addresses,
                Integer.MAX_VALUE,
                timeout,
                Thread.ofVirtual().name("rgw-webhook").factory());
    }

    /**
     * Posts a JSON document and returns the status of the response, on the reactor. Follows no redirect.
     *
     * @param uri a URI with a host and the scheme http or https; its user and password are sent as Basic authentication
     * @param verify whether the server's certificate must be valid
     */
    public CompletableFuture<Integer> post(URI uri, Bytes document, boolean verify) {
        UrlAuthority server = Objects.requireNonNull(UrlAuthority.parse(uri.getRawAuthority()));
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Content-Type", "application/json");
        if (server.login() != null) {
            Bytes login = Bytes.of(server.login() + (server.login().contains(":") ? "" : ":"));
            headers.put("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.toArray()));
        }
        var request = new RestrictedHttpClient.Request(
                uri, headers, document, () -> verify ? SSLContext.getDefault() : UnverifiedTls.CONTEXT);
        return client.status(request).whenCompleteAsync((status, error) -> {}, reactor);
    }
}
