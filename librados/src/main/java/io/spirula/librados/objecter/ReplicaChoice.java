package io.spirula.librados.objecter;

import io.spirula.common.maps.UpActing;
import io.spirula.crush.AbstractCrushMap.AncestorBucket;
import io.spirula.crush.CrushMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Chooses the OSD of a replicated PG that gets a balanced or a localized read. Source: Objecter::_calc_target. */
final class ReplicaChoice {
    private final Map<Integer, Integer> distances = new HashMap<>();
    private Supplier<Set<String>> location = Set::of;
    /** The CRUSH map to which {@link #distances} belong. */
    private @Nullable CrushMap measured;

    private int turn;

    /** Sets the CRUSH buckets that contain this client, each as {@code type=name}. */
    void locate(Supplier<Set<String>> buckets) {
        location = buckets;
        distances.clear();
    }

    /** Returns the acting OSDs in turn. */
    int balanced(UpActing osds) {
        return osds.acting().get(Math.floorMod(turn++, osds.acting().size()));
    }

    /** Returns the acting OSD that shares the lowest bucket with this client. The primary wins a tie. */
    int nearest(UpActing osds, CrushMap crush) {
        if (crush != measured) {
            measured = crush;
            distances.clear();
        }
        int best = osds.actingPrimary();
        for (int osd : osds.acting()) {
            if (distance(osd, crush) < distance(best, crush)) {
                best = osd;
            }
        }
        return best;
    }

    /** Returns the type id of the lowest bucket that contains both the OSD and this client. */
    private int distance(int osd, CrushMap crush) {
        return distances.computeIfAbsent(osd, id -> {
            int lowest = Integer.MAX_VALUE;
            for (AncestorBucket bucket : crush.fullLocation(id)) {
                if (location.get().contains(bucket.type() + "=" + bucket.name())) {
                    lowest = Math.min(lowest, crush.typeId(bucket.type()));
                }
            }
            return lowest;
        });
    }
}
