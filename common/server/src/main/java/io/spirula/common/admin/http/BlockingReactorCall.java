package io.spirula.common.admin.http;

import io.spirula.common.env.Reactor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs a task on a daemon's reactor from another thread, and blocks until its result or a timeout. */
public final class BlockingReactorCall {
    private BlockingReactorCall() {}

    /**
     * Runs a task on the reactor and waits for its result. A task that has not begun at the deadline does not run.
     * Rethrows the exceptions of the task.
     *
     * @throws TimeoutException if the reactor is too busy, or if this thread is interrupted
     */
    public static <T> T get(Reactor reactor, Supplier<T> task, Duration timeout) throws TimeoutException {
        return await(reactor, done -> done.accept(task.get()), timeout);
    }

    /** Works like {@link #get}, for a task that passes its result later. */
    public static <T> T await(Reactor reactor, Consumer<Consumer<T>> task, Duration timeout) throws TimeoutException {
        CompletableFuture<T> result = new CompletableFuture<>();
        reactor.execute(() -> {
            if (result.isDone()) {
                return;
            }
            try {
                task.accept(result::complete);
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return resultOf(result, timeout);
    }

    /** Works like {@link #get}, for a task that returns a future. */
    public static <T> T join(Reactor reactor, Supplier<CompletableFuture<T>> task, Duration timeout)
            throws TimeoutException {
        return resultOf(CompletableFuture.completedFuture(task).thenComposeAsync(Supplier::get, reactor), timeout);
    }

    private static <T> T resultOf(CompletableFuture<T> result, Duration timeout) throws TimeoutException {
        try {
            return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TimeoutException("interrupted");
        } finally {
            result.cancel(false);
        }
    }
}
