package io.spirula.rgw.stream;

import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.env.LastingFailures;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.FutureFailures;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs background tasks, and logs and counts their failures. The count is the performance counter
 * {@code rgw.background_failures}. Thread-safe.
 *
 * <p>A task's name is a verb phrase such as "collect garbage", which is logged as "cannot collect garbage". A task that
 * keeps failing for the same reason is logged once, and once more when it succeeds again.
 */
public final class BackgroundTasks {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundTasks.class);

    /**
     * The maximum number of failing tasks that are tracked. A limit is needed because many task names contain a bucket
     * name.
     */
    private static final int MAX_FAILING = 10_000;

    private static final int LINES_PER_TASK_AND_MINUTE = 5;

    private final LogRateLimiter limit;
    /** The reason that was last logged, for each task that has not succeeded since. */
    private final Map<String, String> failing = new LruMap<>(MAX_FAILING);

    private final LastingFailures<String> lasting;

    private long failures;

    public BackgroundTasks(Clock clock) {
        limit = new LogRateLimiter(clock, LINES_PER_TASK_AND_MINUTE);
        lasting = new LastingFailures<>(clock);
    }

    /** Starts a task that nothing waits for. */
    public void start(String task, Supplier<? extends CompletableFuture<?>> work) {
        start(task, work, () -> {});
    }

    /** Starts a task, and runs {@code afterwards} when it has succeeded or failed. */
    public void start(String task, Supplier<? extends CompletableFuture<?>> work, Runnable afterwards) {
        run(task, work).thenRun(afterwards).exceptionally(error -> {
            failed(task, error);
            return null;
        });
    }

    /** Starts one run of a task that the gateway repeats for ever. Only such tasks have {@link #lastingFailures}. */
    public void startRecurring(String task, Supplier<? extends CompletableFuture<?>> work, Runnable afterwards) {
        CompletableFuture<Void> run = FutureFailures.attempt(() -> work.get().thenRun(() -> lasting.succeeded(task)))
                .exceptionallyCompose(error -> {
                    lasting.failed(task, "cannot " + task + ": " + reason(error));
                    return CompletableFuture.failedFuture(error);
                });
        start(task, () -> run, afterwards);
    }

    /** Returns a line for each recurring task that keeps failing. */
    public List<String> lastingFailures() {
        return lasting.lines();
    }

    /** Runs a task whose failure must not fail its caller. The returned future succeeds when the task has ended. */
    public CompletableFuture<Void> run(String task, Supplier<? extends CompletableFuture<?>> work) {
        return FutureFailures.attempt(() -> work.get().thenRun(() -> succeeded(task)))
                .exceptionally(error -> {
                    failed(task, error);
                    return null;
                });
    }

    /** Records a failure. Logs a stack trace if the exception comes from a bug, such as a NullPointerException. */
    public void failed(String task, Throwable error) {
        Throwable cause = Futures.cause(error);
        boolean isBug = !isOwn(cause) && (cause instanceof RuntimeException || cause instanceof Error);
        failed(task, reason(cause), isBug ? cause : null);
    }

    /** Returns the message of one of Spirula's exceptions, or the class and the message of any other. */
    public static String reason(Throwable error) {
        Throwable cause = Futures.cause(error);
        String message = cause.getMessage();
        return isOwn(cause) && message != null ? message : cause.toString();
    }

    private static boolean isOwn(Throwable cause) {
        return cause.getClass().getName().startsWith("io.spirula.");
    }

    /** Records a failure that has no exception. */
    public void failed(String task, String reason) {
        failed(task, reason, null);
    }

    private synchronized void failed(String task, String reason, @Nullable Throwable bug) {
        failures++;
        if (!reason.equals(failing.get(task))) {
            Consumer<String> log = line -> {
                failing.put(task, reason);
                LOG.warn(line, bug);
            };
            limit.log(task, log, () -> "cannot " + task + ": " + reason);
        }
    }

    /** Records a success. Logs it if the task has failed before. */
    public synchronized void succeeded(String task) {
        if (failing.remove(task) != null) {
            limit.log(task, LOG::info, () -> "can " + task + " again");
        }
    }

    /** Returns the number of failures so far, whether they were logged or not. */
    public synchronized long failures() {
        return failures;
    }
}
