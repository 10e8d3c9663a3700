package io.spirula.common.maps.lookup;

import static io.spirula.common.command.CommandPreconditions.orMissing;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.crush.CrushMap;
import java.util.List;

/** Finds pools and their placement groups in an OSD map. */
public final class PoolLookup {
    private PoolLookup() {}

    /** A pool that was looked up by name, with its id. */
    public record PoolWithId(long id, PgPool pool) {}

    /**
     * Looks up a pool by name.
     *
     * @throws io.spirula.common.command.CommandException with ENOENT if the pool does not exist
     */
    public static PoolWithId named(OsdMap map, String name) {
        long id = map.poolId(name);
        PgPool pool = orMissing(map.pool(id), "unrecognized pool '" + name + "'");
        return new PoolWithId(id, pool);
    }

    /** Returns whether a PG exists in the map: its pool exists, and its seed is below the pool's {@code pg_num}. */
    public static boolean containsPg(OsdMap map, PgId pg) {
        PgPool pool = map.pool(pg.pool());
        return pool != null && Integer.compareUnsigned(pg.seed(), pool.pgNum()) < 0;
    }

    /** Returns the CRUSH items at which a pool's rule begins. There are none if the rule does not exist. */
    public static List<Integer> roots(OsdMap map, PgPool pool) {
        CrushMap crush = map.crushMap();
        return crush.rule(pool.crushRule()) == null ? List.of() : List.copyOf(crush.takes(pool.crushRule()));
    }
}
