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
 * Represents a client's connection during one request, which another monitor may have forwarded. Replies take the same
 * way back. Ceph: AnonConnection and a session's proxy_con.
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
