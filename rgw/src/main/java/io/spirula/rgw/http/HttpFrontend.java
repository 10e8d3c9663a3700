package io.spirula.rgw.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.timeout.IdleStateHandler;
import io.spirula.common.msgr.netty.BindFailureExplainer;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.Response;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Listens on an address, and serves each connection on one of several reactors. */
public final class HttpFrontend implements AutoCloseable {
    /** The longest request line: presigned URLs with session tokens have several thousand characters. */
    private static final int MAX_LINE_BYTES = 64 << 10;
    /**
     * The maximum size of a request's headers. S3 allows 8 KiB of headers and 2 KiB of metadata; radosgw accepts more.
     */
    private static final int MAX_HEADER_BYTES = 64 << 10;
    /** The maximum size of the buffers in which a request body is delivered. */
    static final int MAX_CHUNK_BYTES = 256 << 10;

    /**
     * The most bytes that a socket takes beyond those which the client has room for. By default, Linux takes megabytes
     * for each connection, so slow clients would fill its memory, and their downloads would seem to have ended.
     */
    private static final long MAX_UNSENT_BYTES = 128 << 10;

    /** The time in which the request of an evicted connection has to finish. */
    private static final int GRACE_SECONDS = 5;

    private final Channel listener;
    private final ChannelGroup connections;

    /**
     * The limits of a front end.
     *
     * @param idleTimeout the idle timeout: a connection is closed if the gateway has waited this long for the client
     * @param maxConnections the connection limit, above which a new connection evicts one of a client that has more, or
     *     gets SlowDown
     */
    public record Limits(Duration idleTimeout, int maxConnections) {
        public static final Limits DEFAULT = new Limits(Duration.ofSeconds(65), 4096);

        /** The heap that a process needs for each connection. An idle connection takes far less. */
        private static final long HEAP_BYTES_PER_CONNECTION = 128 << 10;

        /**
         * Returns the limits for each port of a process. The ports share two thirds of its file descriptors, which
         * leaves room for evicted connections and the store.
         */
        public static Limits of(long heapBytes, long fileDescriptors, int ports) {
            long byHeap = Math.max(DEFAULT.maxConnections, heapBytes / HEAP_BYTES_PER_CONNECTION);
            return new Limits(DEFAULT.idleTimeout, (int) Math.min(byHeap, fileDescriptors / 3 * 2 / ports));
        }
    }

    /** A reactor, and the handler for the requests of its connections. */
    public record ReactorHandler(NettyReactor reactor, HttpHandler handler) {}

    private HttpFrontend(Channel listener, ChannelGroup connections) {
        this.listener = listener;
        this.connections = connections;
    }

    /**
     * Starts to listen, and serves all connections on one reactor.
     *
     * @param certificate the server's certificate; null for connections without TLS
     * @throws IOException if the address cannot be bound
     */
    public static HttpFrontend listen(
            NettyReactor reactor,
            InetSocketAddress address,
            @Nullable TlsCertificate certificate,
            Limits limits,
            HttpHandler handler)
            throws IOException {
        return listen(List.of(new ReactorHandler(reactor, handler)), address, certificate, limits);
    }

