package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableRevision;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.VersionPage;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.OmapValues;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A page of a table's section that is collected from one or more shards. */
final class TableScan {
    private static final long PRESUMED_BYTES = 16 << 10;

    private final TableSection kind;
    private final byte section;
    private final int max;
    private final long presumedBytes;
    private final ArrayList<Table.Entry> entries = new ArrayList<>();
    private final Set<TableRevision> revisions = new LinkedHashSet<>();
    private Bytes row;
    private Bytes after;
    private long bytes;
    private boolean more = true;
    private boolean isAtNewShard;
    private Table.@Nullable Entry tombstone;
    private Instant completeUntil = Instant.MAX;

    /** True if the table's summary decides which further shards are read. */
    boolean usesSummary;

    /**
     * Starts to collect a page of up to {@code max} entries of a section, from the given row and column on.
     *
     * @param presumed the average entry size in bytes in earlier scans of the section; null if there were none
     */
    TableScan(TableSection section, Bytes fromRow, Bytes fromColumn, int max, @Nullable Long presumed) {
        if (max <= 0) {
            throw new IllegalArgumentException("the page size of a scan must be positive, but is " + max);
        }
        kind = section;
        this.section = section.code();
        this.max = max;
        presumedBytes = presumed == null ? PRESUMED_BYTES : presumed;
        row = fromRow;
        after = OmapKeys.before(this.section, fromRow, fromColumn);
    }

    /** Returns the row at which the scan continues. */
    Bytes row() {
        return row;
    }

    Bytes after() {
        return after;
    }

    Bytes prefix(boolean ofOneRow) {
        return ofOneRow ? OmapKeys.of(row, new CellAddress(kind)) : Bytes.wrap(new byte[] {section});
    }

    /** Returns how many entries to request from the next omap read, so that the reply roughly fills the page. */
    int wanted() {
        return Math.clamp((Table.PAGE_BYTES - bytes) / entryBytes() + 1, 1, max - entries.size());
    }

    /** Returns the average size of an entry. */
    long entryBytes() {
        return entries.isEmpty() ? presumedBytes : bytes / entries.size() + 1;
    }

    /** Adds the entries read from one shard to the scan's result. Returns whether the result page has room for more. */
    boolean add(ShardOmapStore.Page page) {
        isAtNewShard = false;
        revisions.add(page.revision());
        entries.ensureCapacity(entries.size() + page.pairs().size());
        boolean coversAll = page.pairs().isEmpty()
                || page.state().covers(OmapKeys.row(page.pairs().getLast().getKey()));
        for (Map.Entry<Bytes, Bytes> e : page.pairs()) {
            Bytes entryRow = OmapKeys.row(e.getKey());
            if (!coversAll && !page.state().covers(entryRow)) {
                return continueAt(page.state());
            }
            // Most keys consist of the section's code, the row and a zero byte.
            Bytes column = e.getKey().size() == entryRow.size() + 2 ? Bytes.EMPTY : OmapKeys.column(e.getKey());
            if (e.getValue().equals(OmapValues.TOMBSTONE)) {
                tombstone = new Table.Entry(entryRow, column, Bytes.EMPTY);
                row = entryRow;
                after = e.getKey();
                continue;
            }
            Bytes value = OmapValues.decode(e.getValue());
            entries.add(new Table.Entry(entryRow, column, value));
            bytes += (long) entryRow.size() + column.size() + value.size();
            row = entryRow;
            after = e.getKey();
            if (bytes >= Table.PAGE_BYTES) {
                return false;
            }
        }
        if (page.more()) {
            return entries.size() < max;
        }
        return continueAt(page.state());
    }

    private boolean continueAt(ShardState state) {
        ShardState.ShardRef next = state.next();
        if (next == null) {
            more = false;
            return false;
        }
        isAtNewShard = true;
        row = next.row();
        after = OmapKeys.before(section, row, Bytes.EMPTY);
        return entries.size() < max;
    }

    Table.Page result() {
        return new Table.Page(entries, more, revisions);
    }

    /** Returns the omap read with which the scan continues. */
    ShardOmapStore.PageRequest request(boolean ofOneRow) {
        return new ShardOmapStore.PageRequest(after, prefix(ofOneRow), wanted());
    }

    /** Returns the result of a single omap read, as if the section ended with that shard. */
    Table.Page resultInShard(ShardOmapStore.Page page) {
        add(page);
        return new Table.Page(
                tombstone == null ? entries : List.of(tombstone),
                more && page.state().covers(row));
    }

    /** Removes the entry with which {@link #resultInShard} has marked the end of a range without live versions. */
    VersionPage withoutTombstone(VersionPage page) {
        return tombstone == null
                ? page
                : new VersionPage(
                        page.entries().stream()
                                .filter(entry -> !entry.equals(tombstone))
                                .toList(),
                        page.next());
    }

    boolean maySkipShards() {
        return usesSummary && isAtNewShard;
    }

    /**
     * Continues at a later row, or ends if that is null. Returns whether the scan continues.
     *
     * @param known the time up to which the skipped rows are known to have had no entries
     */
    boolean skipTo(@Nullable Bytes next, Instant known) {
        revisions.add(TableRevision.UNKNOWN);
        completeUntil = known.isBefore(completeUntil) ? known : completeUntil;
        more = next != null;
        if (next != null) {
            row = next;
            after = OmapKeys.before(section, row, Bytes.EMPTY);
        }
        return more;
    }

    Instant completeUntil() {
        return completeUntil;
    }
}
