package io.spirula.osd.peering;

/** The states of an active replica, which track its remote recovery or backfill reservation for the primary. */
public sealed interface ReplicaState extends PeeringState.ReplicaActive {
    record RepNotRecovering() implements ReplicaState {}

    record RepWaitRecoveryReserved() implements ReplicaState {}

    record RepWaitBackfillReserved() implements ReplicaState {}

    /** The replica has granted its primary a reservation for recovery or backfill. */
    record RepRecovering(boolean backfill) implements ReplicaState {}
}
