package io.spirula.osd.peering;

import io.spirula.common.pg.PgShard;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;

/**
 * The numbers of degraded and of misplaced object copies in a PG. Source: PeeringState::update_calc_stats.
 *
 * @param degraded the number of copies that do not exist
 * @param misplaced the number of copies on OSDs that are to be replaced by others
 */
record DegradedMisplacedCounts(long degraded, long misplaced) {
    static final DegradedMisplacedCounts NONE = new DegradedMisplacedCounts(0, 0);

    /**
     * Computes the degraded and misplaced counts from the number of objects that each OSD lacks.
     *
     * @param objects the number of objects in the PG
     * @param wanted the pool's size
     * @param missingInUpSet the number of objects that each OSD of the up set lacks
     * @param missingOutsideUpSet the same for the OSDs that are in the acting set but not in the up set
     */
    static DegradedMisplacedCounts of(
            long objects, int wanted, List<Long> missingInUpSet, List<Long> missingOutsideUpSet) {
        List<Long> targets = new ArrayList<>(missingInUpSet);
        List<Long> sources = new ArrayList<>(missingOutsideUpSet);
        if (targets.size() < wanted) {
            targets.add(objects * (wanted - targets.size())); // members that do not exist
        }
        targets.sort(Collections.reverseOrder());
        Collections.sort(sources);
        long degraded = 0;
        long misplaced = 0;
        int next = 0;
        for (long lacking : targets) {
            long alsoLacking = next < sources.size() ? sources.get(next++) : -1;
            if (alsoLacking >= 0 && lacking >= alsoLacking) {
                // It is unknown which objects the source lacks: the target may have none of them.
                misplaced += lacking - alsoLacking;
                degraded += alsoLacking;
            } else {
                degraded += lacking;
            }
        }
        while (next < sources.size()) {
            misplaced += Math.max(0, objects - sources.get(next++));
        }
        return new DegradedMisplacedCounts(degraded, misplaced);
    }

    static DegradedMisplacedCounts of(PgPeeringData core, long objects) {
        SortedSet<PgShard> up = core.map.shards(core.map.up());
        SortedSet<PgShard> acting = core.map.shards(core.map.acting());
        acting.removeAll(up);
        return of(objects, core.map.size(), lacking(core, up, objects), lacking(core, acting, objects));
    }

    private static List<Long> lacking(PgPeeringData core, SortedSet<PgShard> members, long objects) {
        return members.stream()
                .map(member -> !member.equals(core.self) && core.needsBackfill(member)
                        ? Math.max(0, objects - core.backfilledObjects(member, objects))
                        : core.missingAt(member).size())
                .toList();
    }
}
