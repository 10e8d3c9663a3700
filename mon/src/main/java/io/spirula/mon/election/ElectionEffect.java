package io.spirula.mon.election;

import java.time.Duration;
import java.util.SortedSet;

/** The effects of the election logic, which must be executed in order. */
public sealed interface ElectionEffect {
    /** Persists the epoch, then passes the event {@code then} to the election. No other event may be passed before. */
    record PersistEpoch(int epoch, ElectionEvent then) implements ElectionEffect {}

    /** Announces that an election has begun, which ends any quorum. Ceph: join_election. */
    record Join() implements ElectionEffect {}

    /** Proposes this monitor as the leader to all other monitors. */
    record SendPropose(int epoch) implements ElectionEffect {}

    /** Proposes this monitor as the leader to one monitor that has proposed itself in an older epoch. */
    record ResendPropose(int to, int epoch) implements ElectionEffect {}

    record SendAck(int to, int epoch) implements ElectionEffect {}

    /** Declares victory to the members of the quorum. */
    record SendVictory(int epoch, SortedSet<Integer> quorum) implements ElectionEffect {}

    /** Announces that this monitor leads. */
    record Win(int epoch, SortedSet<Integer> quorum) implements ElectionEffect {}

    /** Announces that another monitor leads. */
    record Lose(int epoch, int leader, SortedSet<Integer> quorum) implements ElectionEffect {}

    /** Starts the election timer, replacing a running one. */
    record StartTimer(Duration after) implements ElectionEffect {}

    record CancelTimer() implements ElectionEffect {}

    /** Announces that the election cannot be won. The monitor then probes its peers again. */
    record Bootstrap() implements ElectionEffect {}
}
