package io.spirula.librados.objecter;

import io.spirula.common.maps.UpActing;
import io.spirula.common.types.ShardPgId;
import java.util.List;

/**
 * The mapping of one PG under one OSD map, with all properties whose change starts a new peering interval. If a new map
 * yields an equal value, the PG's operations need not be resent. Ceph: op_target_t, and PastIntervals::is_new_interval.
 */
record PgMappingAtEpoch(
        ShardPgId shard,
        UpActing osds,
        int size,
        int minSize,
        int pgNum,
        int pgNumPending,
        List<Integer> stretchSettings,
        boolean ecOptimizations) {
    static final int NO_PRIMARY = -1;

    /** Returns the PG's acting primary, or {@link #NO_PRIMARY}. */
    int primary() {
        return osds.actingPrimary();
    }
}
