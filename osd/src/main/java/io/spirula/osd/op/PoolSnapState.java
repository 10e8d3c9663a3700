package io.spirula.osd.op;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import org.jspecify.annotations.Nullable;

/**
 * The state of a pool's snapshots in the current OSD map.
 *
 * @param removed the snapshots that were removed and may still have clones. Their clones can no longer be read, and
 *     writes keep no data for them. Ceph: removed_snaps_queue
 * @param ofPool the snapshots of the whole pool, or null if clients manage the snapshots themselves
 */
public record PoolSnapState(IntervalSet removed, @Nullable SnapContext ofPool) {
    public static final PoolSnapState NONE = new PoolSnapState(IntervalSet.EMPTY, null);

    public static PoolSnapState of(OsdMap map, long poolId) {
        PgPool pool = map.pool(poolId);
        IntervalSet removed = map.removedSnapsQueue().getOrDefault(poolId, IntervalSet.EMPTY);
        return new PoolSnapState(removed, pool != null && pool.isPoolSnapsMode() ? pool.snapContext() : null);
    }

    /**
     * Returns the snap context for a write: the pool's in pool snapshot mode, or else the client's without the removed
     * snapshots.
     */
    public SnapContext forWrite(SnapContext named) {
        if (ofPool != null) {
            return ofPool;
        }
        return removed.isEmpty() ? named : named.without(removed);
    }

    /**
     * Returns the snap id of the clone or head with a snapshot's data, as {@link SnapSet#find} does. The clones of a
     * removed snapshot yield {@link SnapSet#NOTHING}.
     */
    public long find(SnapSet clones, long snapshot) {
        long found = clones.find(snapshot);
        return found != ObjectId.HEAD && removed.contains(snapshot) ? SnapSet.NOTHING : found;
    }
}
