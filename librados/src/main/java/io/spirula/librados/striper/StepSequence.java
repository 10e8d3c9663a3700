package io.spirula.librados.striper;

import io.spirula.common.env.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs asynchronous steps one after another on an executor, so that their state needs no lock, and a publisher or
 * subscriber that blocks does not stop the client's reactor. Any thread may add steps.
 */
final class StepSequence {
    private final AtomicReference<CompletableFuture<Void>> last = new AtomicReference<>(StripedParts.nothing());
    private final Executor executor;
    private final Consumer<Throwable> failed;

    /** Creates a sequence that passes the failure of a step to {@code failed} before it runs the next one. */
    StepSequence(Executor executor, Consumer<Throwable> failed) {
        this.executor = executor;
        this.failed = failed;
    }

    void add(Supplier<CompletableFuture<Void>> step) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<Void> handled = last.getAndSet(ended)
                .thenComposeAsync(v -> step.get(), executor)
                .exceptionallyComposeAsync(
                        error -> {
                            failed.accept(Futures.cause(error));
                            return StripedParts.nothing();
                        },
                        executor);
        Futures.forward(StripedParts.settled(handled), ended);
    }

    /** Returns a future that runs {@code action} on the executor after {@code call} has succeeded. */
    <T> CompletableFuture<Void> after(CompletableFuture<T> call, Consumer<T> action) {
        return call.thenAcceptAsync(action, executor);
    }
}
