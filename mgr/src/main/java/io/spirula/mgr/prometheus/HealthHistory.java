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
    public record CheckHistory(String severity, Instant first, Instant last, int count, boolean active) {}

    private final TreeMap<String, CheckHistory> events = new TreeMap<>();

    /** Records the health checks that are raised now, and marks all others as inactive. */
    public void update(SortedMap<String, HealthCheck> checks, Instant now) {
        events.replaceAll((code, e) ->
                new CheckHistory(e.severity, e.first, e.last, e.count, e.active && checks.containsKey(code)));
        checks.forEach((code, check) -> {
            CheckHistory before = events.get(code);
            if (before == null) {
                events.put(code, new CheckHistory(check.severity(), now, now, 1, true));
            } else if (!before.active) {
                events.put(code, new CheckHistory(check.severity(), before.first, now, before.count + 1, true));
            }
        });
    }

    /** Returns a copy of the history, keyed by health check code. */
    public SortedMap<String, CheckHistory> events() {
        return new TreeMap<>(events);
    }

    public void clear() {
        events.clear();
    }
}
