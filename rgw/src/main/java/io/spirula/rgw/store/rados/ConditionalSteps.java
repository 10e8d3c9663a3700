package io.spirula.rgw.store.rados;

import io.spirula.rgw.stream.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Asynchronous steps, each of which returns whether the next one may be taken. */
final class ConditionalSteps {
    private ConditionalSteps() {}

    /** Takes steps one after the other until one returns false, and returns what the last one has returned. */
    @SafeVarargs
    static CompletableFuture<Boolean> take(Supplier<CompletableFuture<Boolean>>... steps) {
        List<Supplier<CompletableFuture<Boolean>>> all = new ArrayList<>();
        for (Supplier<CompletableFuture<Boolean>> step : steps) {
            all.add(step);
        }
        return Loop.all(all, Supplier::get);
    }

    static CompletableFuture<Boolean> done(boolean value) {
        return CompletableFuture.completedFuture(value);
    }
}
