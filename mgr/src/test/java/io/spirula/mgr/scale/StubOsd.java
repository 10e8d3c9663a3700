package io.spirula.mgr.scale;

import io.spirula.common.clusterstats.StatsReportFilter;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.message.CompatSet;
import io.spirula.common.message.Message;
import io.spirula.common.message.mgr.DaemonHealthMetric;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.message.mon.MonSubscribe;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.message.osd.OsdAlive;
import io.spirula.common.message.osd.OsdBeacon;
import io.spirula.common.message.osd.OsdBoot;
import io.spirula.common.message.osd.OsdFailure;
import io.spirula.common.message.osd.OsdPgTemp;
import io.spirula.common.message.osd.OsdSuperblock;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.LastScrubStamps;
import io.spirula.common.pg.PgScrubAndSnapTrimStats;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import io.spirula.mon.election.Elector;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends the monitors and the manager what an OSD sends. The models are the OSD's classes OsdBootSequence,
 * HeartbeatService, PgMonitorRequests, OsdBeaconSender and MgrStatsReporter. The stub does not decode maps, and gets
 * none from its peers.
 */
final class StubOsd {
    private static final long SOON_NANOS = 200_000_000;
    private static final long STATS_PERIOD_NANOS = 5_000_000_000L;
    private static final long TB = 1_000_000_000_000L;
    private static final StoreStatfs SPACE = new StoreStatfs(30 * TB, 11 * TB, 0, 19 * TB, 19 * TB, 0, 0, 0, 0, 0);
    private static final StoreStatfs POOL_SPACE = new StoreStatfs(0, 0, 0, TB, TB, 0, 0, 0, 0, 0);
    private static final OsdStat.NetworkPingTimes PINGS =
            new OsdStat.NetworkPingTimes(List.of(400, 410, 420), List.of(200, 190, 180), List.of(900, 950, 990), 400);

    final int id;

    /** The PGs that this OSD has while all OSDs are in. */
    final List<StubPg> home = new ArrayList<>();

    /** The PGs whose primary this OSD is. */
    final List<StubPg> led = new ArrayList<>();

    /** The PGs in {@link #led} that peer or have unreported changes. */
    final List<StubPg> busy = new ArrayList<>();

    final BitSet peers = new BitSet();

    /** The epoch of this OSD's newest map. */
    int epoch;

    /** The number of copies of its boot request that this OSD sends. */
    int bootRequests = 1;

    private final StubCluster cluster;
    private final BitSet reportedFailed = new BitSet();
    private StubMessenger.@Nullable Session monitor;
    private StubMessenger.@Nullable Session manager;
    private boolean isRunning;
    private boolean hasAskedToBoot;
    private int starts;
    private int ticks;
    private int askedUpThru;
    private long reportAtNanos;
    private long fullAtNanos;

    StubOsd(int id, StubCluster cluster) {
        this.id = id;
        this.cluster = cluster;
    }

    private EntityAddrs addrs(int port) {
        return EntityAddrs.of(
                EntityAddr.msgr2("10.0." + id / 5000 + "." + (id / 20 % 250 + 1), 6800 + id % 20 * 4 + port, starts));
    }

    void start(StubMessenger toMonitor, StubMessenger toManager) {
        if (monitor != null && manager != null) {
            monitor.reset();
            manager.reset();
        }
        starts++;
        isRunning = true;
        hasAskedToBoot = false;
        monitor = toMonitor.new Session(OsdIdParser.name(id), addrs(0), this::receive);
        manager = toManager.new Session(OsdIdParser.name(id), addrs(0), _ -> {});
        Map<String, MonSubscribe.Item> wanted = new TreeMap<>();
        List.of("monmap", "config", "mgrmap", "osd_pg_creates")
                .forEach(what -> wanted.put(what, new MonSubscribe.Item(0, false)));
        wanted.put("osdmap", new MonSubscribe.Item(epoch + 1L, false));
        monitor.toDaemon(new MonSubscribe(wanted, "h" + id / 20));
        manager.toDaemon(new MgrOpen(Integer.toString(id), "osd", null, Bytes.EMPTY, Bytes.EMPTY));
    }

    /** Stops without a word, as after a loss of power. The connections stay open. */
    void fail() {
        isRunning = false;
    }

    void send(Message message) {
        Objects.requireNonNull(monitor).toDaemon(message);
    }

    private void receive(Message message) {
        if (isRunning
                && message instanceof OsdMapMessage maps
                && maps.incrementals().containsKey(epoch + 1)) {
            epoch = Collections.max(maps.incrementals().keySet());
            reportAtNanos = Math.min(reportAtNanos, cluster.nanos() + SOON_NANOS);
            peer(false);
        }
    }

    /** Does the work of every second. */
    void tick(BitSet failed) {
        if (!isRunning) {
            return;
        }
        if (!hasAskedToBoot && epoch == cluster.map().epoch()) {
            boot();
        }
        reportedFailed.and(failed);
        for (int peer = failed.nextSetBit(0); peer >= 0; peer = failed.nextSetBit(peer + 1)) {
            OsdMapEntry row = cluster.row(epoch, peer);
            if (peers.get(peer) && row.isUp() && !reportedFailed.get(peer)) {
                reportedFailed.set(peer);
                send(new OsdFailure(epoch, StubCluster.FSID, peer, row.client(), epoch, OsdFailure.FLAG_FAILED, 21));
            }
        }
        if ((++ticks + id) % 300 == 0) {
            send(new OsdBeacon(epoch, home.stream().map(pg -> pg.id).toList(), 1, Instant.EPOCH, 300, List.of()));
        }
        peer(true);
    }

