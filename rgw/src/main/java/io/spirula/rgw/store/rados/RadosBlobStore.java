package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.ObjectOperation;
import io.spirula.librados.RawOperations;
import io.spirula.librados.WriteOperation;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreNameValidator;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.stream.BufferRetention;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Blobs in one pool. The piece with the number N of a blob ID is the object {@code ID.N}.
 *
 * @param fence runs after each write of a piece, and fails if that write must not count
 */
record RadosBlobStore(
        RadosStoreContext context,
        Supplier<CompletableFuture<AsyncIoCtx>> pool,
        Supplier<CompletableFuture<Void>> fence)
        implements BlobPool {
    private static final int PARALLEL_REMOVALS = 16;
    private static final int LISTED_OBJECTS = 1000;
    private static final String FIRST_PIECE = ".0";

    private static Bytes object(String id, long index) {
        return Bytes.of(StoreNameValidator.check(id) + "." + index);
    }

    @Override
    public CompletableFuture<Void> write(String id, long index, Bytes data) {
        return write(id, index, data, Map.of());
    }

    @Override
    public CompletableFuture<Void> write(String id, long index, Bytes data, Map<String, Bytes> attributes) {
        Bytes object = object(id, index);
        WriteOperation operation = new WriteOperation().writeFull(data);
        attributes.forEach(operation::setXattr);
        // The write may have to be sent again.
        return BufferRetention.during(
                data, () -> context.call(() -> operate(object, operation).thenCompose(x -> fence.get())));
    }

    @Override
    public CompletableFuture<Map<String, Bytes>> attributes(String id, long index) {
        Bytes object = object(id, index);
        Map<String, Bytes> attributes = new TreeMap<>();
        return context.call(() -> pool.get()
                .thenCompose(io -> io.xattrs(object))
                .thenAccept(found -> found.forEach((name, value) -> attributes.put(name.utf8(), value.compact())))
                .exceptionallyCompose(RadosBlobStore::doneIfGone)
                .thenApply(x -> attributes));
    }

    @Override
    public CompletableFuture<Boolean> change(String id, @Nullable Bytes data, AttributeChange change) {
        WriteOperation operation = expecting(change.expected());
        if (data != null) {
            operation.writeFull(data);
        }
        change.removed().forEach(operation::removeXattr);
        new TreeMap<>(change.values()).forEach(operation::setXattr);
        return context.call(() -> tryOperate(id, operation, Errno.ECANCELED)
                .exceptionallyCompose(error -> doneIfGone(error).thenApply(x -> false)));
    }

    @Override
    public CompletableFuture<Boolean> create(String id, Bytes data, Map<String, Bytes> attributes) {
        WriteOperation operation = new WriteOperation().create(true).writeFull(data);
        attributes.forEach(operation::setXattr);
        return context.call(() -> tryOperate(id, operation, Errno.EEXIST)
                .thenCompose(isNew -> fence.get().thenApply(x -> isNew)));
    }

    @Override
    public CompletableFuture<Boolean> removeFirst(String id, Map<String, Bytes> expected) {
        return context.call(() -> tryOperate(id, expecting(expected).remove(), Errno.ECANCELED)
                .exceptionallyCompose(error -> doneIfGone(error).thenApply(x -> true)));
    }

    private static WriteOperation expecting(Map<String, Bytes> attributes) {
        WriteOperation operation = new WriteOperation().assertExists();
        new TreeMap<>(attributes)
                .forEach((name, value) -> operation.compareXattr(name, ObjectOperation.Comparison.EQUAL, value));
        return operation;
    }

    /** Writes to a blob's first piece. Returns false if that fails with the errno {@code refusal}. */
    private CompletableFuture<Boolean> tryOperate(String id, WriteOperation operation, int refusal) {
        return pool.get()
                .thenCompose(io -> RawOperations.operate(io, object(id, 0), operation, OsdOp.FLAG_FULL_TRY))
                .handle((result, error) -> RadosErrors.succeeded(error, refusal));
    }

    @Override
    public CompletableFuture<StoreRepair.BlobPage> list(String prefix, Bytes cursor) {
        ObjectCursor from = cursor.isEmpty() ? ObjectCursor.START : RawOperations.decodeCursor(cursor);
        return context.call(() -> pool.get()
                .thenCompose(io -> io.list(from, LISTED_OBJECTS))
                .thenApply(page -> new StoreRepair.BlobPage(
                        page.objects().stream()
                                .map(object -> object.name().utf8())
                                .filter(name -> name.startsWith(prefix) && name.endsWith(FIRST_PIECE))
                                .map(name -> name.substring(0, name.length() - FIRST_PIECE.length()))
                                .filter(StoreNameValidator::isValid)
                                .toList(),
                        page.objects().size(),
                        page.next().isEnd() ? null : RawOperations.encodeCursor(page.next())))
                .exceptionallyCompose(
                        error -> doneIfGone(error).thenApply(x -> new StoreRepair.BlobPage(List.of(), 0, null))));
    }

    /** Writes to a RADOS object with FULL_TRY, so that the write fails instead of blocking if the pool is full. */
    private CompletableFuture<Void> operate(Bytes object, WriteOperation operation) {
        return pool.get()
                .thenCompose(io -> RawOperations.operate(io, object, operation, OsdOp.FLAG_FULL_TRY))
                .handle(RadosErrors::translate)
                .thenAccept(unused -> {});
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
    public CompletableFuture<Void> remove(String id, long first, long end) {
        StoreNameValidator.check(id);
        Function<Long, CompletableFuture<?>> remove = index -> operate(object(id, index), new WriteOperation().remove())
                .exceptionallyCompose(RadosBlobStore::doneIfGone);
        return context.call(
                () -> AsyncLoop.inBatches(LongStream.range(first, end).iterator(), PARALLEL_REMOVALS, remove));
    }

    /**
     * Treats a missing object or pool as a successful removal, so that a deleted pool does not stop garbage collection.
     */
    private static CompletableFuture<Void> doneIfGone(Throwable error) {
        StoreException failure = RadosErrors.of(error);
        return failure instanceof StoreException.TableOrBlobNotFound || failure instanceof StoreException.MissingPool
                ? CompletableFuture.allOf()
                : CompletableFuture.failedFuture(failure);
    }
}
