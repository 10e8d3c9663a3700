package io.spirula.mon.pool;

import static io.spirula.common.config.MonConf.MON_MAX_SNAP_PRUNE_PER_EPOCH;

import io.spirula.common.config.Config;
import io.spirula.common.types.IntervalSet;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Prunes snapshots from the OSD map's {@code removed_snaps_queue} after all PGs of their pool have trimmed them. Ceph:
 * OSDMonitor::try_prune_purged_snaps.
 */
public record RemovedSnapsPruner(OsdmapService osdmap, ManagerReportCache reports, Config config) {
    /**
     * Prunes up to {@code mon_max_snap_prune_per_epoch} purged snapshots from {@code removed_snaps_queue}. Must be
     * called while Paxos is writeable.
     */
    public void tick() {
        long most = config.get(MON_MAX_SNAP_PRUNE_PER_EPOCH);
        long left = most > 0 ? most : Long.MAX_VALUE;
        // The pools get equal shares. Those with few snapshots come first, and leave the rest to the others.
        List<Map.Entry<Long, IntervalSet>> pools = osdmap.map().removedSnapsQueue().entrySet().stream()
                .map(e -> Map.entry(
                        e.getKey(),
                        e.getValue().intersect(reports.digest().pool(e.getKey()).purgedSnaps())))
                .sorted(Comparator.comparingLong(e -> e.getValue().size()))
                .toList();
        int waiting = pools.size();
        for (Map.Entry<Long, IntervalSet> e : pools) {
            IntervalSet purged = first(Math.ceilDiv(left, waiting--), e.getValue());
            if (!purged.isEmpty()) {
                left -= purged.size();
                osdmap.change(inc -> inc.putPurgedSnaps(e.getKey(), purged));
            }
        }
    }

    /** Returns the first {@code count} snapshots of a set. */
    private static IntervalSet first(long count, IntervalSet snaps) {
        IntervalSet first = IntervalSet.EMPTY;
        for (Map.Entry<Long, Long> e : snaps.ranges().entrySet()) {
            first = first.plus(e.getKey(), Math.min(e.getValue(), count - first.size()));
        }
        return first;
    }
}
