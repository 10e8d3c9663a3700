package io.spirula.osd.daemon;

import io.spirula.common.clusterstats.StatsReportFilter;
import io.spirula.common.config.MgrConfigReportEncoder;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.message.mgr.DaemonHealthMetric;
import io.spirula.common.message.mgr.MgrConfigure;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.message.mgr.RbdImageIoStats;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.metrics.LatencyCounter;
import io.spirula.common.msgr.Connection;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.osd.client.RbdImageIoCounters;
import io.spirula.osd.client.SlowOpCounter;
import io.spirula.osd.pg.PgRegistry;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.PoolUsage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends this OSD's reports to the manager: every few seconds, and soon after a change. Ceph: MgrClient with
 * OSD::collect_pg_stats.
 */
final class MgrStatsReporter {
    /** The delay after a change, within which further changes join the same report. */
    private static final Duration SOON = Duration.ofMillis(200);

    private static final int MAX_NAMED_OBJECTS = 100;
    private static final int MAX_NAME = 500;

    private final OsdCore core;
    private final PgRegistry pgs;
    private final LatencyCounter commits;
    private final HeartbeatService heartbeats;
    private final MgrConfigReportEncoder config;
    private final RbdImageIoCounters images = new RbdImageIoCounters();
    private final StatsReportFilter filter = new StatsReportFilter();
    private MgrMap manager = MgrMap.EMPTY;
    private @Nullable Connection connection;
    private Reactor.@Nullable Timer timer;
    private Supplier<Map<String, String>> smart = Map::of;
    private Map<String, String> reportedSmart = Map.of();
    private boolean soon;
    private boolean stopped;
    private long sequence;
    private long reportedCommits;
    private long reportedCommitNanos;
    private int commitMs;

    MgrStatsReporter(OsdCore core, PgRegistry pgs, LatencyCounter commits, HeartbeatService heartbeats) {
        this.core = core;
        this.pgs = pgs;
        this.commits = commits;
        this.heartbeats = heartbeats;
        config = new MgrConfigReportEncoder(core.settings.config());
    }

    /** Connects to the active manager if it has changed. */
    void managerIs(MgrMap newMap) {
        boolean same = newMap.activeGid() == manager.activeGid()
                && newMap.activeAddrs().equals(manager.activeAddrs());
        manager = newMap;
        if (!same || connection == null || connection.isClosed()) {
            reconnect();
        }
    }

