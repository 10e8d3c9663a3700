package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import java.util.concurrent.CompletableFuture;

/** A view of a table for periodic tasks, whose {@link #scan} is {@link Table#scanSparse}. */
public record SparseScanTable(Table table) implements ForwardingTable {
    /**
     * Returns this view of a table, or in a full pool the table itself, whose summary may lack the latest deletions.
     */
    public static Table unlessFull(GatewayStore store, String name) {
        try {
            store.requireSpace(name, "STANDARD");
            return new SparseScanTable(store.table(name));
        } catch (StoreException.Full e) {
            return store.table(name);
        }
    }

    @Override
    public CompletableFuture<Table.Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max) {
        return table.scanSparse(new ScanPosition(section, fromRow, fromColumn), max)
                .thenApply(Summarized::value);
    }

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return table.commit(change);
    }
}
