package io.spirula.mgr.stats;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.message.mgr.DaemonHealthMetric;
import io.spirula.common.types.EntityName;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The slow operations that daemons report. Ceph: DaemonHealthMetricCollector. */
public final class DaemonSlowOps {
    private static final int MOST_NAMES = 10;

    private record SlowOpsReport(long count, long oldestSeconds) {}

    /** The slow operations by daemon, in an order in which {@code osd.2} precedes {@code osd.10}. */
    private final TreeMap<EntityName, SlowOpsReport> slow = new TreeMap<>(Comparator.comparing(
            EntityName::toString, Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder())));

    /** Stores a daemon's latest report of slow operations, replacing the previous one. */
    public void apply(EntityName daemon, List<DaemonHealthMetric> now) {
        slow.remove(daemon);
        now.stream()
                .filter(m -> m.kind() == DaemonHealthMetric.SLOW_OPS && m.value() != 0)
                .forEach(m -> slow.put(daemon, new SlowOpsReport(m.value() & 0xffffffffL, m.value() >>> 32)));
    }

    /** Removes the metrics of the daemons that no longer run. */
    public void forgetIf(Predicate<EntityName> isGone) {
        slow.keySet().removeIf(isGone);
    }

    public void clear() {
        slow.clear();
    }

    /** Returns the number of slow operations of each daemon that has some. */
    public SortedMap<String, Long> slowOps() {
        TreeMap<String, Long> counts = new TreeMap<>();
        slow.forEach((daemon, ops) -> counts.put(daemon.toString(), ops.count));
        return counts;
    }

    public void check(Consumer<HealthCheck> checks) {
        slow.values().stream().mapToLong(SlowOpsReport::oldestSeconds).max().ifPresent(seconds -> {
            long count = slow.values().stream().mapToLong(SlowOpsReport::count).sum();
            String summary = count + " slow ops, oldest one blocked for " + seconds + " sec, " + whose();
            checks.accept(new HealthCheck("SLOW_OPS", HealthCheck.WARN, summary, count, List.of()));
        });
    }

    private String whose() {
        if (slow.size() == 1) {
            return slow.firstKey() + " has slow ops";
        }
        List<String> names = slow.keySet().stream()
                .limit(MOST_NAMES)
                .map(EntityName::toString)
                .toList();
        return "daemons [" + String.join(",", names) + (slow.size() > MOST_NAMES ? "]..." : "]") + " have slow ops.";
    }
}
