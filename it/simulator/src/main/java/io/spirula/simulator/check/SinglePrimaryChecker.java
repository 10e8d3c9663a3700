package io.spirula.simulator.check;

import io.spirula.common.types.PgId;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.simulator.SimulationFailure;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a PG has only one serving primary per interval. Also checks for stale reads: once a newer primary has
 * acknowledged a write, an older primary must not answer reads.
 *
 * <p>An older primary may still acknowledge a write that all replicas had stored when its interval ended.
 * {@link AcknowledgedWriteChecker} checks that the newer primary has such a write.
 */
final class SinglePrimaryChecker {
    private record PgIntervalKey(PgId pg, int since) {}

    private final Map<PgIntervalKey, Integer> serving = new HashMap<>();
    private final Map<PgId, Integer> newestWrite = new HashMap<>();

    void serves(PlacementGroup pg, int osd) {
        Integer other = serving.putIfAbsent(new PgIntervalKey(pg.id().pg(), pg.interval()), osd);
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
     * Checks and records a reply of a PG's primary. Fails the run if the primary answers a read after the primary of a
     * newer interval has acknowledged a write.
     *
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
