package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The current and noncurrent versions in a range of a bucket index, as they were at one moment. Versions move between
 * the two sections in both directions, so separate scans can miss one.
 *
 * @param entries the entries by row and column. Those of {@link TableSection#CURRENT} have an empty column, and that of
 *     the first row is included wherever the page starts. The list may be empty although further pages follow.
 * @param next the start of the next page; null at the end of the table
 */
public record VersionPage(
        List<Table.Entry> entries, @Nullable ScanPosition next) {
    /**
     * Merges pages of both sections as far as both are complete.
     *
     * @param endRow the first row after the shard that was read; null if there is no further shard
     */
    public static VersionPage of(Table.Page current, Table.Page noncurrent, @Nullable Bytes endRow) {
        Bytes unread = current.more()
                ? Bytes.concat(List.of(current.entries().getLast().row(), Bytes.zeros(1)))
                : endRow;
        ScanPosition inRow = ScanPosition.start(TableSection.VERSION).after(noncurrent);
        ScanPosition next = unread == null || inRow != null && inRow.row().compareTo(unread) < 0
                ? inRow
                : new ScanPosition(TableSection.VERSION, unread, Bytes.EMPTY);
        return new VersionPage(
                Stream.concat(current.entries().stream(), noncurrent.entries().stream())
                        .filter(entry -> next == null || next.isAfter(entry))
                        .sorted(Comparator.comparing(Table.Entry::row).thenComparing(Table.Entry::column))
                        .toList(),
                next);
    }
}
