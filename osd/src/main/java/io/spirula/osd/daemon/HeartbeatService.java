package io.spirula.osd.daemon;

import io.spirula.common.env.Clock;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.message.osd.OsdFailure;
import io.spirula.common.message.osd.OsdPing;
import io.spirula.common.message.osd.PortProbe;
import io.spirula.common.msgr.Connection;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.osd.heartbeat.DiskWatchdog;
import io.spirula.osd.heartbeat.HeartbeatNetwork;
import io.spirula.osd.heartbeat.HeartbeatPeerSelector;
import io.spirula.osd.heartbeat.HeartbeatSettings;
import io.spirula.osd.heartbeat.HeartbeatTracker;
import io.spirula.osd.heartbeat.PeerFailureReport;
import io.spirula.osd.pg.PlacementGroup;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Sends and answers this OSD's heartbeats, over two connections to each peer, one per network, and reports silent
 * peers. {@link HeartbeatTracker} decides about the reports. Ceph: OSD::maybe_update_heartbeat_peers, heartbeat_entry.
 */
final class HeartbeatService {
    /** The interval at which a peer that refuses connections is reported again. */
    private static final Duration AGAIN = Duration.ofSeconds(1);

    /** The delay of a timer up to which this OSD does not count as overloaded. */
    private static final Duration USUAL_DELAY = Duration.ofMillis(250);

    final ReachabilityService reachability;

    private final OsdCore core;
    private final OsdBootSequence boot;
    private final DiskWatchdog disk;
    private final Clock clock;
    private final HeartbeatTracker heartbeats;
    private final TreeMap<Integer, Map<HeartbeatNetwork, PeerConnection>> links = new TreeMap<>();
    private final TreeMap<Integer, Long> refusedAt = new TreeMap<>();

    /** A heartbeat connection to one peer, on either the front or the back network. */
    private static final class PeerConnection {
        private final int osd;
        private final HeartbeatNetwork side;
        private final EntityAddrs addrs;
        private Connection connection;
        private boolean answered;

        PeerConnection(int osd, HeartbeatNetwork side, EntityAddrs addrs, Connection connection) {
            this.osd = osd;
            this.side = side;
            this.addrs = addrs;
            this.connection = connection;
        }
    }

    HeartbeatService(OsdCore core, OsdBootSequence boot, DiskWatchdog disk) {
        this.core = core;
        this.boot = boot;
        this.disk = disk;
        clock = core.reactor.clock();
        heartbeats = new HeartbeatTracker(this::settings);
        reachability = new ReachabilityService(core, boot, heartbeats);
    }

    private HeartbeatSettings settings() {
        return core.tuning.get().heartbeat();
    }

    /**
     * Returns whether this OSD sends heartbeats: while it is up, or waits to become healthy after being marked down.
     */
    private boolean isOn() {
        return boot.isActive() || boot.phase() == OsdBootSequence.Phase.WAITING_FOR_HEALTHY;
    }

    /** Starts sending heartbeats periodically. */
    void start() {
        if (boot.isStopping()) {
            return;
        }
        if (isOn()) {
            beat();
        }
        // The interval is random, so that OSDs do not send at the same time. Source: OSD::heartbeat_entry.
        long millis = 500 + core.random.nextInt(10) * settings().interval().toMillis() / 10;
        core.reactor.schedule(Duration.ofMillis(millis), this::start);
    }

    /** Updates the heartbeat peers after a change of the OSD map or the PGs. */
    void choose(Collection<PlacementGroup> pgs) {
        if (!isOn()) {
            return;
        }
        TreeSet<Integer> pgPeers = new TreeSet<>();
        for (PlacementGroup pg : pgs) {
            pgPeers.addAll(pg.map().up());
            pgPeers.addAll(pg.map().acting());
        }
        OsdMap map = core.map();
        heartbeats.watch(HeartbeatPeerSelector.of(map, core.whoami, pgPeers, settings()), map);
        for (int osd : List.copyOf(links.keySet())) {
            OsdMapEntry row = map.osd(osd);
            Map<HeartbeatNetwork, PeerConnection> pair = links.getOrDefault(osd, Map.of());
            boolean moved = pair.values().stream().anyMatch(link -> !link.addrs.equals(addrs(row, link.side)));
            if (!heartbeats.watched().contains(osd) || moved) {
                pair.values().forEach(link -> link.connection.close());
                links.remove(osd);
            }
        }
    }

