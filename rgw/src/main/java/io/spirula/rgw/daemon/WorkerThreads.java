package io.spirula.rgw.daemon;

import io.spirula.rgw.stream.WorkerPool;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs a gateway's computations on up to one thread for each processor. Idle threads end. */
final class WorkerThreads implements WorkerPool, AutoCloseable {
    /** The maximum number of queued tasks. When the queue is full, the calling thread runs the task itself. */
    private static final int QUEUE = 256;

    private final Executor reactor;
    private final ThreadPoolExecutor threads;

    WorkerThreads(Executor reactor) {
        this.reactor = reactor;
        int number = Runtime.getRuntime().availableProcessors();
        threads = new ThreadPoolExecutor(
                number,
                number,
                10,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(QUEUE),
                Thread.ofPlatform().name("rgw-worker").daemon().factory(),
                (task, unused) -> task.run());
        threads.allowCoreThreadTimeOut(true);
    }

    private WorkerThreads(Executor reactor, ThreadPoolExecutor threads) {
        this.reactor = reactor;
        this.threads = threads;
    }

    /** Returns a view of the same threads whose futures complete on another reactor. */
    WorkerThreads on(Executor other) {
        return new WorkerThreads(other, threads);
    }

    @Override
    public CompletableFuture<Void> run(Runnable task) {
        return CompletableFuture.runAsync(task, threads).whenCompleteAsync((unused, ignored) -> {}, reactor);
    }

    /** Computes a value on any thread. The future completes on the reactor. */
    <T> CompletableFuture<T> supply(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, threads).whenCompleteAsync((unused, ignored) -> {}, reactor);
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
