package io.spirula.rgw.store.file;

import io.spirula.rgw.store.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A bounded thread pool for blocking disk I/O. Idle threads exit. */
final class DiskIoThreadPool {
    /** The number of tasks that may wait for a thread. */
    private static final int QUEUE = 1024;

    private final DiskIoTimeouts answers;
    private final ThreadPoolExecutor threads;

    DiskIoThreadPool(String name, int number, DiskIoTimeouts answers) {
        this.answers = answers;
        ThreadFactory factory = Thread.ofPlatform().name(name).daemon().factory();
        threads =
                new ThreadPoolExecutor(number, number, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(QUEUE), factory);
        threads.allowCoreThreadTimeOut(true);
    }

    private DiskIoThreadPool(ThreadPoolExecutor threads, DiskIoTimeouts answers) {
        this.threads = threads;
        this.answers = answers;
    }

    /** Returns a view of the same threads that answers on another reactor. */
    DiskIoThreadPool on(DiskIoTimeouts other) {
        return new DiskIoThreadPool(threads, other);
    }

    /** Runs {@code work} on one of the threads, and completes the returned future on the reactor. */
    <T> CompletableFuture<T> run(Supplier<T> work) {
        CompletableFuture<T> answer = answers.begin();
        try {
            threads.execute(() -> {
                if (answer.isDone()) {
                    return; // Its deadline has passed while it was queued.
                }
                try {
                    T result = work.get();
                    answers.reactor().execute(() -> answer.complete(result));
                } catch (RuntimeException | OutOfMemoryError e) {
                    answers.reactor().execute(() -> answer.completeExceptionally(failure(e)));
                }
            });
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(
                    new StoreException(threads.isShutdown() ? "the store is closed" : "the disk I/O queue is full", e));
        }
        return answer;
    }

    static StoreException failure(Throwable error) {
        return error instanceof StoreException known
                ? known
                : new StoreException("unexpected failure: " + error, error);
    }

    /** Refuses new work, and waits up to {@code seconds} for the work that is queued or running. */
    void close(int seconds) {
        threads.shutdown();
        try {
            threads.awaitTermination(seconds, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
