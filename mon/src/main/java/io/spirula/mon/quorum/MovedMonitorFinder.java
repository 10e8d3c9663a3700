package io.spirula.mon.quorum;

import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.quorum.MonProbe;
import io.spirula.common.msgr.Connection;
import io.spirula.common.types.EntityAddrs;
import io.spirula.mon.monmap.MonmapService;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the monitors that are no longer at their addresses of the monitor map. A majority is a set of names, and an
 * address only says where to send. A monitor may therefore correct addresses in its map without a quorum. The next
 * leader commits them.
 *
 * <p>A monitor writes its own address into every monitor map that it holds in memory, without a new epoch, and probes
 * the addresses that the names have now, besides those of the map. The receiver of a probe or a reply takes the
 * sender's own address from the map in it, if both have the same history and epoch. If a third monitor had that
 * address, it gets the vacated one until it reports its own.
 *
 * <p>Monitors reuse each other's addresses, so a sender may take one monitor for another. An election message therefore
 * counts only if the maps of both monitors agree on the ranks of both addresses.
 */
final class MovedMonitorFinder {
    private static final Logger LOG = LoggerFactory.getLogger(MovedMonitorFinder.class);
    private static final int CANDIDATES_MAX = 256;

    private final String name;
    private final EntityAddrs addrs;
    private final MonmapService monmap;
    private final PeerMonitorConnections peers;
    private final Supplier<List<EntityAddrs>> candidates;

    /** The open sessions with any monitor address, which {@link #closeAbandoned} examines. */
    private final Set<Connection> sessions = new LinkedHashSet<>();

    MovedMonitorFinder(
            String name,
            EntityAddrs addrs,
            MonmapService monmap,
            PeerMonitorConnections peers,
            Supplier<List<EntityAddrs>> candidates) {
        this.name = name;
        this.addrs = addrs;
        this.monmap = monmap;
        this.peers = peers;
        this.candidates = candidates;
    }

    /** Sends a probe to each address at which a monitor may be, and which the monitor map does not have. */
    void probe(MonProbe probe) {
        closeAbandoned();
        MonMap map = monmap.map();
        candidates.get().stream()
                .filter(there -> there.msgr2() != null && !addrs.list().contains(there.msgr2()) && map.rank(there) < 0)
                .distinct()
                .limit(CANDIDATES_MAX)
                .map(peers::connection)
                .forEach(session -> {
                    sessions.add(session);
                    session.send(probe);
                });
    }

    /** Notes a session that another monitor uses, so that the session is closed after that monitor has moved. */
    void track(Connection session) {
        sessions.add(session);
    }

    /**
     * Takes the sender's address from a probe or its reply, and returns whether the monitor map has changed. Only a
     * sender with this monitor's epoch counts: an older one has yet to learn of {@code mon set-addrs}. Its map's
     * addresses of third monitors never count, because they may be older than this monitor's.
     */
    boolean learn(Connection session, String sender, MonMap theirs) {
        EntityAddrs there = theirs.addrs(sender);
        MonMap ours = monmap.map();
        if (there == null
                || theirs.epoch() != ours.epoch()
                || theirs.rank(session.peerAddrs()) != theirs.rank(sender)
                || sender.equals(name)
                || theirs.rank(addrs) == theirs.rank(sender)
                || !monmap.move(sender, there)) {
            return false;
        }
        LOG.info("mon.{} has moved from {} to {}", sender, ours.addrs(sender), there);
        return true;
    }

    /**
     * Closes the broken sessions with addresses that are not in the monitor map. Such a session would reconnect for
     * ever, and its sequence numbers would lock out the next monitor that gets the address.
     */
    void closeAbandoned() {
        sessions.removeIf(Connection::isClosed);
        for (Connection session : List.copyOf(sessions)) {
            if (peers.rank(session) < 0) {
                if (session.isConnected()) {
                    session.sendKeepalive(); // A host that has vanished does not close its connections.
                } else {
                    session.close();
                }
            }
        }
    }
}
