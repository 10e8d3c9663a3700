package io.spirula.mon.paxos;

import io.spirula.common.encoding.Bytes;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The messages between members of the quorum. Ceph: MMonPaxos and its operations. */
public sealed interface PaxosMessage {
    /**
     * A new leader's request for the committed and accepted values, and for the promise to accept no lower proposal
     * number.
     */
    record Collect(long pn, long firstCommitted, long lastCommitted) implements PaxosMessage {}

    /**
     * The reply to a collect.
     *
     * @param pn the highest promised proposal number, which may be higher than the one in the request
     * @param values the committed values that the leader lacks, by version
     */
    record Last(
            long pn,
            long firstCommitted,
            long lastCommitted,
            SortedMap<Long, Bytes> values,
            PersistentPaxosState.@Nullable UncommittedValue uncommitted)
            implements PaxosMessage {}

    record Begin(long pn, long version, Bytes value) implements PaxosMessage {}

    record Accept(long pn, long version) implements PaxosMessage {}

    /**
     * Tells a peon that values have been committed.
     *
     * @param values the committed values that the receiver lacks, by version
     */
    record Commit(long pn, long lastCommitted, SortedMap<Long, Bytes> values) implements PaxosMessage {}

    /**
     * Grants a peon a lease, during which it may answer reads.
     *
     * @param until the end of the lease by the receiver's clock
     */
    record Lease(long firstCommitted, long lastCommitted, long until) implements PaxosMessage {}

    record LeaseAck(long firstCommitted, long lastCommitted) implements PaxosMessage {}
}