    private void reconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
        EntityAddrs addrs = manager.activeAddrs();
        if (stopped || addrs.isEmpty() || addrs.msgr2() == null) {
            return;
        }
        Connection fresh = core.network.clients().connect(EntityType.MGR, addrs);
        connection = fresh;
        filter.reset();
        reportedSmart = Map.of();
        fresh.send(new MgrOpen(Integer.toString(core.whoami), "osd", null, config.whole(), Bytes.EMPTY));
        changed();
    }

    /** Applies the manager's configuration message, which selects the RBD images whose I/O is counted. */
    void configure(Connection from, MgrConfigure message) {
        if (from == connection) {
            images.watch(RbdImageIoStats.queried(message));
        }
    }

    void setSmartReports(Supplier<Map<String, String>> source) {
        smart = source;
    }

    /** Returns the disks' SMART data, or null if the manager has it. Ceph's OSDs leave this field of a report empty. */
    private @Nullable Map<String, String> changedSmart() {
        Map<String, String> before = reportedSmart;
        reportedSmart = smart.get();
        return reportedSmart.equals(before) ? null : reportedSmart;
    }

    RbdImageIoCounters images() {
        return images;
    }

    /** Handles a lost connection. If it was the manager's, it is opened again after a while. */
    void reset(Connection lost) {
        if (lost == connection) {
            connection = null;
            core.reactor.schedule(Duration.ofSeconds(1), () -> {
                if (connection == null) {
                    reconnect();
                }
            });
        }
    }

    /** Schedules an early stats report to the manager, after a change of a PG or the OSD map. */
    void changed() {
        if (!soon && !stopped) {
            soon = true;
            schedule(SOON);
        }
    }

    private void schedule(Duration delay) {
        if (timer != null) {
            timer.cancel();
        }
        timer = core.reactor.schedule(delay, this::report);
    }

    void stop() {
        stopped = true;
        if (timer != null) {
            timer.cancel();
        }
    }

    /** Sends a stats report to the manager immediately, and returns its sequence number. */
    long reportNow() {
        filter.reset();
        report();
        return numbered();
    }

    private void report() {
        soon = false;
        if (stopped) {
            return;
        }
        schedule(core.tuning.get().reportInterval());
        Connection to = connection;
        OsdMap current = core.map();
        if (to == null || to.isClosed() || current.epoch() == 0) {
            return;
        }
        Map<PgId, PgStats> stats = new TreeMap<>();
        for (PlacementGroup pg : pgs.all()) {
            if (pg.isPrimary()) {
                stats.put(pg.id().pg(), pg.stats());
            }
        }
        Map<PgId, PgStats> due =
                filter.select(stats, current, core.reactor.clock().nanoTime());
        if (due == null) {
            return;
        }
        measureCommits();
        Map<Long, PoolUsage> usage = core.store.poolUsage();
        Map<Long, StoreStatfs> pools = new TreeMap<>();
        for (PlacementGroup pg : pgs.all()) {
            pools.computeIfAbsent(pg.id().pg().pool(), pool -> statfs(usage.getOrDefault(pool, PoolUsage.NONE)));
        }
        PoolUsage all = usage.values().stream().reduce(PoolUsage.NONE, PoolUsage::plus);
        to.send(new PgStatsReport(0, current.fsid(), osdStat(all), due, current.epoch(), pools));
        to.send(new MgrReport(
                Integer.toString(core.whoami),
                List.of(),
                MgrReport.NO_COUNTERS,
                List.of(),
                "osd",
                changedSmart(),
                List.of(slowOps()),
                config.changes(),
                RbdImageIoStats.report(images.take())));
    }

    /**
     * Computes the average latency of the commits since the last report, rounded up. If there were none, it is the time
     * for which the disk has not answered, so that only an idle OSD reports 0.
     */
    private void measureCommits() {
        long count = commits.count() - reportedCommits;
        long nanos = commits.sum() - reportedCommitNanos;
        commitMs = (int) (count <= 0 ? core.store.oldestOperationAge().toMillis() : Math.ceil(nanos / 1e6 / count));
        reportedCommits = commits.count();
        reportedCommitNanos = commits.sum();
    }

    /**
     * Returns the number of slow requests and the age of the oldest one in seconds, as one value. The value is always
     * sent, because its absence would not mean that there are none.
     */
    private DaemonHealthMetric slowOps() {
        SlowOpCounter slow = pgs.slowOps(core.tuning.get().complaintTime());
        long seconds = slow.oldest().toSeconds();
        if (slow.count() > 0) {
            core.clusterLog.warn(slow.describe(core.map()));
        }
        return new DaemonHealthMetric(DaemonHealthMetric.SLOW_OPS, slow.count() | seconds << 32);
    }

    /**
     * Returns the sequence number of the last stats report, with up_from in the upper 32 bits so that it is unique
     * across restarts.
     */
    private long numbered() {
        return (long) core.upFrom() << 32 | sequence;
    }

    private OsdStat osdStat(PoolUsage all) {
        sequence++;
        return new OsdStat(
                osdStatfs(all),
                0,
                0,
                heartbeats.watched(),
                List.of(),
                commitMs,
                commitMs,
                core.upFrom(),
                numbered(),
                pgs.all().size(),
                alerts(),
                pgs.shardsRepaired(),
                1,
                0,
                0,
                StatsReportFilter.slowest(heartbeats.pingTimes()));
    }

    /** Returns the alert that names the damaged objects of this OSD's PGs, if there are any. */
    private Map<Integer, Map<String, String>> alerts() {
        String lines = pgs.all().stream()
                .flatMap(pg -> pg.damaged().all().stream().map(object -> describe(pg, object)))
                .limit(MAX_NAMED_OBJECTS)
                .collect(Collectors.joining("\n"));
        return lines.isEmpty() ? Map.of() : Map.of(core.whoami, Map.of(OsdStat.OBJECT_DAMAGED, lines));
    }

    private static String describe(PlacementGroup pg, ObjectId object) {
        String name = object.toString().replaceAll("\\p{Cntrl}", "?");
        return "pg " + pg.id().pg() + " object "
                + (name.length() > MAX_NAME ? name.substring(0, MAX_NAME) + "..." : name);
    }

    private static StoreStatfs statfs(PoolUsage pool) {
        return new StoreStatfs(
                0,
                0,
                0,
                pool.allocated(),
                pool.stored(),
                pool.compressed(),
                pool.compressedAllocated(),
                pool.compressedOriginal(),
                pool.omap(),
                0);
    }

    private StoreStatfs osdStatfs(PoolUsage all) {
        ObjectStore.DiskSpaceUsage usage = core.store.usage();
        return new StoreStatfs(
                usage.totalBytes(),
                usage.availableBytes(),
                0,
                usage.dataBytes(),
                all.stored(),
                all.compressed(),
                all.compressedAllocated(),
                all.compressedOriginal(),
                usage.omapBytes(),
                usage.metadataBytes());
    }
}
