package io.spirula.osd.recovery;

import java.time.Duration;

/**
 * Derives from the latencies of clients' requests how much data an OSD may recover at a time, and how often.
 *
 * <p>Each window of requests is compared with two {@linkplain LatencyBaseline targets}. Missing the one for the tail
 * halves the limit of bytes. Missing the one for the median lengthens the interval between the rounds of recovery.
 */
final class AdaptiveRecoveryLimit {
    /** The lower bound of the limit on recovery bytes in flight. */
    static final long LEAST_BYTES = 1 << 20;

    private static final long MOST_BYTES = 32 << 20;
    private static final long WINDOW_NANOS = Duration.ofMillis(100).toNanos();
    private static final int WINDOW_REQUESTS_MIN = 4;

    /** The longest interval, which reserves about 33 rounds a second for recovery on disks that are fast enough. */
    private static final long INTERVAL_NANOS_MAX = Duration.ofMillis(30).toNanos();

    private static final long INTERVAL_STEP_NANOS = Duration.ofMillis(2).toNanos();

    private long limitBytes = MOST_BYTES;
    private long intervalNanos;
    private long windowBeganNanos;
    private int requests;
    private int aboveMedianTarget;
    private int aboveTailTarget;

    /** Records a client request's latency, and adjusts the pace at the end of each window. */
    void add(long nowNanos, long latencyNanos, LatencyBaseline baseline, Duration delay) {
        if (requests++ == 0) {
            windowBeganNanos = nowNanos;
        }
        aboveMedianTarget += latencyNanos > baseline.medianTarget(nowNanos, delay) ? 1 : 0;
        aboveTailTarget += latencyNanos > baseline.tailTarget(delay) ? 1 : 0;
        if (requests >= WINDOW_REQUESTS_MIN && nowNanos - windowBeganNanos >= WINDOW_NANOS) {
            long next = 10L * aboveTailTarget > requests ? limitBytes / 2 : limitBytes + 2 * LEAST_BYTES;
            limitBytes = Math.clamp(next, LEAST_BYTES, MOST_BYTES);
            long step = 2L * aboveMedianTarget > requests ? 2 * INTERVAL_STEP_NANOS : -INTERVAL_STEP_NANOS;
            intervalNanos = Math.clamp(intervalNanos + step, 0, INTERVAL_NANOS_MAX);
            requests = 0;
            aboveMedianTarget = 0;
            aboveTailTarget = 0;
        }
    }

    /** Returns the least time in nanoseconds from the start of one round of recovery to the start of the next. */
    long intervalNanos() {
        return intervalNanos;
    }

    /** Returns the current limit on recovery bytes in flight, above which no further object is started. */
    long limitBytes() {
        return limitBytes;
    }
}
