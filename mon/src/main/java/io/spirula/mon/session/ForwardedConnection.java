package io.spirula.mon.session;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.message.Message;
import io.spirula.common.msgr.Connection;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for a client's connection while the leader handles one request, which a peon may have forwarded. Replies
 * sent on it go back through the monitor that received the request. Ceph: AnonConnection and a session's proxy_con.
 *
 * @param answer receives each reply, or null if there will be none
 */
public record ForwardedConnection(
        AuthenticatedPeer authenticated,
        EntityId peerId,
        EntityAddrs peerAddrs,
        EntityAddr socketAddr,
        long peerFeatures,
        Consumer<@Nullable Message> answer)
        implements Connection {

    @Override
    public void send(Message message) {
        answer.accept(message);
    }

    @Override
    public EntityType peerType() {
        return peerId.type();
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public boolean isClosed() {
        return false;
    }

    @Override
    public void close() {}

    @Override
    public void sendKeepalive() {}

    @Override
    public long lastKeepaliveAckNanos() {
        return 0;
    }

    @Override
    public @Nullable Object attachment() {
        return null;
    }

    @Override
    public void attach(@Nullable Object state) {}
}
