package io.spirula.common.stream;

import io.spirula.common.env.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Helpers for handling the exceptions of {@link CompletableFuture}s. */
public final class FutureFailures {
    private FutureFailures() {}

    /** Returns the class and the message of the {@link Futures#cause}, for a line of the log. */
    public static String text(Throwable error) {
        return Futures.cause(error).toString();
    }

    /** Starts an asynchronous step. Whatever the step throws fails the returned future, as in {@code thenCompose}. */
    public static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> step) {
        try {
            return step.get();
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Returns a handler for {@code exceptionallyCompose} that recovers from one type of exception with {@code next}.
     */
    public static <T> Function<Throwable, CompletableFuture<T>> on(
            Class<? extends Throwable> kind, Supplier<CompletableFuture<T>> next) {
        return error -> kind.isInstance(Futures.cause(error)) ? next.get() : CompletableFuture.failedFuture(error);
    }

    /** Returns a handler like {@link #on} that yields a value in place of one type of exception. */
    public static <T> Function<Throwable, CompletableFuture<T>> orElse(Class<? extends Throwable> kind, T value) {
        return on(kind, () -> CompletableFuture.completedFuture(value));
    }

    /** Returns a handler like {@link #on} that treats one type of exception as a success. */
    public static Function<Throwable, CompletableFuture<Void>> ignoring(Class<? extends Throwable> kind) {
        return on(kind, CompletableFuture::allOf);
    }

    /** Completes a future: exceptionally if {@code error} is set, and otherwise with {@code value}. */
    public static <T> void settle(CompletableFuture<T> future, @Nullable T value, @Nullable Throwable error) {
        if (error == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(error);
        }
    }
}
