package io.spirula.mgr.stats;

import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgStats;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Totals over the statistics of all PGs, updated incrementally whenever one PG's statistics change. Adding up a hundred
 * thousand PGs for each request would take too long.
 */
public abstract sealed class PgStatsAggregates permits PgMap {
    private final TreeMap<Long, PoolSums> pools = new TreeMap<>();
    private final TreeMap<Long, Integer> byState = new TreeMap<>();
    private final TreeMap<Integer, Integer> byOsd = new TreeMap<>();
    private long upReplicas;

    /** The totals of a pool that has PGs. */
    private static final class PoolSums {
        final TreeMap<Long, Integer> byState = new TreeMap<>();
        final TreeMap<Integer, Integer> byLastEpochClean = new TreeMap<>(Integer::compareUnsigned);
        ObjectStats objects = ObjectStats.ZERO;
        int unreported;
    }

    static boolean isUnreported(PgStats stats) {
        return stats.reportedEpoch() == 0;
    }

    void add(long pool, PgStats stats) {
        PoolSums sums = pools.computeIfAbsent(pool, _ -> new PoolSums());
        sums.objects = sums.objects.plus(stats.stats());
        countEpochs(sums, stats, 1);
        countPlacement(sums, stats, 1);
    }

    void remove(long pool, PgStats stats) {
        PoolSums sums = sums(pool);
        sums.objects = sums.objects.minus(stats.stats());
        countEpochs(sums, stats, -1);
        countPlacement(sums, stats, -1);
        if (sums.byState.isEmpty()) {
            pools.remove(pool);
        }
    }

    void replace(long pool, PgStats before, PgStats after) {
        PoolSums sums = sums(pool);
        sums.objects = sums.objects.replacing(before.stats(), after.stats());
        countEpochs(sums, after, 1);
        countEpochs(sums, before, -1);
        if (before.state() != after.state() || !before.mapping().equals(after.mapping())) {
            countPlacement(sums, after, 1);
            countPlacement(sums, before, -1);
        }
    }

    private PoolSums sums(long pool) {
        return Objects.requireNonNull(pools.get(pool));
    }

    private static void countEpochs(PoolSums sums, PgStats stats, int by) {
        adjust(sums.byLastEpochClean, stats.knownCleanIn(), by);
        sums.unreported += isUnreported(stats) ? by : 0;
    }

    private void countPlacement(PoolSums sums, PgStats stats, int by) {
        adjust(sums.byState, stats.state(), by);
        adjust(byState, stats.state(), by);
        stats.mapping().acting().forEach(osd -> adjust(byOsd, osd, by));
        upReplicas += (long) by * stats.mapping().up().size();
    }

    private static <K> void adjust(Map<K, Integer> counts, K key, int by) {
        counts.merge(key, by, (was, more) -> was + more == 0 ? null : was + more);
    }

    /** Returns the statistics of the placement groups, summed by pool. Pools without placement groups are missing. */
    public SortedMap<Long, ObjectStats> byPool() {
        SortedMap<Long, ObjectStats> copy = new TreeMap<>();
        pools.forEach((pool, sums) -> copy.put(pool, sums.objects));
        return Collections.unmodifiableSortedMap(copy);
    }

    public ObjectStats pool(long id) {
        PoolSums sums = pools.get(id);
        return sums == null ? ObjectStats.ZERO : sums.objects;
    }

    public ObjectStats total() {
        return pools.values().stream().map(sums -> sums.objects).reduce(ObjectStats.ZERO, ObjectStats::plus);
    }

    /** Returns a copy of the number of placement groups by pool and state. */
    public SortedMap<Long, SortedMap<Long, Integer>> statesByPool() {
        TreeMap<Long, SortedMap<Long, Integer>> copy = new TreeMap<>();
        pools.forEach((pool, sums) -> copy.put(pool, new TreeMap<>(sums.byState)));
        return copy;
    }

    /** Returns, for each OSD, the number of PGs whose acting set contains that OSD. */
    public SortedMap<Integer, Integer> pgsByOsd() {
        return Collections.unmodifiableSortedMap(byOsd);
    }

    /** Returns the total number of PG replicas: the sum of the sizes of all PGs' up sets. */
    public long upReplicas() {
        return upReplicas;
    }

    /**
     * Returns the lowest epoch in which a placement group was last clean, or {@code none} if there are no placement
     * groups.
     */
    int minLastEpochClean(int none) {
        return pools.keySet().stream()
                .map(this::lastEpochClean)
                .min(Integer::compareUnsigned)
                .orElse(none);
    }

    int lastEpochClean(long pool) {
        return sums(pool).byLastEpochClean.firstKey();
    }

    /** Returns whether all PGs of a pool have been reported. */
    boolean isComplete(long pool) {
        return sums(pool).unreported == 0;
    }

    /** Returns the number of placement groups whose state satisfies a condition. */
    public int count(LongPredicate ofState) {
        int count = 0;
        for (Map.Entry<Long, Integer> e : byState.entrySet()) {
            count += ofState.test(e.getKey()) ? e.getValue() : 0;
        }
        return count;
    }

    /** Returns the number of PGs by the bits of their state. */
    SortedMap<Long, Integer> byState() {
        return Collections.unmodifiableSortedMap(byState);
    }
}
