package io.spirula.osd.store.simulated;

import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.env.Reactor;
import io.spirula.osd.store.disk.IoWorkers;
import io.spirula.osd.store.disk.PageCacheReadNotifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of a store's threads on its reactor, each after a delay, so that a seed decides their order. Where the
 * reactor waits for a thread, the thread's work is done synchronously.
 */
public final class SimulatedWorkers implements IoWorkers {
    /** A task that has not run yet. */
    private static final class Task {
        final Runnable work;
        final boolean writes;

        Task(Runnable work, boolean writes) {
            this.work = work;
            this.writes = writes;
        }
    }

    private final Reactor reactor;
    private final Supplier<Duration> delay;
    private final List<Task> tasks = new ArrayList<>();
    private LongSupplier step = () -> IDLE;
    private Reactor.@Nullable Timer nextStep;
    private boolean isWoken;
    private boolean isInStep;
    private boolean isEnded;
    private long diskReads;

    /**
     * Creates simulated store threads that run on {@code reactor}.
     *
     * @param delay supplies the simulated disk latency of each task
     */
    public SimulatedWorkers(Reactor reactor, Supplier<Duration> delay) {
        this.reactor = reactor;
        this.delay = delay;
    }

    @Override
    public void read(Runnable task) {
        add(new Task(task, false));
    }

    @Override
    public void write(Runnable task) {
        add(new Task(task, true));
    }

    private void add(Task task) {
        if (!isEnded) {
            tasks.add(task);
            reactor.schedule(delay.get(), () -> run(task));
        }
    }

    private void run(Task task) {
        if (tasks.remove(task)) {
            task.work.run();
        }
    }

    @Override
    public CommitThreadHandle loop(LongSupplier each) {
        step = each;
        return this::wake;
    }

    private void wake() {
        if (!isWoken) {
            stepAfter(delay.get());
            isWoken = true;
        }
    }

    private void stepAfter(Duration time) {
        if (nextStep != null) {
            nextStep.cancel();
        }
        nextStep = isEnded ? null : reactor.schedule(time, this::step);
    }

    /** Runs one step of the commit thread, and returns whether it had work. */
    private boolean step() {
        if (isEnded || isInStep) {
            return false;
        }
        isWoken = false;
        isInStep = true;
        long nanos = step.getAsLong();
        isInStep = false;
        if (nanos == 0) {
            wake();
        } else if (nanos != IDLE) {
            stepAfter(Duration.ofNanos(nanos));
        }
        return nanos == 0;
    }

    /** Runs the oldest queued write task, or else one step of the commit thread. Returns whether there was any work. */
    private boolean proceed() {
        Optional<Task> write = tasks.stream().filter(task -> task.writes).findFirst();
        write.ifPresent(this::run);
        return write.isPresent() || step();
    }

    @Override
    public void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (!proceed() && !condition.getAsBoolean()) {
                throw new AssertionError("the store waits for work that no thread does");
            }
        }
    }

    @Override
    public void signal() {}

    @Override
    public long nanoTime() {
        return reactor.clock().nanoTime();
    }

    /**
     * Returns a counter that changes on every call, as if each database read had gone to the disk. Simulated reads take
     * no time, so the store still concludes sooner or later that it can read on its reactor.
     */
    @Override
    public long diskReads() {
        return diskReads++;
    }

    @Override
    public @Nullable PageCacheReadNotifier openWaits(Reactor unused) {
        return null;
    }

    /**
     * Simulates the death of the store's threads, after up to {@code steps} more write tasks and commit steps, during
     * which a {@link SimulatedDisk} may fail. The caller discards the tasks that these post to the reactor.
     */
    public void kill(int steps) {
        for (int left = steps; left > 0 && proceed(); left--) {
            // The work is in the condition.
        }
        isEnded = true;
        tasks.clear();
    }

    @Override
    public void close() {
        while (!tasks.isEmpty()) {
            run(tasks.getFirst());
        }
        isEnded = true;
    }

    /** Returns a new pool, so that a run does not depend on others in the process. */
    @Override
    public DataBufferPool buffers() {
        return DataBufferPool.of(64 << 20);
    }
}
