package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A position in a section of a table at which a scan starts; the marker for paging. */
public record ScanPosition(TableSection section, Bytes row, Bytes column) {
    public static ScanPosition start(TableSection section) {
        return new ScanPosition(section, Bytes.EMPTY, Bytes.EMPTY);
    }

    public CompletableFuture<Table.Page> scan(Table table, int max) {
        return table.scan(section, row, column, max);
    }

    /**
     * Returns the position after a page that was read from this position, or null if that was the section's last page.
     */
    public @Nullable ScanPosition after(Table.Page page) {
        if (!page.more()) {
            return null;
        }
        Table.Entry last = page.entries().getLast();
        return new ScanPosition(section, last.row().compact(), Bytes.concat(List.of(last.column(), Bytes.zeros(1))));
    }

    /** Passes the pages from here to the section's end to a visitor, one after the other. */
    public CompletableFuture<Void> eachPage(
            Table table, int max, Function<List<Table.Entry>, CompletableFuture<?>> visitor) {
        return eachPageWhile(table, max, entry -> true, visitor);
    }

    /** Passes pages like {@link #eachPage}, up to the first entry that is not wanted. */
    public CompletableFuture<Void> eachPageWhile(
            Table table,
            int max,
            Predicate<Table.Entry> wanted,
            Function<List<Table.Entry>, CompletableFuture<?>> visitor) {
        return AsyncLoop.follow(
                this,
                from -> from.scan(table, max)
                        .thenApply(page -> page.takeWhile(wanted))
                        .thenCompose(page ->
                                visitor.apply(page.entries()).thenApply(x -> Optional.ofNullable(from.after(page)))));
    }

    /** Returns whether this position sorts after a table entry. */
    public boolean isAfter(Table.Entry entry) {
        int byRow = row.compareTo(entry.row());
        return byRow > 0 || byRow == 0 && column.compareTo(entry.column()) > 0;
    }
}
