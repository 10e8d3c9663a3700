package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A table that reads from another table and passes each commit to a function, for example to forward metadata writes to
 * the master zone.
 */
public record WriteForwardingTable(Table table, Function<RowCompareAndSet, CompletableFuture<Boolean>> committer)
        implements Table {
    @Override
    public CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells) {
        return table.read(row, cells);
    }

    @Override
    public CompletableFuture<Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max) {
        return table.scan(section, fromRow, fromColumn, max);
    }

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return committer.apply(change);
    }

    @Override
    public CompletableFuture<Boolean> seal(TableSection section) {
        return table.seal(section);
    }

    @Override
    public CompletableFuture<Map<String, Long>> counters() {
        return table.counters();
    }
}
