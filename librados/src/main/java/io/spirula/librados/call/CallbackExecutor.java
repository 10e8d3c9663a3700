package io.spirula.librados.call;

import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes the client's callbacks to an application's executor, so that each runs exactly once, whatever that executor
 * does. A task that it rejects, or has not begun within the client's operation timeout, runs elsewhere.
 */
public final class CallbackExecutor implements Executor {
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

    /** The time that the executor has for its last tasks after the client's own reactor has stopped. */
    private static final Duration LAST_PATIENCE = Duration.ofSeconds(10);

    private static final ThreadLocal<Boolean> IS_IN_CALLBACK = new ThreadLocal<>();

    private final Executor application;
    private final Reactor reactor;
    private final Duration patience;

    /** Calls the application's executor, which may block or run a task itself. */
    private final Executor relay;

    private final Executor fallback;
    private final Set<Task> waiting = new LinkedHashSet<>();
    private volatile @Nullable Thread relayThread;
    private boolean isSweepScheduled;

    /** @param hasThreads false for a simulated client, which must not start threads */
    public CallbackExecutor(Executor application, Reactor reactor, Duration patience, boolean hasThreads) {
        this.application = application;
        this.reactor = reactor;
        this.patience = patience;
        relay = hasThreads
                ? new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), this::newRelayThread)
                : Runnable::run;
        fallback = hasThreads ? CallbackExecutor::runOnNewThread : Runnable::run;
    }

    private Thread newRelayThread(Runnable work) {
        Thread thread = Thread.ofPlatform().daemon().name("rados-relay").unstarted(work);
        relayThread = thread;
        return thread;
    }

    public static void runOnNewThread(Runnable task) {
        Thread.ofVirtual().name("rados-callback").start(task);
    }

    /** Returns whether the calling thread runs a callback, so that it may be the one for which others wait. */
    public static boolean isInCallback() {
        return IS_IN_CALLBACK.get() != null;
    }

    /** Returns whether all further callbacks wait for the calling thread. */
    public boolean isCurrent() {
        return Thread.currentThread().equals(relayThread);
    }

    @Override
    public void execute(Runnable callback) {
        Task task = new Task(callback);
        add(task);
        relay.execute(() -> {
            try {
                application.execute(task);
            } catch (RuntimeException | Error rejection) {
                fallback.execute(task);
            }
        });
    }

    private synchronized void add(Task task) {
        waiting.add(task);
        sweepLater();
    }

    private synchronized boolean claim(Task task) {
        return waiting.remove(task);
    }

    private synchronized void sweepLater() {
        if (!isSweepScheduled && !waiting.isEmpty()) {
            try {
                reactor.execute(() -> reactor.schedule(SWEEP_INTERVAL, this::sweep));
                isSweepScheduled = true;
            } catch (RejectedExecutionException stopped) {
                reactorStops();
            }
        }
    }

    private void sweep() {
        overdue(patience).forEach(fallback::execute);
        sweepLater();
    }

    private synchronized List<Task> overdue(Duration age) {
        isSweepScheduled = false;
        long now = reactor.clock().nanoTime();
        return waiting.stream()
                .takeWhile(task -> now - task.addedNanos >= age.toNanos())
                .toList();
    }

    /** Arranges for a last sweep that needs no reactor. */
    public void reactorStops() {
        CompletableFuture.delayedExecutor(LAST_PATIENCE.toSeconds(), TimeUnit.SECONDS, Runnable::run)
                .execute(() -> overdue(Duration.ZERO).forEach(CallbackExecutor::runOnNewThread));
    }

    private final class Task implements Runnable {
        private final long addedNanos = reactor.clock().nanoTime();
        private final Runnable callback;

        Task(Runnable callback) {
            this.callback = callback;
        }

        @Override
        public void run() {
            if (claim(this)) {
                IS_IN_CALLBACK.set(true);
                try {
                    callback.run();
                } finally {
                    IS_IN_CALLBACK.remove();
                }
            }
        }
    }
}
