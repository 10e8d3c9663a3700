package io.spirula.osd.heartbeat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.Supplier;

/**
 * Counts how often this OSD was recently marked down while it was running. An OSD that is marked down too often stops.
 * Ceph: osd_markdown_log.
 */
public final class MarkedDownCounter {
    private final Supplier<Limit> limit;
    private final ArrayDeque<Long> atNanos = new ArrayDeque<>();

    /**
     * The number of times that an OSD may be marked down within a period before it stops.
     *
     * @param most osd_max_markdown_count
     * @param period osd_max_markdown_period
     */
    public record Limit(int most, Duration period) {}

    public MarkedDownCounter(Supplier<Limit> limit) {
        this.limit = limit;
    }

    /** Records that this OSD was marked down. Returns true if that exceeds osd_max_markdown_count. */
    public boolean recordMarkdown(long nowNanos) {
        Limit now = limit.get();
        atNanos.addLast(nowNanos);
        while (nowNanos - atNanos.getFirst() > now.period.toNanos()) {
            atNanos.removeFirst();
        }
        return atNanos.size() > now.most;
    }

    /** Returns how often this OSD was marked down within osd_max_markdown_period. */
    public int count() {
        return atNanos.size();
    }
}
