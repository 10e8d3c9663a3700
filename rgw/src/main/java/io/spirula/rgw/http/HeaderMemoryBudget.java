package io.spirula.rgw.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Bounds the memory for long or incomplete heads of requests, whose senders are not known yet. Beyond the limit, the
 * connections that have held some for the longest time are closed. The limit of connections bounds ordinary heads.
 */
final class HeaderMemoryBudget {
    private static final int ORDINARY_BYTES = 24 << 10;

    /** The memory that a byte of the shortest possible headers needs in the decoder. */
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
            Channels.close(oldest.getKey());
        }
    }

    /** Returns the handler that stands before the decoder of a connection. */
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
