package io.spirula.rgw.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Bounds the memory for large or incomplete request headers, which arrive before authentication. Above the limit, the
 * connections that have held such memory longest are closed. Headers of ordinary size are bounded by the connection
 * limit.
 */
final class HeaderMemoryBudget {
    private static final int ORDINARY_BYTES = 24 << 10;

    /** The worst-case number of bytes that the HTTP decoder needs per received header byte. */
    private static final int DECODED_PER_BYTE = 32;

    private final long limitBytes;
    private final SequencedMap<Channel, Long> holders = new LinkedHashMap<>();
    private long usedBytes;

    HeaderMemoryBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    private void hold(Channel channel, long bytes) {
        long counted = bytes > ORDINARY_BYTES && channel.isActive() ? bytes : 0;
        Long before = counted == 0 ? holders.remove(channel) : holders.put(channel, counted);
        usedBytes += counted - (before == null ? 0 : before);
        while (usedBytes > limitBytes) {
            var oldest = holders.pollFirstEntry();
            usedBytes -= oldest.getValue();
            NettyChannels.close(oldest.getKey());
        }
    }

    /**
     * Returns a Netty handler that precedes the HTTP decoder and charges the connection's header memory to this budget.
     */
    ChannelHandler meter(HttpConnection connection) {
        return new ChannelInboundHandlerAdapter() {
            private long undecodedBytes;

            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                int size = ((ByteBuf) message).readableBytes();
                long before = connection.decodedParts();
                context.fireChannelRead(message);
                undecodedBytes = connection.decodedParts() == before ? undecodedBytes + size : 0;
            }

            @Override
            public void channelReadComplete(ChannelHandlerContext context) {
                context.fireChannelReadComplete();
                hold(context.channel(), DECODED_PER_BYTE * undecodedBytes + connection.headBytes());
            }

            @Override
            public void channelInactive(ChannelHandlerContext context) {
                hold(context.channel(), 0);
                context.fireChannelInactive();
            }
        };
    }
}
