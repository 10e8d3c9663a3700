package io.spirula.common.http;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Gives each accepted connection to the reactor that has the fewest. A connection stays on its reactor, so Netty's own
 * rotation would leave the reactors uneven when some connections last longer than others.
 */
final class ConnectionDistributor extends ChannelInboundHandlerAdapter {
    /** A reactor, the handler that sets up its connections, and their number. */
    record Target(EventLoop loop, ChannelHandler initializer, AtomicInteger open) {
        Target(EventLoop loop, ChannelHandler initializer) {
            this(loop, initializer, new AtomicInteger());
        }
    }

    private final List<Target> targets;
    private final int maxPending;

    /** The accepted connections that their reactors have not taken over yet, and that no limit counts so far. */
    private int pending;

    /**
     * Creates the handler of a listening socket.
     *
     * @param targets of those with equally few connections, the last is chosen, because the first has other work
     * @param maxPending the number of pending connections at which further ones stay in the kernel's backlog
     */
    ConnectionDistributor(List<Target> targets, int maxPending) {
        this.targets = targets;
        this.maxPending = maxPending;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        // Netty accepts only 16 connections in a round of its loop, which takes long on a busy reactor.
        context.channel()
                .config()
                .<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator()
                .maxMessagesPerRead(maxPending);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel channel = (Channel) message;
        Target target = leastBusy();
        target.open.incrementAndGet();
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setAutoRead(false).setAllocator(PooledByteBufAllocator.DEFAULT);
        channel.pipeline().addLast(target.initializer);
        addPending(context, 1);
        // Netty closes a connection that it cannot register.
        target.loop.register(channel).addListener(unused -> context.executor().execute(() -> addPending(context, -1)));
        channel.closeFuture().addListener(ignored -> target.open.decrementAndGet());
    }

    private void addPending(ChannelHandlerContext context, int count) {
        pending += count;
        context.channel().config().setAutoRead(pending < maxPending);
    }

    private Target leastBusy() {
        Target least = targets.getFirst();
        for (Target target : targets) {
            if (target.open.get() <= least.open.get()) {
                least = target;
            }
        }
        return least;
    }
}
