package io.spirula.rgw.store.rados;

import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The services that all tables of one {@link RadosStore} share: the reactor, random numbers, the settings and the
 * resharder.
 */
record RadosStoreContext(Reactor reactor, RandomGenerator random, RadosStoreSettings settings, Resharder resharder) {
    /** Starts an asynchronous call on the reactor thread, which owns all state of the store. */
    <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> start) {
        if (reactor.isCurrent()) {
            return begin(start);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        reactor.execute(() -> Futures.forward(begin(start), result));
        return result;
    }

    private <T> CompletableFuture<T> begin(Supplier<CompletableFuture<T>> start) {
        if (resharder.isClosed()) {
            return CompletableFuture.failedFuture(new StoreException("the store is closed"));
        }
        return FutureFailures.attempt(start);
    }
}
