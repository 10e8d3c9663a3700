package io.spirula.simulator.check;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.crush.Bucket;
import io.spirula.crush.CrushMap;
import io.spirula.crush.RuleStep;
import io.spirula.osd.peering.PgOsdMapView;
import io.spirula.simulator.SimulationFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks that every OSD map places the PGs as their pools' rules demand: no more replicas on a host than the rule takes
 * from it, and no replica on an OSD without a weight. Ignores acting sets, which may differ from the rule until the
 * data has moved.
 */
final class PlacementChecker {
    private static final int HOST = 1;

    private int checked;

    void check(OsdMap map) {
        if (map.epoch() <= checked) {
            return;
        }
        checked = map.epoch();
        map.pools().forEach((id, pool) -> {
            int perHost = mostOnOneHost(map.crushMap(), pool);
            for (int seed = 0; seed < pool.pgNum(); seed++) {
                PgId pg = new PgId(id, seed);
                List<Integer> up = map.pgToUpActing(pg).up();
                String wrong = wrong(map.crushMap(), up, perHost);
                if (!wrong.isEmpty()) {
                    throw new SimulationFailure("map " + map.epoch() + " has " + pg + " on " + up + ": " + wrong
                            + "; upmaps: " + map.pgUpmap().get(pg) + ", "
                            + map.pgUpmapItems().get(pg));
                }
            }
        });
    }

    /** Returns the number of OSDs that a pool's rule takes from each host that it chooses. */
    private static int mostOnOneHost(CrushMap crush, PgPool pool) {
        List<RuleStep> steps =
                Objects.requireNonNull(crush.rule(pool.crushRule())).steps();
        for (int i = 0; i < steps.size() - 1; i++) {
            if (steps.get(i).arg2() == HOST) {
                return Math.max(1, steps.get(i + 1).arg1());
            }
        }
        return Integer.MAX_VALUE;
    }

    private static String wrong(CrushMap crush, List<Integer> up, int perHost) {
        Map<Integer, Integer> hosts = new HashMap<>();
        for (int osd : up) {
            if (osd == PgOsdMapView.NONE) {
                continue; // a shard for which there is no OSD
            }
            Bucket host = crush.parent(osd);
            Integer weight = crush.itemWeight(osd);
            if (host == null || weight == null || weight == 0) {
                return "osd." + osd + " has no weight in the hierarchy";
            }
            if (hosts.merge(host.id(), 1, Integer::sum) > perHost) {
                return "more than " + perHost + " are on " + crush.itemName(host.id());
            }
        }
        return "";
    }
}