    void boot() {
        hasAskedToBoot = true;
        var superblock = new OsdSuperblock(
                StubCluster.FSID,
                id,
                epoch,
                1,
                epoch,
                0,
                new CompatSet(Map.of(), Map.of(), Map.of()),
                0,
                0,
                Uuid.parse("aaaaaaaa-0000-4000-8000-" + (100_000_000_000L + id)),
                0,
                Instant.EPOCH,
                0);
        Map<String, String> metadata = new TreeMap<>(cluster.hostMetadata);
        metadata.putAll(Map.of("hostname", "h" + id / 20, "devices", "sd" + (char) ('a' + id % 20)));
        for (int i = 0; i < bootRequests; i++) {
            send(new OsdBoot(epoch, superblock, addrs(2), addrs(1), 0, addrs(3), metadata, Elector.FEATURES));
        }
    }

    /** Asks for the pg_temp and up_thru that the PGs need, and activates those that have them. */
    private void peer(boolean repeat) {
        for (StubPg pg : busy) {
            if (pg.isSettled || pg.since > epoch) {
                continue;
            }
            List<Integer> wanted = pg.wantedActing(cluster.map());
            if (!wanted.equals(pg.members.acting())) {
                if (pg.askedIn == 0 || repeat && pg.askedIn < epoch) {
                    pg.askedIn = epoch;
                    send(new OsdPgTemp(epoch, epoch, Map.of(pg.id, pg.needsBackfill() ? wanted : List.of()), false));
                }
            } else if (cluster.row(epoch, id).info().upThru() >= pg.since) {
                pg.activate();
            } else if (askedUpThru < pg.since) {
                askedUpThru = pg.since;
                send(new OsdAlive(epoch, pg.since));
            }
        }
    }

    void reportIfDue() {
        if (isRunning && cluster.nanos() >= reportAtNanos) {
            report(cluster.nanos() >= fullAtNanos);
        }
    }

    /** Reports the PGs that {@link StatsReportFilter} would select, without building the statistics of the others. */
    void report(boolean isFull) {
        reportAtNanos = cluster.nanos() + STATS_PERIOD_NANOS;
        List<StubPg> due = (isFull ? led : busy)
                .stream()
                        .filter(pg -> pg.since <= epoch && (isFull || !pg.isReported))
                        .toList();
        if (isFull) {
            fullAtNanos = cluster.nanos()
                    + StatsReportFilter.fullInterval(cluster.map()).toNanos();
        } else if (due.isEmpty()) {
            return;
        }
        PgStats common = commonStats();
        Map<PgId, PgStats> stats = new TreeMap<>();
        due.forEach(pg -> stats.put(pg.id, pg.report(common)));
        busy.removeIf(pg -> pg.isSettled && pg.isReported);
        Map<Long, StoreStatfs> pools = new TreeMap<>();
        cluster.map().pools().keySet().forEach(pool -> pools.put(pool, POOL_SPACE));
        Map<Integer, OsdStat.PingTimes> pings = new TreeMap<>();
        peers.stream()
                .limit(StatsReportFilter.PING_PEERS_MAX)
                .forEach(peer -> pings.put(
                        peer, new OsdStat.PingTimes((int) cluster.now().getEpochSecond(), PINGS, PINGS)));
        var own = new OsdStat(
                SPACE,
                0,
                0,
                peers.stream().boxed().toList(),
                List.of(),
                5,
                5,
                1,
                cluster.nanos(),
                home.size(),
                Map.of(),
                0,
                1,
                0,
                0,
                pings);
        StubMessenger.Session to = Objects.requireNonNull(manager);
        to.toDaemon(new PgStatsReport(0, StubCluster.FSID, own, stats, epoch, pools));
        to.toDaemon(new MgrReport(
                Integer.toString(id),
                List.of(),
                MgrReport.NO_COUNTERS,
                List.of(),
                "osd",
                null,
                List.of(new DaemonHealthMetric(DaemonHealthMetric.SLOW_OPS, 0)),
                Bytes.EMPTY,
                MgrReport.NO_METRICS));
    }

    private PgStats commonStats() {
        Instant now = cluster.now();
        Instant earlier = now.minusSeconds(3600);
        var scrubbed = new PgScrubAndSnapTrimStats.ObjectsProcessed(15_000, Duration.ofMinutes(10));
        var next = new PgScrubAndSnapTrimStats.NextScrub(
                PgScrubAndSnapTrimStats.ScrubScheduleStatus.SCHEDULED, false, now.plusSeconds(3600), 0);
        return PgStats.EMPTY.with(b -> {
            b.reportedEpoch = epoch;
            b.reportedSequence = cluster.nanos();
            b.stamps = new PgStats.StateTimestamps(now, earlier, now, now, now, now, now, now, earlier, earlier);
            b.scrub = new LastScrubStamps(EVersion.ZERO, earlier, EVersion.ZERO, earlier, earlier);
            b.activity = PgScrubAndSnapTrimStats.NONE.withScrubs(next, scrubbed);
        });
    }
}
