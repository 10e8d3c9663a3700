package io.spirula.mon.paxos;

import io.spirula.common.encoding.Bytes;
import java.util.SortedSet;

/**
 * An input to the {@link Paxos} state machine: an election result, a proposal, a message, a timeout or a completed
 * write.
 */
public sealed interface PaxosEvent {
    /**
     * This monitor has won an election. Ceph: leader_init.
     *
     * @param epoch the election's epoch
     * @param monitors the number of all monitors, including those outside of the quorum
     */
    record LeaderInit(int epoch, int rank, SortedSet<Integer> quorum, int monitors) implements PaxosEvent {}

    /** This monitor has lost an election. Ceph: peon_init. */
    record PeonInit(int epoch, int leader) implements PaxosEvent {}

    /** The quorum has ended. Ceph: restart. */
    record QuorumEnded() implements PaxosEvent {}

    /** The promise to accept no proposal number below {@code pn} has been persisted. */
    record ProposalNumberStored(long pn) implements PaxosEvent {}

    /** A peon's promise has been persisted, so that the peon can reply to the leader. */
    record PromiseStored(int leader, PaxosMessage.Collect collect, long echo) implements PaxosEvent {}

    record Propose(Bytes value) implements PaxosEvent {}

    /** The leader's acceptance of its own value has been persisted. */
    record BeginStored(long pn, long version) implements PaxosEvent {}

    /** A peon's acceptance of a value has been persisted. */
    record AcceptStored(int leader, long pn, long version, long echo) implements PaxosEvent {}

    /** The leader's value has been committed and applied to the leader's store. */
    record CommitStored(long pn, long version) implements PaxosEvent {}

    /**
     * This monitor has stored the values that it lacked and that other monitors had already committed. Paxos continues
     * with the event {@code then}, if there is one.
     */
    record CatchUpValuesStored(long lastCommitted, java.util.Optional<PaxosEvent> then) implements PaxosEvent {}

    record Received(int from, PaxosMessage message, LeaseTimestamps stamps) implements PaxosEvent {}

    record TimedOut(TimeoutKind which) implements PaxosEvent {}

    /** The steps of Paxos that may time out. */
    enum TimeoutKind {
        /** The peons did not answer the leader's collect in time. */
        COLLECT,
        /** The peons did not accept the leader's value in time. */
        ACCEPT,
        /** The leader has to renew its peons' leases. */
        RENEW,
        /** The leader did not renew a peon's lease in time. */
        LEASE
    }
}
