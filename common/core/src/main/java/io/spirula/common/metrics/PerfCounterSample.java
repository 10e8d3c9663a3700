package io.spirula.common.metrics;

import java.util.List;

/**
 * The value of a performance counter at one time.
 *
 * @param name the names of the counter set and the counter, such as {@code osd.op_r}
 * @param text the description
 */
public record PerfCounterSample(String name, String text, Value value) {
    /** The value of a performance counter. There is one implementation for each kind of counter. */
    public sealed interface Value {}

    /** The number of events since the daemon started. */
    public record Count(long value) implements Value {}

    public record Gauge(long value) implements Value {}

    /** The value of an averaging counter: the number of samples and their sum. */
    public record SumAndCount(long count, long sum) implements Value {}

    /**
     * The value of a latency counter: the number of samples, their sum in nanoseconds, and their histogram.
     *
     * @param buckets the number of samples in each bucket of {@link LatencyCounter#BOUNDS}, not cumulative
     */
    public record LatencyHistogram(long count, long sum, List<Long> buckets) implements Value {}
}
