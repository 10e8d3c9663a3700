package io.spirula.common.clusterstats;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.IntervalSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The sums of the statistics of all PGs and OSDs, which the manager gives to the monitor. Its size does not depend on
 * the number of PGs. Ceph: PGMapDigest.
 *
 * @param version a number that increases with the statistics
 * @param pgsByState the number of PGs by the bits of their state
 * @param osds the last report of each OSD
 * @param osdEpochs the epoch of the OSD map that each OSD has, for OSDs that are up
 * @param minLastEpochClean the oldest OSD map that a PG or an OSD still needs; 0 while a PG has not reported
 */
public record PgMapDigest(
        long version,
        ObjectStats total,
        PgStatsDelta delta,
        SortedMap<Long, Integer> pgsByState,
        SortedMap<Long, PoolSummary> pools,
        SortedMap<Integer, OsdStat> osds,
        SortedMap<Integer, Integer> osdEpochs,
        long minLastEpochClean) {
    public static final PgMapDigest EMPTY = new PgMapDigest(
            0,
            ObjectStats.ZERO,
            PgStatsDelta.ZERO,
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            0);

    /**
     * The aggregated PG statistics of one pool.
     *
     * @param space the space in all stores; null if none has reported it
     * @param quotaBytes the bytes that count against the pool's quota
     * @param purgedSnaps the removed snapshots whose data all PGs have deleted
     * @param isComplete whether all PGs have been reported
     * @param lastEpochClean the lowest epoch in which a PG was last clean
     */
    public record PoolSummary(
            ObjectStats stats,
            @Nullable StoreStatfs space,
            long quotaBytes,
            IntervalSet purgedSnaps,
            boolean isComplete,
            long lastEpochClean) {
        private static final PoolSummary UNKNOWN =
                new PoolSummary(ObjectStats.ZERO, null, 0, IntervalSet.EMPTY, false, 0);

        public long objects() {
            return stats.get(ObjectStats.Counter.OBJECTS);
        }
    }

    public PgMapDigest {
        pgsByState = Collections.unmodifiableSortedMap(new TreeMap<>(pgsByState));
        pools = Collections.unmodifiableSortedMap(new TreeMap<>(pools));
        osds = Collections.unmodifiableSortedMap(new TreeMap<>(osds));
        osdEpochs = Collections.unmodifiableSortedMap(new TreeMap<>(osdEpochs));
    }

    /**
     * Returns a pool's aggregated PG statistics. They are zero and marked incomplete if the manager does not know the
     * pool yet.
     */
    public PoolSummary pool(long id) {
        return pools.getOrDefault(id, PoolSummary.UNKNOWN);
    }

    public int numPgs() {
        return count(state -> true);
    }

    /** Returns the number of PGs whose state satisfies a condition. */
    public int count(LongPredicate ofState) {
        return pgsByState.entrySet().stream()
                .filter(e -> ofState.test(e.getKey()))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    /** Returns the number of PGs by state name, such as {@code active+clean}, with the most frequent state first. */
    public Map<String, Integer> states() {
        Map<String, Integer> named = new LinkedHashMap<>();
        pgsByState.entrySet().stream()
                .sorted((a, b) -> Integer.compare(b.getValue(), a.getValue()))
                .forEach(e -> named.put(PgState.names(e.getKey()), e.getValue()));
        return named;
    }

    /** Returns the total space of the OSDs that are in. */
    public StoreStatfs space(OsdMap map) {
        return osds.entrySet().stream()
                .filter(e -> map.isIn(e.getKey()))
                .map(e -> e.getValue().statfs())
                .reduce(StoreStatfs.ZERO, StoreStatfs::plus);
    }
}
