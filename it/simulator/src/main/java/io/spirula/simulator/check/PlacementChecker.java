package io.spirula.simulator.check;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.crush.Bucket;
import io.spirula.crush.CrushMap;
import io.spirula.crush.Rule;
import io.spirula.osd.peering.PgOsdMapView;
import io.spirula.simulator.SimulationFailure;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Checks that every OSD map places the PGs as their pools' rules demand: each replica on another host if the rule
 * separates hosts, and no replica on an OSD without a weight. Ignores acting sets, which may differ from the rule until
 * the data has moved.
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
            boolean byHost = separatesHosts(map.crushMap(), pool);
            for (int seed = 0; seed < pool.pgNum(); seed++) {
                PgId pg = new PgId(id, seed);
                List<Integer> up = map.pgToUpActing(pg).up();
                String wrong = wrong(map.crushMap(), up, byHost);
                if (!wrong.isEmpty()) {
                    throw new SimulationFailure("map " + map.epoch() + " has " + pg + " on " + up + ": " + wrong
                            + "; upmaps: " + map.pgUpmap().get(pg) + ", "
                            + map.pgUpmapItems().get(pg));
                }
            }
        });
    }

    private static boolean separatesHosts(CrushMap crush, PgPool pool) {
        Rule rule = Objects.requireNonNull(crush.rule(pool.crushRule()));
        return rule.steps().stream().anyMatch(step -> step.arg2() == HOST);
    }

    private static String wrong(CrushMap crush, List<Integer> up, boolean byHost) {
        Set<Integer> hosts = new HashSet<>();
        for (int osd : up) {
            if (osd == PgOsdMapView.NONE) {
                continue; // a shard for which there is no OSD
            }
            Bucket host = crush.parent(osd);
            Integer weight = crush.itemWeight(osd);
            if (host == null || weight == null || weight == 0) {
                return "osd." + osd + " has no weight in the hierarchy";
            }
            if (!hosts.add(host.id()) && byHost) {
                return "two are on " + crush.itemName(host.id());
            }
        }
        return "";
    }
}
