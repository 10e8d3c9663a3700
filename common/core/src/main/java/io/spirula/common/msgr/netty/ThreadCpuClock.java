package io.spirula.common.msgr.netty;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/**
 * Reads the CPU time of one thread. That takes a system call, so between two samples the thread is assumed to run all
 * the time. Only daemons load this class, and with it the JDK's management classes.
 */
final class ThreadCpuClock {
    private static final long SAMPLE_PERIOD_NANOS = 200_000;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final ThreadLocal<ThreadCpuClock> CURRENT = ThreadLocal.withInitial(ThreadCpuClock::new);

    private long sampledAtNanos = System.nanoTime() - SAMPLE_PERIOD_NANOS;
    private long sampleNanos;
    private long latestNanos;

    private ThreadCpuClock() {}

    /** Returns the CPU time of the calling thread in nanoseconds. The value never decreases. */
    static long read() {
        return CURRENT.get().at(System.nanoTime());
    }

    private long at(long now) {
        if (now - sampledAtNanos >= SAMPLE_PERIOD_NANOS) {
            long measured = THREADS.isCurrentThreadCpuTimeSupported() ? THREADS.getCurrentThreadCpuTime() : -1;
            sampleNanos = measured < 0 ? sampleNanos + now - sampledAtNanos : measured;
            sampledAtNanos = now;
        }
        latestNanos = Math.max(latestNanos, sampleNanos + now - sampledAtNanos);
        return latestNanos;
    }
}
