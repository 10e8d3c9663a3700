package io.spirula.librados.objecter;

import io.spirula.common.maps.UpActing;
import io.spirula.common.types.ShardPgId;
import java.util.List;

/**
 * The target of operations on one placement group under one map, with everything that distinguishes intervals: if two
 * targets are equal, nothing has to be resent. Ceph: op_target_t, and PastIntervals::is_new_interval.
 */
record PgTarget(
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
