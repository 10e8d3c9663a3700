package io.spirula.mon.election;

import java.util.Optional;
import java.util.SortedSet;

/** An input to the election state machine, {@link ElectionLogic}: a message, a timeout or a completed write. */
public sealed interface ElectionEvent {
    /** This monitor calls an election because it needs a leader. Ceph: call_election. */
    record Start() implements ElectionEvent {}

    /** Another monitor proposes itself as the leader. */
    record ProposalReceived(int from, int epoch) implements ElectionEvent {}

    /**
     * The leader has persisted the new election epoch that a monitor outside the quorum has proposed. The leader now
     * starts an election that includes this monitor.
     */
    record OutsiderProposalPersisted(ProposalReceived outsider) implements ElectionEvent {}

    /** Another monitor votes for this one. */
    record VoteReceived(int from, int epoch) implements ElectionEvent {}

    /** Another monitor declares victory. */
    record PeerDeclaredVictory(int from, int epoch, SortedSet<Integer> quorum) implements ElectionEvent {}

    /**
     * A connection to another monitor was refused. This proves that the other monitor's process has ended, so the
     * election need not wait for its lease to expire.
     */
    record ConnectionRefused(int rank) implements ElectionEvent {}

    record TimedOut() implements ElectionEvent {}

    /** The election's epoch has been persisted. The event {@code then} follows. */
    record EpochStored(int epoch, Optional<ElectionEvent> then) implements ElectionEvent {}

    /** The epoch of this monitor's candidature has been persisted, so it may propose itself. */
    record CandidacyPersisted() implements ElectionEvent {}

    /** This monitor has lost the election and has persisted the new election epoch, so it may now act as a peon. */
    record DefeatPersisted(int leader, SortedSet<Integer> quorum) implements ElectionEvent {}

    /**
     * This monitor has won the election and has persisted the new election epoch, so it may now announce its victory.
     */
    record VictoryPersisted(SortedSet<Integer> quorum) implements ElectionEvent {}
}
