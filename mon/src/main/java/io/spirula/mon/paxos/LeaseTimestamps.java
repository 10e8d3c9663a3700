package io.spirula.mon.paxos;

/**
 * The timestamps in a Paxos message from which lease ends are computed (see {@link PeonLeaseTracker}). Both are in
 * nanoseconds, each by the clock of the monitor that took it.
 *
 * @param echo in a peon's reply, the value of {@code sent} in the leader's message that it answers
 * @param sent the time at which this message was sent
 */
public record LeaseTimestamps(long sent, long echo) {}
