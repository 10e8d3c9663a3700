package io.spirula.common.http.client;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.util.ReferenceCountUtil;
import io.spirula.common.encoding.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * The HTTP client for servers that a tenant names. It opens a connection for each request, only to an allowed address,
 * and limits the number of requests, their time and the size of responses. Any thread may use it.
 *
 * <p>The connection must go to exactly the address that was checked. The JDK's clients would resolve the host name
 * again, and their limits for headers are JVM-wide.
 */
public final class RestrictedHttpClient {
    private static final int MAX_BYTES = 256 << 10;
    private static final int MAX_INTERIM_PARTS = 16;

    /** Checks the address that a host name has resolved to, before the connection is opened. */
    @FunctionalInterface
    public interface AddressCheck {
        /**
         * Checks that requests may be sent to an IP address.
         *
         * @throws IOException if the address is not allowed
         */
        void check(InetAddress address) throws IOException;
    }

    /**
     * A POST, or a GET if the body is empty.
     *
     * @param uri a URI with the scheme http or https; its user and password are not sent
     * @param tls returns the certificates to trust; it may block
     */
    public record Request(URI uri, Map<String, String> headers, Bytes body, Callable<SSLContext> tls) {}

    /** A response, with its body decoded as UTF-8. */
    public record Response(int status, String body) {}

    private final AddressCheck addresses;
    private final Semaphore slots;
    private final Duration timeout;
    private final ThreadFactory threads;

    /**
     * Creates a client.
     *
     * @param maxInFlight the number of requests in flight from which further ones fail
     * @param timeout the time for a request, including the lookup of the host name
     * @param threads creates the thread of each request
     */
    public RestrictedHttpClient(AddressCheck addresses, int maxInFlight, Duration timeout, ThreadFactory threads) {
        this.addresses = addresses;
        this.slots = new Semaphore(maxInFlight);
        this.timeout = timeout;
        this.threads = threads;
    }

    /** Sends a request and reads the whole response, of at most 256 KiB. No failure's message has the URI. */
    public CompletableFuture<Response> fetch(Request request) {
        return send(request, true);
    }

    /** Sends a request and returns the status of the response, without waiting for its body. */
    public CompletableFuture<Integer> status(Request request) {
        return send(request, false).thenApply(Response::status);
    }

    private CompletableFuture<Response> send(Request request, boolean withBody) {
        if (!slots.tryAcquire()) {
            return CompletableFuture.failedFuture(new IOException("too many requests are in flight"));
        }
        Socket socket = new Socket(Proxy.NO_PROXY);
        Supplier<Response> exchange = () -> {
            try {
                UrlAuthority server = UrlAuthority.parse(request.uri.getRawAuthority());
                if (server == null) {
                    throw new IOException("the URL has no host");
                }
                Socket connected = connect(socket, server, request);
                connected.getOutputStream().write(encode(server, request));
                return read(connected.getInputStream(), withBody);
            } catch (Exception e) {
                throw new CompletionException(e);
            } finally {
                slots.release(); // Not at the deadline, which does not end a lookup.
            }
        };
        return CompletableFuture.supplyAsync(
                        exchange, task -> threads.newThread(task).start())
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(
                        error instanceof TimeoutException
                                ? new IOException("the server does not answer in time")
                                : error))
                .whenComplete((response, error) -> close(socket));
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private Socket connect(Socket socket, UrlAuthority server, Request request) throws Exception {
        InetAddress address = resolve(server.host());
        addresses.check(address);
        boolean secure = "https".equalsIgnoreCase(request.uri.getScheme());
        int port = server.portOr(secure ? 443 : 80);
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(address, port));
        if (!secure) {
            return socket;
        }
        SSLContext context = request.tls.call();
        SSLSocket tls = (SSLSocket) context.getSocketFactory().createSocket(socket, server.host(), port, true);
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        tls.setSSLParameters(parameters);
        return tls;
    }

    private static InetAddress resolve(String host) throws IOException {
        try {
            InetAddress resolved = InetAddress.getByName(host);
            // A socket would connect ::ffff:127.0.0.1 to the IPv4 address. Other addresses keep their scope.
            return InetAddress.getByAddress(resolved.getAddress()) instanceof Inet4Address mapped ? mapped : resolved;
        } catch (UnknownHostException e) {
            throw new IOException("unknown host " + host, e);
        }
    }

    private static byte[] encode(UrlAuthority server, Request request) {
        URI uri = request.uri;
        String target = (uri.getRawPath().isEmpty() ? "/" : uri.getRawPath())
                + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
        StringJoiner lines = new StringJoiner("\r\n", "", "\r\n\r\n")
                .add((request.body.isEmpty() ? "GET " : "POST ") + target + " HTTP/1.1")
                .add("Host: " + server)
                .add("User-Agent: Spirula")
                .add("Connection: close");
        request.headers.forEach((name, value) -> lines.add(name + ": " + value));
        if (!request.body.isEmpty()) {
            lines.add("Content-Length: " + request.body.size());
        }
        return Bytes.concat(List.of(Bytes.of(lines.toString()), request.body)).toArray();
    }

    private static Response read(InputStream in, boolean withBody) throws IOException {
        EmbeddedChannel decoder = new EmbeddedChannel(new HttpResponseDecoder());
        if (withBody) {
            decoder.pipeline().addLast(new HttpObjectAggregator(MAX_BYTES));
        }
        try {
            byte[] buffer = new byte[8192];
            int total = 0;
            for (int part = 0; part < MAX_INTERIM_PARTS; part++) {
                while (decoder.isOpen() && decoder.inboundMessages().isEmpty()) {
                    int count = in.read(buffer);
                    total += count;
                    if (total > MAX_BYTES) {
                        throw new IOException("the response has more than " + MAX_BYTES + " bytes");
                    } else if (count < 0) {
                        decoder.finish();
                    } else {
                        decoder.writeInbound(Unpooled.copiedBuffer(buffer, 0, count));
                    }
                }
                Object message = decoder.inboundMessages().peek();
                if (message == null) {
                    throw new IOException("the server closed the connection");
                } else if (message instanceof HttpResponse head
                        && head.decoderResult().isFailure()) {
                    throw new IOException("the response is not HTTP");
                } else if (message instanceof HttpResponse head && head.status().code() >= 200) {
                    return new Response(
                            head.status().code(),
                            head instanceof FullHttpResponse full
                                    ? full.content().toString(StandardCharsets.UTF_8)
                                    : "");
                }
                ReferenceCountUtil.release(decoder.inboundMessages().remove());
            }
            throw new IOException("the server sent too many interim answers");
        } catch (CodecException e) { // Its message has the response's headers.
            throw new IOException("the response is too long or incomplete", e);
        } finally {
            decoder.pipeline().close().syncUninterruptibly();
            decoder.releaseInbound();
        }
    }
}
