package io.spirula.mgr.stats;

import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Totals over the statistics of all PGs, updated incrementally whenever one PG's statistics change. Adding up a hundred
 * thousand PGs for each request would take too long.
 */
public abstract sealed class PgStatsAggregates permits PgMap {
    private final TreeMap<Long, ObjectStats> byPool = new TreeMap<>();
    private final TreeMap<Long, TreeMap<Long, Integer>> statesByPool = new TreeMap<>();
    private final TreeMap<Long, Integer> byState = new TreeMap<>();
    private final TreeMap<Integer, Integer> byOsd = new TreeMap<>();
    private final TreeMap<Integer, Integer> byLastEpochClean = new TreeMap<>(Integer::compareUnsigned);
    private ObjectStats total = ObjectStats.ZERO;
    private long upReplicas;

    void add(PgId pg, PgStats stats) {
        total = total.plus(stats.stats());
        byPool.merge(pg.pool(), stats.stats(), ObjectStats::plus);
        adjust(pg, stats, 1);
    }

    void remove(PgId pg, PgStats stats) {
        total = total.minus(stats.stats());
        byPool.computeIfPresent(pg.pool(), (pool, sum) -> sum.minus(stats.stats()));
        adjust(pg, stats, -1);
        if (!statesByPool.containsKey(pg.pool())) {
            byPool.remove(pg.pool());
        }
    }

    private void adjust(PgId pg, PgStats stats, int by) {
        TreeMap<Long, Integer> states = statesByPool.computeIfAbsent(pg.pool(), pool -> new TreeMap<>());
        adjust(states, stats.state(), by);
        if (states.isEmpty()) {
            statesByPool.remove(pg.pool());
        }
        adjust(byState, stats.state(), by);
        adjust(byLastEpochClean, stats.knownCleanIn(), by);
        stats.mapping().acting().forEach(osd -> adjust(byOsd, osd, by));
        upReplicas += (long) by * stats.mapping().up().size();
    }

    private static <K> void adjust(Map<K, Integer> counts, K key, int by) {
        counts.merge(key, by, (was, more) -> was + more == 0 ? null : was + more);
    }

    /** Returns the statistics of the placement groups, summed by pool. Pools without placement groups are missing. */
    public SortedMap<Long, ObjectStats> byPool() {
        return Collections.unmodifiableSortedMap(new TreeMap<>(byPool));
    }

    public ObjectStats pool(long id) {
        return byPool.getOrDefault(id, ObjectStats.ZERO);
    }

    public ObjectStats total() {
        return total;
    }

    /** Returns a copy of the number of placement groups by pool and state. */
    public SortedMap<Long, SortedMap<Long, Integer>> statesByPool() {
        TreeMap<Long, SortedMap<Long, Integer>> copy = new TreeMap<>();
        statesByPool.forEach((pool, states) -> copy.put(pool, new TreeMap<>(states)));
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
        return byLastEpochClean.isEmpty() ? none : byLastEpochClean.firstKey();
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
