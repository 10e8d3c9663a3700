package io.spirula.osd.peering;

import io.spirula.common.pg.PgShard;

/** An event of a PG's recovery or its reservations. Names are Ceph's (osd/PeeringState.h) where it has them. */
public sealed interface RecoveryEvent extends PeeringEvent.RecoveryRelated {
    /** Starts or restarts the log-based recovery of the PG. */
    record DoRecovery() implements RecoveryEvent {}

    /** Starts or restarts the backfill of the PG. */
    record RequestBackfill() implements RecoveryEvent {}

    /** Log-based recovery is finished: the missing sets of the primary and all replicas are empty. */
    record AllReplicasRecovered() implements RecoveryEvent {}

    /** All backfill targets are complete. */
    record Backfilled() implements RecoveryEvent {}

    /** All remaining missing objects are unfound. Ceph: UnfoundRecovery, UnfoundBackfill. */
    record Unfound() implements RecoveryEvent {}

    /**
     * The primary's local recovery or backfill reservation is granted. Ceph: LocalRecoveryReserved,
     * LocalBackfillReserved.
     */
    record LocalReserved() implements RecoveryEvent {}

    /**
     * A PG with a higher priority has preempted the primary's local reservation. Ceph: DeferRecovery, DeferBackfill.
     */
    record LocalPreempted() implements RecoveryEvent {}

    /** A peer's message about recovery or backfill reservations: a reply to the primary, or a primary's request. */
    record ReserveMessageReceived(PgShard from, ReserveMessage message, boolean tooFull) implements RecoveryEvent {}

    /**
     * On a replica: its remote reservation for the primary is granted; {@code tooFull} says whether the store is too
     * full for backfill. Ceph: RemoteRecoveryReserved, RemoteBackfillReserved.
     */
    record RemoteReserved(boolean tooFull) implements RecoveryEvent {}

    /**
     * On a replica: a PG with a higher priority takes the reservation. Ceph: RemoteRecoveryPreempted,
     * RemoteBackfillPreempted.
     */
    record RemotePreempted() implements RecoveryEvent {}

    /**
     * Recovery or backfill cannot continue because an OSD is too full. On the primary, this may be any OSD of the PG;
     * on a replica, it is the local OSD. Ceph: RecoveryTooFull, BackfillTooFull.
     */
    record TooFull() implements RecoveryEvent {}

    /**
     * An operator prioritizes this PG's recovery or backfill over that of other PGs, or withdraws that. Ceph:
     * SetForceRecovery, UnsetForceRecovery, SetForceBackfill, UnsetForceBackfill.
     */
    record ForcePriority(boolean backfill, boolean on) implements RecoveryEvent {}
}
