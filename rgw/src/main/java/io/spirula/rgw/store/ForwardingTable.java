package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.Table.Page;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A table that passes all calls except {@link #commit} to another table. */
public interface ForwardingTable extends Table {
    /** Returns the table that gets the calls. */
    Table table();

    @Override
    default CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells) {
        return table().read(row, cells);
    }

    @Override
    default CompletableFuture<Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max) {
        return table().scan(section, fromRow, fromColumn, max);
    }

    @Override
    default CompletableFuture<Page> scanUpTo(
            TableSection section, Bytes fromRow, Bytes fromColumn, Bytes lastRow, int max) {
        return table().scanUpTo(section, fromRow, fromColumn, lastRow, max);
    }

    @Override
    default CompletableFuture<VersionPage> scanVersions(Bytes fromRow, Bytes fromColumn, int max) {
        return table().scanVersions(fromRow, fromColumn, max);
    }

    @Override
    default CompletableFuture<Boolean> seal(TableSection section) {
        return table().seal(section);
    }

    @Override
    default CompletableFuture<Map<String, Long>> counters() {
        return table().counters();
    }

    @Override
    default CompletableFuture<Summarized<Map<String, Long>>> recentCounters() {
        return table().recentCounters();
    }

    @Override
    default CompletableFuture<Summarized<Page>> scanSparse(ScanPosition from, int max) {
        return table().scanSparse(from, max);
    }

    @Override
    default CompletableFuture<Void> flushSummary() {
        return table().flushSummary();
    }

    @Override
    default CompletableFuture<RowHead> readHead(Bytes row) {
        return table().readHead(row);
    }
}
