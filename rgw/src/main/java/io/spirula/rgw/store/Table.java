package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.stream.AsyncLoop;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An ordered key-value table of the gateway's storage driver, such as a bucket index. A key consists of a
 * {@link TableSection} (the kind of entry), a row (such as an object key) and a column. Changes within one row are
 * atomic.
 *
 * <p>Rows and columns are ordered by their unsigned bytes, and a row sorts before all rows that it is a prefix of. A
 * driver may shard a table between two rows, but never within one.
 */
public interface Table {
    /** The size limit of a scan page in bytes. The entry that reaches the limit is the page's last. */
    int PAGE_BYTES = 4 << 20;

    /** One cell in the result of a scan, with its row, column and value. */
    record Entry(Bytes row, Bytes column, Bytes value) {
        /** Returns a copy that does not pin the buffer of its whole page. */
        public Entry compact() {
            return new Entry(row.compact(), column.compact(), value.compact());
        }

        int size() {
            return row.size() + column.size() + value.size();
        }
    }

    /**
     * One page of a scan: consecutive entries of a table section.
     *
     * @param more whether entries may follow after the last one; a page with {@code more} has at least one entry
     * @param revisions the table revisions that were read; while all are current, the same scan returns the same page
     */
    record Page(List<Entry> entries, boolean more, Set<TableRevision> revisions) {
        /**
         * Creates a page of scan results whose table revision is unknown, so that a cached copy is never taken as
         * current.
         */
        public Page(List<Entry> entries, boolean more) {
            this(entries, more, Set.of(TableRevision.UNKNOWN));
        }

        /** Returns this page truncated after the entry at which its total size reaches {@code maxBytes}. */
        public Page limitedTo(int maxBytes) {
            int count = 0;
            for (long bytes = 0; bytes < maxBytes && count < entries.size(); count++) {
                bytes += entries.get(count).size();
            }
            return count == entries.size() ? this : new Page(entries.subList(0, count), true, revisions);
        }

        /** Returns this page without the rows after {@code lastRow}. */
        public Page upTo(Bytes lastRow) {
            return takeWhile(entry -> entry.row().compareTo(lastRow) <= 0);
        }

        /** Returns this page as if the section ended before the first entry that is not wanted. */
        public Page takeWhile(Predicate<Entry> wanted) {
            List<Entry> kept = entries.stream().takeWhile(wanted).toList();
            return kept.size() == entries.size() ? this : new Page(kept, false, revisions);
        }

        /** Returns the decoded values of the entries. */
        public <T> List<T> values(Codec<T> codec) {
            return entries.stream().map(entry -> codec.fromBytes(entry.value())).toList();
        }
    }

    /** Reads several cells of one row atomically. Cells without a value are absent from the result. */
    CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells);

    /** Reads cells of several rows, each row atomically. A driver may join the reads. The result has every row. */
    default CompletableFuture<Map<Bytes, Map<CellAddress, Bytes>>> readRows(Map<Bytes, Set<CellAddress>> rows) {
        Map<Bytes, Map<CellAddress, Bytes>> found = new HashMap<>();
        return AsyncLoop.each(
                        rows.entrySet(),
                        row -> read(row.getKey(), row.getValue()).thenAccept(cells -> found.put(row.getKey(), cells)))
                .thenApply(unused -> found);
    }

    /** Returns the decoded value of a cell, or null if it has none. */
    default <T> CompletableFuture<@Nullable T> find(Bytes row, CellAddress cell, Function<Bytes, T> decode) {
        return read(row, List.of(cell)).thenApply(cells -> {
            Bytes value = cells.get(cell);
            return value == null ? null : decode.apply(value);
        });
    }

    /** Returns the decoded values of cells of one row in the order of the cells, and skips those without a value. */
    default <T> CompletableFuture<List<T>> readAll(Bytes row, List<CellAddress> cells, Function<Bytes, T> decode) {
        return read(row, cells)
                .thenApply(found -> cells.stream()
                        .filter(found::containsKey)
                        .map(found::get)
                        .map(decode)
                        .toList());
    }

    /**
     * Returns up to {@code max} entries of a section from a row and column on, including an entry at exactly this
     * position. May return fewer, to bound the size of a page: see {@link #PAGE_BYTES}.
     */
    CompletableFuture<Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max);

    /**
     * Returns entries like {@link #scan}, as if the section ended with the row {@code lastRow}. A scan of a section
     * with few entries would otherwise search all the rest of a large table.
     */
    default CompletableFuture<Page> scanUpTo(
            TableSection section, Bytes fromRow, Bytes fromColumn, Bytes lastRow, int max) {
        return scan(section, fromRow, fromColumn, max).thenApply(page -> page.upTo(lastRow));
    }

    /**
     * Scans the sections {@link TableSection#CURRENT} and {@link TableSection#VERSION} atomically, and reads up to
     * {@code max} entries of each.
     */
    CompletableFuture<VersionPage> scanVersions(Bytes fromRow, Bytes fromColumn, int max);

    /**
     * The first entries of a row.
     *
     * @param current its entry in {@link TableSection#CURRENT}, if it has one
     * @param noncurrent its first entry in {@link TableSection#VERSION}, if it has one, as of the same moment or a
     *     later one
     */
    record RowHead(@Nullable Bytes current, List<Entry> noncurrent) {}

    default CompletableFuture<RowHead> readHead(Bytes row) {
        CellAddress cell = new CellAddress(TableSection.CURRENT);
        return read(row, List.of(cell))
                .thenCompose(cells -> cells.isEmpty()
                        ? CompletableFuture.completedFuture(new RowHead(null, List.of()))
                        : scanUpTo(TableSection.VERSION, row, Bytes.EMPTY, row, 1)
                                .thenApply(page -> new RowHead(cells.get(cell), page.entries())));
    }

    /**
     * Atomically applies a change of one row if all its preconditions hold. Returns false, and changes nothing, if one
     * does not. If the future fails, the change may have been applied.
     */
    CompletableFuture<Boolean> commit(RowCompareAndSet change);

    /**
     * Closes the table to new values if one section has no entries, as the deletion of an empty bucket needs. From then
     * on, changes that put values fail with {@link StoreException.TableSealed}, while removals and changes with
     * {@link RowCompareAndSet#evenIfSealed} still work. Succeeds if the table is sealed already. If the future fails,
     * the table may have been sealed.
     *
     * @return false if the section has entries
     */
    CompletableFuture<Boolean> seal(TableSection section);

    /** Returns the table's counters: the sums of all amounts that changes have added. Reads all shards. */
    CompletableFuture<Map<String, Long>> counters();

    /** Returns the counters at a cost that does not depend on the table's size. */
    default CompletableFuture<Summarized<Map<String, Long>>> recentCounters() {
        return counters().thenApply(Summarized::exact);
    }

    /**
     * Scans a {@linkplain TableSection#isSparse sparse} section, and skips the shards in which the table's summary
     * knows no entry. The returned entries are current, but new ones may be missing.
     */
    default CompletableFuture<Summarized<Page>> scanSparse(ScanPosition from, int max) {
        return from.scan(this, max).thenApply(Summarized::exact);
    }

    /** Brings the table's summary up to date with the commits that this driver has completed. */
    default CompletableFuture<Void> flushSummary() {
        return CompletableFuture.allOf();
    }
}
