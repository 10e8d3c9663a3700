package io.spirula.rgw.daemon;

import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Waits, on the thread that starts and stops a gateway, for calls that run on a reactor. */
final class StoreCalls {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The time for the last writes. A process of its own ends sooner after a signal. */
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(12);

    private StoreCalls() {}

    /** Starts a call on a reactor. */
    static <T> CompletableFuture<T> on(NettyReactor reactor, Supplier<CompletableFuture<T>> call) {
        return CompletableFuture.allOf().thenComposeAsync(unused -> call.get(), reactor);
    }

    static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        return await(future, TIMEOUT);
    }

    static <T> T await(CompletableFuture<T> future, Duration timeout) throws InterruptedException {
        try {
            return future.get(timeout.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new StoreException("the store did not answer within " + timeout.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }
}