    private static EntityAddrs addrs(OsdMapEntry row, HeartbeatNetwork side) {
        return side == HeartbeatNetwork.BACK ? row.heartbeatBack() : row.heartbeatFront();
    }

    List<Integer> watched() {
        return List.copyOf(heartbeats.watched());
    }

    Map<Integer, OsdStat.PingTimes> pingTimes() {
        return heartbeats.pingTimes();
    }

    /**
     * Forgets the peers' heartbeat replies and pings them again, because this OSD was marked down while running and has
     * to find out whether it can reach others, and they can reach it.
     */
    void recheckPeers() {
        heartbeats.forgetAnswers(core.map());
        reachability.forget();
        beat();
    }

    boolean mostAreHealthy() {
        return heartbeats.mostAreHealthy(clock.nanoTime());
    }

    /** Sends a heartbeat to every peer. */
    void beat() {
        OsdMap map = core.map();
        long now = clock.nanoTime();
        OsdPing plain = ping(OsdPing.Op.PING, now, null);
        heartbeats.sent(now);
        reachability.beforeHeartbeats(now);
        for (int osd : heartbeats.watched()) {
            PortProbe request = reachability.requestTo(osd);
            OsdPing ping = request == null ? plain : ping(OsdPing.Op.PING, now, request);
            for (HeartbeatNetwork side : HeartbeatNetwork.values()) {
                send(osd, side, addrs(map.osd(osd), side), ping);
            }
        }
    }

    private void send(int osd, HeartbeatNetwork side, EntityAddrs addrs, OsdPing ping) {
        if (!addrs.isEmpty()) {
            PeerConnection link = links.computeIfAbsent(osd, o -> new EnumMap<>(HeartbeatNetwork.class))
                    .computeIfAbsent(side, s -> new PeerConnection(osd, s, addrs, connect(addrs)));
            if (link.connection.isClosed()) {
                reconnect(link);
            }
            link.connection.attach(link);
            link.connection.send(ping);
        }
    }

    private Connection connect(EntityAddrs addrs) {
        return core.network.heartbeatClient().connect(EntityType.OSD, addrs);
    }

    private void reconnect(PeerConnection link) {
        link.answered = false;
        link.connection = connect(link.addrs);
        link.connection.attach(link);
    }

    private OsdPing ping(OsdPing.Op op, long nowNanos, @Nullable PortProbe request) {
        Duration monotonic = Duration.ofNanos(nowNanos);
        return new OsdPing(
                core.map().fsid(),
                core.map().epoch(),
                op,
                clock.now(),
                core.upFrom(),
                monotonic,
                monotonic,
                null,
                OsdPing.DEFAULT_PADDING,
                request);
    }

    /**
     * Sends the monitors new failure reports and withdrawals.
     *
     * @param dueNanos the time for which this call was scheduled
     */
    void report(long dueNanos) {
        long now = clock.nanoTime();
        if (now - dueNanos > USUAL_DELAY.toNanos()) {
            heartbeats.wasBusy(dueNanos, now);
        }
        if (isOn()) {
            heartbeats.check(now).forEach(this::sendReport);
        }
    }

    /** Resends all failure reports that were not withdrawn, after a new monitor session has opened. */
    void reportAgain() {
        heartbeats.standing().forEach(this::sendReport);
    }

    private void sendReport(PeerFailureReport notice) {
        switch (notice) {
            case PeerFailureReport.Failed f -> {
                int seconds = (int)
                        Duration.ofNanos(clock.nanoTime() - f.sinceNanos()).toSeconds();
                sendReport(f.osd(), f.addrs(), OsdFailure.FLAG_FAILED, seconds);
            }
            case PeerFailureReport.StillAlive a -> sendReport(a.osd(), a.addrs(), 0, 0);
        }
    }

