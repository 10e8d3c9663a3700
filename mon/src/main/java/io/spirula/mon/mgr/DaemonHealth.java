package io.spirula.mon.mgr;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.message.mgr.DaemonHealthMetric;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The health metrics that daemons report. Ceph: DaemonHealthMetricCollector. */
public final class DaemonHealth {
    private static final int MOST_NAMES = 10;

    /** The metrics by daemon, in an order in which {@code osd.2} precedes {@code osd.10}. */
    private final TreeMap<String, List<DaemonHealthMetric>> metrics =
            new TreeMap<>(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));

    /** Replaces the metrics of a daemon, such as {@code osd.3}. */
    public void apply(String daemon, List<DaemonHealthMetric> now) {
        if (now.stream().allMatch(m -> m.value() == 0)) {
            metrics.remove(daemon);
        } else {
            metrics.put(daemon, List.copyOf(now));
        }
    }

    /** Removes the metrics of a daemon that no longer exists. */
    public void forget(String daemon) {
        metrics.remove(daemon);
    }

    public void clear() {
        metrics.clear();
    }

    /** Returns the number of slow operations of each daemon that has some. */
    public SortedMap<String, Long> slowOps() {
        TreeMap<String, Long> slow = new TreeMap<>();
        metrics.forEach((daemon, all) -> all.stream()
                .filter(m -> m.kind() == DaemonHealthMetric.SLOW_OPS && m.value() != 0)
                .forEach(m -> slow.put(daemon, m.value() & 0xffffffffL)));
        return slow;
    }

    public void check(Consumer<HealthCheck> checks) {
        long slow = 0;
        long oldestSeconds = 0;
        long pending = 0;
        List<String> slowDaemons = new ArrayList<>();
        List<String> pendingDaemons = new ArrayList<>();
        for (var e : metrics.entrySet()) {
            for (DaemonHealthMetric m : e.getValue()) {
                // The value consists of two numbers: the number of operations, and the age of the oldest in seconds.
                long count = m.value() & 0xffffffffL;
                if (m.kind() == DaemonHealthMetric.SLOW_OPS && m.value() != 0) {
                    slow += count;
                    oldestSeconds = Math.max(oldestSeconds, m.value() >>> 32);
                    slowDaemons.add(e.getKey());
                } else if (m.kind() == DaemonHealthMetric.PENDING_CREATING_PGS && m.value() != 0) {
                    pending += m.value();
                    pendingDaemons.add(e.getKey());
                }
            }
        }
        if (!slowDaemons.isEmpty()) {
            String summary =
                    slow + " slow ops, oldest one blocked for " + oldestSeconds + " sec, " + whose(slowDaemons);
            checks.accept(new HealthCheck("SLOW_OPS", HealthCheck.WARN, summary, slow, List.of()));
        }
        if (!pendingDaemons.isEmpty()) {
            List<String> details = List.of("osds " + list(pendingDaemons) + " have pending PGs.");
            checks.accept(new HealthCheck(
                    "PENDING_CREATING_PGS", HealthCheck.WARN, pending + " PGs pending on creation", pending, details));
        }
    }

    private static String whose(List<String> daemons) {
        if (daemons.size() == 1) {
            return daemons.getFirst() + " has slow ops";
        }
        boolean many = daemons.size() > MOST_NAMES;
        return "daemons " + list(many ? daemons.subList(0, MOST_NAMES) : daemons) + (many ? "..." : "")
                + " have slow ops.";
    }

    private static String list(Collection<String> names) {
        return "[" + String.join(",", names) + "]";
    }
}
