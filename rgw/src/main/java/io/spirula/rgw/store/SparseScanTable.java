package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import java.util.concurrent.CompletableFuture;

/** A view of a table for periodic tasks, whose {@link #scan} is {@link Table#scanSparse}. */
public record SparseScanTable(Table table) implements ForwardingTable {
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
