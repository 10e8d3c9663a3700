package io.spirula.rgw.store.copy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.RadosException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The pools that hold a copy and its key.
 *
 * @param timeout the deadline of each operation
 * @param dataPools returns the existing pools that may hold a copy, with their numbers of PGs
 * @param usualPool the pool of the placement targets that name none
 * @param keyPools the pools for spare keys, which must not be data pools
 */
public record CopyPools(
        AsyncRados rados,
        Duration timeout,
        Supplier<Map<String, Integer>> dataPools,
        String usualPool,
        List<String> keyPools) {
    /** The RADOS namespace of all objects of the copy. */
    public static final String NAMESPACE = "metadata-copy";

    private static final Bytes SPARE_KEY = Bytes.of("key");
    private static final int LISTED_OBJECTS = 1000;

    CompletableFuture<AsyncIoCtx> open(String pool) {
        return rados.ioCtx(pool)
                .thenApply(io -> io.withNamespace(NAMESPACE)
                        .withTimeout(timeout)
                        .withFullTry()
                        .async());
    }

    /** Returns the result of a call, or nothing if its pool or its object does not exist. */
    <T> CompletableFuture<Optional<T>> find(String pool, Function<AsyncIoCtx, CompletableFuture<T>> call) {
        return open(pool)
                .thenCompose(call)
                .thenApply(Optional::ofNullable)
                .exceptionallyCompose(FutureFailures.orElse(RadosException.NotFound.class, Optional.empty()));
    }

    CompletableFuture<Optional<Bytes>> read(String pool, Bytes object) {
        return find(pool, io -> io.read(object, 0, 0));
    }

    CompletableFuture<Boolean> has(String pool, Bytes object) {
        return find(pool, io -> io.stat(object)).thenApply(Optional::isPresent);
    }

    CompletableFuture<?> remove(String pool, Bytes object) {
        return find(pool, io -> io.remove(object));
    }

    /** Returns the data pools that have an object. A pool that this client may not read belongs to another gateway. */
    CompletableFuture<List<String>> search(Bytes object) {
        List<String> found = new ArrayList<>();
        return AsyncLoop.each(
                        dataPools.get().keySet(),
                        pool -> has(pool, object)
                                .thenApply(exists -> exists && found.add(pool))
                                .exceptionallyCompose(
                                        FutureFailures.orElse(RadosException.PermissionDenied.class, false)))
                .thenApply(x -> found);
    }

    /** Lists the namespace with a bounded number of calls, which suffices for a pool that has few other objects. */
    CompletableFuture<List<Bytes>> listSome(String pool) {
        record Position(ObjectCursor cursor, int callsLeft) {}
        List<Bytes> names = new ArrayList<>();
        Position start = new Position(ObjectCursor.START, 2 * dataPools.get().getOrDefault(pool, 1));
        return find(
                        pool,
                        io -> AsyncLoop.follow(
                                start,
                                at -> io.list(at.cursor, LISTED_OBJECTS).thenApply(page -> {
                                    page.objects().forEach(object -> names.add(object.name()));
                                    return page.next().isEnd() || at.callsLeft == 0
                                            ? Optional.empty()
                                            : Optional.of(new Position(page.next(), at.callsLeft - 1));
                                })))
                .thenApply(x -> names)
                .exceptionallyCompose(FutureFailures.orElse(RadosException.PermissionDenied.class, names));
    }

    CompletableFuture<Optional<Bytes>> spareKey(String pool) {
        return read(pool, SPARE_KEY);
    }

    CompletableFuture<Void> keepSpareKeys(Bytes key) {
        return AsyncLoop.each(
                keyPools,
                pool -> spareKey(pool)
                        .thenCompose(stored -> stored.equals(Optional.of(key))
                                ? CompletableFuture.allOf()
                                : open(pool).thenCompose(io -> io.writeFull(SPARE_KEY, key))));
    }
}
