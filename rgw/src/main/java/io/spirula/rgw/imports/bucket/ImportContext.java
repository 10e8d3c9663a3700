package io.spirula.rgw.imports.bucket;

import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.env.Reactor;
import io.spirula.rgw.message.BufferedBody;
import io.spirula.rgw.storage.EncryptionKeys;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.store.StoreException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The two sides of an import, and its options.
 *
 * @param documentMemory returns the memory for one configuration of a bucket
 * @param reactor the only thread that may call the gateway's storage layer
 * @param threads run the blocking reads of the source
 */
record ImportContext(
        SourceServer source,
        GatewayMetadata metadata,
        ObjectStorage storage,
        EncryptionKeys keys,
        IdGenerator ids,
        Supplier<BufferedBody> documentMemory,
        Reactor reactor,
        Executor threads,
        S3Import.Options options) {
    /** A call may consist of thousands of requests to the store, each of which has a shorter deadline. */
    private static final Duration CALL_TIMEOUT = Duration.ofHours(1);

    /** After this time, the garbage collector removes the data of an unfinished upload. */
    private static final Duration TRANSFER_TIMEOUT = Duration.ofDays(1);

    /** Runs a call of the storage layer on its reactor, and waits for it. */
    <T extends @Nullable Object> T await(Supplier<CompletableFuture<T>> call) {
        return await(call, CALL_TIMEOUT);
    }

    private <T extends @Nullable Object> T await(Supplier<CompletableFuture<T>> call, Duration timeout) {
        try {
            return BlockingReactorCall.join(reactor, call, timeout);
        } catch (TimeoutException e) {
            throw new StoreException("the store has not answered within " + timeout.toHours() + " h", e);
        }
    }

    /** Works like {@link #await(Supplier)}, for a call that reads an object or a part from the source. */
    <T> T awaitTransfer(Supplier<CompletableFuture<T>> call) {
        return await(call, TRANSFER_TIMEOUT);
    }

    /** Runs a blocking step on another thread. The future completes on the reactor. */
    <T> CompletableFuture<T> offReactor(Supplier<T> step) {
        return CompletableFuture.supplyAsync(step, threads).whenCompleteAsync((x, y) -> {}, reactor);
    }
}
