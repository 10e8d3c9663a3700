package io.spirula.mgr.scale;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import java.util.List;

/** A PG with three replicas, as its primary sees it. Peering needs only the monitors, and backfill ends on command. */
final class StubPg {
    private static final long OBJECTS = 15_000;
    private static final ObjectStats CONTENTS = ObjectStats.ZERO
            .with(Counter.OBJECTS, OBJECTS)
            .with(Counter.OBJECT_COPIES, 3 * OBJECTS)
            .with(Counter.BYTES, OBJECTS << 22);

    final PgId id;
    UpActing members;

    /** The OSDs that have all objects. */
    List<Integer> complete;

    /** The first epoch of the current interval. */
    int since = Integer.MAX_VALUE;

    /** The primary's epoch at its last request for a pg_temp in this interval, or 0. */
    int askedIn;

    boolean isSettled;
    boolean isReported;
    private long state;
    private int lastEpochClean;

    StubPg(PgId id, UpActing members) {
        this.id = id;
        this.members = members;
        complete = members.up();
    }

    void beginInterval(UpActing next, int epoch) {
        members = next;
        since = epoch;
        askedIn = 0;
        isSettled = false;
        isReported = false;
        state = PgState.PEERING;
    }

    boolean needsBackfill() {
        return !complete.containsAll(members.up());
    }

    List<Integer> wantedActing(OsdMap map) {
        return needsBackfill() ? complete.stream().filter(map::isUp).toList() : members.up();
    }

    void activate() {
        long degraded = members.acting().size() < 3 ? PgState.UNDERSIZED | PgState.DEGRADED : 0;
        long trouble = degraded | (needsBackfill() ? PgState.REMAPPED | PgState.BACKFILLING : 0);
        state = PgState.ACTIVE | (trouble == 0 ? PgState.CLEAN : trouble);
        isSettled = true;
        isReported = false;
    }

    void endBackfill() {
        complete = members.up();
        isSettled = false;
    }

    PgStats report(PgStats common) {
        isReported = true;
        boolean isClean = (state & PgState.CLEAN) != 0;
        lastEpochClean = isClean ? common.reportedEpoch() : lastEpochClean;
        Counter lacking = members.acting().size() < 3 ? Counter.OBJECTS_DEGRADED : Counter.OBJECTS_MISPLACED;
        return common.with(b -> {
            b.state = state;
            b.lastEpochClean = lastEpochClean;
            b.stats = isClean ? CONTENTS : CONTENTS.with(lacking, OBJECTS);
            b.mapping = new PgStats.UpActingMapping(
                    members.up(), members.upPrimary(), members.acting(), members.actingPrimary(), since);
        });
    }
}
