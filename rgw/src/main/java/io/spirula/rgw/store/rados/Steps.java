package io.spirula.rgw.store.rados;

import io.spirula.rgw.stream.Loop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Asynchronous steps, each of which returns whether the next one may be taken. */
final class Steps {
    private Steps() {}

    /** Takes steps one after the other until one returns false, and returns what the last one has returned. */
    @SafeVarargs
    static CompletableFuture<Boolean> take(Supplier<CompletableFuture<Boolean>>... steps) {
        return Loop.untilResult(step ->
                steps[step].get().thenApply(done -> done && step + 1 < steps.length ? null : done));
    }

    static CompletableFuture<Boolean> done(boolean value) {
        return CompletableFuture.completedFuture(value);
    }
}
