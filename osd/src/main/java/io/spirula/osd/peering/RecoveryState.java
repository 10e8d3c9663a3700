package io.spirula.osd.peering;

import io.spirula.common.pg.PgShard;
import java.util.List;

/**
 * The state of an active primary while objects are missing: it gets a reservation at its own OSD first, then one at
 * each participating peer, and then copies the objects.
 *
 * <p>{@code WaitLocalRecoveryReserved → WaitRemoteRecoveryReserved → Recovering → (WaitLocalBackfillReserved →
 * WaitRemoteBackfillReserved → Backfilling →) Recovered}. From each state the PG may go back to NotRecovering or
 * NotBackfilling, where it has no reservations and waits to begin again.
 */
public sealed interface RecoveryState extends PeeringState.Active {
    /** The reason why a PG neither recovers nor waits for a reservation. */
    enum PauseReason {
        /** The target's store is too full. */
        TOOFULL,
        /** The remaining objects are unfound. */
        UNFOUND
    }

    /** Returns whether the PG neither recovers nor waits for a reservation. */
    default boolean isPaused() {
        return this instanceof NotRecovering || this instanceof NotBackfilling;
    }

    record WaitLocalRecoveryReserved() implements RecoveryState {}

    /**
     * Waits for the replicas' recovery reservations.
     *
     * @param asked the peers that were asked so far, in order; the last one has not answered yet
     */
    record WaitRemoteRecoveryReserved(List<PgShard> asked) implements RecoveryState {}

    record Recovering() implements RecoveryState {}

    record NotRecovering(PauseReason why) implements RecoveryState {}

    record WaitLocalBackfillReserved() implements RecoveryState {}

    /**
     * Waits for the backfill targets' reservations.
     *
     * @param asked the targets that were asked so far, in order; the last one has not answered yet
     */
    record WaitRemoteBackfillReserved(List<PgShard> asked) implements RecoveryState {}

    record Backfilling() implements RecoveryState {}

    record NotBackfilling(PauseReason why) implements RecoveryState {}
}
