package io.spirula.osd.peering;

import io.spirula.common.pg.PgShard;
import java.util.List;
import java.util.Set;

/**
 * The state of a placement group's peering, with the data of that state. The states and their names are Ceph's.
 *
 * <p>Initial → Reset → GetInfo → GetLog → GetMissing → (WaitUpThru →) Activating → ({@link RecoveryState} →) Recovered
 * → Clean on the primary, with the additional states Down, Incomplete and WaitActingChange; {@code Reset → Stray →
 * ReplicaActive} on other OSDs. Every new interval leads back to Reset.
 */
public sealed interface PeeringState {
    /** Returns Ceph's name of the state, including the states that contain it. */
    default String cephName() {
        String around = switch (this) {
            case Initial _, Reset _ -> "";
            case Stray _ -> "Started/";
            case WaitActingChange _ -> "Started/Primary/";
            case Peering _ -> "Started/Primary/Peering/";
            case Active _ -> "Started/Primary/Active/";
            case ReplicaActive _ -> "Started/ReplicaActive/";
        };
        return around + getClass().getSimpleName();
    }

    /** States of a primary that is still peering; {@code prior} contains the OSDs whose infos it needs. */
    sealed interface Peering extends PeeringState {
        PriorSet prior();
    }

    /** States of a primary that has peered. */
    sealed interface Active extends PeeringState permits Activating, RecoveryState, Recovered, Clean {}

    record Initial() implements PeeringState {}

    record Reset() implements PeeringState {}

    /** Waits for the PG infos of all OSDs in the prior set, which may know of writes. */
    record GetInfo(PriorSet prior, Set<PgShard> awaited) implements Peering {}

    /** Waits for the log of the OSD whose log is authoritative. */
    record GetLog(PriorSet prior, PgShard authority) implements Peering {}

    /** Waits for the monitors to change the acting set. */
    record WaitActingChange(PriorSet prior, List<Integer> want) implements Peering {}

    /** Waits for the replicas' PG logs, from which the primary computes their missing sets. */
    record GetMissing(PriorSet prior, Set<PgShard> awaited) implements Peering {}

    /**
     * Waits until the OSD map has this OSD's up_thru in the current interval, so that later primaries know that writes
     * may have happened.
     */
    record WaitUpThru(PriorSet prior) implements Peering {}

    /** Waits because an OSD that is down may have the only copy of a write. */
    record Down(PriorSet prior) implements Peering {}

    /** Waits because no available OSD has a complete copy. */
    record Incomplete(PriorSet prior) implements Peering {}

    record Activating(Set<PgShard> activated) implements Active {}

    record Recovered() implements Active {}

    record Clean() implements Active {}

    /** An OSD that is not the primary and has not been activated. */
    record Stray() implements PeeringState {}

    /** States of a replica that the primary has activated. */
    sealed interface ReplicaActive extends PeeringState permits ReplicaState {}
}
