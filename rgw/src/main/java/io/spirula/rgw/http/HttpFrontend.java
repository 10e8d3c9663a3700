package io.spirula.rgw.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Listens on an address and passes the requests of all its connections to one handler. */
public final class HttpFrontend implements AutoCloseable {
    /** The longest request line: presigned URLs with session tokens have several thousand characters. */
    private static final int MAX_LINE_BYTES = 64 << 10;
    /**
     * The maximum size of a request's headers. S3 allows 8 KiB of headers and 2 KiB of metadata; radosgw accepts more.
     */
    private static final int MAX_HEADER_BYTES = 64 << 10;
    /** The maximum size of the buffers in which a request body is delivered. */
    static final int MAX_CHUNK_BYTES = 256 << 10;

    private final Channel listener;
    private final ChannelGroup connections;

    /**
     * The limits of a front end.
     *
     * @param idleTimeout the idle timeout: a connection is closed if the gateway has waited this long for the client
     * @param maxConnections the connection limit, above which a new connection evicts one of a client that has more, or
     *     is closed
     */
    public record Limits(Duration idleTimeout, int maxConnections) {
        public static final Limits DEFAULT = new Limits(Duration.ofSeconds(65), 4096);
    }

    private HttpFrontend(Channel listener, ChannelGroup connections) {
        this.listener = listener;
        this.connections = connections;
    }

    /**
     * Starts to listen.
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
        SslContext tls = certificate == null ? null : certificate.context();
        ChannelGroup connections = new DefaultChannelGroup(reactor.loop());
        FairConnectionLimit<Channel> shares =
                new FairConnectionLimit<>(limits.maxConnections, HttpFrontend::isIdle, HttpFrontend::isSilent);
        HeaderMemoryBudget heads = new HeaderMemoryBudget(Runtime.getRuntime().maxMemory() / 16);
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(reactor.loop())
                .channel(reactor.usesEpoll() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, 1024)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (!admit(shares, channel)) {
                            return;
                        }
                        connections.add(channel);
                        if (tls != null) {
                            channel.pipeline().addLast(tls.newHandler(channel.alloc()));
                        }
                        IdleStateHandler idle =
                                new IdleStateHandler(0, 0, limits.idleTimeout.toMillis(), TimeUnit.MILLISECONDS);
                        var connection = new HttpConnection(assigning(handler, shares, channel), idle, tls != null);
                        channel.config().setRecvByteBufAllocator(new ReadSizeAllocator(connection::readBytes));
                        channel.pipeline()
                                .addLast(
                                        idle,
                                        heads.meter(connection),
                                        new HttpServerCodec(new HttpDecoderConfig()
                                                .setMaxInitialLineLength(MAX_LINE_BYTES)
                                                .setMaxHeaderSize(MAX_HEADER_BYTES)
                                                .setMaxChunkSize(MAX_CHUNK_BYTES)),
                                        connection);
                    }
                });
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

    /**
     * Admits a new connection, evicting another if the limit is reached. Returns false if the new one was closed
     * instead.
     */
    private static boolean admit(FairConnectionLimit<Channel> shares, Channel channel) {
        Channel evicted = channel.remoteAddress() instanceof InetSocketAddress peer
                ? shares.admit(channel, peer.getAddress())
                : channel;
        channel.closeFuture().addListener(closed -> shares.remove(channel));
        if (evicted != null) {
            NettyChannels.close(evicted);
        }
        return !channel.equals(evicted);
    }

    /**
     * Wraps a handler so that each connection counts against the connection share of the user who sent its latest
     * request.
     */
    private static HttpHandler assigning(HttpHandler handler, FairConnectionLimit<Channel> shares, Channel channel) {
        return request -> {
            CompletableFuture<Response> response = handler.handle(request);
            String sender = request.headers().get(Request.SENDER);
            if (sender != null) {
                shares.assign(channel, sender);
            }
            return response;
        };
    }

    private static boolean isSilent(Channel channel) {
        HttpConnection connection = channel.pipeline().get(HttpConnection.class);
        return connection != null && connection.decodedParts() == 0;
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
