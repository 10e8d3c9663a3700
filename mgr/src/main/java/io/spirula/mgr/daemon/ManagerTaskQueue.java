package io.spirula.mgr.daemon;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Dispatcher;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The reactor (event loop) through which all of the manager's tasks are queued. While the queue is long, only the
 * newest cluster state from the monitor is delivered. After the manager has stopped, all tasks are dropped.
 */
final class ManagerTaskQueue implements Reactor {
    /**
     * The number of queued tasks at which the manager counts as overloaded. From then on, a new cluster state from the
     * monitor replaces the one that is still queued.
     */
    private static final int STATES_MAX = 64;

    private static final int TASKS_MAX = 100_000;

    private final Reactor reactor;
    private final Consumer<MonitorStateSnapshot> receiver;
    private final Consumer<Throwable> onFailure;
    private final AtomicInteger waiting = new AtomicInteger();

    /**
     * The newest cluster state from the monitor that waits for delivery while the manager is overloaded, otherwise
     * null. A newer state replaces it.
     */
    private final AtomicReference<@Nullable MonitorStateSnapshot> newest = new AtomicReference<>();

    private volatile boolean closed;

    /** @param onFailure receives the exceptions of tasks, which would otherwise end the monitor's process */
    ManagerTaskQueue(Reactor reactor, Consumer<MonitorStateSnapshot> receiver, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.reactor = reactor;
        this.receiver = receiver;
    }

    /**
     * Queues a new cluster state from the monitor, so that the manager sees it before any task that is queued later. If
     * the manager is overloaded, a newer state may replace this one. Must always be called by the same thread.
     */
    void update(MonitorStateSnapshot state) {
        if (waiting.get() < STATES_MAX && newest.get() == null) {
            execute(() -> receiver.accept(state));
        } else if (newest.getAndSet(state) == null) {
            execute(() -> receiver.accept(Objects.requireNonNull(newest.getAndSet(null))));
        }
    }

    /** Returns whether the manager's task queue is so long that new commands must be rejected. */
    boolean isFull() {
        return waiting.get() >= TASKS_MAX;
    }

    /** Discards all queued and future tasks, and runs {@code last} on the reactor as the final task. */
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

    /** Runs a task now, unless the queue is closed. Must be called on the reactor. */
    void runIfOpen(Runnable task) {
        if (!closed) {
            try {
                task.run();
            } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
                onFailure.accept(e);
            }
        }
    }

    /** Returns a dispatcher whose exceptions are handled like those of tasks. */
    Dispatcher guarded(Dispatcher server) {
        return new Dispatcher() {
            @Override
            public void dispatch(Connection connection, Message message) {
                try {
                    server.dispatch(connection, message);
                } catch (MalformedInput e) {
                    throw e; // The messenger closes the connection.
                } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
                    onFailure.accept(e);
                }
            }

            @Override
            public void denied(Connection connection, MessageType<?> type) {
                runIfOpen(() -> server.denied(connection, type));
            }

            @Override
            public void reset(Connection connection) {
                runIfOpen(() -> server.reset(connection));
            }
        };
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
