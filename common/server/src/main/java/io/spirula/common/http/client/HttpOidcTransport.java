package io.spirula.common.http.client;

import io.spirula.common.auth.AuthServer.Reply;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.oidc.OidcException;
import io.spirula.common.oidc.OidcTransport;
import io.spirula.common.oidc.Thumbprints;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Sends the requests for OpenID Connect providers with a {@link RestrictedHttpClient}. */
public final class HttpOidcTransport implements OidcTransport {
    /** The usual deadline of a request. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final RestrictedHttpClient client;

    /** Creates a client for the operator's own provider, which may have any address. */
    public HttpOidcTransport() {
        this(address -> true, 64, TIMEOUT);
    }

    /**
     * Creates a client that connects only to some addresses.
     *
     * @param maxInFlight the number of requests in flight from which further ones fail
     * @param timeout the time from the lookup of the host name to the end of the response
     */
    public HttpOidcTransport(Predicate<InetAddress> allowed, int maxInFlight, Duration timeout) {
        RestrictedHttpClient.AddressCheck check = address -> {
            if (!allowed.test(address)) {
                throw new IOException(address.getHostAddress() + " is not in the allowed networks");
            }
        };
        // A slow name server would pin the carrier of a virtual thread.
        client = new RestrictedHttpClient(
                check,
                maxInFlight,
                timeout,
                Thread.ofPlatform().name("oidc-request").daemon().factory());
    }

    @Override
    public CompletableFuture<Reply> send(URI uri, Map<String, String> headers, String form) {
        return send(uri, headers, form, Thumbprints.NONE);
    }

    private CompletableFuture<Reply> send(URI uri, Map<String, String> headers, String form, Thumbprints trusted) {
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.put("Accept", "application/json, */*");
        if (!form.isEmpty()) {
            all.put("Content-Type", "application/x-www-form-urlencoded");
        }
        var request = new RestrictedHttpClient.Request(
                uri, all, Bytes.of(form), new ThumbprintTrustManager(trusted)::context);
        return client.fetch(request).handle((response, error) -> {
            if (error != null) {
                throw OidcException.unavailable("The request to " + uri + " failed: " + Futures.cause(error));
            }
            return new Reply(response.status(), response.body());
        });
    }

    @Override
    public OidcTransport trusting(Thumbprints thumbprints) {
        return (uri, headers, form) -> send(uri, headers, form, thumbprints);
    }
}
