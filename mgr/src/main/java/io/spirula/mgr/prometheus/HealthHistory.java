package io.spirula.mgr.prometheus;

import io.spirula.common.maps.HealthCheck;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The health checks that have been raised since this manager became active. Cleared checks are remembered so that their
 * metric can be exported as 0, which Prometheus alert rules compare against. Source: pybind/mgr/prometheus/module.py,
 * HealthHistory.
 */
public final class HealthHistory {
    /**
     * A health check that failed at least once.
     *
     * @param last the start of its last failure
     * @param count the number of its failures
     */
    public record Event(String severity, Instant first, Instant last, int count, boolean active) {}

    private final TreeMap<String, Event> events = new TreeMap<>();

    /** Records the health checks that are raised now, and marks all others as inactive. */
    public void update(SortedMap<String, HealthCheck> checks, Instant now) {
        events.replaceAll(
                (code, e) -> new Event(e.severity, e.first, e.last, e.count, e.active && checks.containsKey(code)));
        checks.forEach((code, check) -> {
            Event before = events.get(code);
            if (before == null) {
                events.put(code, new Event(check.severity(), now, now, 1, true));
            } else if (!before.active) {
                events.put(code, new Event(check.severity(), before.first, now, before.count + 1, true));
            }
        });
    }

    /** Returns a copy of the history, keyed by health check code. */
    public SortedMap<String, Event> events() {
        return new TreeMap<>(events);
    }

    public void clear() {
        events.clear();
    }
}
