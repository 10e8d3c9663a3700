package io.spirula.mds.daemon;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.message.cephfs.RankMessage;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.types.EntityType;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * This MDS's connections to the daemons of other ranks. Messages may be lost. Two ranks share one connection, whichever
 * of them has opened it.
 */
final class PeerRankConnections {
    /**
     * If another rank has sent nothing for this long, the connection to it is replaced, so that undelivered messages do
     * not pile up in a dead connection.
     */
    private static final long IDLE_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

    private record RankConnection(long gid, Connection connection, long heardAtNanos) {}

    private final Messenger messenger;
    private final Clock clock;
    private final Map<Integer, RankConnection> links = new TreeMap<>();

    PeerRankConnections(Messenger messenger, Clock clock) {
        this.messenger = messenger;
        this.clock = clock;
    }

    void send(MdsInfo holder, Bytes message) {
        RankConnection link = links.get(holder.rank());
        if (link == null
                || link.gid != holder.gid()
                || link.connection.isClosed()
                || clock.nanoTime() - link.heardAtNanos > IDLE_TIMEOUT_NANOS) {
            if (link != null) {
                link.connection.close();
            }
            link = new RankConnection(
                    holder.gid(), messenger.connect(EntityType.MDS, holder.addrs()), clock.nanoTime());
            links.put(holder.rank(), link);
        }
        link.connection.send(new RankMessage(message));
    }

    /**
     * Records that a message has arrived on a connection. Returns the sender's rank, or {@link MdsInfo#NO_RANK} if the
     * sender holds none.
     */
    int received(Connection from, MdsMap map) {
        AuthenticatedPeer peer = from.authenticated();
        long gid = peer != null && peer.name().type() == EntityType.MDS
                ? peer.globalId()
                : links.values().stream()
                        .filter(link -> peer == null && link.connection == from)
                        .mapToLong(RankConnection::gid)
                        .findFirst()
                        .orElse(0);
        MdsInfo sender = map.daemons().get(gid);
        if (sender == null || !sender.holdsRank()) {
            return MdsInfo.NO_RANK;
        }
        links.computeIfPresent(
                sender.rank(), (rank, link) -> new RankConnection(link.gid, link.connection, clock.nanoTime()));
        return sender.rank();
    }
}
