package io.spirula.mon.paxos;

import io.spirula.common.encoding.Bytes;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * The phase of a quorum member. The phases of a leader are Inactive → Recovering → (Updating → Writing →) Active →
 * Updating → Writing → Active, and those of a peon Inactive → Following. If the quorum is lost, the next phase is
 * always Inactive.
 */
public sealed interface PaxosPhase {
    /** This monitor is in no quorum. */
    record Inactive() implements PaxosPhase {}

    /** This monitor is the leader. */
    sealed interface Leading extends PaxosPhase {
        LeaderState lead();
    }

    /**
     * The state that a Paxos leader has in all its phases.
     *
     * @param pn the leader's proposal number
     * @param leases the leases, which change with every reply
     */
    record LeaderState(int rank, long pn, SortedSet<Integer> quorum, PeonLeaseTracker leases) {
        LeaderState with(PeonLeaseTracker newLeases) {
            return new LeaderState(rank, pn, quorum, newLeases);
        }

        boolean isAll(SortedSet<Integer> members) {
            return members.containsAll(quorum);
        }
    }

    /** The range of committed versions that a member has reported. */
    record CommittedRange(long firstCommitted, long lastCommitted) {}

    /** The leader collects the accepted values of the quorum with a new proposal number. Ceph: STATE_RECOVERING. */
    record Recovering(LeaderState lead, SortedMap<Integer, CommittedRange> last) implements Leading {}

    /** No value is in progress, and one may be proposed. Ceph: STATE_ACTIVE. */
    record IdleLeader(LeaderState lead) implements Leading {}

    /**
     * A value has been proposed and is being accepted. Ceph: STATE_UPDATING and STATE_UPDATING_PREVIOUS.
     *
     * @param previous whether an earlier leader proposed the value; it may have been committed already, so reads must
     *     wait for it
     */
    record Updating(LeaderState lead, long version, Bytes value, SortedSet<Integer> accepted, boolean previous)
            implements Leading {}

    /**
     * All members have accepted the value, and this leader is writing the commit to its store. Ceph: STATE_WRITING and
     * STATE_WRITING_PREVIOUS.
     */
    record WritingCommit(LeaderState lead, long version, Bytes value, boolean previous) implements Leading {}

    /**
     * This monitor is a peon. Ceph: STATE_RECOVERING, STATE_ACTIVE and STATE_UPDATING of a peon.
     *
     * @param leaseUntil the end of the lease by this monitor's clock; a time in the past if there is no lease, for
     *     example while a value is being accepted
     */
    record Following(int leader, long leaseUntil) implements PaxosPhase {
        static final long NO_LEASE = Long.MIN_VALUE;
    }
}
