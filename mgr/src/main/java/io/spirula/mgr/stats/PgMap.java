package io.spirula.mgr.stats;

import io.spirula.common.clusterstats.PgMapDigest;
import io.spirula.common.clusterstats.PgStatsDelta;
import io.spirula.common.clusterstats.StatsReportFilter;
import io.spirula.common.env.ClockGuard;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.LastScrubStamps;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The latest statistics of all placement groups and OSDs, with sums by pool. Ceph: PGMap. */
public final class PgMap extends PgStatsAggregates {
    /** The period for the computation of rates. Ceph: mon_delta_reset_interval, 10 s. */
    private static final Duration RATE_WINDOW = Duration.ofSeconds(10);

    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

    /** The age of a PG's report from which the PG's mapping is checked. This spares CRUSH for most PGs. */
    private static final Duration SILENCE = Duration.ofSeconds(10);

    /** The most silent PGs whose mapping one call of {@link #markUnmappedStale} checks, roughly. */
    private static final int MAPPED_MAX = 20_000;

    private final PgStatsTable pgs = new PgStatsTable();
    private final TreeMap<Integer, OsdStat> osds = new TreeMap<>();
    private final PoolSpaceSums poolSpaces = new PoolSpaceSums();
    private final TreeMap<Integer, Integer> epochs = new TreeMap<>();
    private @Nullable PgMapDigest digest;
    private long version;
    private int staleChecks;
    private Instant stamp = Instant.EPOCH;
    private OsdMap followed = OsdMap.empty(Uuid.ZERO);

    /** The sums of all statistics at one point in time, from which rates are computed. */
    private record StatsSumSample(Instant at, Map<Long, ObjectStats> byPool) {}

    private final ArrayDeque<StatsSumSample> samples = new ArrayDeque<>();

    /** Removes the statistics of all placement groups and OSDs. */
    public void clear() {
        digest = null;
        pgs.pools().forEach(pool -> shrink(pool, 0));
        followed = OsdMap.empty(Uuid.ZERO);
        osds.clear();
        poolSpaces.clear();
        epochs.clear();
        samples.clear();
    }

    /**
     * Stores the OSD and PG statistics of an OSD's report. Ignores PG statistics that are older than the stored ones.
     */
    public void apply(int osd, PgStatsReport report, OsdMap map) {
        if (!map.exists(osd)) {
            return;
        }
        digest = null;
        osds.put(osd, current(osd, report.osdStat(), map));
        poolSpaces.put(osd, map.isUp(osd) || map.isIn(osd) ? report.poolStats() : Map.of());
        epochs.put(osd, report.epoch());
        report.pgStats().forEach((pg, stats) -> {
            PgStats known = pgs.get(pg);
            if (known == null) {
                return;
            }
            if (isUnreported(known)) {
                // The operations before a placement group's first report do not count for the current rate.
                samples.clear();
            }
            if (isNewer(stats, known)) {
                put(pg, map.isUp(osd) ? stats : stats.with(b -> b.state |= PgState.STALE));
            }
        });
    }

    /**
     * Returns the statistics to record for an OSD: the reported ones, or zeros if the OSD is down and out. Such an OSD
     * must not count towards the cluster's space or warnings.
     */
    private static OsdStat current(int osd, OsdStat reported, OsdMap map) {
        return map.isUp(osd) || map.isIn(osd) ? reported : OsdStat.ZERO;
    }

    private void put(PgId pg, PgStats stats) {
        replace(pg.pool(), pgs.set(pg, stats), stats);
    }

    private static boolean isNewer(PgStats stats, PgStats known) {
        int byEpoch = Integer.compareUnsigned(stats.reportedEpoch(), known.reportedEpoch());
        return byEpoch > 0 || byEpoch == 0 && stats.reportedSequence() >= known.reportedSequence();
    }

    /**
     * Applies a new OSD map: removes placement groups that no longer exist, and adds new ones, which have no report
     * yet.
     */
    public void follow(OsdMap map, Instant now) {
        digest = null;
        followPools(map, now);
        osds.keySet().removeIf(osd -> !map.exists(osd));
        osds.replaceAll((osd, stat) -> current(osd, stat, map));
        poolSpaces.removeIf(osd -> !map.isUp(osd) && !map.isIn(osd));
        epochs.keySet().removeIf(osd -> !map.isUp(osd));
        markStale(map);
        followed = map;
    }

    private void followPools(OsdMap map, Instant now) {
        for (long id : pgs.pools()) {
            PgPool pool = map.pool(id);
            shrink(id, pool == null ? 0 : pool.pgNum());
        }
        PgStats unreported = unreportedStats(now);
        map.pools().forEach((id, pool) -> {
            for (int seed = pgs.ofPool(id).size(); seed < pool.pgNum(); seed++) {
                pgs.append(id, unreported);
                add(id, unreported);
            }
        });
    }

