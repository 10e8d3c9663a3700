package io.spirula.common.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundInvoker;
import java.net.InetSocketAddress;

/** Operations on the channels of a server. */
final class NettyChannels {
    private NettyChannels() {}

    /** Closes a connection. The socket is released even if this fails. */
    static void close(ChannelOutboundInvoker connection) {
        var unusedFuture = connection.close(); // Nothing is left to do after a failure.
    }

    /** Returns the IP address of a connection's client, or an empty text if it is not known. */
    static String peer(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress()
                : "";
    }
}
