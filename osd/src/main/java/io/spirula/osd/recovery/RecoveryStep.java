package io.spirula.osd.recovery;

import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import java.util.List;
import java.util.SortedMap;

/** One step of a PG's recovery. */
public sealed interface RecoveryStep {
    /**
     * Pulls an object that is missing here from {@code from}. That is this OSD itself if the object is reverted to a
     * version stored here. Ends with {@link RecoveryPlan#pulled} or {@link RecoveryPlan#pullFailed}.
     */
    record Pull(PgShard from, ObjectId object, EVersion need) implements RecoveryStep {}

    /**
     * Pushes an object to members that miss it or are being backfilled. Ends with {@link RecoveryPlan#pushed} for each,
     * or {@link RecoveryPlan#unreadableHere} for all.
     */
    record Push(List<PgShard> to, ObjectId object, EVersion version) implements RecoveryStep {}

    /** Requests a backfill target's list of objects from a position on. Ends with {@link RecoveryPlan#scanned}. */
    record Scan(PgShard target, ObjectId from) implements RecoveryStep {}

    /** Removes objects from a backfill target that the primary does not have. */
    record Remove(PgShard target, SortedMap<ObjectId, EVersion> objects) implements RecoveryStep {}

    /** Sends a backfill target its position; {@link ObjectId#MAX} means that it is complete. */
    record Progress(PgShard to, ObjectId lastBackfill) implements RecoveryStep {}
}