    /**
     * Starts to listen. The first reactor also accepts the connections, and the limits apply to all together.
     *
     * @param certificate the server's certificate; null for connections without TLS
     * @throws IOException if the address cannot be bound
     */
    public static HttpFrontend listen(
            List<ReactorHandler> handlers,
            InetSocketAddress address,
            @Nullable TlsCertificate certificate,
            Limits limits)
            throws IOException {
        NettyReactor first = handlers.getFirst().reactor;
        SslContext tls = certificate == null ? null : certificate.context();
        ChannelGroup connections = new DefaultChannelGroup(first.loop(), true);
        FairConnectionLimit<Channel> shares =
                new FairConnectionLimit<>(limits.maxConnections, HttpFrontend::isIdle, HttpFrontend::isSilent);
        Semaphore graces = new Semaphore(Math.ceilDiv(limits.maxConnections, 4));
        List<ConnectionDistributor.Target> targets = new ArrayList<>();
        for (ReactorHandler each : handlers) {
            var heads = new HeaderMemoryBudget(Runtime.getRuntime().maxMemory() / 16 / handlers.size());
            targets.add(new ConnectionDistributor.Target(each.reactor.loop(), new ChannelInitializer<>() {
                @Override
                protected void initChannel(Channel channel) {
                    connections.add(channel);
                    serve(channel, tls, limits, heads, new AssigningHandler(each.handler, shares, channel));
                    admit(shares, graces, channel);
                }
            }));
        }
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(first.loop())
                .channel(first.usesEpoll() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .handler(new ConnectionDistributor(targets))
                .childHandler(targets.getFirst().initializer()); // Netty requires one, but it gets no connection.
        ChannelFuture binding = bootstrap.bind(address).awaitUninterruptibly();
        Throwable cause = binding.cause();
        if (cause != null) {
            throw new IOException(
                    "cannot listen on " + address.getHostString() + ":" + address.getPort() + ": "
                            + BindFailureExplainer.reason(address, cause),
                    cause);
        }
        return new HttpFrontend(binding.channel(), connections);
    }

    private static void serve(
            Channel channel, @Nullable SslContext tls, Limits limits, HeaderMemoryBudget heads, HttpHandler handler) {
        channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, MAX_UNSENT_BYTES); // NIO ignores it.
        if (tls != null) {
            channel.pipeline().addLast(tls.newHandler(channel.alloc()));
        }
        IdleStateHandler idle = new IdleStateHandler(0, 0, limits.idleTimeout.toMillis(), TimeUnit.MILLISECONDS);
        var connection = new HttpConnection(handler, idle, tls != null);
        channel.config().setRecvByteBufAllocator(new ReadSizeAllocator(connection::readBytes));
        HttpDecoderConfig decoding = new HttpDecoderConfig()
                .setMaxInitialLineLength(MAX_LINE_BYTES)
                .setMaxHeaderSize(MAX_HEADER_BYTES)
                .setMaxChunkSize(MAX_CHUNK_BYTES);
        channel.pipeline().addLast(idle, heads.meter(connection), new HttpServerCodec(decoding), connection);
    }

    /**
     * Counts a new connection. Above the limit, evicts that connection or another.
     *
     * @param graces one permit for each evicted connection that may still finish its request
     */
    private static void admit(FairConnectionLimit<Channel> shares, Semaphore graces, Channel channel) {
        Channel evicted = channel.remoteAddress() instanceof InetSocketAddress peer
                ? shares.admit(channel, peer.getAddress())
                : channel;
        channel.closeFuture().addListener(closed -> shares.remove(channel));
        if (evicted != null) {
            evict(evicted, graces);
        }
    }

    /**
     * Closes a connection. A request in flight may finish, or else an overloaded gateway would waste its work. The
     * first request of a new connection gets SlowDown, because clients expect only a used connection to be closed.
     */
    private static void evict(Channel channel, Semaphore graces) {
        HttpConnection connection = channel.pipeline().get(HttpConnection.class);
        if (connection == null || connection.isIdle() && !connection.isSilent() || !graces.tryAcquire()) {
            NettyChannels.close(channel);
            return;
        }
        connection.evict();
        Future<?> deadline =
                channel.eventLoop().schedule(() -> NettyChannels.close(channel), GRACE_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(_ -> {
            deadline.cancel(false);
            graces.release();
        });
    }

    /** Counts a connection against the connection share of the user who sent its latest request. */
    private static final class AssigningHandler implements HttpHandler {
        private final HttpHandler handler;
        private final FairConnectionLimit<Channel> shares;
        private final Channel channel;
        private String assigned = "";

        AssigningHandler(HttpHandler handler, FairConnectionLimit<Channel> shares, Channel channel) {
            this.handler = handler;
            this.shares = shares;
            this.channel = channel;
        }

        @Override
        public CompletableFuture<Response> handle(Request request) {
            CompletableFuture<Response> response = handler.handle(request);
            String sender = request.headers().get(Request.SENDER, assigned);
            if (!sender.equals(assigned)) {
                assigned = sender;
                shares.assign(channel, sender);
            }
            return response;
        }
    }

    private static boolean isSilent(Channel channel) {
        HttpConnection connection = channel.pipeline().get(HttpConnection.class);
        return connection != null && connection.isSilent();
    }

    private static boolean isIdle(Channel channel) {
        HttpConnection connection = channel.pipeline().get(HttpConnection.class);
        return connection == null || connection.isIdle();
    }

    /** Returns the port, which the system chose if the address had port 0. */
    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /** Stops listening and closes all connections. */
    @Override
    public void close() {
        listener.close().syncUninterruptibly();
        connections.close().syncUninterruptibly();
    }
}
