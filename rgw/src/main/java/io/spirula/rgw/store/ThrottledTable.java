package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.Table.Page;
import io.spirula.rgw.stream.UserThrottle;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A table whose calls pass through a user's {@link UserThrottle}, so that users share the store fairly. */
public record ThrottledTable(Table table, UserThrottle throttle) implements Table {
    private static final int ENTRY_BYTES = 4 << 10;

    @Override
    public CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells) {
        return throttle.call(0, () -> table.read(row, cells));
    }

    @Override
    public CompletableFuture<Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max) {
        return throttle.call(pageBytes(max), () -> table.scan(section, fromRow, fromColumn, max));
    }

    @Override
    public CompletableFuture<Page> scanUpTo(
            TableSection section, Bytes fromRow, Bytes fromColumn, Bytes lastRow, int max) {
        return throttle.call(pageBytes(max), () -> table.scanUpTo(section, fromRow, fromColumn, lastRow, max));
    }

    private static int pageBytes(int entries) {
        return (int) Math.min(PAGE_BYTES, (long) entries * ENTRY_BYTES);
    }

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return throttle.call(0, () -> table.commit(change));
    }

    @Override
    public CompletableFuture<VersionPage> scanVersions(Bytes fromRow, Bytes fromColumn, int max) {
        return throttle.call(2 * pageBytes(max), () -> table.scanVersions(fromRow, fromColumn, max));
    }

    @Override
    public CompletableFuture<Boolean> seal(TableSection section) {
        return throttle.call(0, () -> table.seal(section));
    }

    @Override
    public CompletableFuture<Map<String, Long>> counters() {
        return throttle.call(0, table::counters);
    }

    @Override
    public CompletableFuture<Summarized<Map<String, Long>>> recentCounters() {
        return throttle.call(0, table::recentCounters);
    }

    @Override
    public CompletableFuture<Summarized<Page>> scanSparse(ScanPosition from, int max) {
        return throttle.call(pageBytes(max), () -> table.scanSparse(from, max));
    }

    @Override
    public CompletableFuture<Void> flushSummary() {
        return throttle.call(0, table::flushSummary);
    }

    @Override
    public CompletableFuture<RowHead> readHead(Bytes row) {
        return throttle.call(2 * pageBytes(1), () -> table.readHead(row));
    }
}
