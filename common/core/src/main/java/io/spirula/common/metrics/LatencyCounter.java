package io.spirula.common.metrics;

import java.util.Arrays;
import java.util.List;

/**
 * A performance counter for latencies in nanoseconds. Stores the number of samples, their sum, and a histogram with
 * fixed bucket bounds. Changed only on its owner's reactor.
 */
public final class LatencyCounter {
    /**
     * The upper bounds of the histogram's buckets in nanoseconds. They are round numbers, so that a query can ask for
     * the share of operations that took at most 10 ms.
     */
    public static final List<Long> BOUNDS = List.of(
            50_000L,
            100_000L,
            250_000L,
            500_000L,
            1_000_000L,
            2_500_000L,
            5_000_000L,
            10_000_000L,
            25_000_000L,
            50_000_000L,
            100_000_000L,
            250_000_000L,
            500_000_000L,
            1_000_000_000L,
            2_500_000_000L,
            5_000_000_000L,
            10_000_000_000L,
            30_000_000_000L);

    private static final long[] LIMITS =
            BOUNDS.stream().mapToLong(Long::longValue).toArray();

    private final long[] buckets = new long[LIMITS.length];
    private long count;
    private long sum;

    public void add(long nanos) {
        count++;
        sum += nanos;
        for (int i = 0; i < LIMITS.length; i++) {
            if (nanos <= LIMITS[i]) {
                buckets[i]++;
                return;
            }
        }
    }

    public long count() {
        return count;
    }

    public long sum() {
        return sum;
    }

    PerfCounterSample.LatencyHistogram read() {
        return new PerfCounterSample.LatencyHistogram(
                count, sum, Arrays.stream(buckets).boxed().toList());
    }

    void reset() {
        count = 0;
        sum = 0;
        Arrays.fill(buckets, 0);
    }
}
