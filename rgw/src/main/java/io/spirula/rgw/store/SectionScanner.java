package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.Table.Entry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Iterates in key order over one kind of entries ({@link TableSection}) in a {@link Table}, and fetches them page by
 * page.
 */
public final class SectionScanner {
    private static final Bytes AFTER = Bytes.wrap(new byte[1]);
    /** The size of the first page after a seek, in entries. It is small because often only one entry is needed. */
    private static final int AFTER_SEEK = 8;

    private final Table table;
    private final TableSection section;
    private final int pageSize;
    private final Set<TableRevision> revisions = new LinkedHashSet<>();
    private Bytes fromRow;
    private Bytes fromColumn;
    private Table.Page page;
    private int next;
    private int nextSize;
    private long readBytes;

    public SectionScanner(Table table, TableSection section, Bytes fromRow, int pageSize) {
        this(table, section, fromRow, Bytes.EMPTY, pageSize);
    }

    /** Creates a scanner that starts at the first entry at or after the given row and column. */
    public SectionScanner(Table table, TableSection section, Bytes fromRow, Bytes fromColumn, int pageSize) {
        this.table = table;
        this.section = section;
        this.pageSize = pageSize;
        this.nextSize = pageSize;
        this.fromRow = fromRow;
        this.fromColumn = fromColumn;
        this.page = new Table.Page(List.of(), true);
    }

    /** Returns the next entry without consuming it, or null at the end of the section. {@link #advance} consumes it. */
    public CompletableFuture<@Nullable Entry> peek() {
        return peekUpTo(null);
    }

    /**
     * Returns the next entry like {@link #peek}, but never reads further ahead than another scanner of the same table.
     * Returns null if there is no entry up to the last row that {@code leader} has fetched.
     */
    public CompletableFuture<@Nullable Entry> peekBehind(SectionScanner leader) {
        List<Entry> read = leader.page.entries();
        return peekUpTo(leader.next < read.size() ? read.getLast().row() : null);
    }

    private CompletableFuture<@Nullable Entry> peekUpTo(@Nullable Bytes lastRow) {
        if (next < page.entries().size()) {
            return CompletableFuture.completedFuture(page.entries().get(next));
        }
        if (!page.more() || (lastRow != null && fromRow.compareTo(lastRow) > 0)) {
            return CompletableFuture.completedFuture(null);
        }
        int size = nextSize;
        nextSize = Math.min(pageSize, size * AFTER_SEEK);
        CompletableFuture<Table.Page> reading = lastRow == null
                ? table.scan(section, fromRow, fromColumn, size)
                : table.scanUpTo(section, fromRow, fromColumn, lastRow, size);
        return reading.thenApply(this::detach).thenCompose(read -> {
            page = read;
            revisions.addAll(read.revisions());
            next = 0;
            if (lastRow != null && !read.more()) {
                page = new Table.Page(read.entries(), true);
                fromRow = Bytes.concat(List.of(lastRow, AFTER));
                fromColumn = Bytes.EMPTY;
            } else if (!read.entries().isEmpty()) {
                Entry last = read.entries().getLast();
                fromRow = last.row();
                fromColumn = Bytes.concat(List.of(last.column(), AFTER));
            }
            return peekUpTo(lastRow);
        });
    }

    /**
     * Copies a page's entries out of their shared buffer once the scan is long. Otherwise each entry that the caller
     * keeps could pin a whole page in memory.
     */
    private Table.Page detach(Table.Page read) {
        for (Entry entry : read.entries()) {
            readBytes += entry.size();
        }
        if (readBytes <= Table.PAGE_BYTES) {
            return read;
        }
        List<Entry> copies = read.entries().stream()
                .map(e -> new Entry(
                        e.row().compact(), e.column().compact(), e.value().compact()))
                .toList();
        return new Table.Page(copies, read.more(), read.revisions());
    }

    /** Returns the next entry if it has been read already, and otherwise null. */
    public @Nullable Entry peekNow() {
        return next < page.entries().size() ? page.entries().get(next) : null;
    }

    /** Returns the table revisions of all pages read so far, with which a cached listing can be revalidated. */
    public Set<TableRevision> revisions() {
        return revisions;
    }

    public void advance() {
        next++;
    }

    /** Continues at the first entry whose row is not below {@code row}. */
    public void seek(Bytes row) {
        while (next < page.entries().size() && page.entries().get(next).row().compareTo(row) < 0) {
            next++;
        }
        if (next == page.entries().size() && page.more() && fromRow.compareTo(row) < 0) {
            fromRow = row;
            fromColumn = Bytes.EMPTY;
            nextSize = Math.min(pageSize, AFTER_SEEK);
        }
    }
}
