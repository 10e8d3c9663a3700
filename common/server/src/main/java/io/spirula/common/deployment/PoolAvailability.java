package io.spirula.common.deployment;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import java.util.Arrays;

/**
 * The part of a pool's PGs that has enough members for writes, and for reads, according to an OSD map. Peering may find
 * that a PG needs more.
 */
public record PoolAvailability(double writable, double readable) {
    /** Returns the availability of a pool. A pool that does not exist has none. */
    public static PoolAvailability of(OsdMap map, String name) {
        long id = map.poolId(name);
        PgPool pool = map.pool(id);
        if (pool == null) {
            return new PoolAvailability(0, 0);
        }
        int[] members = map.poolToUpActing(id).stream()
                .mapToInt(pg -> (int)
                        pg.acting().stream().filter(osd -> osd != UpActing.NONE).count())
                .toArray();
        return new PoolAvailability(part(members, pool.minSize()), part(members, map.dataShards(pool)));
    }

    private static double part(int[] members, int needed) {
        return (double) Arrays.stream(members).filter(count -> count >= needed).count() / members.length;
    }

    public boolean isWritable() {
        return writable == 1;
    }

    public boolean isReadable() {
        return readable == 1;
    }
}
