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
    public static final int AFTER_SEEK = 8;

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
    private @Nullable Bytes lastRow;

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
        if (next < page.entries().size() || !page.more()) {
            return CompletableFuture.completedFuture(peekNow());
        }
        int size = nextSize;
        nextSize = Math.min(pageSize, size * AFTER_SEEK);
        return (lastRow == null
                        ? table.scan(section, fromRow, fromColumn, size)
                        : table.scanUpTo(section, fromRow, fromColumn, lastRow, size))
                .thenApply(this::detach)
                .thenCompose(read -> {
                    page = read;
                    revisions.addAll(read.revisions());
                    next = 0;
                    if (!read.entries().isEmpty()) {
                        Entry last = read.entries().getLast();
                        fromRow = last.row();
                        fromColumn = Bytes.concat(List.of(last.column(), AFTER));
                    }
                    return peek();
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
        List<Entry> copies = read.entries().stream().map(Entry::compact).toList();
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

    /** Ends the scan with a row, so that the rest of the table is not searched. */
    public void endWith(Bytes row) {
        lastRow = row;
    }
}