    private void shrink(long pool, int pgNum) {
        while (pgs.ofPool(pool).size() > pgNum) {
            remove(pool, pgs.removeLast(pool));
        }
    }

    /**
     * Returns placeholder statistics for a PG that no OSD has reported yet. All timestamps are set to {@code now}, so
     * that the PG does not appear to be stuck or overdue for a scrub.
     */
    private static PgStats unreportedStats(Instant now) {
        PgStats.StateTimestamps stamps = new PgStats.StateTimestamps(now, now, now, now, now, now, now, now, now, now);
        LastScrubStamps scrub = new LastScrubStamps(EVersion.ZERO, now, EVersion.ZERO, now, now);
        return PgStats.EMPTY.with(b -> {
            b.stamps = stamps;
            b.scrub = scrub;
        });
    }

    /** Marks placement groups as stale if their primary is down, because no OSD reports their state. */
    private void markStale(OsdMap map) {
        BitSet wentDown = new BitSet();
        for (int osd = 0; osd < Math.max(map.maxOsd(), followed.maxOsd()); osd++) {
            if (map.isDown(osd) && (followed.isUp(osd) || osd >= followed.maxOsd())) {
                wentDown.set(osd);
            }
        }
        if (wentDown.isEmpty()) {
            return;
        }
        pgs.forEach((pg, stats) -> {
            int primary = stats.mapping().actingPrimary();
            boolean silent = primary >= 0 && wentDown.get(primary);
            if (silent && !isUnreported(stats) && (stats.state() & PgState.STALE) == 0) {
                // This replaces a value, which the iteration permits.
                put(pg, stats.with(b -> b.state |= PgState.STALE));
            }
        });
    }

    /**
     * Marks placement groups as stale that the map gives to no OSD, as after a wrong change of the CRUSH map. Their
     * last primary is up, but no longer reports them. Ceph keeps showing their last state.
     */
    public void markUnmappedStale(Instant now) {
        Instant cutoff = now.minus(SILENCE).minus(StatsReportFilter.fullInterval(followed));
        int slices = pgs.size() / MAPPED_MAX + 1;
        int slice = Math.floorMod(staleChecks++, slices);
        pgs.forEach((pg, stats) -> {
            if (pg.seed() % slices == slice
                    && !isUnreported(stats)
                    && (stats.state() & PgState.STALE) == 0
                    && (stats.stamps().fresh().isBefore(cutoff)
                            || ClockGuard.isInFuture(stats.stamps().fresh(), now))
                    && followed.pgToUpActing(pg).actingPrimary() < 0) {
                digest = null;
                put(pg, stats.with(b -> b.state |= PgState.STALE));
            }
        });
    }

    /**
     * Records a sample of each pool's summed statistics. I/O and recovery rates are computed from the differences
     * between samples.
     */
    public void sample(Instant now) {
        digest = null;
        version++;
        stamp = now;
        samples.removeIf(sample -> sample.at.isAfter(now));
        if (!samples.isEmpty() && samples.getLast().at.plus(SAMPLE_INTERVAL).isAfter(now)) {
            return;
        }
        samples.addLast(new StatsSumSample(now, byPool()));
        while (samples.size() > 2 && samples.getFirst().at.plus(RATE_WINDOW).isBefore(now)) {
            samples.removeFirst();
        }
    }

    /**
     * Returns the oldest OSD map epoch that the monitors must keep. That is the minimum of every PG's last clean epoch
     * and every OSD's current epoch. Returns 0 while some PG has not been reported. Ceph:
     * OSDMonitor::get_min_last_epoch_clean.
     */
    public long minLastEpochClean() {
        int oldest = minLastEpochClean(followed.epoch());
        for (int epoch : epochs.values()) {
            oldest = Integer.compareUnsigned(epoch, oldest) < 0 ? epoch : oldest;
        }
        return Integer.toUnsignedLong(oldest);
    }

    /** Returns the epoch of the OSD map that each OSD has, for OSDs that are up. */
    public SortedMap<Integer, Integer> epochs() {
        return Collections.unmodifiableSortedMap(epochs);
    }

    /** Returns a read-only view of the statistics of all PGs, in the order of their ids. */
    public Map<PgId, PgStats> pgStats() {
        return pgs;
    }

    /** Returns the statistics of a pool's placement groups by seed. */
    public List<PgStats> statsOfPool(long pool) {
        return Collections.unmodifiableList(pgs.ofPool(pool));
    }

