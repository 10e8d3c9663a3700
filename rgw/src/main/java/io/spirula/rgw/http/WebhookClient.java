package io.spirula.rgw.http;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.message.UrlAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Posts bucket notification events to HTTP endpoints, with a new connection for each event.
 *
 * <p>Any user can name an endpoint, so the connection must go to exactly the IP address that passed the allowlist
 * check. That is why this class uses Netty. The JDK's {@code java.net.http} would resolve the host name again, and it
 * can connect by address with a separate Host header only if a JVM-wide property allows that. Its limits for headers
 * and idle connections are JVM-wide, too.
 */
public final class WebhookClient {
    /** Checks the address that a host name has resolved to, before the connection is opened. */
    @FunctionalInterface
    public interface AddressCheck {
        /**
         * Checks that notifications may be sent to an IP address.
         *
         * @throws IOException if the address is not allowed
         */
        void check(InetAddress address) throws IOException;
    }

    private final NettyReactor reactor;
    private final Duration timeout;
    private final AddressCheck addresses;

    /**
     * Creates a client that posts events only to addresses that pass the check {@code addresses}.
     *
     * @param timeout the time for one request, from the lookup of the host name to the status of the response
     */
    public WebhookClient(NettyReactor reactor, Duration timeout, AddressCheck addresses) {
        this.reactor = reactor;
        this.timeout = timeout;
        this.addresses = addresses;
    }

    /**
     * Posts a JSON document and returns the status of the response, on the reactor. Follows no redirect.
     *
     * @param uri a URI with a host and the scheme http or https; its user and password are sent as Basic authentication
     * @param verify whether the server's certificate must be valid
     */
    public CompletableFuture<Integer> post(URI uri, Bytes document, boolean verify) {
        UrlAuthority server = Objects.requireNonNull(UrlAuthority.parse(uri.getRawAuthority()));
        CompletableFuture<Integer> status = new CompletableFuture<>();
        Reactor.Timer deadline = reactor.schedule(
                timeout, () -> status.completeExceptionally(new IOException("the server did not answer in time")));
        boolean secure = "https".equalsIgnoreCase(uri.getScheme());
        int port = server.portOr(secure ? 443 : 80);
        // The JDK blocks while it resolves a name or reads the trusted certificates.
        Thread.ofVirtual().name("rgw-lookup").start(() -> {
            try {
                InetSocketAddress address = new InetSocketAddress(resolve(server.host()), port);
                SSLEngine tls = secure ? engine(server.host(), port, verify) : null;
                WebhookRequestHandler exchange = new WebhookRequestHandler(request(uri, server, document), status);
                reactor.execute(() -> connect(address, tls, exchange));
            } catch (IOException | GeneralSecurityException | RuntimeException e) {
                status.completeExceptionally(e);
            }
        });
        return status.whenCompleteAsync((unused, ignored) -> deadline.cancel(), reactor);
    }

    private InetAddress resolve(String host) throws IOException {
        try {
            InetAddress address = InetAddress.getByName(host);
            addresses.check(address);
            return address;
        } catch (UnknownHostException e) {
            throw new IOException("unknown host " + host, e);
        }
    }

    private static SSLEngine engine(String host, int port, boolean verify) throws GeneralSecurityException {
        SSLEngine engine = (verify ? SSLContext.getDefault() : UnverifiedTls.CONTEXT).createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(verify ? "HTTPS" : null);
        engine.setSSLParameters(parameters);
        return engine;
    }

    private static FullHttpRequest request(URI uri, UrlAuthority server, Bytes document) {
        String path = uri.getRawPath() == null || uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.POST,
                uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery(),
                Unpooled.wrappedBuffer(document.backingArray(), document.backingOffset(), document.size()));
        request.headers()
                .set("host", server.toString())
                .set("content-type", "application/json")
                .set("content-length", document.size())
                .set("connection", "close");
        if (server.login() != null) {
            Bytes login = Bytes.of(server.login() + (server.login().contains(":") ? "" : ":"));
            request.headers()
                    .set("authorization", "Basic " + Base64.getEncoder().encodeToString(login.toArray()));
        }
        return request;
    }

    private void connect(InetSocketAddress address, @Nullable SSLEngine tls, WebhookRequestHandler exchange) {
        if (exchange.status.isDone()) {
            return; // The lookup took too long.
        }
        ChannelFuture attempt = new Bootstrap()
                .group(reactor.loop())
                .channel(reactor.usesEpoll() ? EpollSocketChannel.class : NioSocketChannel.class)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null) {
                            channel.pipeline().addLast(new SslHandler(tls));
                        }
                        channel.pipeline().addLast(new HttpClientCodec(), exchange);
                    }
                })
                .connect(address)
                .addListener(exchange::checkStep);
        var unusedFuture = exchange.status.whenComplete((unused, ignored) -> {
            var unusedClosing = attempt.channel().close();
        });
    }

    /** Sends one request, and waits for the status line of its response. */
    private static final class WebhookRequestHandler extends SimpleChannelInboundHandler<HttpObject> {
        private static final int MAX_INTERIM_PARTS = 16;

        private final FullHttpRequest request;
        private final CompletableFuture<Integer> status;
        private int interimParts;

        WebhookRequestHandler(FullHttpRequest request, CompletableFuture<Integer> status) {
            this.request = request;
            this.status = status;
        }

        void checkStep(Future<?> step) {
            if (!step.isSuccess()) {
                status.completeExceptionally(step.cause());
            }
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.writeAndFlush(request).addListener(this::checkStep);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (message instanceof HttpResponse response && response.status().code() >= 200) {
                status.complete(response.status().code());
            } else if (++interimParts == MAX_INTERIM_PARTS) {
                status.completeExceptionally(new IOException("the server sent too many interim answers"));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            status.completeExceptionally(new IOException("the server closed the connection"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            status.completeExceptionally(cause);
        }
    }
}