    private void sendReport(int osd, EntityAddrs addrs, int flags, int failedForSeconds) {
        OsdMap map = core.map();
        core.monitors.send(new OsdFailure(map.epoch(), map.fsid(), osd, addrs, map.epoch(), flags, failedForSeconds));
    }

    void heardFrom(int osd) {
        heartbeats.heardFrom(osd);
    }

    /** Handles a heartbeat or its reply, on one of our own connections or on a peer's. */
    void handle(Connection connection, OsdPing ping) {
        int osd = (int) connection.peerId().number();
        heardFrom(osd);
        switch (ping.op()) {
            case PING -> answer(connection, osd, ping);
            case PING_REPLY -> {
                if (connection.attachment() instanceof PeerConnection link) {
                    link.answered = true;
                    long sent = ping.monotonicPingStamp().toNanos();
                    heartbeats.answered(link.osd, link.side, sent, clock.nanoTime(), clock.now());
                    reachability.answered(link.osd, ping.probe(), sent);
                    peerHasMap(link.osd, ping.epoch());
                }
            }
            case YOU_DIED -> core.askForMaps();
            case HEARTBEAT, START_HEARTBEAT, STOP_HEARTBEAT -> {}
        }
    }

    private void answer(Connection connection, int osd, OsdPing ping) {
        OsdMap map = core.map();
        Uuid fsid = map.fsid();
        if (!fsid.equals(ping.fsid()) || !disk.isHealthy()) {
            return;
        }
        reply(connection, ping, reachability.answer(osd, ping.probe(), result -> reply(connection, ping, result)));
        if (map.isUp(osd)) {
            peerHasMap(osd, ping.epoch());
        } else if (!map.exists(osd)
                || Integer.compareUnsigned(map.osd(osd).info().downAt(), ping.epoch()) > 0) {
            connection.send(ping(OsdPing.Op.YOU_DIED, clock.nanoTime(), null));
        }
    }

    private void reply(Connection connection, OsdPing ping, @Nullable PortProbe answer) {
        connection.send(new OsdPing(
                ping.fsid(),
                core.map().epoch(),
                OsdPing.Op.PING_REPLY,
                ping.pingStamp(),
                core.upFrom(),
                ping.monotonicPingStamp(),
                Duration.ofNanos(clock.nanoTime()),
                null,
                ping.padding(),
                answer));
    }

    /** Shares newer OSD maps with a peer whose heartbeat shows an older epoch. */
    private void peerHasMap(int osd, int epoch) {
        if (boot.isActive()) {
            core.peers.shareMap(osd, epoch, core.maps::since);
        }
    }

    /**
     * Handles the reset of an outgoing heartbeat connection. If the peer had answered on it, reconnects immediately: if
     * the peer's process has died, the refused connection reveals that at once.
     */
    void reset(Connection connection) {
        if (connection.attachment() instanceof PeerConnection link
                && link.connection == connection
                && link.answered
                && heartbeats.watched().contains(link.osd)) {
            reconnect(link);
        }
    }

    /** Handles a refused connection to an OSD's address: its process is gone. Ceph: OSD::ms_handle_refused. */
    void refused(EntityAddrs addrs) {
        OsdMap map = core.map();
        if (!settings().fastFail()) {
            return;
        }
        long now = clock.nanoTime();
        for (int osd = 0; osd < map.maxOsd(); osd++) {
            OsdMapEntry row = map.osd(osd);
            boolean there = row.heartbeatBack().equals(addrs)
                    || row.heartbeatFront().equals(addrs)
                    || row.cluster().equals(addrs);
            Long before = refusedAt.get(osd);
            if (row.isUp() && there && (before == null || now - before >= AGAIN.toNanos())) {
                refusedAt.put(osd, now);
                int flags = OsdFailure.FLAG_FAILED | OsdFailure.FLAG_IMMEDIATE;
                sendReport(osd, row.client(), flags, (int) settings().grace().toSeconds() + 1);
            }
        }
    }
}
