package io.spirula.simulator.check;

import io.spirula.common.types.PgId;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.simulator.SimulationFailure;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that no two OSDs serve a PG in one interval, and that a primary of an older interval answers no read after a
 * newer one has acknowledged a write. It may still acknowledge a write: then all members had it when its interval
 * ended, and {@link AcknowledgedWriteChecker} checks that the newer primary has it, too.
 */
final class SinglePrimaryChecker {
    private record Interval(PgId pg, int since) {}

    private final Map<Interval, Integer> serving = new HashMap<>();
    private final Map<PgId, Integer> newestWrite = new HashMap<>();

    void serves(PlacementGroup pg, int osd) {
        Integer other = serving.putIfAbsent(new Interval(pg.id().pg(), pg.interval()), osd);
        if (other != null && other != osd) {
            throw new SimulationFailure(
                    "osd." + other + " and osd." + osd + " both serve " + pg + " in the interval of " + pg.interval());
        }
    }

    /** Returns whether a primary of a newer interval has acknowledged a write. */
    boolean isOld(PlacementGroup pg) {
        return pg.interval() < newestWrite.getOrDefault(pg.id().pg(), 0);
    }

    /**
     * @param ofWrite whether the request may write, rather than only read
     * @param wrote whether the reply acknowledges a write
     */
    void answers(PlacementGroup pg, int osd, boolean ofWrite, boolean wrote) {
        if (!ofWrite && isOld(pg)) {
            throw new SimulationFailure("osd." + osd + " answers for " + pg + " as the primary of interval "
                    + pg.interval() + ", and the one of "
                    + newestWrite.get(pg.id().pg())
                    + " has acknowledged a write");
        }
        if (wrote) {
            newestWrite.merge(pg.id().pg(), pg.interval(), Math::max);
        }
    }
}
