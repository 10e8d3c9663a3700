package io.spirula.mon.election;

import java.util.Optional;
import java.util.SortedSet;

/** The events of the election logic. */
public sealed interface ElectionEvent {
    /** This monitor calls an election because it needs a leader. Ceph: call_election. */
    record Start() implements ElectionEvent {}

    /** Another monitor proposes itself as the leader. */
    record Propose(int from, int epoch) implements ElectionEvent {}

    /**
     * The epoch of a proposal from outside of this leader's quorum has been persisted. The leader then calls the quorum
     * to the election.
     */
    record OutsiderProposalPersisted(Propose outsider) implements ElectionEvent {}

    /** Another monitor votes for this one. */
    record Ack(int from, int epoch) implements ElectionEvent {}

    /** Another monitor declares victory. */
    record Victory(int from, int epoch, SortedSet<Integer> quorum) implements ElectionEvent {}

    /** A monitor's address refuses connections. The monitor's process has ended, so it has no lease. */
    record ConnectionRefused(int rank) implements ElectionEvent {}

    record TimedOut() implements ElectionEvent {}

    /** The election's epoch has been persisted. The event {@code then} follows. */
    record EpochStored(int epoch, Optional<ElectionEvent> then) implements ElectionEvent {}

    /** The epoch of this monitor's candidature has been persisted, so it may propose itself. */
    record CandidacyPersisted() implements ElectionEvent {}

    /** The epoch of another monitor's victory has been persisted. */
    record DefeatPersisted(int leader, SortedSet<Integer> quorum) implements ElectionEvent {}

    /** The epoch of this monitor's victory has been persisted. */
    record VictoryPersisted(SortedSet<Integer> quorum) implements ElectionEvent {}
}
