package io.spirula.osd.store.kv;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.OmapPairs;
import io.spirula.osd.store.kv.PackedOmapDescriptor.Page;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One transaction's changes to an omap's {@linkplain PackedOmapDescriptor pages}, the database values that each pack
 * many entries. A large batch whose keys sort after all existing pages is stored as new pages, which needs no read. Any
 * other change first unpacks the affected pages into individual entries. So each entry is written at most twice, and
 * pages leave no garbage.
 *
 * <p>The number of an omap's pages is limited, because one request can change them all.
 */
public final class OmapPageChanges {
    /** The target size of an omap page in bytes. */
    private static final int PAGE_BYTES = 8 << 10;

    private static final int LARGEST_PAGE_BYTES = 12 << 10;
    private static final int MIN_PAIRS = 64;

    /**
     * The maximum number of packed pages in one omap. A single request may unpack all of them, and the limit keeps its
     * memory use within that of the largest write.
     */
    private static final int MAX_PAGES = 8192;

    /**
     * The maximum average size in bytes of omap entries that are packed into pages. For larger entries, the database's
     * per-key cost is minor.
     */
    private static final int MAX_PAIR_BYTES = 512;

    /** The maximum length in bytes of a key in an omap page, because the onode stores the greatest such key. */
    static final int LONGEST_KEY = 1024;

    private record Range(Bytes first, Bytes end) {
        boolean contains(Bytes key) {
            return first.compareTo(key) <= 0 && key.compareTo(end) < 0;
        }
    }

    private final PackedOmapDescriptor.OmapRangeScanner db;
    private final KeyValueBatch batch;
    private final ColumnFamily family;
    private final long singles;

    /** The omap's packed pages as they are stored in the database, before this transaction's changes. */
    private final PackedOmapDescriptor stored;

    private final TreeMap<Bytes, Page> added = new TreeMap<>();
    private final Set<Bytes> unpacked = new HashSet<>(0);
    private final List<Range> removed = new ArrayList<>(0);

    /**
     * A key range that is known to overlap no omap page. Caching it saves most page look-ups when keys are changed in
     * ascending order.
     */
    private Range free = new Range(Bytes.EMPTY, Bytes.EMPTY);

    private PackedOmapDescriptor pages;

    /**
     * Begins one transaction's changes of an omap's pages.
     *
     * @param singles the number that begins the keys of the omap's individually stored entries
     */
    public OmapPageChanges(
            PackedOmapDescriptor.OmapRangeScanner db,
            KeyValueBatch batch,
            ColumnFamily family,
            long singles,
            PackedOmapDescriptor pages) {
        this.db = db;
        this.batch = batch;
        this.family = family;
        this.singles = singles;
        this.pages = pages;
        stored = pages;
    }

    /** Returns the omap's packed pages, including this transaction's changes so far. */
    public PackedOmapDescriptor pages() {
        return pages;
    }

    /** Returns whether a batch of omap entries is worth packing into pages: it has many entries, and they are small. */
    public static boolean suits(OmapPairs pairs) {
        return pairs.count() >= MIN_PAIRS && pairs.size() / pairs.count() <= MAX_PAIR_BYTES;
    }

    /**
     * Packs omap entries into new pages, if possible. Does nothing unless the keys are in ascending order, sort after
     * every key that was ever in a page, and fit within the omap's page limit.
     */
    public void append(OmapPairs pairs) {
        List<Page> cut = cut(pairs.withoutCount());
        if (cut.isEmpty()
                || pages.count() + cut.size() > MAX_PAGES
                || cut.getFirst().first().compareTo(pages.last()) <= 0) {
            return;
        }
        for (Page page : cut) {
            batch.put(family, pages.number(), page.last(), page.pairs());
            added.put(page.last(), page);
        }
        pages = new PackedOmapDescriptor(
                pages.number(), pages.count() + cut.size(), cut.getLast().last().compact());
    }

    /**
     * Splits encoded omap entries into pages. Returns an empty list if the keys do not ascend, or if a key or a page
     * would be too long.
     */
    private static List<Page> cut(Bytes pairs) {
        List<Page> cut = new ArrayList<>();
        Decoder in = new Decoder(pairs);
        Bytes previous = Bytes.EMPTY;
        for (int start = in.position(); in.remaining() > 0; ) {
            Bytes key = in.bytes();
            in.skip(in.count(1));
            if (key.compareTo(previous) <= 0
                    || key.size() > LONGEST_KEY
                    || in.position() - start > LARGEST_PAGE_BYTES) {
                return List.of();
            }
            if (in.position() - start >= PAGE_BYTES || in.remaining() == 0) {
                cut.add(new Page(key, in.since(start)));
                start = in.position();
            }
            previous = key;
        }
        return cut;
    }

    /**
     * Unpacks the omap pages whose ranges contain any of the keys into individual entries, so that these keys can be
     * changed.
     *
     * @throws CacheMissException once for all pages that are not in memory
     */
    public void free(List<Bytes> keys) {
        CacheMissException.readAll(keys, this::free);
    }

    private void free(Bytes key) {
        if (!pages.reach(key) || free.contains(key)) {
            return;
        }
        Page page = next(key);
        if (page == null) {
            free = new Range(key, ObjectStore.keyAfter(pages.last()));
        } else if (key.compareTo(page.first()) < 0) {
            free = new Range(key, page.first());
        } else {
            unpack(page);
        }
    }

    /**
     * Prepares the removal of the omap keys from {@code first} up to {@code end}: unpacks the pages at both ends, and
     * deletes those in between.
     */
    public void free(Bytes first, Bytes end) {
        if (!pages.reach(first)) {
            return;
        }
        free(List.of(first, end));
        batch.deleteRange(
                family, PackedOmapDescriptor.key(pages.number(), first), PackedOmapDescriptor.key(pages.number(), end));
        added.subMap(first, end).clear();
        removed.add(new Range(first, end));
    }

    private @Nullable Page next(Bytes key) {
        Page page = stored.next(
                db, key, last -> !unpacked.contains(last) && removed.stream().noneMatch(range -> range.contains(last)));
        Map.Entry<Bytes, Page> recent = added.ceilingEntry(key);
        return page != null || recent == null ? page : recent.getValue();
    }

    private void unpack(Page page) {
        free = new Range(page.first(), ObjectStore.keyAfter(page.last()));
        new PackedOmapDescriptor.Cursor(List.of(page), Bytes.EMPTY).visitBefore(free.end, (key, value) -> {
            batch.put(family, singles, key, value);
            return true;
        });
        batch.delete(family, PackedOmapDescriptor.key(pages.number(), page.last()));
        added.remove(page.last());
        unpacked.add(page.last());
        pages = new PackedOmapDescriptor(pages.number(), pages.count() - 1, pages.last());
    }
}
