package io.spirula.mon.pool;

import io.spirula.common.clusterstats.PgMapDigest;
import io.spirula.common.format.NumberFormats;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.osdmap.OsdmapService;
import java.util.Map;

/**
 * Marks pools as full when they reach a quota, and removes the mark when they are below it again. Ceph:
 * OSDMonitor::update_pools_status.
 */
public record PoolQuotaEnforcer(OsdmapService osdmap, ManagerReportCache reports, LogService log) {
    /** Sets or clears the {@code full_quota} flag of each pool. Must be called while Paxos is writeable. */
    public void tick() {
        Map<Long, PgMapDigest.PoolSummary> known = reports.digest().pools();
        osdmap.pendingMap().pools().forEach((id, pool) -> {
            PgMapDigest.PoolSummary stats = known.get(id);
            // The sums lack the PGs that have not reported to a new manager, so they cannot show that there is room.
            boolean staysFull =
                    pool.has(PoolFlag.FULL_QUOTA) && (pool.quotaMaxBytes() > 0 || pool.quotaMaxObjects() > 0);
            if (stats != null && (stats.isComplete() || !staysFull)) {
                check(id, pool, stats.quotaBytes(), stats.objects());
            }
        });
    }

    private void check(long id, PgPool pool, long bytes, long objects) {
        String name = "pool '" + osdmap.pendingMap().poolName(id) + "'";
        boolean tooLarge = pool.quotaMaxBytes() > 0 && bytes >= pool.quotaMaxBytes();
        boolean tooMany = pool.quotaMaxObjects() > 0 && objects >= pool.quotaMaxObjects();
        boolean isMarked = pool.has(PoolFlag.FULL_QUOTA);
        if (isMarked == (tooLarge || tooMany)) {
            return;
        }
        if (isMarked) {
            log.info(name + " no longer out of quota; removing NO_QUOTA flag");
        }
        if (tooLarge) {
            String quota = NumberFormats.bytes(pool.quotaMaxBytes());
            log.warn(name + " is full (reached quota's max_bytes: " + quota + ")");
        }
        if (tooMany) {
            String quota = Long.toString(pool.quotaMaxObjects());
            log.warn(name + " is full (reached quota's max_objects: " + quota + ")");
        }
        // When the map is encoded, the pool is marked again if its OSDs are full.
        osdmap.change(inc -> inc.putPool(
                id,
                pool.toBuilder()
                        .flag(PoolFlag.FULL_QUOTA, !isMarked)
                        .flag(PoolFlag.FULL, !isMarked)
                        .build()));
    }
}
