package io.spirula.osd.recovery;

import java.time.Duration;

/**
 * Derives from the latencies of clients' requests how much data an OSD may recover at a time.
 *
 * <p>The usual latency is the median of the requests that did not overlap recovery. A request is slow if it takes more
 * than twice as long plus osd_recovery_client_delay. After each window of requests, the limit is halved if more than a
 * tenth of them were slow, and otherwise grows.
 */
final class AdaptiveRecoveryLimit {
    /** The lower bound of the limit on recovery bytes in flight. */
    static final long LEAST_BYTES = 1 << 20;

    private static final long MOST_BYTES = 32 << 20;
    private static final long WINDOW_NANOS = Duration.ofMillis(100).toNanos();
    private static final int WINDOW_REQUESTS_MIN = 4;

    /**
     * The latency above which a request is ignored for the median: it has waited for something other than a disk, such
     * as peering.
     */
    private static final long USUAL_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    /** The step size of the running median: each sample moves the estimate by 1/STEPS of its value. */
    private static final int STEPS = 32;

    private long usualNanos = Duration.ofMillis(1).toNanos();
    private long limitBytes = MOST_BYTES;
    private long windowBeganNanos;
    private int requests;
    private int slow;

    /** Updates the baseline latency with a client request that ran while no recovery was active. */
    void undisturbed(long latencyNanos) {
        if (latencyNanos < USUAL_NANOS_MAX) {
            usualNanos += Long.signum(latencyNanos - usualNanos) * (usualNanos / STEPS + 1);
        }
    }

    /** Records a client request's latency, and adjusts the recovery limit at the end of each window. */
    void add(long nowNanos, long latencyNanos, Duration delay) {
        if (requests++ == 0) {
            windowBeganNanos = nowNanos;
        }
        slow += latencyNanos - 2 * usualNanos > delay.toNanos() ? 1 : 0;
        if (requests >= WINDOW_REQUESTS_MIN && nowNanos - windowBeganNanos >= WINDOW_NANOS) {
            long next = 10L * slow > requests ? limitBytes / 2 : limitBytes + 2 * LEAST_BYTES;
            limitBytes = Math.clamp(next, LEAST_BYTES, MOST_BYTES);
            requests = 0;
            slow = 0;
        }
    }

    /** Returns the current limit on recovery bytes in flight, above which no further object is started. */
    long limitBytes() {
        return limitBytes;
    }
}
