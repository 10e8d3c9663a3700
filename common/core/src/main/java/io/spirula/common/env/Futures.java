package io.spirula.common.env;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins futures, and terminates their chains without losing exceptions. {@link CompletionStage#whenComplete} stores an
 * exception of its callback in another future, so a bug in the last callback of a chain goes unnoticed. These methods
 * report it.
 */
public final class Futures {
    private static final Logger LOG = LoggerFactory.getLogger(Futures.class);

    private Futures() {}

    /**
     * Passes the result or the failure of a future to a callback, like {@code whenComplete}. Logs an exception of the
     * callback as an error.
     */
    public static <T> void whenDone(CompletionStage<T> future, BiConsumer<? super T, ? super Throwable> callback) {
        observe(future, callback, bug -> LOG.error("the callback of a future has failed", bug));
    }

    /**
     * Passes the result or the failure of a future to a callback, on the thread that completes the future. An exception
     * of the callback is rethrown on the reactor, so it stops a daemon or a simulation like any other broken invariant.
     */
    public static <T> void whenDone(
            CompletionStage<T> future, Executor reactor, BiConsumer<? super T, ? super Throwable> callback) {
        observe(future, callback, bug -> reactor.execute(() -> rethrow(bug)));
    }

    /** Returns a future that completes when all the given ones have, and that fails then if any of them has. */
    public static CompletableFuture<Void> all(Collection<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }

    /** Returns the exception that a future failed with first, without the wrappers that later stages add. */
    public static Throwable cause(Throwable error) {
        Throwable cause = error;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /**
     * Blocks until a future completes, and returns its result or throws its exception. The future must have a deadline,
     * and the caller must not be the thread that completes it.
     */
    public static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Completes {@code target} with the result or the failure of {@code source}. */
    public static <T> void forward(CompletionStage<? extends T> source, CompletableFuture<T> target) {
        whenDone(source, (value, error) -> {
            if (error == null) {
                target.complete(value);
            } else {
                target.completeExceptionally(error);
            }
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The last stage only repeats the outcome that the callback has seen.
    private static <T> void observe(
            CompletionStage<T> future, BiConsumer<? super T, ? super Throwable> callback, Consumer<Throwable> report) {
        future.whenComplete((value, error) -> {
            try {
                callback.accept(value, error);
            } catch (RuntimeException | Error bug) {
                report.accept(bug);
            }
        });
    }

    private static void rethrow(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        throw failure instanceof RuntimeException unchecked ? unchecked : new CompletionException(failure);
    }
}
