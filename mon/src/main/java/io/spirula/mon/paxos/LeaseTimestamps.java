package io.spirula.mon.paxos;

/**
 * The sending times of a message and of the message that it answers: nanoseconds, each by its sender's clock. See
 * {@link Leases}.
 *
 * @param echo in a peon's reply, the value of {@code sent} in the leader's message
 */
public record LeaseTimestamps(long sent, long echo) {}
