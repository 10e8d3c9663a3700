package io.spirula.rgw.stream;

import io.spirula.common.env.Futures;
import io.spirula.common.stream.FutureFailures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The first failure in a series of tasks, which is reported at the end so that it does not stop the others. */
public final class DeferredFailure {
    private final CompletableFuture<Void> result = new CompletableFuture<>();

    /** Runs a task of the series. The returned future never fails. */
    public CompletableFuture<?> run(Supplier<? extends CompletableFuture<?>> task) {
        return FutureFailures.attempt(() -> task.get().thenApply(x -> true))
                .exceptionally(error -> result.completeExceptionally(Futures.cause(error)));
    }

    /** Returns a future that follows the series, and then fails if one of its tasks has. */
    public CompletableFuture<Void> after(CompletableFuture<?> series) {
        return series.thenCompose(x -> {
            result.complete(null);
            return result;
        });
    }
}
