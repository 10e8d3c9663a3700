package io.spirula.mgr.balancer;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.balance.OsdWeightShares;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import io.spirula.mgr.stats.PgMap;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Measures how unevenly data is distributed, from 0 (evenly) to less than 1. The score tells by how much OSDs exceed
 * their fair share of PGs, objects and bytes, averaged over the CRUSH roots that are in use. Source: the manager's
 * module balancer, calc_eval and calc_stats.
 */
public final class BalanceScore {
    private static final Map<String, ToDoubleFunction<PgStats>> METRICS = Map.of(
            "pgs", stats -> 1,
            "objects", stats -> stats.stats().get(ObjectStats.Counter.OBJECTS),
            "bytes", stats -> stats.stats().get(ObjectStats.Counter.BYTES));

    private BalanceScore() {}

    /**
     * Returns how unevenly the given pools are distributed over OSDs, from 0 (evenly) to less than 1.
     *
     * @param metrics the quantities to compare: pgs, objects or bytes
     */
    public static double of(OsdMap map, PgMap pgMap, Collection<Long> pools, List<String> metrics) {
        double sum = 0;
        int roots = 0;
        for (int root : map.crushMap().takes()) {
            List<Long> ofRoot = pools.stream()
                    .filter(id -> takes(map, id, root) && hasPgs(pgMap, id))
                    .toList();
            if (ofRoot.isEmpty()) {
                continue;
            }
            roots++;
            Map<Integer, Double> targets = targets(map, root);
            for (String metric : metrics) {
                ToDoubleFunction<PgStats> value = METRICS.get(metric);
                if (value != null) {
                    sum += score(targets, loads(map, pgMap, ofRoot, targets, value));
                }
            }
        }
        return roots == 0 ? 0 : sum / (metrics.size() * roots);
    }

    private static boolean takes(OsdMap map, long id, int root) {
        PgPool pool = map.pool(id);
        return pool != null && PoolLookup.roots(map, pool).contains(root);
    }

    private static boolean hasPgs(PgMap pgMap, long pool) {
        return pgMap.pgStats().containsKey(new PgId(pool, 0));
    }

    private static Map<Integer, Double> targets(OsdMap map, int root) {
        TreeMap<Integer, Double> weights = OsdWeightShares.weights(map.crushMap(), root);
        weights.replaceAll((osd, weight) -> weight * map.osd(osd).weight());
        weights.values().removeIf(weight -> weight <= 0);
        double sum = weights.values().stream().mapToDouble(w -> w).sum();
        weights.replaceAll((osd, weight) -> weight / sum);
        return weights;
    }

    private static Map<Integer, Double> loads(
            OsdMap map, PgMap pgMap, List<Long> pools, Map<Integer, Double> targets, ToDoubleFunction<PgStats> value) {
        TreeMap<Integer, Double> loads = new TreeMap<>();
        targets.keySet().forEach(osd -> loads.put(osd, 0.0));
        for (long id : pools) {
            var mapping = map.poolToUpActing(id);
            for (int seed = 0; seed < mapping.size(); seed++) {
                PgStats stats = pgMap.pgStats().get(new PgId(id, seed));
                double amount = stats == null ? 0 : value.applyAsDouble(stats);
                for (int osd : mapping.get(seed).up()) {
                    loads.computeIfPresent(osd, (o, load) -> load + amount);
                }
            }
        }
        return loads;
    }

    private static double score(Map<Integer, Double> targets, Map<Integer, Double> loads) {
        double total = loads.values().stream().mapToDouble(l -> l).sum();
        if (total == 0) {
            return 0;
        }
        double average = total / targets.size();
        double score = 0;
        double weight = 0;
        for (Map.Entry<Integer, Double> e : targets.entrySet()) {
            double adjusted = loads.getOrDefault(e.getKey(), 0.0) / e.getValue() / targets.size();
            if (adjusted > average) {
                score += e.getValue() * erf((adjusted - average) / average / Math.sqrt(2));
                weight += e.getValue();
            }
        }
        return score / Math.max(weight, 1);
    }

    /**
     * Returns the Gauss error function of a non-negative number. Sums a series of positive terms, which loses no
     * precision by cancellation.
     */
    static double erf(double x) {
        if (x > 6) {
            return 1;
        }
        double term = x;
        double sum = x;
        for (int n = 1; term > sum * 1e-17; n++) {
            term *= 2 * x * x / (2 * n + 1);
            sum += term;
        }
        return 2 / Math.sqrt(Math.PI) * Math.exp(-x * x) * sum;
    }
}
