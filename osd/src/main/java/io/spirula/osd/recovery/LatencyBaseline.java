package io.spirula.osd.recovery;

import java.time.Duration;

/**
 * Estimates the latency that one kind of request has without recovery, and derives the targets for recovery.
 *
 * <p>Clients' requests and the writes from primaries have a baseline each. For the median's target, it falls at once,
 * but needs two minutes to double. Otherwise the delay that other OSDs' recovery causes would soon count as usual.
 */
final class LatencyBaseline {
    /** The latency above which a request is ignored: it has waited for something other than a disk, such as peering. */
    private static final long SAMPLE_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    /** The step size of the running median: each sample moves the estimate by 1/STEPS of its value. */
    private static final int STEPS = 32;

    /** The number of samples with which the running median can reach any value. */
    private static final int FIRST_SAMPLES = 8 * STEPS;

    /** The time in which {@link #lowestNanos} can grow by the factor e. */
    private static final double RISE_NANOS = Duration.ofMinutes(3).toNanos();

    private long medianNanos = Duration.ofMillis(1).toNanos();

    /**
     * The median, except that it rises only slowly. The recovery of other OSDs, and the compilations and compactions
     * that outlast a round, also delay requests. The median soon takes that delay for usual.
     */
    private double lowestNanos = medianNanos;

    private long lastSampleNanos;
    private int samples;

    /** Adds a request that has not overlapped recovery on this OSD. */
    void add(long nowNanos, long latencyNanos) {
        if (latencyNanos >= SAMPLE_NANOS_MAX) {
            return;
        }
        medianNanos += Long.signum(latencyNanos - medianNanos) * (medianNanos / STEPS + 1);
        if (samples < FIRST_SAMPLES) {
            samples++;
            lowestNanos = medianNanos;
        } else {
            lowestNanos = Math.clamp(risenNanos(nowNanos), 1, medianNanos + 1.0);
        }
        lastSampleNanos = nowNanos;
    }

    /** Returns the lowest median, which also rises without samples: on slow disks, every request overlaps recovery. */
    private double risenNanos(long nowNanos) {
        return lowestNanos * (1 + (nowNanos - lastSampleNanos) / RISE_NANOS);
    }

    /**
     * Returns the latency in nanoseconds that half of the requests may exceed, given osd_recovery_client_delay. There
     * is no such limit until the median is known.
     */
    long medianTarget(long nowNanos, Duration delay) {
        return samples < FIRST_SAMPLES ? Long.MAX_VALUE : (long) (1.25 * risenNanos(nowNanos)) + delay.toNanos() / 20;
    }

    /** Returns the latency in nanoseconds that a tenth of the requests may exceed, given osd_recovery_client_delay. */
    long tailTarget(Duration delay) {
        return 2 * medianNanos + delay.toNanos();
    }
}
