package io.spirula.common.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.spirula.common.tenant.AddressTenants;
import io.spirula.common.tenant.EvictingLimit;

/**
 * Precedes a connection's decoder, and charges the memory of large or incomplete request heads, which arrive before
 * authentication. Heads of ordinary size are bounded by the connection limit.
 */
final class HeaderMemoryMeter extends ChannelInboundHandlerAdapter {
    private static final int ORDINARY_BYTES = 24 << 10;

    /** The worst-case number of bytes that the HTTP decoder needs per received header byte. */
    private static final int DECODED_PER_BYTE = 32;

    private final EvictingLimit<Channel> limit;
    private final HttpConnection connection;
    private long undecodedBytes;
    private boolean isCharged;

    HeaderMemoryMeter(EvictingLimit<Channel> limit, HttpConnection connection) {
        this.limit = limit;
        this.connection = connection;
    }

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
        charge(context.channel(), DECODED_PER_BYTE * undecodedBytes + connection.headBytes());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        charge(context.channel(), 0);
        context.fireChannelInactive();
    }

    private void charge(Channel channel, long bytes) {
        if (bytes > ORDINARY_BYTES && channel.isActive()) {
            isCharged = true;
            limit.hold(channel, AddressTenants.beforeRequest(NettyChannels.peer(channel)), bytes)
                    .forEach(NettyChannels::close);
        } else if (isCharged) {
            isCharged = false;
            limit.release(channel);
        }
    }
}
