package io.spirula.tools.s3import;

import io.spirula.common.env.Reactor;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.stream.FutureFailures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The two sides of an import, and its options.
 *
 * @param reactor the only thread that may call the gateway's storage layer
 * @param threads run the blocking reads of the source
 */
record ImportContext(
        SourceServer source, GatewayStorageLayer gateway, Reactor reactor, Executor threads, S3Import.Options options) {
    /** Runs a call of the storage layer on its reactor, and waits for it. The store's requests have deadlines. */
    <T extends @Nullable Object> T await(Supplier<CompletableFuture<T>> call) {
        try {
            return CompletableFuture.allOf()
                    .thenComposeAsync(_ -> call.get(), reactor)
                    .join();
        } catch (CompletionException e) {
            throw FutureFailures.cause(e) instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Runs a blocking step on another thread. The future completes on the reactor. */
    <T> CompletableFuture<T> offReactor(Supplier<T> step) {
        return CompletableFuture.supplyAsync(step, threads).whenCompleteAsync((_, _) -> {}, reactor);
    }
}
