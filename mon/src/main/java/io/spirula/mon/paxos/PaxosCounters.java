package io.spirula.mon.paxos;

import io.spirula.common.metrics.AverageCounter;
import io.spirula.common.metrics.Counter;
import io.spirula.common.metrics.LatencyCounter;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfCounters.Description;

/**
 * The performance counters of a monitor's Paxos. Names, types and descriptions are those of mon/Paxos.cc, as far as
 * they apply here.
 */
public final class PaxosCounters {
    private final PerfCounters group = new PerfCounters("paxos");
    final Counter startLeader = group.counter("start_leader", text("Starts in leader role", ""));
    final Counter startPeon = group.counter("start_peon", text("Starts in peon role", ""));
    final Counter restart = group.counter("restart", text("Restarts", ""));
    final Counter begin = group.counter("begin", text("Started and handled begins", ""));
    final AverageCounter beginBytes =
            group.average("begin_bytes", new Description("Data in transaction on begin", "", 5, "bytes"));
    final Counter commit = group.counter("commit", text("Commits", "cmt"));
    /** The time from the proposal of a value to its commit, measured on the leader. */
    final LatencyCounter commitLatency = group.latency("commit_latency", text("Commit latency", "clat"));

    private static Description text(String words, String nick) {
        return Description.shown(words, nick, 5);
    }

    public PerfCounters group() {
        return group;
    }
}
