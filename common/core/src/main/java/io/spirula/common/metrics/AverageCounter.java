package io.spirula.common.metrics;

/**
 * A performance counter that averages numbers. Stores their count and their sum. Changed only on its owner's reactor.
 */
public final class AverageCounter {
    private long count;
    private long sum;

    public void add(long amount) {
        count++;
        sum += amount;
    }

    PerfCounterSample.SumAndCount read() {
        return new PerfCounterSample.SumAndCount(count, sum);
    }

    void reset() {
        count = 0;
        sum = 0;
    }
}
