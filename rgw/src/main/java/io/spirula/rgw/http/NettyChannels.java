package io.spirula.rgw.http;

import io.netty.channel.ChannelOutboundInvoker;

/** Closes Netty channels without waiting for the result. */
final class NettyChannels {
    private NettyChannels() {}

    /** Closes a connection. The socket is released even if this fails. */
    static void close(ChannelOutboundInvoker connection) {
        var unusedFuture = connection.close(); // Nothing is left to do after a failure.
    }
}
