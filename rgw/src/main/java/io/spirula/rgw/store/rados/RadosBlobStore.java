package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.message.op.OsdOp;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.RadosInternals;
import io.spirula.librados.WriteOperation;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreNameValidator;
import io.spirula.rgw.stream.AsyncLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** Blobs in one pool. The piece with the number N of a blob ID is the object {@code ID.N}. */
record RadosBlobStore(RadosStoreContext context, Supplier<CompletableFuture<AsyncIoCtx>> pool) implements BlobStore {
    private static final int PARALLEL_REMOVALS = 16;

    /** The pool of a storage class does not exist. */
    static final class MissingPool extends StoreException {
        MissingPool(String name) {
            super("the pool '" + name + "' does not exist");
        }
    }

    private static Bytes object(String id, long index) {
        return Bytes.of(StoreNameValidator.check(id) + "." + index);
    }

    @Override
    public CompletableFuture<Void> write(String id, long index, Bytes data) {
        Bytes object = object(id, index);
        PooledBuffer.keep(data); // The data may come from a read, and the write may have to be sent again.
        return context.call(() -> operate(object, new WriteOperation().writeFull(data)));
    }

    /** Writes to a RADOS object with FULL_TRY, so that the write fails instead of blocking if the pool is full. */
    private CompletableFuture<Void> operate(Bytes object, WriteOperation operation) {
        return pool.get()
                .thenCompose(io -> RadosInternals.operate(io, object, operation, OsdOp.FLAG_FULL_TRY))
                .handle((result, error) -> {
                    if (error != null) {
                        throw RadosErrors.of(error);
                    }
                    return null;
                });
    }

    @Override
    public CompletableFuture<Bytes> read(String id, long index, int offset, int length) {
        if (offset < 0 || length <= 0 || offset + length > PIECE_BYTES) {
            throw new IllegalArgumentException("no range within a piece: " + offset + " and " + length + " bytes");
        }
        Bytes object = object(id, index);
        return context.call(() ->
                pool.get().thenCompose(io -> io.read(object, offset, length)).handle(RadosErrors::translate));
    }

    @Override
    public CompletableFuture<Void> remove(String id, long pieces) {
        StoreNameValidator.check(id);
        Function<Long, CompletableFuture<?>> remove = index -> operate(object(id, index), new WriteOperation().remove())
                .exceptionallyCompose(RadosBlobStore::doneIfGone);
        return context.call(
                () -> AsyncLoop.inBatches(LongStream.range(0, pieces).iterator(), PARALLEL_REMOVALS, remove));
    }

    /**
     * Treats a missing object or pool as a successful removal, so that a deleted pool does not stop garbage collection.
     */
    private static CompletableFuture<Void> doneIfGone(Throwable error) {
        StoreException failure = RadosErrors.of(error);
        return failure instanceof StoreException.TableOrBlobNotFound || failure instanceof MissingPool
                ? CompletableFuture.allOf()
                : CompletableFuture.failedFuture(failure);
    }
}
