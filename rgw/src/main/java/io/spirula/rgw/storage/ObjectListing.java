package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.SectionScanner;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableRevision;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.VersionPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A page of a bucket's objects or versions, in the order of their keys.
 *
 * @param prefixes the common prefixes: keys up to and including the delimiter, each once
 * @param truncated whether more follow
 * @param last the last key or common prefix of the page, from which the next page continues; empty if there is none
 * @param lastVersion the sort key of the last entry in a list of versions; the next page can continue from it even if
 *     the version has been deleted since
 * @param revisions the table revisions that were read; while all are current, the same listing returns the same page
 */
public record ObjectListing(
        List<Entry> entries,
        List<Bytes> prefixes,
        boolean truncated,
        Bytes last,
        String lastVersion,
        Set<TableRevision> revisions) {
    /**
     * One object version in a bucket listing, with its key.
     *
     * @param stored the encoded version, which {@link #version} decodes; may have trailing bytes
     */
    public record Entry(Bytes key, ObjectVersion.ListingSummary summary, Bytes stored, boolean latest) {
        /** Decodes the whole version. */
        public ObjectVersion version() {
            return new Decoder(stored).get(ObjectVersion.CODEC);
        }
    }

    /** Returns the ids of the users who own the entries. */
    public List<String> owners() {
        List<String> owners = new ArrayList<>();
        Bytes before = null;
        for (Entry entry : entries) {
            if (before == null || !entry.summary.owner().equals(before)) {
                before = entry.summary.owner();
                owners.add(before.utf8());
            }
        }
        return owners.stream().distinct().toList();
    }

    /**
     * The selection of objects to list.
     *
     * @param delimiter the text that ends a common prefix; empty for none
     * @param after the last key or common prefix of the page before; empty for the first page
     * @param afterVersion the id or the sort key of the version of {@code after} from which on to list its older
     *     versions; null for the next key
     * @param max the largest number of entries and common prefixes
     */
    public record Query(
            Bytes prefix,
            Bytes delimiter,
            Bytes after,
            @Nullable String afterVersion,
            int max) {
        /** Returns the range of the first page of all keys with a prefix. */
        public static Query first(Bytes prefix, int max) {
            return new Query(prefix, Bytes.EMPTY, Bytes.EMPTY, null, max);
        }

        /** Returns the range of the next page of objects, after a page that ends with this key or common prefix. */
        public Query nextPage(Bytes last) {
            return new Query(prefix, delimiter, last, null, max);
        }

        /** Returns the range of the next page, after a page that ends with this version or upload of a key. */
        public Query nextPage(Bytes last, String lastVersion) {
            return new Query(prefix, delimiter, last, lastVersion, max);
        }

        /** Returns the common prefix under which a key is rolled up, or null if the key is listed individually. */
        @Nullable
        Bytes commonPrefix(Bytes key) {
            int at = delimiter.isEmpty() ? -1 : indexOf(key, delimiter, prefix.size());
            return at < 0 ? null : key.slice(0, at + delimiter.size());
        }

        /**
         * Returns the object key at which the index scan for this page starts. Does not apply if the listing resumes in
         * the middle of one key's versions.
         */
        Bytes start() {
            if (after.isEmpty() || after.compareTo(prefix) < 0) {
                return prefix;
            }
            Bytes common = after.startsWith(prefix) ? commonPrefix(after) : null;
            return common == null ? Bytes.concat(List.of(after, AFTER)) : successor(common);
        }
    }

    private static final Bytes AFTER = Bytes.wrap(new byte[1]);

    /** The entries to read per scan: one more than S3's limit of 1000, to detect truncation. */
    private static final int PAGE = 1001;

    /** Accumulates the entries and common prefixes of one listing page. */
    private static final class PageBuilder {
        final Query range;
        final List<Entry> entries = new ArrayList<>();
        final List<Bytes> prefixes = new ArrayList<>();
        Bytes last = Bytes.EMPTY;
        Bytes lastVersion = Bytes.EMPTY;
        boolean truncated;
        long bytes;

        PageBuilder(Query range) {
            this.range = range;
        }

        /** Returns whether the page is complete. If so, {@code truncated} is set. */
        boolean full() {
            truncated = entries.size() + prefixes.size() >= range.max || bytes >= Table.PAGE_BYTES;
            return truncated;
        }

        void add(Table.Entry entry, ObjectVersion.ListingSummary version, boolean latest) {
            entries.add(new Entry(entry.row(), version, entry.value(), latest));
            bytes += entry.value().size();
            last = entry.row();
            lastVersion = version.order();
        }

        void add(Bytes prefix) {
            prefixes.add(prefix);
            last = prefix;
            lastVersion = Bytes.EMPTY;
        }

        ObjectListing page(Set<TableRevision> revisions) {
            return new ObjectListing(entries, prefixes, truncated, last, lastVersion.utf8(), revisions);
        }
    }

    /** Lists the current versions that are no delete markers. */
    static CompletableFuture<ObjectListing> objects(Table table, Query range) {
        PageBuilder page = new PageBuilder(range);
        if (range.max == 0) {
            return CompletableFuture.completedFuture(page.page(Set.of()));
        }
        SectionScanner scan =
                new SectionScanner(table, TableSection.CURRENT, range.start(), Math.min(PAGE, range.max + 1));
        return AsyncLoop.whileTrue(() -> scan.peek().thenApply(first -> first != null && take(scan, page)))
                .thenApply(x -> page.page(scan.revisions()));
    }

    /** Adds the entries that the scanner has already fetched to a listing page. Returns whether the page needs more. */
    private static boolean take(SectionScanner scan, PageBuilder page) {
        for (Table.Entry entry = scan.peekNow(); entry != null; entry = scan.peekNow()) {
            if (!entry.row().startsWith(page.range.prefix)) {
                return false;
            }
            ObjectVersion.ListingSummary version = ObjectVersion.ListingSummary.of(entry.value());
            if (version.deleteMarker()) {
                scan.advance();
                continue;
            }
            if (page.full()) {
                return false;
            }
            Bytes prefix = page.range.commonPrefix(entry.row());
            if (prefix != null) {
                page.add(prefix);
                scan.seek(successor(prefix));
            } else {
                page.add(entry, version, true);
                scan.advance();
            }
        }
        return true;
    }

    /** Lists all versions and delete markers, those of one key from the newest on. */
    static CompletableFuture<ObjectListing> versions(Table table, Query range) {
        PageBuilder page = new PageBuilder(range);
        if (range.max == 0) {
            return CompletableFuture.completedFuture(page.page(Set.of()));
        }
        return orderOfMarker(table, range).thenCompose(after -> versions(table, range, after, page));
    }

    /** Returns the sort key of the version that the request's version marker names; empty if there is none. */
    private static CompletableFuture<String> orderOfMarker(Table table, Query range) {
        String id = range.afterVersion;
        if (id == null) {
            return CompletableFuture.completedFuture("");
        }
        if (!id.equals("null")) {
            // The place of a deleted version with a kept id is unknown, so its key is listed from the start.
            return table.find(range.after, BucketIndexEntry.orderOf(id), Bytes::utf8)
                    .thenApply(order -> order != null ? order : id.matches("[0-9a-f]{32}") ? id : "");
        }
        return table.read(range.after, List.of(BucketIndexEntry.CELL)).thenApply(cells -> {
            BucketIndexEntry row = BucketIndexEntry.of(cells.get(BucketIndexEntry.CELL));
            return row == null ? "" : row.current().isNull() ? row.current().order() : row.olderNull();
        });
    }

    private static CompletableFuture<ObjectListing> versions(Table table, Query range, String after, PageBuilder page) {
        Bytes start = range.afterVersion == null ? range.start() : range.after;
        Bytes column = after.isEmpty() ? Bytes.EMPTY : Bytes.concat(List.of(Bytes.of(after), AFTER));
        return AsyncLoop.follow(new ScanPosition(TableSection.VERSION, start, column), from -> {
                    boolean isAfterPrefix =
                            !page.prefixes.isEmpty() && from.row().equals(successor(page.last));
                    int size = Math.min(isAfterPrefix ? SectionScanner.AFTER_SEEK : PAGE, range.max + 1);
                    return table.scanVersions(from.row(), from.column(), size)
                            .thenApply(read -> take(read, from, page));
                })
                .thenApply(x -> page.page(Set.of(TableRevision.UNKNOWN)));
    }

    /** Adds versions from a position on to a listing page. Returns the position from which the page needs more. */
    private static Optional<ScanPosition> take(VersionPage read, ScanPosition from, PageBuilder page) {
        ScanPosition wanted = from;
        for (Table.Entry stored : read.entries()) {
            if (stored.row().compareTo(wanted.row()) < 0) {
                continue;
            }
            Table.Entry entry = stored.compact();
            ObjectVersion.ListingSummary version = ObjectVersion.ListingSummary.of(entry.value());
            if (entry.row().equals(wanted.row()) && version.order().compareTo(wanted.column()) < 0) {
                continue;
            }
            if (!entry.row().startsWith(page.range.prefix) || page.full()) {
                return Optional.empty();
            }
            Bytes prefix = page.range.commonPrefix(entry.row());
            if (prefix != null) {
                page.add(prefix);
                wanted = new ScanPosition(TableSection.VERSION, successor(prefix), Bytes.EMPTY);
            } else {
                page.add(entry, version, entry.column().isEmpty());
            }
        }
        ScanPosition next = read.next();
        return Optional.ofNullable(next != null && next.row().compareTo(wanted.row()) < 0 ? wanted : next);
    }

    /** Returns the first key that is above all keys with this prefix. */
    static Bytes successor(Bytes prefix) {
        byte[] next = prefix.toArray();
        int end = next.length;
        while (end > 0 && next[end - 1] == (byte) 0xff) {
            end--;
        }
        if (end == 0) { // No key has only bytes 0xff, because keys are UTF-8.
            return Bytes.concat(List.of(prefix, Bytes.wrap(new byte[] {(byte) 0xff})));
        }
        next[end - 1]++;
        return Bytes.wrap(next, 0, end);
    }

    private static int indexOf(Bytes text, Bytes part, int from) {
        for (int at = from; at + part.size() <= text.size(); at++) {
            if (text.get(at) == part.get(0) && text.slice(at, part.size()).equals(part)) {
                return at;
            }
        }
        return -1;
    }
}
