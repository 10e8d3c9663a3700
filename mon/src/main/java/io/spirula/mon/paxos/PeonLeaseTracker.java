package io.spirula.mon.paxos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The times of the peons' last replies, from which the leader computes the duration of leases.
 *
 * <p>Leases must not depend on synchronized clocks. Every message of the leader contains its time by the leader's
 * clock. The peon's reply repeats that time, and contains its own time by the peon's clock.
 *
 * <p>If a majority has answered a message, no other monitor was the leader when that message was sent, because it would
 * have needed a vote from that majority. All leases, including the leader's own, therefore end one lease duration after
 * the latest such message. A new leader waits that long before its quorum starts, unless all monitors are in it (see
 * {@code ElectionLogic}).
 *
 * <p>A peon is told the end of its lease by its own clock: the time of its last reply plus the remaining duration. This
 * errs on the safe side, because the reply is older than the grant.
 *
 * @param heard the leader's time of the message that each peon answered last, by rank
 * @param stamps each peon's time of that reply, by rank
 */
record PeonLeaseTracker(
        int monitors, long leaseNanos, SortedMap<Integer, Long> heard, SortedMap<Integer, Long> stamps) {
    static PeonLeaseTracker none(int monitors, long leaseNanos) {
        return new PeonLeaseTracker(monitors, leaseNanos, new TreeMap<>(), new TreeMap<>());
    }

    PeonLeaseTracker answered(int rank, LeaseTimestamps stamps) {
        TreeMap<Integer, Long> newHeard = new TreeMap<>(heard);
        TreeMap<Integer, Long> newStamps = new TreeMap<>(this.stamps);
        newHeard.merge(rank, stamps.echo(), Math::max);
        newStamps.merge(rank, stamps.sent(), Math::max);
        return new PeonLeaseTracker(monitors, leaseNanos, newHeard, newStamps);
    }

    /** Returns the time, by the leader's clock, until which this leader may answer reads. */
    long leadsUntil(long now) {
        List<Long> times = new ArrayList<>(heard.values());
        times.add(now);
        times.sort(Comparator.reverseOrder());
        int majority = monitors / 2 + 1;
        return times.size() < majority ? Long.MIN_VALUE : Math.min(now, times.get(majority - 1)) + leaseNanos;
    }

    /** Returns the time, by the peon's own clock, until which a peon may answer reads. */
    long until(int rank, long now) {
        long left = leadsUntil(now) - now;
        Long stamp = stamps.get(rank);
        return left <= 0 || stamp == null ? Long.MIN_VALUE : stamp + left;
    }

    /** Returns the rank of a peon that has not replied for {@code nanos}, or -1. */
    int silentFor(long nanos, long now) {
        for (Map.Entry<Integer, Long> e : heard.entrySet()) {
            if (now - e.getValue() > nanos) {
                return e.getKey();
            }
        }
        return -1;
    }
}
