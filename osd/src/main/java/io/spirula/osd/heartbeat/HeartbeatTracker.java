package io.spirula.osd.heartbeat;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.message.osd.UnreachablePort;
import io.spirula.common.pg.stats.OsdStat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Tracks an OSD's heartbeat peers, their replies, and the failure reports sent to the monitors. Times are the monotonic
 * clock's nanoseconds.
 */
public final class HeartbeatTracker {
    private final Supplier<HeartbeatSettings> settings;
    private final TreeMap<Integer, HeartbeatPeer> peers = new TreeMap<>();
    /** The failure reports that were sent to the monitors and not withdrawn, by OSD id. */
    private final TreeMap<Integer, PeerFailureReport.Failed> reported = new TreeMap<>();

    /** The OSDs from which any message has arrived since the last check. */
    private final BitSet senders = new BitSet();
    /** The last checks before which a message had arrived from each machine. */
    private final Map<String, Long> heardNanos = new TreeMap<>();

    public HeartbeatTracker(Supplier<HeartbeatSettings> settings) {
        this.settings = settings;
    }

    /** Sets the heartbeat peers. Peers that are down are left out; the state of unchanged ones is kept. */
    public void watch(SortedSet<Integer> wanted, OsdMap map) {
        peers.keySet().removeIf(osd -> !wanted.contains(osd) || !map.isUp(osd));
        for (int osd : wanted) {
            OsdMapEntry row = map.osd(osd);
            HeartbeatPeer known = peers.get(osd);
            if (row.isUp() && (known == null || !known.isAt(row))) {
                peers.put(osd, new HeartbeatPeer(row));
                reported.remove(osd);
            }
        }
        // A peer that is up but no longer watched keeps its report until the next check withdraws it.
        reported.keySet().removeIf(map::isDown);
    }

    /** Forgets all heartbeat replies, because this OSD itself may have been disconnected. */
    public void forgetAnswers(OsdMap map) {
        peers.replaceAll((osd, peer) -> new HeartbeatPeer(map.osd(osd)));
    }

    public NavigableSet<Integer> watched() {
        return peers.navigableKeySet();
    }

    /** Returns the peers whose replies are not overdue. */
    public NavigableSet<Integer> notOverdue(long nowNanos) {
        NavigableSet<Integer> some = new TreeSet<>(peers.navigableKeySet());
        some.removeIf(osd -> Objects.requireNonNull(peers.get(osd)).isUnhealthy(nowNanos));
        return some;
    }

    /**
     * Returns the peers' heartbeat ports that have been silent for a grace since their report was due. By then, the
     * monitors have marked a peer down that has failed for all OSDs.
     */
    public List<UnreachablePort> silentPorts(int whoami, long nowNanos) {
        List<UnreachablePort> silent = new ArrayList<>();
        long earlier = nowNanos - settings.get().grace().toNanos();
        peers.forEach((osd, peer) -> {
            if (!mayBeBusy(peer, earlier)) {
                silent.addAll(peer.silentPorts(whoami, osd, earlier));
            }
        });
        return silent;
    }

    /** Notes that a heartbeat is sent to every peer now. */
    public void sent(long nowNanos) {
        peers.values().forEach(peer -> peer.sent(nowNanos, settings.get().grace()));
    }

    /**
     * Records a peer's heartbeat reply on one network.
     *
     * @param sentNanos the time at which the answered heartbeat was sent
     */
    public void answered(int osd, HeartbeatNetwork side, long sentNanos, long nowNanos, Instant wall) {
        HeartbeatPeer peer = peers.get(osd);
        if (peer != null) {
            peer.answered(side, sentNanos, nowNanos, wall);
        }
    }

    /**
     * Notes that this OSD could not read replies for a time, which therefore does not count against its peers.
     * Otherwise the OSDs of an overloaded host would have the healthy ones marked down.
     */
    public void wasBusy(long sinceNanos, long nowNanos) {
        peers.values().forEach(peer -> peer.excuse(sinceNanos, nowNanos));
    }

    /** Notes that any message has arrived from an OSD, so that its machine is running. */
    public void heardFrom(int osd) {
        if (peers.containsKey(osd)) {
            senders.set(osd);
        }
    }

    /**
     * Returns whether an overdue peer may only be starting or overloaded. Marking it down would make its PGs peer
     * twice, and so overload it further.
     */
    private boolean mayBeBusy(HeartbeatPeer peer, long nowNanos) {
        return nowNanos - peer.silentSince(nowNanos)
                        < settings.get().busyGrace().toNanos()
                && (!peer.hasAnswered() || heardNanos.containsKey(peer.machine()));
    }

    private void updateRunningMachines(long nowNanos) {
        senders.stream()
                .mapToObj(peers::get)
                .filter(Objects::nonNull)
                .forEach(peer -> heardNanos.put(peer.machine(), nowNanos));
        senders.clear();
        // A machine that has fallen silent is forgotten before its heartbeats are overdue.
        long recentNanos =
                settings.get().grace().minus(settings.get().interval()).toNanos();
        heardNanos.values().removeIf(then -> nowNanos - then >= recentNanos);
    }

    /** Checks the heartbeat deadlines, and returns the new failure reports and withdrawals for the monitors. */
    public List<PeerFailureReport> check(long nowNanos) {
        updateRunningMachines(nowNanos);
        List<PeerFailureReport> notices = new ArrayList<>();
        peers.forEach((osd, peer) -> {
            PeerFailureReport.Failed said = reported.get(osd);
            if (peer.isUnhealthy(nowNanos)) {
                if (said == null && !mayBeBusy(peer, nowNanos)) {
                    PeerFailureReport.Failed failed =
                            new PeerFailureReport.Failed(osd, peer.client(), peer.silentSince(nowNanos));
                    reported.put(osd, failed);
                    notices.add(failed);
                }
            } else if (said != null && peer.isHealthy(nowNanos)) {
                reported.remove(osd);
                notices.add(new PeerFailureReport.StillAlive(osd, said.addrs(), said.sinceNanos()));
            }
        });
        for (PeerFailureReport.Failed said : List.copyOf(reported.values())) {
            if (!peers.containsKey(said.osd())) {
                reported.remove(said.osd());
                notices.add(new PeerFailureReport.StillAlive(said.osd(), said.addrs(), said.sinceNanos()));
            }
        }
        return notices;
    }

    /** Returns all failure reports that were not withdrawn, for resending in a new monitor session. */
    public List<PeerFailureReport> standing() {
        return List.copyOf(reported.values());
    }

    /**
     * Returns whether at least osd_heartbeat_min_healthy_ratio of the peers answer heartbeats, so that this OSD is not
     * the disconnected one.
     */
    public boolean mostAreHealthy(long nowNanos) {
        long healthy =
                peers.values().stream().filter(p -> p.isHealthy(nowNanos)).count();
        return (float) healthy >= (float) (peers.size() * settings.get().minHealthyRatio());
    }

    /** Returns the heartbeat round-trip times by OSD id, for peers that have been pinged for at least a minute. */
    public Map<Integer, OsdStat.PingTimes> pingTimes() {
        Map<Integer, OsdStat.PingTimes> times = new TreeMap<>();
        peers.forEach((osd, peer) -> {
            OsdStat.PingTimes known = peer.times();
            if (known != null) {
                times.put(osd, known);
            }
        });
        return times;
    }
}
