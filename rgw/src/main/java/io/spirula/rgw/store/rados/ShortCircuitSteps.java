package io.spirula.rgw.store.rados;

import io.spirula.common.stream.AsyncLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs a chain of asynchronous steps that stops when a step returns false. */
final class ShortCircuitSteps {
    private ShortCircuitSteps() {}

    /** Runs steps in order until one returns false. Returns true if all of them have returned true. */
    @SafeVarargs
    static CompletableFuture<Boolean> run(Supplier<CompletableFuture<Boolean>>... steps) {
        List<Supplier<CompletableFuture<Boolean>>> all = new ArrayList<>();
        for (Supplier<CompletableFuture<Boolean>> step : steps) {
            all.add(step);
        }
        return AsyncLoop.all(all, Supplier::get);
    }

    static CompletableFuture<Boolean> done(boolean value) {
        return CompletableFuture.completedFuture(value);
    }
}
