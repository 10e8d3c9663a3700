package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.FutureFailures;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The table with the gateway's records about blobs: the reservations of their ids, and their attributes if the driver
 * keeps none. Its first commit creates it.
 */
public record BlobTable(GatewayStore store) {
    public static final String NAME = "blobs";

    /** Returns the value of a cell, or an empty one if there is none. */
    public CompletableFuture<Bytes> find(Bytes row, CellAddress cell) {
        return store.table(NAME)
                .read(row, List.of(cell))
                .thenApply(cells -> cells.getOrDefault(cell, Bytes.EMPTY))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, Bytes.EMPTY));
    }

    public CompletableFuture<Table.Page> scan(ScanPosition from, int max) {
        return from.scan(store.table(NAME), max)
                .exceptionallyCompose(FutureFailures.orElse(
                        StoreException.TableOrBlobNotFound.class, new Table.Page(List.of(), false)));
    }

    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return store.table(NAME)
                .commit(change)
                .exceptionallyCompose(FutureFailures.on(
                        StoreException.TableOrBlobNotFound.class,
                        () -> store.createTable(NAME)
                                .thenCompose(x -> store.table(NAME).commit(change))));
    }
}
