package io.spirula.mon.health;

import io.spirula.common.health.HealthWarningFactory;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.crush.CrushMap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Checks for OSDs that are up and in, but not below any root of the CRUSH hierarchy. They never store data, although
 * the cluster counts their space. Ceph has no such check.
 */
public final class UnplacedOsdHealthCheck {
    /**
     * The name of the CRUSH bucket type whose buckets count as roots, even if the map defines higher types. If a map
     * has no such type, its last type is used.
     */
    private static final String ROOT = "root";

    private UnplacedOsdHealthCheck() {}

    public static void check(OsdMap map, Consumer<HealthCheck> checks) {
        CrushMap crush = map.crushMap();
        Set<Integer> reachable = new HashSet<>();
        int highest = crush.typeNames().isEmpty() ? 0 : crush.typeNames().lastKey();
        crush.buckets().stream()
                .filter(bucket -> bucket.type() == highest || ROOT.equals(crush.typeName(bucket.type())))
                .forEach(root -> reachable.addAll(crush.leaves(root.id())));
        crush.takes().forEach(taken -> reachable.addAll(crush.leaves(taken)));
        List<String> detail = new ArrayList<>();
        for (int osd : OsdIdParser.existing(map, o -> map.isUp(o) && map.isIn(o) && !reachable.contains(o))) {
            String location = crush.fullLocation(osd).reversed().stream()
                    .map(l -> l.type() + "=" + l.name())
                    .collect(Collectors.joining(","));
            detail.add("osd." + osd + (location.isEmpty() ? " is not in the CRUSH tree" : " is in " + location));
        }
        String summary = detail.size() + " OSDs are up but below no root of the CRUSH tree, and get no data";
        HealthWarningFactory.ifAny(checks, "OSD_NOT_PLACED", summary, detail);
    }
}
