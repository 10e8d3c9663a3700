package io.spirula.mds.harness;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/** A reactor with virtual time, which a test advances. */
public final class ManualReactor implements Reactor, Clock {
    private static final Instant START = Instant.parse("2026-01-02T03:04:05Z");
    private static final Duration PATIENCE = Duration.ofMinutes(15);

    private record Task(long dueNanos, long order, Runnable work) {}

    /** The tasks of one daemon. They do not run any more once it has crashed. */
    public final class Scope implements Reactor {
        private boolean hasCrashed;

        public void crash() {
            hasCrashed = true;
        }

        @Override
        public void execute(Runnable task) {
            schedule(Duration.ZERO, task);
        }

        @Override
        public Timer schedule(Duration delay, Runnable task) {
            return ManualReactor.this.schedule(delay, () -> {
                if (!hasCrashed) {
                    task.run();
                }
            });
        }

        @Override
        public Clock clock() {
            return ManualReactor.this;
        }

        @Override
        public boolean isCurrent() {
            return true;
        }
    }

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::order));
    private long nowNanos;
    private long lastOrder;

    public Scope newScope() {
        return new Scope();
    }

    @Override
    public void execute(Runnable task) {
        schedule(Duration.ZERO, task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable work) {
        var task = new Task(nowNanos + delay.toNanos(), ++lastOrder, work);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public Clock clock() {
        return this;
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    @Override
    public Instant now() {
        return START.plusNanos(nowNanos);
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    /** Runs the next task. Returns false if there is none. */
    public boolean step() {
        Task task = tasks.poll();
        if (task != null) {
            nowNanos = Math.max(nowNanos, task.dueNanos);
            task.work.run();
        }
        return task != null;
    }

    public void runFor(Duration time) {
        long end = nowNanos + time.toNanos();
        while (!tasks.isEmpty() && tasks.peek().dueNanos <= end) {
            step();
        }
        nowNanos = Math.max(nowNanos, end);
    }

    /** Runs tasks until a condition holds, and fails if that takes a quarter of an hour of virtual time. */
    public void runUntil(BooleanSupplier condition) {
        long end = nowNanos + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (nowNanos > end || !step()) {
                throw new AssertionError("the awaited condition does not come true");
            }
        }
    }
}
