package io.spirula.console.forward;

import io.spirula.common.admin.http.ApiError;
import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.http.client.ClientTls;
import io.spirula.common.http.client.HttpCall;
import io.spirula.common.http.client.HttpClient;
import io.spirula.common.http.client.HttpReply;
import io.spirula.common.stream.ByteSource;
import io.spirula.console.TlsRedirect;
import io.spirula.console.s3.ProxyRoute;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;

/**
 * Listens on the console's port of a server without the active manager, and passes all requests on to that manager. It
 * shows the console's certificate to clients, and reaches the manager only with TLS and that certificate.
 */
public final class ConsoleForwarder implements BlockingHttpPort.Handler {
    /** The headers that describe one connection or its framing. */
    private static final Set<String> NOT_PASSED = Set.of(
            "connection",
            "content-length",
            "date",
            "expect",
            "host",
            "keep-alive",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    /** A response up to this size is read at once, so that a slow client holds none of the port's request slots. */
    private static final int BUFFERED_BYTES_MAX = 1 << 20;

    private static final Duration SILENCE = Duration.ofMinutes(1);

    /** A port belongs to the whole process, whose own manager may become active, so this table does, too. */
    private static final Map<InetSocketAddress, ConsoleForwarder> OPEN = new HashMap<>();

    private final ActiveConsole target;
    private final Clock clock;
    private final BlockingHttpPort port;
    private final HttpClient client = new HttpClient("console-forwarder");
    private final ClientTls pinned;

    private ConsoleForwarder(InetSocketAddress address, SSLContext tls, ActiveConsole target, Clock clock)
            throws IOException {
        this.target = target;
        this.clock = clock;
        pinned = ClientTls.pinned(target.certificate().leaf());
        boolean needsTls = target.url().getScheme().equals("https");
        port = BlockingHttpPort.listenWithOptionalTls(address, tls, needsTls ? TlsRedirect.always(this) : this);
    }

    /**
     * Makes an address of this process forward to a console, unless it does already.
     *
     * @throws IOException if the address cannot be bound, or the certificate is invalid. The previous certificate then
     *     stays, as it does in the manager
     */
    public static void forward(InetSocketAddress address, ActiveConsole target, Clock clock) throws IOException {
        synchronized (OPEN) {
            ConsoleForwarder current = OPEN.get(address);
            if (current == null || !current.target.equals(target)) {
                SSLContext tls = target.certificate().context();
                yieldPort(address);
                OPEN.put(address, new ConsoleForwarder(address, tls, target, clock));
            }
        }
    }

    /** Stops the forwarder at an address, if there is one. The port is free when this method returns. */
    public static void yieldPort(InetSocketAddress address) {
        synchronized (OPEN) {
            ConsoleForwarder current = OPEN.remove(address);
            if (current != null) {
                current.port.close();
                current.client.close();
            }
        }
    }

    @Override
    public boolean streamsBody(String method, String path) {
        return ProxyRoute.streamsBody(method, path);
    }

    @Override
    public HttpServerResponse handle(HttpServerRequest request) {
        if (request.header(ForwardedRequests.HEADER)
                != null) { // Two servers may each take the other for the active one.
            throw new ApiError(503, "unavailable", "the console is moving to another server; try again");
        }
        try {
            return response(request, HttpClient.await(client.open(forwarded(request))));
        } catch (IllegalArgumentException e) {
            throw ApiError.badRequest("the method or a header is not valid");
        } catch (IOException e) {
            throw new ApiError(502, "bad_gateway", "the request to the active manager has failed: " + e.getMessage());
        }
    }

    private HttpCall forwarded(HttpServerRequest request) {
        String query = request.query().isEmpty() ? "" : "?" + request.query();
        HttpCall forwarded = new HttpCall(
                        request.method(),
                        URI.create("https://" + target.url().getRawAuthority() + request.rawPath() + query))
                .tls(pinned)
                .silence(SILENCE)
                .body(Bytes.wrap(request.body()));
        ByteSource upload = request.stream();
        if (upload != null) {
            forwarded.body(upload, request.streamBytes());
        }
        request.headers().forEach((name, value) -> {
            if (!NOT_PASSED.contains(name)) {
                forwarded.header(name, value);
            }
        });
        if (!request.secure()) {
            forwarded.header(ForwardedRequests.PLAIN_HEADER, "true");
        }
        return forwarded.header(
                ForwardedRequests.HEADER, ForwardedRequests.header(request, target.secret(), clock.now()));
    }

    private static HttpServerResponse response(HttpServerRequest request, HttpReply<ByteSource> answer)
            throws IOException {
        Map<String, String> headers = new TreeMap<>();
        answer.headers().forEach((name, value) -> {
            if (!NOT_PASSED.contains(name)) {
                headers.putIfAbsent(name, value);
            }
        });
        long length = Long.parseLong(answer.headers().get("content-length", "-1"));
        if (length >= 0 && length <= BUFFERED_BYTES_MAX && !request.method().equals("HEAD")) {
            Bytes body = HttpClient.await(HttpClient.collect(answer, BUFFERED_BYTES_MAX, SILENCE))
                    .body();
            return new HttpServerResponse(answer.status(), headers, body.toArray());
        }
        if (length >= 0) {
            headers.put("content-length", Long.toString(length));
        }
        return new HttpServerResponse(answer.status(), headers, new byte[0], answer.body());
    }
}
