package io.spirula.osd.scrub;

import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.scrub.ScrubMap;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** The state of a scrub on its primary. Ceph's names: osd/scrub_machine.h. */
public sealed interface ScrubState {
    /** Returns Ceph's name of the state. */
    default String cephName() {
        return getClass().getSimpleName();
    }

    /** Returns the replicas whose replies are awaited. */
    default SortedSet<PgShard> awaited() {
        return new TreeSet<>();
    }

    /**
     * A scrub state in which a range of objects is selected. A client's write to the range waits, or preempts the
     * scrub.
     */
    sealed interface WithRange extends ScrubState {
        ScrubRange range();
    }

    /** Waits for the replicas' reservations. */
    record ReservingReplicas(SortedSet<PgShard> awaited) implements ScrubState {}

    /** The scrub sleeps before its next range, which begins at {@code from}. */
    record PendingTimer(ObjectId from) implements ScrubState {}

    /** The scrub waits until none of the PG's objects are being recovered. */
    record WaitPushes(ScrubRange range) implements WithRange {}

    /** The scrub waits until all replicas have committed the writes in flight to its range. */
    record WaitLastUpdate(ScrubRange range, EVersion version) implements WithRange {}

    /** The primary builds its scrub map, while the replicas build theirs. */
    record BuildMap(ScrubRange range, SortedMap<PgShard, ScrubMap> maps, SortedSet<PgShard> awaited)
            implements WithRange {}

    record WaitReplicas(ScrubRange range, SortedMap<PgShard, ScrubMap> maps, SortedSet<PgShard> awaited)
            implements WithRange {}

    /**
     * The scrub waits for the replicas' outstanding scrub maps, which a write or recovery has made obsolete. Then a new
     * range is chosen, or the scrub ends if {@code last} is set.
     */
    record DrainReplMaps(ObjectId from, SortedSet<PgShard> awaited, boolean last) implements ScrubState {}

    /** Waits until the computed digests are stored in the objects' infos, before the next range. */
    record WaitDigestUpdate(ObjectId next) implements ScrubState {}

    record Finished() implements ScrubState {}
}
