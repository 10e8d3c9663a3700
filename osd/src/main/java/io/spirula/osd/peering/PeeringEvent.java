package io.spirula.osd.peering;

/** An event of a placement group's peering. Ceph's names (osd/PGPeeringEvent.h, PeeringState.h). */
public sealed interface PeeringEvent {
    /** The group was created or loaded. {@code map} is the map that its state belongs to. Ceph: Initialize, Load. */
    record Initialize(PeeringMap map) implements PeeringEvent {}

    /** The next map has arrived. There is one event for each epoch, in order. */
    record AdvMap(PeeringMap map) implements PeeringEvent {}

    /** There is no newer map for now. */
    record ActMap() implements PeeringEvent {}

    /**
     * A peer's message has arrived. Ceph: MNotifyRec, MInfoRec, MLogRec, MQuery, MLease, MLeaseAck.
     *
     * @param tooFull whether this OSD lacks the space for which the message may request a reservation
     */
    record Received(PeerMessage message, boolean tooFull) implements PeeringEvent {}

    /** A primary of an earlier interval cannot be serving any more. */
    record CheckReadable() implements PeeringEvent {}

    /** The primary's lease is due for renewal. */
    record RenewLease() implements PeeringEvent {}

    /** The transaction of an activation is durable on this OSD. */
    record ActivateCommitted(int epoch) implements PeeringEvent {}

    /** An event of recovery, backfill or their reservations. */
    sealed interface OfRecovery extends PeeringEvent permits RecoveryEvent {}
}
