package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A bucket's log of records about object changes, such as undelivered notification events. A record is committed
 * atomically with its change, and stays until its consumer removes it.
 */
public record ObjectChangeLog(Table table) {
    /** The name prefix of undelivered events, which keep the index of a deleted bucket from being dropped. */
    public static final String EVENT = "event/";

    private static final int PAGE = 1000;
    private static final Bytes AFTER = Bytes.wrap(new byte[1]);

    /** A record of the change log. Its name is unique among the records of its object key. */
    public record Entry(Bytes key, String name, Bytes value) {}

    /** A page of records in the order of their keys and names, and whether more follow. */
    public record Page(List<Entry> entries, boolean more) {}

    /** Adds a record to the change of an object. */
    public static void add(RowCompareAndSet change, String name, Bytes value) {
        change.put(cell(name), value);
    }

    /** Returns up to {@code max} records that follow the one with this key and name. New ones may be missing. */
    public CompletableFuture<Page> list(Bytes key, String name, int max) {
        return table.scanSparse(new ScanPosition(TableSection.LOG, key, after(name)), max)
                .thenApply(found -> records(found.value()));
    }

    /** Returns up to {@code max} records of one key that follow the one with this name. */
    public CompletableFuture<Page> listOfKey(Bytes key, String name, int max) {
        return table.scanUpTo(TableSection.LOG, key, after(name), key, max).thenApply(ObjectChangeLog::records);
    }

    private static Bytes after(String name) {
        return name.isEmpty() ? Bytes.EMPTY : Bytes.concat(List.of(Bytes.of(name), AFTER));
    }

    private static Page records(Table.Page page) {
        return new Page(
                page.entries().stream()
                        .map(e -> new Entry(e.row(), e.column().utf8(), e.value()))
                        .toList(),
                page.more());
    }

    /** Returns whether the log has an undelivered event. */
    CompletableFuture<Boolean> hasEvents() {
        return AsyncLoop.iterate(
                ScanPosition.start(TableSection.LOG),
                from -> from.scan(table, PAGE).thenApply(page -> {
                    boolean found =
                            page.entries().stream().anyMatch(e -> e.column().startsWith(Bytes.of(EVENT)));
                    ScanPosition next = from.after(page);
                    return found || next == null ? LoopStep.last(found) : LoopStep.next(next);
                }));
    }

    /** Stores a log record under an object key without changing the object. */
    public CompletableFuture<Void> put(Bytes key, String name, Bytes value) {
        return table.commit(new RowCompareAndSet(key).put(cell(name), value)).thenAccept(x -> {});
    }

    /**
     * Atomically replaces several records of one object key with a single record. Returns false if one of them is gone.
     */
    public CompletableFuture<Boolean> replace(Bytes key, List<Entry> old, String name, Bytes value) {
        RowCompareAndSet change = new RowCompareAndSet(key);
        old.forEach(e -> change.remove(cell(e.name()), e.value()));
        return table.commit(change.put(cell(name), value));
    }

    public CompletableFuture<Void> remove(Bytes key, String name) {
        return table.commit(new RowCompareAndSet(key).remove(cell(name))).thenAccept(x -> {});
    }

    private static CellAddress cell(String name) {
        return new CellAddress(TableSection.LOG, Bytes.of(name));
    }
}
