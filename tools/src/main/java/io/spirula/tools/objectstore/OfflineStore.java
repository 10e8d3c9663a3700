package io.spirula.tools.objectstore;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.rocks.RocksStore;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The store of a stopped OSD, opened by a command. Every method waits until its operation is complete. */
final class OfflineStore implements AutoCloseable {
    private static final long DEADLINE_MINUTES = 10;

    private final NettyReactor reactor;
    private final CompletableFuture<Void> broken = new CompletableFuture<>();
    private final ObjectStore store;

    /** Opens a store. Throws StoreException if it cannot be opened. */
    OfflineStore(Path directory) {
        reactor = NettyReactor.start("objectstore", broken::completeExceptionally);
        try {
            store = onReactor(
                    () -> RocksStore.open(directory, StoreOptions.DEFAULT, reactor, broken::completeExceptionally));
        } catch (RuntimeException e) {
            reactor.close();
            throw e;
        }
    }

    private <T> T onReactor(Supplier<T> task) {
        return await(CompletableFuture.supplyAsync(task, reactor));
    }

    /** Waits for a result. Throws the exception of the task, or the failure of the store in the meantime. */
    private <T> T await(CompletableFuture<T> result) {
        broken.whenComplete((nothing, why) -> result.completeExceptionally(why));
        try {
            return result.orTimeout(DEADLINE_MINUTES, TimeUnit.MINUTES).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    <T> T ask(Function<ObjectStore, T> question) {
        return onReactor(() -> question.apply(store));
    }

    Bytes read(CollectionId collection, ObjectId object) {
        CompletableFuture<Bytes> result = new CompletableFuture<>();
        reactor.execute(() -> store.read(collection, object, 0, 0, new ObjectStore.ReadDone() {
            @Override
            public void done(Bytes data) {
                result.complete(data);
            }

            @Override
            public void failed(StoreException why) {
                result.completeExceptionally(why);
            }
        }));
        return await(result);
    }

    /** Submits a transaction and waits until it is durable. */
    void submit(Transaction transaction) {
        CompletableFuture<Boolean> durable = new CompletableFuture<>();
        await(CompletableFuture.runAsync(() -> store.submit(transaction, () -> durable.complete(true)), reactor));
        await(durable);
    }

    @Override
    public void close() {
        await(CompletableFuture.runAsync(store::close, reactor));
        reactor.close();
    }
}
