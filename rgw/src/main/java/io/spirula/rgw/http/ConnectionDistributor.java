package io.spirula.rgw.http;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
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

    /** @param targets of those with equally few connections, the last is chosen, because the first has other work */
    ConnectionDistributor(List<Target> targets) {
        this.targets = targets;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel channel = (Channel) message;
        Target target = leastBusy();
        target.open.incrementAndGet();
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setAutoRead(false).setAllocator(PooledByteBufAllocator.DEFAULT);
        channel.pipeline().addLast(target.initializer);
        var _ = target.loop.register(channel); // Netty closes a connection that it cannot register.
        channel.closeFuture().addListener(_ -> target.open.decrementAndGet());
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
