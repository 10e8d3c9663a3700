package io.spirula.rgw.store;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/** A reactor whose time jumps to the next task. */
public final class VirtualReactor implements Reactor {
    private long spentNanos;

    private record Task(long at, long order, Runnable body) {}

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingLong(Task::order));
    private long now;
    private long order;

    @Override
    public void execute(Runnable task) {
        schedule(Duration.ZERO, task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        Task scheduled = new Task(now + delay.toNanos(), order++, task);
        tasks.add(scheduled);
        return () -> tasks.remove(scheduled);
    }

    /** Runs tasks until the condition holds. Throws IllegalStateException if it does not within {@code limit}. */
    public void runUntil(Duration limit, BooleanSupplier condition) {
        long end = now + limit.toNanos();
        while (!condition.getAsBoolean()) {
            Task next = tasks.poll();
            if (next == null || next.at > end) {
                throw new IllegalStateException(next == null ? "nothing is left to do" : "no end after " + limit);
            }
            now = next.at;
            next.body.run();
        }
    }

    /** Runs the tasks that are due within a time. */
    public void advance(Duration time) {
        boolean[] isOver = {false};
        schedule(time, () -> isOver[0] = true);
        runUntil(time, () -> isOver[0]);
    }

    @Override
    public Clock clock() {
        return new Clock() {
            @Override
            public long cpuNanos() {
                return spentNanos;
            }

            @Override
            public Instant now() {
                return Instant.EPOCH.plusNanos(now);
            }

            @Override
            public long nanoTime() {
                return now;
            }
        };
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    /** Adds to the CPU time of the running task. */
    public void spend(Duration time) {
        spentNanos += time.toNanos();
    }
}
