package io.spirula.rgw.store.rados;

import io.spirula.common.deployment.PoolAvailability;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The availability of pools in a client's newest OSD map. Any thread may ask. */
final class PoolAvailabilityCache {
    private record Known(OsdMap map, Map<String, PoolAvailability> pools) {}

    private final Supplier<OsdMap> maps;
    private volatile Known known;

    PoolAvailabilityCache(Supplier<OsdMap> maps) {
        this.maps = maps;
        known = new Known(maps.get(), new ConcurrentHashMap<>());
    }

    PoolAvailability of(String pool) {
        OsdMap map = maps.get();
        if (known.map.epoch() != map.epoch()) {
            known = new Known(map, new ConcurrentHashMap<>());
        }
        Known now = known;
        return now.pools.computeIfAbsent(pool, name -> PoolAvailability.of(now.map, name));
    }

    /** Returns a pool, or the handoff pool if more of its PGs take writes. */
    String forWrites(String pool) {
        OsdMap map = maps.get();
        return map.poolId(S3Pools.HANDOFF) >= 0
                        && map.poolId(pool) >= 0
                        && !of(pool).isWritable()
                        && of(pool).writable() < of(S3Pools.HANDOFF).writable()
                ? S3Pools.HANDOFF
                : pool;
    }
}
