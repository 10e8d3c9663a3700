package io.spirula.mgr.daemon;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.mgrlink.MonitorState;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The manager's reactor, as its parts and its monitor use it. Bounds the states that wait for a busy manager, and drops
 * all tasks after the manager has stopped.
 */
final class ManagerInbox implements Reactor {
    /** The number of waiting tasks from which on a new state replaces the one before. */
    private static final int STATES_MAX = 64;

    private static final int TASKS_MAX = 100_000;

    private final Reactor reactor;
    private final Consumer<MonitorState> receiver;
    private final AtomicInteger waiting = new AtomicInteger();

    /** The newest state while states are skipped. One waiting task takes it. */
    private final AtomicReference<@Nullable MonitorState> newest = new AtomicReference<>();

    private volatile boolean closed;

    ManagerInbox(Reactor reactor, Consumer<MonitorState> receiver) {
        this.reactor = reactor;
        this.receiver = receiver;
    }

    /** Passes a state to the receiver before all later tasks, unless a newer one replaces it. Called by one thread. */
    void update(MonitorState state) {
        if (waiting.get() < STATES_MAX && newest.get() == null) {
            execute(() -> receiver.accept(state));
        } else if (newest.getAndSet(state) == null) {
            execute(() -> receiver.accept(Objects.requireNonNull(newest.getAndSet(null))));
        }
    }

    /** Returns whether so many tasks wait that commands must be refused. */
    boolean isFull() {
        return waiting.get() >= TASKS_MAX;
    }

    /** Drops all waiting and future tasks, and runs a last one. */
    void close(Runnable last) {
        if (!closed) {
            closed = true;
            reactor.execute(last);
        }
    }

    @Override
    public void execute(Runnable task) {
        if (!closed) {
            waiting.incrementAndGet();
            reactor.execute(() -> {
                waiting.decrementAndGet();
                runIfOpen(task);
            });
        }
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        return closed ? () -> {} : reactor.schedule(delay, () -> runIfOpen(task));
    }

    private void runIfOpen(Runnable task) {
        if (!closed) {
            task.run();
        }
    }

    @Override
    public Clock clock() {
        return reactor.clock();
    }

    @Override
    public boolean isCurrent() {
        return reactor.isCurrent();
    }
}
