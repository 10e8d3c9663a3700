package io.spirula.common.metrics;

/**
 * A performance counter for the events since the daemon started or the counter was reset. Changed only on its owner's
 * reactor.
 */
public final class Counter {
    private long value;

    public void increment() {
        value++;
    }

    public void add(long amount) {
        value += amount;
    }

    public long value() {
        return value;
    }

    void reset() {
        value = 0;
    }
}
