package io.spirula.common.maps.balance;

import io.spirula.common.format.Formatter;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * Scores how evenly the primaries of a replicated pool, and so its reads, are spread over the OSDs: 1 is even, and 2
 * means that the busiest OSD has twice its share. Ceph: OSDMap::calc_rbs_fair.
 */
public final class ReadBalanceScore {
    /**
     * The largest number of a pool's PGs for which a single OSD is the primary, counted separately for up primaries and
     * for acting primaries.
     *
     * @param osds the number of OSDs in the up sets of the pool's PGs
     */
    private record MaxPrimariesPerOsd(int osds, int mostUp, int mostActing) {
        static MaxPrimariesPerOsd of(List<UpActing> mappings) {
            Set<Integer> osds = new HashSet<>();
            mappings.forEach(mapping -> osds.addAll(mapping.up()));
            return new MaxPrimariesPerOsd(
                    osds.size(), most(mappings, UpActing::upPrimary), most(mappings, UpActing::actingPrimary));
        }

        private static int most(List<UpActing> mappings, ToIntFunction<UpActing> primary) {
            Map<Integer, Integer> counts = new HashMap<>(Map.of(-1, 0));
            mappings.stream()
                    .mapToInt(primary)
                    .filter(osd -> osd >= 0)
                    .forEach(osd -> counts.merge(osd, 1, Integer::sum));
            return Collections.max(counts.values());
        }
    }

    /**
     * Caches the primary counts by pool id for the OSD map of {@link #knownEpoch}, because monitoring tools dump the
     * same map repeatedly.
     */
    private final Map<Long, MaxPrimariesPerOsd> primaries = new HashMap<>();

    private int knownEpoch;

    /** Writes the member {@code read_balance} of a pool, unless it is erasure-coded or has no OSDs. */
    public void dump(OsdMap map, long id, Formatter f) {
        PgPool pool = map.pool(id);
        if (pool == null || pool.isErasure()) {
            return;
        }
        if (knownEpoch != map.epoch()) {
            knownEpoch = map.epoch();
            primaries.clear();
        }
        MaxPrimariesPerOsd found = primaries.computeIfAbsent(id, same -> MaxPrimariesPerOsd.of(map.poolToUpActing(id)));
        if (found.osds > 0) {
            f.object("read_balance", () -> dump(map, pool, found, f));
        }
    }

    private static void dump(OsdMap map, PgPool pool, MaxPrimariesPerOsd found, Formatter f) {
        double weight = 0;
        double weightedAffinity = 0;
        double affinity = 0;
        int candidates = 0;
        for (Map.Entry<Integer, Double> share : OsdWeightShares.of(map, pool).entrySet()) {
            double own = (double) map.osd(share.getKey()).primaryAffinity() / OsdMapEntry.IN;
            weight += share.getValue();
            weightedAffinity += share.getValue() * own;
            affinity += own;
            candidates += own > 0 ? 1 : 0;
        }
        if (candidates == 0 || weightedAffinity / weight < 1.0 / pool.size()) {
            f.put("error_message", "the average primary affinity is too low for a score");
            f.put("score_acting", 0.0).put("score_stable", 0.0);
            return;
        }
        double even = (double) pool.pgNum() / found.osds;
        double acting = rounded(found.mostActing / even);
        double stable = rounded(found.mostUp / even);
        double optimal = rounded((double) found.osds / candidates); // Some OSDs may not be primaries.
        f.put("score_type", "Fair distribution");
        f.put("score_acting", rounded(acting / optimal)).put("score_stable", rounded(stable / optimal));
        f.put("optimal_score", optimal).put("raw_score_acting", acting).put("raw_score_stable", stable);
        f.put("primary_affinity_weighted", weightedAffinity);
        f.put("average_primary_affinity", rounded(affinity / candidates));
        f.put("average_primary_affinity_weighted", rounded(weightedAffinity / weight));
    }

    private static double rounded(double score) {
        return Math.round(score * 100) / 100.0;
    }
}