    public SortedMap<Integer, OsdStat> osds() {
        return Collections.unmodifiableSortedMap(osds);
    }

    public long version() {
        return version;
    }

    public Instant stamp() {
        return stamp;
    }

    /**
     * Returns the removed snapshots that all PGs of a pool have trimmed. The set is empty if a PG is unknown, stale or
     * inactive. Ceph: PGMap::calc_purged_snaps.
     */
    public IntervalSet purgedSnaps(long pool) {
        IntervalSet common = null;
        for (PgStats stats : statsOfPool(pool)) {
            boolean isActive = (stats.state() & (PgState.ACTIVE | PgState.STALE)) == PgState.ACTIVE;
            if (!isActive || stats.purgedSnaps().isEmpty()) {
                return IntervalSet.EMPTY;
            }
            common = common == null ? stats.purgedSnaps() : common.intersect(stats.purgedSnaps());
        }
        return common == null ? IntervalSet.EMPTY : common;
    }

    /** Returns the total space of the OSDs that are in. */
    public StoreStatfs space(OsdMap map) {
        return digest().space(map);
    }

    /** Returns the number of PGs in each state, in descending order. */
    public Map<String, Integer> states() {
        return digest().states();
    }

    /** Returns the raw space that a pool uses on all OSDs, or null if no OSD has reported it. */
    public @Nullable StoreStatfs poolSpace(long pool) {
        return poolSpaces.of(pool);
    }

    public PgStatsDelta delta(@Nullable Long pool) {
        if (samples.size() < 2) {
            return PgStatsDelta.ZERO;
        }
        StatsSumSample first = samples.getFirst();
        StatsSumSample last = samples.getLast();
        ObjectStats sum = ObjectStats.ZERO;
        for (Map.Entry<Long, ObjectStats> e : last.byPool.entrySet()) {
            ObjectStats before = first.byPool.get(e.getKey());
            if ((pool == null || pool.equals(e.getKey())) && before != null) {
                sum = sum.plus(e.getValue().minus(before));
            }
        }
        return new PgStatsDelta(sum, Duration.between(first.at, last.at).toMillis() / 1000.0);
    }

    public long objects(long pool) {
        return pool(pool).get(ObjectStats.Counter.OBJECTS);
    }

    /**
     * Returns the bytes that count against a pool's quota: the sizes of its objects plus its omap data. Ceph does not
     * count omap data.
     */
    public long quotaBytes(long pool) {
        return quotaBytes(pool, poolSpace(pool));
    }

    private long quotaBytes(long pool, @Nullable StoreStatfs space) {
        return pool(pool).get(ObjectStats.Counter.BYTES) + (space == null ? 0 : perCopy(pool, space.omapAllocated()));
    }

    /**
     * Returns the bytes that a pool has allocated on the OSDs, divided by its replication or erasure coding overhead.
     */
    public long usedBytes(long pool) {
        StoreStatfs space = poolSpace(pool);
        return space == null
                ? pool(pool).get(ObjectStats.Counter.BYTES)
                : perCopy(pool, space.allocated() + space.omapAllocated());
    }

    /** Returns the bytes that a pool has allocated on the OSDs, with all its copies or shards. */
    public long rawBytes(long pool) {
        PgPool known = followed.pool(pool);
        return known == null ? 0 : (long) (usedBytes(pool) * Math.max(1, followed.rawUsedRate(known)));
    }

    private long perCopy(long id, long rawBytes) {
        PgPool pool = followed.pool(id);
        return pool == null ? 0 : (long) (rawBytes / Math.max(1, followed.rawUsedRate(pool)));
    }

    /** Returns the digest of the PG and OSD statistics for the monitor. It is cached until the next change. */
    public PgMapDigest digest() {
        if (digest == null) {
            SortedMap<Long, PgMapDigest.PoolSummary> pools = new TreeMap<>();
            byPool().keySet().forEach(pool -> pools.put(pool, digest(pool)));
            digest =
                    new PgMapDigest(version, total(), delta(null), byState(), pools, osds, epochs, minLastEpochClean());
        }
        return digest;
    }

    private PgMapDigest.PoolSummary digest(long pool) {
        StoreStatfs space = poolSpace(pool);
        return new PgMapDigest.PoolSummary(
                pool(pool),
                space,
                quotaBytes(pool, space),
                purgedSnaps(pool),
                isComplete(pool),
                Integer.toUnsignedLong(lastEpochClean(pool)));
    }

    /** Returns whether an OSD is in the up set or the acting set of a placement group. */
    public static boolean isMappedTo(PgStats stats, int osd) {
        return stats.mapping().acting().contains(osd) || stats.mapping().up().contains(osd);
    }
}
