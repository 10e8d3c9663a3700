package io.spirula.mon.paxos;

import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;

/**
 * An action that the {@link Paxos} state machine asks its caller to perform, such as sending a message. The actions
 * must be performed in order.
 */
public sealed interface PaxosEffect {
    /**
     * Tells the caller to persist a transaction, and then to pass the event {@code then} to {@link Paxos}. The caller
     * must hold back all other events until then.
     */
    record Persist(StoreTransaction transaction, PaxosEvent then) implements PaxosEffect {}

    record Send(int rank, PaxosMessage message, LeaseTimestamps stamps) implements PaxosEffect {}

    /**
     * Announces that the versions up to this one have been committed and stored, so that the services read their data
     * again.
     */
    record Committed(long version) implements PaxosEffect {}

    /** Announces that a value may be proposed. */
    record MayWrite() implements PaxosEffect {}

    /** Announces that reads may be answered. */
    record MayRead() implements PaxosEffect {}

    /** Starts a Paxos timer, replacing a running one of the same kind. */
    record StartTimer(PaxosEvent.TimeoutKind which, Duration after) implements PaxosEffect {}

    record CancelTimer(PaxosEvent.TimeoutKind which) implements PaxosEffect {}

    /** Announces that the quorum has failed. The monitor then probes its peers again. */
    record Bootstrap(String why) implements PaxosEffect {}
}
