package io.spirula.mon.quorum;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.Message;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityType;
import io.spirula.mon.election.Elector;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connections to the other monitors of the monitor map. Sessions are lossless: messages to a monitor that is not
 * available wait for it.
 */
public record PeerMonitorConnections(Messenger messenger, Supplier<MonMap> map)
        implements Elector.ElectionMessageSender {

    /** Returns whether the peer of a connection is an authenticated monitor. */
    public static boolean isMonitor(Connection connection) {
        AuthenticatedPeer peer = connection.authenticated();
        return connection.peerType() == EntityType.MON
                && (peer == null || peer.name().type() == EntityType.MON);
    }

    /** Returns the rank of the monitor that a connection belongs to, or -1 if the monitor map does not contain it. */
    public int rank(Connection connection) {
        return map.get().rank(connection.peerAddrs());
    }

    public Connection connection(EntityAddrs addrs) {
        return messenger.connect(EntityType.MON, addrs);
    }

    /** Returns the connection to a monitor, or null if the map has no such rank, or no msgr2 address for it. */
    private @Nullable Connection connection(int rank) {
        if (rank < 0 || rank >= map.get().size()) {
            return null;
        }
        MonInfo monitor = map.get().monitor(rank);
        return monitor.isPlaced() && monitor.addrs().msgr2() != null ? connection(monitor.addrs()) : null;
    }

    @Override
    public void send(int rank, Message message) {
        Connection connection = connection(rank);
        if (connection != null) {
            connection.send(message);
        }
    }

    @Override
    public void tryNow(int rank) {
        Connection connection = connection(rank);
        if (connection != null && !connection.isConnected()) {
            connection.close();
        }
    }

    @Override
    public boolean isConnected(int rank) {
        Connection connection = connection(rank);
        return connection != null && connection.isConnected();
    }

    /** Sends a keepalive, so that a broken link is detected. */
    void ping(int rank) {
        Connection connection = connection(rank);
        if (connection != null) {
            connection.sendKeepalive();
        }
    }

    /** Sets the rank that this monitor states in its messages. */
    void rankIs(int rank) {
        messenger.setSelf(new io.spirula.common.types.EntityId(EntityType.MON, rank));
    }
}
