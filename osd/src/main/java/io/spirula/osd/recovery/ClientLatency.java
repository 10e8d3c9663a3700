package io.spirula.osd.recovery;

import java.time.Duration;

/**
 * Derives from the latencies of clients' requests how much data an OSD may recover at a time.
 *
 * <p>The usual latency is the median of the requests that did not overlap recovery. A request is slow if it takes more
 * than twice as long plus osd_recovery_client_delay. After each window of requests, the limit is halved if more than a
 * tenth of them were slow, and otherwise grows.
 */
final class ClientLatency {
    /** The lowest limit in bytes. */
    static final long LEAST_BYTES = 1 << 20;

    private static final long MOST_BYTES = 32 << 20;
    private static final long WINDOW_NANOS = Duration.ofMillis(100).toNanos();
    private static final int WINDOW_REQUESTS_MIN = 4;

    /** Requests that take longer have waited for something other than a disk, such as peering. */
    private static final long USUAL_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    /** The estimate of the median moves by this fraction of itself towards each sample. */
    private static final int STEPS = 32;

    private long usualNanos = Duration.ofMillis(1).toNanos();
    private long limitBytes = MOST_BYTES;
    private long windowBeganNanos;
    private int requests;
    private int slow;

    /** Notes the latency of a request that did not overlap recovery. */
    void undisturbed(long latencyNanos) {
        if (latencyNanos < USUAL_NANOS_MAX) {
            usualNanos += Long.signum(latencyNanos - usualNanos) * (usualNanos / STEPS + 1);
        }
    }

    /** Notes the latency of any request. */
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

    /** Returns the number of bytes being copied from which on no further object is started. */
    long limitBytes() {
        return limitBytes;
    }
}
