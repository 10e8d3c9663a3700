package io.spirula.librados;

import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.stats.PoolStats;
import java.util.Map;

/** The space that pools use, by the OSDs' last reports. */
public final class PoolUsage {
    final Map<String, PoolStats> pools;
    /**
     * Whether the OSDs report allocated space per pool. Otherwise a pool's usage is estimated from its objects' sizes.
     */
    private final boolean measured;

    PoolUsage(Map<String, PoolStats> pools, boolean measured) {
        this.pools = pools;
        this.measured = measured;
    }

    /**
     * {@return the bytes that a pool uses on all OSDs together} Ceph: get_allocated_data_bytes and
     * get_allocated_omap_bytes.
     *
     * @param pool the pool's name
     */
    public long usedBytes(String pool) {
        PoolStats stats = pools.getOrDefault(pool, PoolStats.ZERO);
        return measured
                ? stats.storeStats().allocated() + stats.storeStats().omapAllocated()
                : stats.stats().get(ObjectStats.Counter.BYTES) + stats.stats().get(ObjectStats.Counter.OMAP_BYTES);
    }
}
