package io.spirula.mon.paxos;

import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;

/** The effects of the Paxos state machine, which must be executed in order. */
public sealed interface PaxosEffect {
    /** Persists a transaction, then passes the event {@code then} to Paxos. No other event may be passed before. */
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
    record StartTimer(PaxosEvent.Timeout which, Duration after) implements PaxosEffect {}

    record CancelTimer(PaxosEvent.Timeout which) implements PaxosEffect {}

    /** Announces that the quorum has failed. The monitor then probes its peers again. */
    record Bootstrap(String why) implements PaxosEffect {}
}
