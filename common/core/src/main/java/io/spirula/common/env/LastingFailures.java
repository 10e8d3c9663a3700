package io.spirula.common.env;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the recurring tasks that keep failing, for a health check. A task counts from a failure that is at least a
 * minute after its first one, until it succeeds. Thread-safe.
 *
 * @param <T> the key of a task
 */
public final class LastingFailures<T extends Comparable<T>> {
    private static final Duration GRACE = Duration.ofMinutes(1);

    private final Clock clock;
    private final Map<T, Long> firstFailureNanos = new TreeMap<>();
    private final Map<T, String> descriptions = new TreeMap<>();

    public LastingFailures(Clock clock) {
        this.clock = clock;
    }

    public synchronized void failed(T task, String description) {
        long now = clock.nanoTime();
        if (now - firstFailureNanos.computeIfAbsent(task, key -> now) >= GRACE.toNanos()) {
            descriptions.put(task, description.replace('\n', ' '));
        }
    }

    public synchronized void succeeded(T task) {
        firstFailureNanos.remove(task);
        descriptions.remove(task);
    }

    /** Forgets all other tasks, which no longer run. */
    public synchronized void retain(Set<T> tasks) {
        firstFailureNanos.keySet().retainAll(tasks);
        descriptions.keySet().retainAll(tasks);
    }

    /** Returns one line for each task that keeps failing, which describes its latest failure. */
    public synchronized List<String> lines() {
        return List.copyOf(descriptions.values());
    }
}
