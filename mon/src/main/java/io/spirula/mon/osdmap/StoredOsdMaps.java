package io.spirula.mon.osdmap;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.mon.store.KeyValueStore;
import org.jspecify.annotations.Nullable;

/**
 * The OSD maps in a monitor's store. Each epoch has its incremental map. A large cluster's full map has megabytes, and
 * no map is trimmed during a recovery, so only some epochs have that map; the oldest always has. Ceph prunes full maps
 * afterwards (mon_osdmap_full_prune_interval).
 */
record StoredOsdMaps(KeyValueStore store) {
    private static final int LARGE_CLUSTER_OSDS = 500;
    private static final int FULL_INTERVAL = 32;

    /** Returns whether a new map is stored as a full map, too. */
    static boolean needsFull(OsdMap map) {
        return map.numOsds() < LARGE_CLUSTER_OSDS || map.epoch() % FULL_INTERVAL == 1;
    }

    @Nullable
    Bytes increment(long epoch) {
        return store.get(OsdmapService.PREFIX, Long.toString(epoch));
    }

    private @Nullable Bytes storedFull(long epoch) {
        return store.get(OsdmapService.PREFIX, OsdmapService.FULL + epoch);
    }

    /** Returns the nearest epoch up to {@code epoch} that has a stored full map, or 0 if there is none. */
    long lastFull(long epoch) {
        for (long at = epoch; at > 0 && epoch - at < FULL_INTERVAL; at--) {
            if (storedFull(at) != null) {
                return at;
            }
        }
        return 0;
    }

    /** Returns the encoded full map of an epoch, or null if the store lacks that epoch. */
    @Nullable
    Bytes full(long epoch) {
        Bytes stored = storedFull(epoch);
        OsdMap rebuilt = stored == null ? map(epoch) : null;
        return rebuilt == null ? stored : rebuilt.encoded();
    }

    /** Returns the map of an epoch, or null if the store lacks that epoch. */
    @Nullable
    OsdMap map(long epoch) {
        Bytes base = storedFull(lastFull(epoch));
        OsdMap map = base == null ? null : OsdMap.CODEC.fromBytes(base);
        while (map != null && map.epoch() < epoch) {
            Bytes next = increment(map.epoch() + 1L);
            map = next == null ? null : map.apply(OsdMapIncremental.CODEC.fromBytes(next));
        }
        return map;
    }
}
