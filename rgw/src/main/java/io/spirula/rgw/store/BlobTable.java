package io.spirula.rgw.store;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.stream.DeferredFailure;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The table with the gateway's records about blobs: the reservations of their ids, what repairs need, and their
 * attributes if the driver keeps none. Its first commit creates it.
 */
public record BlobTable(GatewayStore store) {
    public static final String NAME = "blobs";

    private static final int PAGE = 1000;

    /** Returns the value of a cell, or an empty one if there is none. */
    public CompletableFuture<Bytes> find(Bytes row, CellAddress cell) {
        return repairing(() -> store.table(NAME).read(row, List.of(cell)))
                .thenApply(cells -> cells.getOrDefault(cell, Bytes.EMPTY))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, Bytes.EMPTY));
    }

    /**
     * Passes entries to a visitor, one after the other, until one is not wanted. Continues after a failure, and then
     * fails at the end.
     */
    public CompletableFuture<Void> each(
            ScanPosition start, Predicate<Table.Entry> isWanted, Function<Table.Entry, CompletableFuture<?>> visitor) {
        DeferredFailure failure = new DeferredFailure();
        return failure.after(AsyncLoop.follow(
                start,
                from -> repairing(() -> from.scan(store.table(NAME), PAGE))
                        .exceptionallyCompose(FutureFailures.orElse(
                                StoreException.TableOrBlobNotFound.class, new Table.Page(List.of(), false)))
                        .thenApply(page -> page.takeWhile(isWanted))
                        .thenCompose(page -> AsyncLoop.each(
                                        page.entries(), entry -> failure.run(() -> visitor.apply(entry)))
                                .thenApply(x -> Optional.ofNullable(from.after(page))))));
    }

    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return repairing(() -> store.table(NAME).commit(change))
                .exceptionallyCompose(FutureFailures.on(
                        StoreException.TableOrBlobNotFound.class,
                        () -> store.createTable(NAME)
                                .thenCompose(x -> store.table(NAME).commit(change))));
    }

    /** Replaces damaged shards with empty ones, because uploads need the table. A repair finds the blobs that leak. */
    private <T> CompletableFuture<T> repairing(Supplier<CompletableFuture<T>> access) {
        return access.get()
                .exceptionallyCompose(error -> store.repair()
                        .filter(driver -> Futures.cause(error) instanceof StoreException.Damaged)
                        .map(driver -> driver.beginRebuild(NAME, true, () -> {})
                                .thenCompose(ranges -> AsyncLoop.each(ranges, StoreRepair.RangeRebuild::finish))
                                .thenCompose(x -> access.get()))
                        .orElseGet(() -> failedFuture(error)));
    }
}
