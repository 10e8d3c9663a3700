package io.spirula.common.maps.balance;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.crush.Bucket;
import io.spirula.crush.CrushMap;
import io.spirula.crush.Rule;
import io.spirula.crush.RuleStep;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Computes the fraction of a pool's replicas that each OSD should store: its share of the CRUSH weight below the rule's
 * {@code take} step, multiplied by its reweight. Ceph: CrushWrapper::get_rule_weight_osd_map.
 */
public final class OsdWeightShares {
    private OsdWeightShares() {}

    /**
     * Returns each OSD's expected fraction of a pool's replicas, by OSD id, omitting zeros. The sum is 1 for each
     * {@code take} step of the CRUSH rule, or less if OSDs have a reweight below 1.
     */
    public static NavigableMap<Integer, Double> of(OsdMap map, PgPool pool) {
        TreeMap<Integer, Double> shares = new TreeMap<>();
        Rule rule = rule(map, pool);
        if (rule == null) {
            return shares;
        }
        for (RuleStep step : rule.steps()) {
            if (step.op() == RuleStep.TAKE) {
                TreeMap<Integer, Double> weights = weights(map.crushMap(), step.arg1());
                double sum = weights.values().stream().mapToDouble(w -> w).sum();
                weights.forEach((osd, weight) -> {
                    double share = sum == 0 ? 0 : weight / sum * map.osd(osd).weight() / OsdMapEntry.IN;
                    if (share > 0 && map.exists(osd)) {
                        shares.merge(osd, share, Double::sum);
                    }
                });
            }
        }
        return shares;
    }

    public static @org.jspecify.annotations.Nullable Rule rule(OsdMap map, PgPool pool) {
        int number = map.crushMap().findRule(pool.crushRule(), pool.type(), pool.size());
        return number < 0 ? null : map.crushMap().rule(number);
    }

    /** Returns the CRUSH weights of the devices below an item. */
    public static TreeMap<Integer, Double> weights(CrushMap crush, int root) {
        TreeMap<Integer, Double> weights = new TreeMap<>();
        collect(crush, root, 1, weights, crush.maxBuckets());
        return weights;
    }

    private static void collect(CrushMap crush, int item, double weight, Map<Integer, Double> weights, int depthLeft) {
        if (item >= 0) {
            weights.merge(item, weight, Double::sum);
            return;
        }
        Bucket bucket = crush.bucket(item);
        if (bucket == null || depthLeft == 0) {
            return;
        }
        for (int i = 0; i < bucket.size(); i++) {
            double childWeight = Integer.toUnsignedLong(bucket.itemWeight(i)) / 65536.0;
            collect(crush, bucket.item(i), childWeight, weights, depthLeft - 1);
        }
    }
}
