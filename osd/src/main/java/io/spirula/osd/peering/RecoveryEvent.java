package io.spirula.osd.peering;

import io.spirula.common.pg.PgShard;

/** An event of a group's recovery or its reservations. Names are Ceph's (osd/PeeringState.h) where it has them. */
public sealed interface RecoveryEvent extends PeeringEvent.OfRecovery {
    /** Recovery may begin, or begin again. */
    record DoRecovery() implements RecoveryEvent {}

    /** Backfill may begin, or begin again. */
    record RequestBackfill() implements RecoveryEvent {}

    /** No object of the logs is missing any more, here or on the replicas. */
    record AllReplicasRecovered() implements RecoveryEvent {}

    /** All backfill targets are complete. */
    record Backfilled() implements RecoveryEvent {}

    /** All remaining missing objects are unfound. Ceph: UnfoundRecovery, UnfoundBackfill. */
    record Unfound() implements RecoveryEvent {}

    /** This OSD's own reservation is granted. Ceph: LocalRecoveryReserved, LocalBackfillReserved. */
    record LocalReserved() implements RecoveryEvent {}

    /** A group with a higher priority takes this OSD's own reservation. Ceph: DeferRecovery, DeferBackfill. */
    record LocalPreempted() implements RecoveryEvent {}

    /** A peer's message about reservations: a reply to the primary, or a primary's request. */
    record Reserve(PgShard from, ReserveMessage message, boolean tooFull) implements RecoveryEvent {}

    /**
     * On a replica: its reservation for the primary is granted, or its store is too full. Ceph: RemoteRecoveryReserved,
     * RemoteBackfillReserved.
     */
    record RemoteReserved(boolean tooFull) implements RecoveryEvent {}

    /**
     * On a replica: a group with a higher priority takes the reservation. Ceph: RemoteRecoveryPreempted,
     * RemoteBackfillPreempted.
     */
    record RemotePreempted() implements RecoveryEvent {}

    /**
     * On a primary: a member has no space for the recovery. On a replica: this OSD has none for the recovery or the
     * backfill. Ceph: RecoveryTooFull, BackfillTooFull.
     */
    record TooFull() implements RecoveryEvent {}

    /**
     * An operator prioritizes this group's recovery or backfill over that of other groups, or withdraws that. Ceph:
     * SetForceRecovery, UnsetForceRecovery, SetForceBackfill, UnsetForceBackfill.
     */
    record Force(boolean backfill, boolean on) implements RecoveryEvent {}
}
