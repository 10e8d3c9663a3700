package io.spirula.rgw.sync;

import io.spirula.common.env.Reactor;
import io.spirula.rgw.stream.Failures;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats background tasks, and keeps the reason why each one has failed. A failure is logged when it is new. */
final class Tasks {
    private static final Logger LOG = LoggerFactory.getLogger(Tasks.class);

    /** The pause of a task that has failed or has nothing to do. */
    static final Duration PAUSE = Duration.ofSeconds(2);

    private final Reactor reactor;
    private final SortedMap<String, String> problems = new TreeMap<>();
    private volatile boolean closed;

    Tasks(Reactor reactor) {
        this.reactor = reactor;
    }

    /**
     * Runs a task until these tasks are closed.
     *
     * @param name the words that follow "cannot" if it fails
     * @param task returns the pause before its next run
     */
    void repeat(String name, Duration delay, Supplier<CompletableFuture<Duration>> task) {
        reactor.schedule(delay, () -> {
            if (!closed) {
                Failures.attempt(task).whenComplete((pause, error) -> {
                    report(name, error == null ? "" : SyncException.reason(error));
                    repeat(name, error == null ? pause : PAUSE, task);
                });
            }
        });
    }

    /** Notes the result of some work: the reason for its failure, or an empty text. */
    void report(String name, String problem) {
        String before = problem.isEmpty() ? problems.remove(name) : problems.put(name, problem);
        if (closed) {
            return;
        }
        if (!problem.isEmpty() && !problem.equals(before)) {
            LOG.warn("cannot {}: {}", name, problem);
        } else if (problem.isEmpty() && before != null) {
            LOG.info("can {} again", name);
        }
    }

    SortedMap<String, String> problems() {
        return problems;
    }

    void close() {
        closed = true;
    }
}
