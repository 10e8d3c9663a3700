package io.spirula.librados.admin;

import io.spirula.common.maps.pool.PgPool;
import java.util.List;

/**
 * The settings of a pool. Ceph: {@code ceph osd pool ls detail}.
 *
 * @param id the pool's id
 * @param name its name
 * @param isErasureCoded whether it has shards instead of copies
 * @param size the number of an object's copies or shards
 * @param minSize the number of them that must be available for reads and writes
 * @param pgNum the number of its placement groups now
 * @param quota its limits
 * @param applications the names of the applications that use it, in alphabetical order
 */
public record Pool(
        long id,
        String name,
        boolean isErasureCoded,
        int size,
        int minSize,
        int pgNum,
        Quota quota,
        List<String> applications) {
    static Pool of(long id, String name, PgPool pool) {
        return new Pool(
                id,
                name,
                pool.isErasure(),
                pool.size(),
                pool.minSize(),
                pool.pgNum(),
                new Quota(pool.quotaMaxBytes(), pool.quotaMaxObjects()),
                List.copyOf(pool.applications().keySet()));
    }
}
