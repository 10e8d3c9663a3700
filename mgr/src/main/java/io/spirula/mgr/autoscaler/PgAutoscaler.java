package io.spirula.mgr.autoscaler;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Computes the recommended number of placement groups for each pool, from the share of the capacity that the pool uses
 * or is expected to use. A pool without the flag {@code bulk} gets PGs in proportion to that share. The remaining PG
 * budget is divided among the bulk pools, larger ones first. Source: the manager's module pg_autoscaler.
 */
public final class PgAutoscaler {
    /** The factor by which a pool's pg_num must differ from the recommended one before the autoscaler changes it. */
    private static final double THRESHOLD = 3.0;

    private static final int MIN_PG_NUM = 32;

    private final OsdMap map;
    private final PgMap pgMap;
    private final ToLongFunction<Long> stored;
    private final long pgsPerOsd;
    private final Map<Integer, CrushSubtreeBudget> byRule = new TreeMap<>();
    private final List<PgNumRecommendation> advices = new ArrayList<>();

    /**
     * The OSDs that a CRUSH rule can choose, which several pools may share. Holds their capacity and the number of PGs
     * that the autoscaler can still give to those pools.
     */
    private static final class CrushSubtreeBudget {
        private int pools;
        private int settled;
        private long pgsLeft;
        private long capacity;
        private double targetRatios;
        private double targetBytes;
    }

    /**
     * The autoscaler's pg_num recommendation for one pool.
     *
     * @param storedBytes the bytes that clients have stored
     * @param rate the bytes on disk for each stored byte
     * @param actualRatio the share of the capacity in use
     * @param ratio the share of the capacity in use, or the expected share if that is higher
     * @param targetRatio the share that the operator expects, relative to those of other pools
     * @param ideal the recommended pg_num before it is rounded to a power of two
     * @param wouldAdjust whether pg_num is far enough off to be changed, and the pool's autoscale mode is {@code on}
     */
    public record PgNumRecommendation(
            long pool,
            String name,
            int root,
            String mode,
            int pgNumTarget,
            long storedBytes,
            long targetBytes,
            double rate,
            long capacity,
            double actualRatio,
            double ratio,
            double targetRatio,
            double effectiveTargetRatio,
            int ideal,
            int finalPgNum,
            double bias,
            boolean bulk,
            boolean isFarOff,
            boolean wouldAdjust) {
        public double actualRawUsed() {
            return storedBytes * rate;
        }

        public double rawUsed() {
            return Math.max(storedBytes, targetBytes) * rate;
        }
    }

    private PgAutoscaler(OsdMap map, PgMap pgMap, ToLongFunction<Long> stored, long pgsPerOsd) {
        this.map = map;
        this.pgMap = pgMap;
        this.stored = stored;
        this.pgsPerOsd = pgsPerOsd;
    }

    /**
     * Returns the recommendations for all pools. An OSD in several subtrees gives each an equal part of its PGs.
     *
     * @param stored returns the stored bytes of a pool
     * @param pgsPerOsd the target number of placement groups per OSD (mon_target_pg_per_osd)
     */
    public static List<PgNumRecommendation> advise(
            OsdMap map, PgMap pgMap, ToLongFunction<Long> stored, long pgsPerOsd) {
        PgAutoscaler scaler = new PgAutoscaler(map, pgMap, stored, pgsPerOsd);
        scaler.findSubtrees();
        scaler.allocatePgs();
        return List.copyOf(scaler.advices);
    }

    private int root(PgPool pool) {
        return PoolLookup.roots(map, pool).stream().findFirst().orElse(0);
    }

    private void findSubtrees() {
        Map<Set<Integer>, CrushSubtreeBudget> subtrees = new LinkedHashMap<>();
        map.pools().forEach((id, pool) -> {
            CrushSubtreeBudget found = byRule.computeIfAbsent(
                    pool.crushRule(), _ -> subtrees.computeIfAbsent(osds(pool), _ -> new CrushSubtreeBudget()));
            found.pools++;
            double ratio = real(pool, "target_size_ratio", 0);
            if (ratio > 0) {
                found.targetRatios += ratio;
            } else {
                found.targetBytes += integer(pool, "target_size_bytes", 0) * map.rawUsedRate(pool);
            }
        });
        Map<Integer, Integer> sharers = new HashMap<>();
        subtrees.keySet().forEach(osds -> osds.forEach(osd -> sharers.merge(osd, 1, Integer::sum)));
        subtrees.forEach((osds, subtree) -> {
            subtree.pgsLeft = osds.stream()
                    .mapToLong(osd -> pgsPerOsd / sharers.getOrDefault(osd, 1))
                    .sum();
            pgMap.osds()
                    .forEach((osd, stat) -> subtree.capacity +=
                            osds.contains(osd) ? stat.statfs().total() : 0);
        });
    }

