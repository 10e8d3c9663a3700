package io.spirula.mon.failure;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdRestrictionFlag;
import io.spirula.common.maps.OsdState;
import io.spirula.crush.Bucket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Determines which OSDs to mark out, from the times when they went down. Ceph: OSDMonitor::tick with down_pending_out.
 */
public final class DownOutTracker {
    private final TreeMap<Integer, Long> sinceNanos = new TreeMap<>();

    /** The decision to mark an OSD out. */
    public record MarkOutDecision(int osd, Duration down) {}

    /** Records which OSDs went down or up in a new OSD map. */
    public void follow(OsdMap map, long nowNanos) {
        sinceNanos.keySet().removeIf(osd -> !isWatched(map.osd(osd)));
        for (int osd = 0; osd < map.maxOsd(); osd++) {
            if (isWatched(map.osd(osd))) {
                sinceNanos.putIfAbsent(osd, nowNanos);
            }
        }
    }

    private static boolean isWatched(OsdMapEntry row) {
        return row.exists() && !row.isUp() && row.isIn();
    }

    /**
     * Returns the OSDs to mark out because they have been down long enough. If the limits do not allow all of them,
     * returns only the first ones.
     */
    public List<MarkOutDecision> due(OsdMap map, WallAndMonotonicTime now, OsdFailureSettings settings) {
        List<MarkOutDecision> due = new ArrayList<>();
        Map<Integer, Boolean> downByBucket = new HashMap<>();
        for (Map.Entry<Integer, Long> watched : sinceNanos.entrySet()) {
            int osd = watched.getKey();
            if (!OsdMarkPolicy.mayMarkMoreOut(map, due.size(), settings)) {
                break;
            }
            if (!isWatched(map.osd(osd)) || OsdRestrictionFlag.NOOUT.holds(map, osd)) {
                continue;
            }
            if (wholeSubtreeIsDown(map, osd, settings.out().subtreeLimit(), downByBucket)) {
                // The disks of a whole subtree have probably not failed, so the time starts again.
                watched.setValue(now.nanos());
                continue;
            }
            Duration down = now.since(watched.getValue());
            Duration wait = wait(map.osd(osd), down, settings);
            if (wait != null && down.toSeconds() >= wait.toSeconds()) {
                due.add(new MarkOutDecision(osd, down));
            }
        }
        return due;
    }

    /**
     * Returns how long an OSD may stay down before it is marked out, or null if it is never marked out automatically.
     */
    private static @Nullable Duration wait(OsdMapEntry row, Duration down, OsdFailureSettings settings) {
        OsdFailureSettings.MarkOutSettings out = settings.out();
        if (row.has(OsdState.DESTROYED)) {
            return out.destroyedInterval().isZero() ? null : out.destroyedInterval();
        }
        if (out.downInterval().isZero()) {
            return null;
        }
        return out.adjust()
                ? out.downInterval().plus(LaggyHistory.extraGrace(row.xinfo(), down, settings.laggy()))
                : out.downInterval();
    }

    /**
     * Returns whether all OSDs are down in the OSD's nearest CRUSH ancestor of at least the given type. Ceph:
     * mon_osd_down_out_subtree_limit.
     */
    private static boolean wholeSubtreeIsDown(OsdMap map, int osd, String type, Map<Integer, Boolean> downByBucket) {
        int wanted = type.isEmpty() ? -1 : map.crushMap().typeId(type);
        int depthLeft = map.crushMap().maxBuckets();
        for (Bucket node = map.crushMap().parent(osd); wanted > 0 && node != null && depthLeft-- > 0; ) {
            if (node.type() >= wanted) {
                return downByBucket.computeIfAbsent(
                        node.id(), id -> map.crushMap().leaves(id).stream().allMatch(map::isDown));
            }
            node = map.crushMap().parent(node.id());
        }
        return false;
    }
}
