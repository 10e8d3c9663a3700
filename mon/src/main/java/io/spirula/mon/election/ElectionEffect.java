package io.spirula.mon.election;

import java.time.Duration;
import java.util.SortedSet;

/**
 * An action that the election state machine, {@link ElectionLogic}, asks its caller to perform, such as sending a
 * message. The actions must be performed in order.
 */
public sealed interface ElectionEffect {
    /**
     * Tells the caller to persist the election epoch, and then to pass the event {@code then} to {@link ElectionLogic}.
     * The caller must hold back all other events until then.
     */
    record PersistEpoch(int epoch, ElectionEvent then) implements ElectionEffect {}

    /** Announces that an election has begun, which ends any quorum. Ceph: join_election. */
    record ElectionStarted() implements ElectionEffect {}

    /** Proposes this monitor as the leader to all other monitors. */
    record SendPropose(int epoch) implements ElectionEffect {}

    /**
     * Sends this monitor's election proposal again to the monitor {@code to}. That monitor has proposed itself with an
     * outdated epoch, so it has missed the current election.
     */
    record ResendPropose(int to, int epoch) implements ElectionEffect {}

    record SendAck(int to, int epoch) implements ElectionEffect {}

    /** Declares victory to the members of the quorum. */
    record SendVictory(int epoch, SortedSet<Integer> quorum) implements ElectionEffect {}

    /** Announces that this monitor leads. */
    record BecomeLeader(int epoch, SortedSet<Integer> quorum) implements ElectionEffect {}

    /** Announces that another monitor leads. */
    record BecomePeon(int epoch, int leader, SortedSet<Integer> quorum) implements ElectionEffect {}

    /** Starts the election timer, replacing a running one. */
    record StartTimer(Duration after) implements ElectionEffect {}

    record CancelTimer() implements ElectionEffect {}

    /** Announces that the election cannot be won. The monitor then probes its peers again. */
    record Bootstrap() implements ElectionEffect {}
}
