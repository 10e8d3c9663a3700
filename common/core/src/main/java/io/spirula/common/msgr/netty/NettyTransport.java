package io.spirula.common.msgr.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.internal.PlatformDependent;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.msgr.PortRange;
import io.spirula.common.msgr.Transport;
import io.spirula.common.types.EntityAddr;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers bytes over sockets on one event loop. Uses Netty's pooled buffers, which need a third less CPU time per
 * message than its adaptive ones.
 */
public final class NettyTransport implements Transport {
    private static final Logger log = LoggerFactory.getLogger(NettyTransport.class);
    private static final Duration ACCEPT_PAUSE = Duration.ofSeconds(1);
    /**
     * Netty's low and high water marks for the outgoing bytes that one socket buffers off-heap. These bytes come on top
     * of the messenger's own limit for the replies that a slow client has not read.
     */
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 << 10, 1 << 20);

    /** The memory for two uploads, each of which needs nine blocks of 4 MiB. */
    private static final long UPLOAD_BYTES = 80 << 20;

    private static final DataBufferPool UPLOAD_BUFFERS = DataBufferPool.of(UPLOAD_BYTES);

    private final NettyReactor reactor;
    private final int connectTimeoutMs;
    private final PortRange ports;
    private final ReceiveBuffers buffers;

    private @Nullable Channel listening;

    public NettyTransport(NettyReactor reactor, MessengerOptions options) {
        this.reactor = reactor;
        connectTimeoutMs = Math.toIntExact(options.handshakeTimeout().toMillis());
        ports = options.ports();
        // Reads are short if large data has buffers of its own, so that little of that is copied.
        buffers = new ReceiveBuffers(options.dataBuffers() == DataBufferPool.NONE ? 256 << 10 : 64 << 10);
    }

    /** Returns the pool for the uploads of all clients. It is empty if the JVM has little memory outside its heap. */
    public static DataBufferPool uploadBuffers() {
        return PlatformDependent.maxDirectMemory() < 2 * UPLOAD_BYTES ? DataBufferPool.NONE : UPLOAD_BUFFERS;
    }

    @Override
    public void connect(EntityAddr target, LinkHandler handler) {
        NettyLink link = new NettyLink(reactor, handler);
        ChannelFuture connecting = new Bootstrap()
                .group(reactor.loop())
                .channel(reactor.usesEpoll() ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMs)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .option(ChannelOption.RECVBUF_ALLOCATOR, link.receiveBuffers(buffers))
                .handler(link)
                .connect(target.toSocketAddress());
        connecting.addListener(future -> {
            Throwable cause = future.cause();
            if (cause != null && !reactor.isAborted()) {
                handler.closed(String.valueOf(cause.getMessage()), cause instanceof ConnectException);
            }
        });
    }

    @Override
    public void probe(EntityAddr target, Consumer<Boolean> reached) {
        Transport.super.probe(target, isReached -> {
            if (reactor.isCurrent()) {
                reached.accept(isReached);
            } else { // If no socket can be created, Netty reports that on a thread of its own.
                reactor.execute(() -> reached.accept(isReached));
            }
        });
    }

    @Override
    public EntityAddr bind(EntityAddr address, Acceptor acceptor) {
        if (!reactor.isCurrent()) {
            return CompletableFuture.supplyAsync(() -> bind(address, acceptor), reactor)
                    .join();
        }
        return address.port() != 0 ? listen(address, acceptor) : listenWithin(address, acceptor);
    }

    private EntityAddr listenWithin(EntityAddr address, Acceptor acceptor) {
        for (int port = ports.first(); port <= ports.last(); port++) {
            try {
                return listen(address.withPort(port), acceptor);
            } catch (UncheckedIOException e) {
                if (!BindFailureExplainer.isInUse(address.toSocketAddress(), e)) {
                    throw e;
                }
            }
        }
        throw new UncheckedIOException(
                "cannot listen on " + address.host() + ": no free port from " + ports.first() + " to " + ports.last()
                        + " (ms_bind_port_min, ms_bind_port_max)",
                new IOException("all are in use"));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // After a failed bind, a failure to close adds nothing.
    private EntityAddr listen(EntityAddr address, Acceptor acceptor) {
        ServerChannel server = reactor.usesEpoll() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        server.config().setOption(ChannelOption.SO_REUSEADDR, true);
        server.config().setOption(ChannelOption.SO_BACKLOG, 512);
        server.pipeline().addLast(new AcceptHandler(acceptor));
        // Both calls run on their own event loop, so they have completed when they return.
        ChannelFuture registering = reactor.loop().register(server);
        ChannelFuture binding = server.bind(address.toSocketAddress());
        Throwable cause = registering.cause() != null ? registering.cause() : binding.cause();
        if (cause != null || !binding.isDone()) {
            server.close();

            throw new UncheckedIOException(
                    "cannot listen on " + address.host() + ":" + address.port() + ": "
                            + (cause == null
                                    ? "the bind did not finish"
                                    : BindFailureExplainer.reason(address.toSocketAddress(), cause)),
                    new IOException(cause));
        }
        listening = server;
        return address.withPort(((InetSocketAddress) server.localAddress()).getPort());
    }

    /** Creates a link for each accepted socket. */
    private final class AcceptHandler extends ChannelInboundHandlerAdapter {
        private final Acceptor acceptor;

        AcceptHandler(Acceptor acceptor) {
            this.acceptor = acceptor;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            Channel child = (Channel) message;
            child.config().setAllocator(PooledByteBufAllocator.DEFAULT);
            child.config().setOption(ChannelOption.TCP_NODELAY, true);
            child.config().setOption(ChannelOption.SO_KEEPALIVE, true);
            child.config().setWriteBufferWaterMark(WATER_MARK);
            NettyLink link = new NettyLink(reactor, acceptor.accept());
            child.config().setRecvByteBufAllocator(link.receiveBuffers(buffers));
            child.pipeline().addLast(link);
            reactor.loop().register(child).addListener(future -> {
                if (!future.isSuccess()) {
                    child.unsafe().closeForcibly();
                }
            });
        }

        /**
         * Logs a failure to accept a connection, for example because there are too many open files. Open links are not
         * affected.
         */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.warn("cannot accept a connection: {}", String.valueOf(cause.getMessage()));
            context.channel().config().setAutoRead(false);
            reactor.schedule(ACCEPT_PAUSE, () -> context.channel().config().setAutoRead(true));
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The port is released even if closing fails.
    public void close() {
        if (listening != null) {
            listening.close();
        }
    }
}
