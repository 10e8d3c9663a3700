package io.spirula.common.admin.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server for a daemon's metrics, the dashboard and the management API. It uses no thread of the daemon: it has
 * a Netty event loop of its own, and handles each request on a virtual thread. A client that sends or reads too slowly
 * is disconnected, and memory is limited by the number of requests and the size of their bodies.
 */
public final class HttpServer implements AutoCloseable {
    /** Handles the server's HTTP requests. Any number of threads may call it concurrently, and it may block. */
    public interface Handler {
        HttpServerResponse handle(HttpServerRequest request);

        /**
         * Returns whether a request is handled as soon as its head has arrived, with a body of any size in
         * {@link HttpServerRequest#stream}. Runs on the event loop, and must not block.
         */
        default boolean streamsBody(String method, String path) {
            return false;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
    private static final int MAX_CONNECTIONS = 256;
    private static final int MAX_REQUESTS = 64;
    private static final int CLOSE_SECONDS = 30;

    private final InetSocketAddress address;
    private final @Nullable Supplier<SSLEngine> tls;
    private final Handler handler;
    private final PerAddressLimiter connections = new PerAddressLimiter(MAX_CONNECTIONS);
    private final PerAddressLimiter requests = new PerAddressLimiter(MAX_REQUESTS);
    private final ExecutorService handlerThreads = Executors.newVirtualThreadPerTaskExecutor();
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("http", true), NioIoHandler.newFactory());

    /** The listening channel and the connections. Used on the event loop. */
    private final Set<Channel> channels = new HashSet<>();

    private HttpServer(InetSocketAddress address, @Nullable Supplier<SSLEngine> tls, Handler handler) {
        this.address = address;
        this.tls = tls;
        this.handler = handler;
    }

    /**
     * Starts a server.
     *
     * @param address the address to listen on; port 0 for any free port
     * @param tls the certificate and its key; null for a server without TLS
     * @throws IOException if the address cannot be bound
     */
    public static HttpServer listen(InetSocketAddress address, @Nullable SSLContext tls, Handler handler)
            throws IOException {
        return listenWithEngines(address, tls == null ? null : tls::createSSLEngine, handler);
    }

    /**
     * Starts a server whose certificate may change while it runs.
     *
     * @param tls creates the TLS engine of each connection; null for a server without TLS
     * @throws IOException if the address cannot be bound
     */
    public static HttpServer listenWithEngines(
            InetSocketAddress address, @Nullable Supplier<SSLEngine> tls, Handler handler) throws IOException {
        // The port is bound before a thread starts, because callers try one port after the other.
        ServerSocketChannel socket = ServerSocketChannel.open();
        try {
            socket.socket().bind(address);
            HttpServer server = new HttpServer((InetSocketAddress) socket.getLocalAddress(), tls, handler);
            server.acceptFrom(socket);
            return server;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private void acceptFrom(ServerSocketChannel socket) throws IOException {
        ChannelFactory<ServerChannel> bound = () -> new NioServerSocketChannel(socket);
        ChannelFuture registered = new ServerBootstrap()
                .group(loop)
                .channelFactory(bound)
                .handler(new ChannelInitializer<ServerChannel>() {
                    @Override
                    protected void initChannel(ServerChannel channel) {
                        track(channel);
                    }
                })
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        admit(channel);
                    }
                })
                .register();
        if (!registered.awaitUninterruptibly().isSuccess()) {
            close();
            throw new IOException("cannot accept connections: " + registered.cause(), registered.cause());
        }
    }

    private void admit(SocketChannel channel) {
        InetAddress client = channel.remoteAddress().getAddress();
        if (!connections.tryAcquire(client)) {
            channel.close().addListener(closed -> LOG.debug("{} has too many connections", client));
            return;
        }
        track(channel);
        channel.closeFuture().addListener(closed -> connections.release(client));
        if (tls != null) {
            SSLEngine engine = tls.get();
            engine.setUseClientMode(false);
            SslHandler encryption = new SslHandler(engine);
            encryption.setHandshakeTimeoutMillis(0); // The deadline for the first request includes the handshake.
            channel.pipeline().addLast(encryption);
        }
        HttpServerConnection.addTo(channel.pipeline(), client, requests, handler, handlerThreads);
    }

    private void track(Channel channel) {
        channels.add(channel);
        channel.closeFuture().addListener(closed -> channels.remove(channel));
    }

    /** Returns the address on which the server listens. */
    public InetSocketAddress address() {
        return address;
    }

    /** Stops listening and ends all requests. Does not wait for clients. The port is free when this method returns. */
    @Override
    public synchronized void close() {
        if (loop.isShuttingDown()) {
            return;
        }
        loop.execute(this::closeChannels); // A loop that is busy when it is shut down ends without closing them.
        if (!loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("the HTTP server on {} has not stopped within {} s", address, CLOSE_SECONDS);
        }
        handlerThreads.shutdownNow();
    }

    private void closeChannels() {
        for (Channel channel : List.copyOf(channels)) {
            // Closing below TLS does not wait for a client that does not read.
            ChannelHandlerContext encryption = channel.pipeline().context(SslHandler.class);
            (encryption == null ? channel.close() : encryption.close())
                    .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }
    }
}
