package io.spirula.rgw.sync;

import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Repeats background tasks, and keeps the reason why each one has failed for {@code radosgw-admin sync status}. */
final class SyncTaskRunner {
    /** The delay before a task runs again after it has failed or found nothing to do. */
    static final Duration PAUSE = Duration.ofSeconds(2);

    private final Reactor reactor;
    private final BackgroundTasks background;
    private final SortedMap<String, String> problems = new TreeMap<>();
    private volatile boolean closed;

    SyncTaskRunner(Reactor reactor, BackgroundTasks background) {
        this.background = background;
        this.reactor = reactor;
    }

    /**
     * Runs a background replication task repeatedly, first after {@code delay}, until {@code close} is called.
     *
     * @param name a verb phrase for the task, which a failure is reported with as "cannot NAME"
     * @param task returns the pause before its next run
     */
    void repeat(String name, Duration delay, Supplier<CompletableFuture<Duration>> task) {
        if (closed) {
            return; // The reactor may have stopped, too.
        }
        reactor.schedule(delay, () -> {
            if (!closed) {
                CompletableFuture<Duration> run = FutureFailures.attempt(task);
                watch(name, run, () -> repeat(name, run.isCompletedExceptionally() ? PAUSE : run.join(), task));
            }
        });
    }

    /**
     * Waits for one run of a background task, records its success or failure for the sync status, and then runs
     * {@code afterwards}.
     */
    void watch(String name, CompletableFuture<?> run, Runnable afterwards) {
        Futures.whenDone(run, (x, error) -> {
            if (error == null) {
                report(name, "");
            } else if (!closed) {
                problems.put(name, SyncException.reason(error));
                background.failed(name, error);
            }
            afterwards.run();
        });
    }

    /** Records the state of a task for the sync status: the reason for its failure, or an empty string for success. */
    void report(String name, String problem) {
        if (problem.isEmpty()) {
            problems.remove(name);
            background.succeeded(name);
        } else if (!closed) {
            problems.put(name, problem);
            background.failed(name, problem);
        }
    }

    SortedMap<String, String> problems() {
        return problems;
    }

    void close() {
        closed = true;
    }
}
