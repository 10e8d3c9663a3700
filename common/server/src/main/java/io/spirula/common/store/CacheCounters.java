package io.spirula.common.store;

import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfCounters.Description;
import java.util.concurrent.atomic.LongAdder;

/** The hits and misses of a cache, or of several of one kind. Any thread may use it. */
public final class CacheCounters {
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();

    /** Counts a lookup. */
    public void count(boolean isHit) {
        (isHit ? hits : misses).increment();
    }

    public long hits() {
        return hits.sum();
    }

    public long misses() {
        return misses.sum();
    }

    /**
     * Shows the counters in {@code perf dump} and the metrics, as {@code NAME_hit} and {@code NAME_miss}.
     *
     * @param contents the things in the cache, in the plural
     */
    public void register(PerfCounters counters, String name, String contents) {
        counters.total(
                name + "_hit", Description.shown("Cache hits for " + contents, "", PerfCounters.SHOWN), this::hits);
        counters.total(
                name + "_miss",
                Description.shown("Cache misses for " + contents, "", PerfCounters.SHOWN),
                this::misses);
    }
}
