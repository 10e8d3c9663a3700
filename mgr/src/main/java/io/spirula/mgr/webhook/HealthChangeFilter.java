package io.spirula.mgr.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.Json;
import io.spirula.common.maps.HealthCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Selects the changes of the health that are worth a message: those that last. The checks that have been announced are
 * stored, so a new manager goes on where the last one stopped.
 */
final class HealthChangeFilter {
    static final Duration RAISE_AFTER = Duration.ofSeconds(10);

    /** Longer than {@link #RAISE_AFTER}, so that a check that comes and goes is announced once. */
    static final Duration CLEAR_AFTER = Duration.ofSeconds(30);

    /** The time for which a check must affect more items than it has announced. Such counts change often. */
    static final Duration UPDATE_AFTER = Duration.ofMinutes(2);

    private record Pending(HealthChange.Kind kind, long sinceNanos) {}

    private final Map<String, Pending> pending = new HashMap<>();

    /**
     * Returns the changes that have lasted long enough, and applies them to {@code announced}.
     *
     * @param muted the codes of checks that are not raised or updated; the end of an announced one is still told
     */
    List<HealthChange> next(
            SortedMap<String, HealthCheck> announced,
            Map<String, HealthCheck> current,
            Set<String> muted,
            long nowNanos) {
        Set<String> codes = new TreeSet<>(announced.keySet());
        codes.addAll(current.keySet());
        pending.keySet().retainAll(codes);
        List<HealthChange> changes = new ArrayList<>();
        for (String code : codes) {
            HealthCheck was = announced.get(code);
            HealthCheck is = current.get(code);
            if (is == null && was != null) {
                if (hasLasted(code, HealthChange.Kind.CLEARED, CLEAR_AFTER, nowNanos)) {
                    announced.remove(code);
                    changes.add(new HealthChange(HealthChange.Kind.CLEARED, was));
                }
            } else if (is != null && !muted.contains(code) && (was == null || differs(was, is))) {
                HealthChange.Kind kind =
                        was == null || isMoreSevere(was, is) ? HealthChange.Kind.RAISED : HealthChange.Kind.UPDATED;
                if (hasLasted(code, kind, kind == HealthChange.Kind.RAISED ? RAISE_AFTER : UPDATE_AFTER, nowNanos)) {
                    announced.put(code, new HealthCheck(code, is.severity(), is.summary(), is.count(), List.of()));
                    changes.add(new HealthChange(kind, is));
                }
            } else {
                pending.remove(code);
            }
        }
        return changes;
    }

    private static boolean isMoreSevere(HealthCheck was, HealthCheck is) {
        return is.severity().equals(HealthCheck.ERR) && !was.severity().equals(HealthCheck.ERR);
    }

    /** Returns whether a check has changed notably. A count must grow by half, so that a steady rise is no storm. */
    private static boolean differs(HealthCheck was, HealthCheck is) {
        return !is.severity().equals(was.severity()) || is.count() > was.count() && is.count() >= 1.5 * was.count();
    }

    private boolean hasLasted(String code, HealthChange.Kind kind, Duration time, long nowNanos) {
        Pending since = pending.merge(code, new Pending(kind, nowNanos), (old, next) -> old.kind == kind ? old : next);
        boolean hasLasted = nowNanos - since.sinceNanos >= time.toNanos();
        if (hasLasted) {
            pending.remove(code);
        }
        return hasLasted;
    }

    void clear() {
        pending.clear();
    }

    static Json encode(SortedMap<String, HealthCheck> announced) {
        Json all = Json.object();
        announced.forEach((code, check) -> all.put(
                code,
                Json.object()
                        .put("severity", check.severity())
                        .put("summary", CommandInvocation.shown(check.summary()))
                        .put("count", check.count())));
        return all;
    }

    static SortedMap<String, HealthCheck> decode(JsonNode all) {
        SortedMap<String, HealthCheck> announced = new TreeMap<>();
        all.forEachEntry((code, in) -> announced.put(
                code,
                new HealthCheck(
                        code,
                        in.path("severity").asText(),
                        in.path("summary").asText(),
                        in.path("count").asLong(),
                        List.of())));
        return announced;
    }
}