    private Set<Integer> osds(PgPool pool) {
        return PoolLookup.roots(map, pool).stream()
                .flatMap(root -> map.crushMap().leaves(root).stream())
                .collect(Collectors.toSet());
    }

    private void allocatePgs() {
        Map<Long, PgPool> bulk = new LinkedHashMap<>();
        map.pools().forEach((id, pool) -> {
            if (pool.has(PoolFlag.BULK)) {
                bulk.put(id, pool);
            } else {
                adviseOf(id, pool, ratio(pool, stored.applyAsLong(id)), true);
            }
        });
        Map<Long, PgPool> even = new LinkedHashMap<>();
        bulk.forEach((id, pool) -> {
            double ratio = ratio(pool, stored.applyAsLong(id));
            if (ratio > evenRatio(pool)) {
                adviseOf(id, pool, ratio, true);
            } else {
                even.put(id, pool);
            }
        });
        // The smaller pools get equal shares of the remaining PG budget.
        Map<CrushSubtreeBudget, Double> shares = new LinkedHashMap<>();
        even.values().forEach(pool -> shares.putIfAbsent(subtree(pool), evenRatio(pool)));
        even.forEach((id, pool) -> adviseOf(id, pool, shares.getOrDefault(subtree(pool), 0.0), false));
    }

    private CrushSubtreeBudget subtree(PgPool pool) {
        CrushSubtreeBudget subtree = byRule.get(pool.crushRule());
        return subtree == null ? new CrushSubtreeBudget() : subtree;
    }

    private double evenRatio(PgPool pool) {
        CrushSubtreeBudget subtree = subtree(pool);
        return 1.0 / Math.max(1, subtree.pools - subtree.settled);
    }

    private double effectiveTargetRatio(PgPool pool) {
        CrushSubtreeBudget subtree = subtree(pool);
        double ratio = real(pool, "target_size_ratio", 0);
        if (subtree.targetRatios > 0) {
            ratio /= subtree.targetRatios;
        }
        if (subtree.targetBytes > 0 && subtree.capacity > 0) {
            ratio *= 1 - Math.min(1, subtree.targetBytes / subtree.capacity);
        }
        return ratio;
    }

    private long targetBytes(PgPool pool) {
        return real(pool, "target_size_ratio", 0) == 0 ? integer(pool, "target_size_bytes", 0) : 0;
    }

    private double ratio(PgPool pool, long bytes) {
        long capacity = subtree(pool).capacity;
        double byUse = capacity == 0 ? 0 : Math.max(bytes, targetBytes(pool)) * map.rawUsedRate(pool) / capacity;
        return Math.max(byUse, effectiveTargetRatio(pool));
    }

    private void adviseOf(long id, PgPool pool, double share, boolean takesFromRest) {
        CrushSubtreeBudget subtree = subtree(pool);
        if (subtree.capacity == 0) {
            return;
        }
        double used = share * subtree.pgsLeft;
        if (takesFromRest) {
            subtree.pgsLeft -= (long) used;
            subtree.settled++;
        }
        double bias = real(pool, "pg_autoscale_bias", 1);
        double ideal = used / pool.size() * bias;
        long least = integer(pool, "pg_num_min", MIN_PG_NUM);
        long most = integer(pool, "pg_num_max", 0);
        int rounded = (int) Math.max(least, nearestPowerOfTwo(ideal));
        int wanted = most > 0 && most < rounded ? (int) most : rounded;
        boolean farOff = (wanted > pool.pgNumTarget() * THRESHOLD || wanted < pool.pgNumTarget() / THRESHOLD)
                && share >= 0
                && share <= 1;
        String mode = PgPool.AUTOSCALE_MODES.get(pool.autoscaleMode());
        long bytes = stored.applyAsLong(id);
        String name = map.poolName(id);
        advices.add(new PgNumRecommendation(
                id,
                name == null ? "" : name,
                root(pool),
                mode,
                pool.pgNumTarget(),
                bytes,
                targetBytes(pool),
                map.rawUsedRate(pool),
                subtree.capacity,
                bytes * map.rawUsedRate(pool) / subtree.capacity,
                ratio(pool, bytes),
                real(pool, "target_size_ratio", 0),
                effectiveTargetRatio(pool),
                (int) ideal,
                wanted,
                bias,
                pool.has(PoolFlag.BULK),
                farOff,
                farOff && mode.equals("on")));
    }

    private static double real(PgPool pool, String option, double fallback) {
        return pool.options().value(option) instanceof Number n ? n.doubleValue() : fallback;
    }

    private static long integer(PgPool pool, String option, long fallback) {
        return pool.options().value(option) instanceof Number n ? n.longValue() : fallback;
    }

    static int nearestPowerOfTwo(double n) {
        int whole = (int) n;
        int high = whole <= 1 ? whole : Integer.highestOneBit(whole - 1) << 1;
        int low = high >> 1;
        return high - n > n - low ? low : high;
    }
}
