package io.spirula.console.forward;

import io.spirula.common.admin.http.ApiError;
import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.http.message.Headers;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The active manager's side of a {@link ConsoleForwarder}: gives a forwarded request its client's address and Host
 * header back. The limit on logins and the audit log depend on that address, so the forwarder signs it.
 *
 * @param secret returns the key of the signatures, or null while there is none; any thread may call it
 */
public record ForwardedRequests(BlockingHttpPort.Handler api, Supplier<@Nullable Bytes> secret, Clock clock)
        implements BlockingHttpPort.Handler {
    /** The header with a signature, the time in seconds, the client's address and its Host, separated by spaces. */
    static final String HEADER = "X-Spirula-Forwarded";

    /** The header that marks a client without TLS. It needs no signature, because it only takes rights away. */
    static final String PLAIN_HEADER = "X-Spirula-Forwarded-Plain";

    private static final Duration SKEW_MAX = Duration.ofMinutes(5);

    /** Returns the value of {@link #HEADER} for a client's request. */
    static String header(HttpServerRequest request, Bytes secret, Instant now) {
        String host = Objects.requireNonNullElse(request.header("Host"), "");
        String claim = now.getEpochSecond() + " " + request.client() + " " + host;
        return signature(request, claim.strip(), secret) + " " + claim;
    }

    /** The first word keeps a signature from being valid for anything else that the secret signs. */
    private static String signature(HttpServerRequest request, String claim, Bytes secret) {
        String text = String.join("\n", "forwarded", request.method(), request.rawPath(), request.query(), claim);
        return Hmac.hex(Hmac.sha256(secret.toArray(), text));
    }

    @Override
    public boolean streamsBody(String method, String path) {
        return api.streamsBody(method, path);
    }

    @Override
    public HttpServerResponse handle(HttpServerRequest request) {
        String header = request.header(HEADER);
        return api.handle(header == null ? request : original(request, header));
    }

    private HttpServerRequest original(HttpServerRequest request, String header) {
        String[] signed = header.split(" ", 2);
        Bytes key = secret.get();
        if (key == null || signed.length != 2 || !Hmac.same(signature(request, signed[1], key), signed[0])) {
            throw new ApiError(403, "forbidden", "the header " + HEADER + " is not from a server of this cluster");
        }
        String[] claim = signed[1].split(" ", 3);
        if (Math.abs(clock.now().getEpochSecond() - Long.parseLong(claim[0])) > SKEW_MAX.toSeconds()) {
            throw new ApiError(403, "forbidden", "the clocks of the servers differ by more than five minutes");
        }
        Headers headers = new Headers();
        request.headers().forEach(headers::add);
        headers.remove("Host");
        if (claim.length > 2) {
            headers.add("Host", claim[2]);
        }
        return new HttpServerRequest(
                request.method(),
                request.rawPath(),
                request.query(),
                headers,
                request.body(),
                claim[1],
                request.secure() && request.header(PLAIN_HEADER) == null,
                request.stream());
    }
}
