package io.spirula.osd.store.rocks;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A reactor that runs its tasks on the test's thread, when the test asks for it. Its clock stands still, and delays of
 * less than a second count as none.
 */
public final class TestReactor implements Reactor {
    private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final LinkedBlockingQueue<Runnable> timers = new LinkedBlockingQueue<>();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        AtomicBoolean isCancelled = new AtomicBoolean();
        (delay.toSeconds() == 0 ? tasks : timers).add(() -> {
            if (!isCancelled.get()) {
                task.run();
            }
        });
        return () -> isCancelled.set(true);
    }

    /** Drops all tasks and timers, as the end of a process does. */
    public void dropTasks() {
        tasks.clear();
        timers.clear();
    }

    /** Makes the timers due that have been scheduled so far. */
    public void tick() {
        timers.drainTo(tasks);
    }

    @Override
    public Clock clock() {
        return new Clock() {
            @Override
            public Instant now() {
                return Instant.EPOCH;
            }

            @Override
            public long nanoTime() {
                return 0;
            }
        };
    }

    @Override
    public boolean isCurrent() {
        return true;
    }

    /** Runs tasks until {@code condition} holds. Throws AssertionError if no task arrives for 30 s. */
    public void runUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            try {
                Runnable task = tasks.poll(30, TimeUnit.SECONDS);
                if (task == null) {
                    throw new AssertionError("nothing happened for 30 s");
                }
                task.run();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    /** Advances the clock as fast as the tasks allow, until {@code condition} holds. Fails after 60 s of real time. */
    public void tickUntil(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("the condition does not hold after 60 s");
            }
            tick();
            runReady();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5)); // The store's threads have work, too.
        }
    }

    /** Runs all tasks that are ready. */
    public void runReady() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }
}
