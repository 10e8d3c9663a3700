package io.spirula.common.control;

import static io.spirula.common.control.Refusals.orMissing;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.crush.CrushMap;
import java.util.List;

/** Finds pools and their placement groups in an OSD map. */
public final class Pools {
    private Pools() {}

    /** A pool with its id and its name. */
    public record Named(long id, PgPool pool) {}

    /** Returns the pool that a command names. Refuses the command if there is none. */
    public static Named named(OsdMap map, String name) {
        long id = map.poolId(name);
        PgPool pool = orMissing(map.pool(id), "unrecognized pool '" + name + "'");
        return new Named(id, pool);
    }

    /** Returns whether the pool of a placement group exists and has that many groups. */
    public static boolean contain(OsdMap map, PgId pg) {
        PgPool pool = map.pool(pg.pool());
        return pool != null && Integer.compareUnsigned(pg.seed(), pool.pgNum()) < 0;
    }

    /** Returns the CRUSH items at which a pool's rule begins. There are none if the rule does not exist. */
    public static List<Integer> roots(OsdMap map, PgPool pool) {
        CrushMap crush = map.crushMap();
        return crush.rule(pool.crushRule()) == null ? List.of() : List.copyOf(crush.takes(pool.crushRule()));
    }
}
