package io.spirula.common.admin.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.spirula.common.oidc.OidcException;
import io.spirula.common.oidc.OidcTransport;
import io.spirula.common.oidc.Thumbprints;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * The HTTP client for OpenID Connect providers. It follows no redirects, and limits its requests.
 *
 * <p>Tenants name providers, so a connection must go to exactly the address that was checked, which the JDK's clients
 * do not offer. Each request has a platform thread, because a slow name server would pin a virtual thread's carrier.
 */
public final class OidcHttpClient implements OidcTransport {
    /** The usual deadline of a request. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final int MAX_BYTES = 256 << 10;

    private final Predicate<InetAddress> allowed;
    private final Semaphore slots;
    private final Duration timeout;

    /** Creates a client for the operator's own provider, which may have any address. */
    public OidcHttpClient() {
        this(address -> true, 64, TIMEOUT);
    }

    /**
     * Creates a client that connects only to some addresses.
     *
     * @param maxInFlight the number of requests in flight from which further ones fail
     * @param timeout the time from the lookup of the host name to the end of the response
     */
    public OidcHttpClient(Predicate<InetAddress> allowed, int maxInFlight, Duration timeout) {
        this.allowed = allowed;
        this.slots = new Semaphore(maxInFlight);
        this.timeout = timeout;
    }

    @Override
    public CompletableFuture<Reply> send(URI uri, Map<String, String> headers, String form) {
        return send(uri, headers, form, Thumbprints.NONE);
    }

    private CompletableFuture<Reply> send(URI uri, Map<String, String> headers, String form, Thumbprints trusted) {
        if (!slots.tryAcquire()) {
            return CompletableFuture.failedFuture(OidcException.unavailable("Too many requests wait for " + uri + "."));
        }
        Socket socket = new Socket();
        Supplier<Reply> exchange = () -> {
            try {
                Socket connected = connect(socket, uri, trusted);
                connected.getOutputStream().write(request(uri, headers, form));
                return read(connected.getInputStream());
            } catch (IOException | GeneralSecurityException e) {
                throw new CompletionException(e);
            } finally {
                slots.release();
            }
        };
        return CompletableFuture.supplyAsync(
                        exchange, Thread.ofPlatform().name("oidc-request").daemon()::start)
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((reply, error) -> close(socket))
                .exceptionally(error -> {
                    Throwable cause = error.getCause() == null ? error : error.getCause();
                    throw OidcException.unavailable(
                            cause instanceof TimeoutException
                                    ? uri + " does not answer in time."
                                    : "The request to " + uri + " failed: " + cause);
                });
    }

    @Override
    public OidcTransport trusting(Thumbprints thumbprints) {
        return (uri, headers, form) -> send(uri, headers, form, thumbprints);
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private Socket connect(Socket socket, URI uri, Thumbprints trusted) throws IOException, GeneralSecurityException {
        // The second step turns ::ffff:127.0.0.1 into the IPv4 address to which the socket would connect.
        InetAddress address =
                InetAddress.getByAddress(InetAddress.getByName(uri.getHost()).getAddress());
        if (!allowed.test(address)) {
            throw new IOException(address.getHostAddress() + " is not in the allowed networks");
        }
        boolean secure = uri.getScheme().equals("https");
        int port = uri.getPort() >= 0 ? uri.getPort() : secure ? 443 : 80;
        socket.connect(new InetSocketAddress(address, port));
        if (!secure) {
            return socket;
        }
        SSLSocket tls = (SSLSocket)
                new ThumbprintTrustManager(trusted).sockets().createSocket(socket, uri.getHost(), port, true);
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        tls.setSSLParameters(parameters);
        return tls;
    }

    private static byte[] request(URI uri, Map<String, String> headers, String form) {
        String target = (uri.getRawPath().isEmpty() ? "/" : uri.getRawPath())
                + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
        StringJoiner lines = new StringJoiner("\r\n")
                .add((form.isEmpty() ? "GET " : "POST ") + target + " HTTP/1.1")
                .add("Host: " + uri.getRawAuthority())
                .add("Accept: application/json, */*")
                .add("User-Agent: Spirula")
                .add("Connection: close");
        headers.forEach((name, value) -> lines.add(name + ": " + value));
        if (!form.isEmpty()) {
            lines.add("Content-Type: application/x-www-form-urlencoded").add("Content-Length: " + form.length());
        }
        return lines.add("").add(form).toString().getBytes(StandardCharsets.UTF_8);
    }

    private static Reply read(InputStream in) throws IOException {
        EmbeddedChannel decoder = new EmbeddedChannel(new HttpResponseDecoder(), new HttpObjectAggregator(MAX_BYTES));
        try {
            byte[] buffer = new byte[8192];
            int total = 0;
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
            if (decoder.inboundMessages().peek() instanceof FullHttpResponse response
                    && response.decoderResult().isSuccess()) {
                return new Reply(response.status().code(), response.content().toString(StandardCharsets.UTF_8));
            }
            throw new IOException("the response is not HTTP");
        } catch (CodecException e) { // Its message has the response's headers.
            throw new IOException("the response is too long or incomplete", e);
        } finally {
            decoder.pipeline().close().syncUninterruptibly();
            decoder.releaseInbound();
        }
    }
}
