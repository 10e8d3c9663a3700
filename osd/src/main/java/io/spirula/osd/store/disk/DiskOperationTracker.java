package io.spirula.osd.store.disk;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Tracks the disk operations in flight on a store's threads, so that the OSD can detect a hanging disk. Any thread may
 * call the methods.
 */
public final class DiskOperationTracker {
    /** One disk operation in flight. The thread that began it closes it when the disk has answered. */
    public final class Operation implements AutoCloseable {
        private final long startNanos = clock.getAsLong();

        @Override
        public void close() {
            running.remove(this);
        }
    }

    private final LongSupplier clock;
    private final Set<Operation> running = ConcurrentHashMap.newKeySet();

    /**
     * Creates a tracker with no operations in flight.
     *
     * @param clock returns the time in nanoseconds, on any thread
     */
    public DiskOperationTracker(LongSupplier clock) {
        this.clock = clock;
    }

    public Operation begin() {
        Operation operation = new Operation();
        running.add(operation);
        return operation;
    }

    /** Returns the time since the oldest operation in progress began, or zero if there is none. */
    public Duration oldestAge() {
        long now = clock.getAsLong();
        long age = 0;
        for (Operation operation : running) {
            age = Math.max(age, now - operation.startNanos);
        }
        return Duration.ofNanos(age);
    }
}
