package io.spirula.osd.store.kv;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.osd.store.NotInMemory;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.OmapPairs;
import io.spirula.osd.store.kv.OmapPages.Page;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One transaction's changes of an omap's {@linkplain OmapPages pages}. A large batch behind all pages becomes new
 * pages, which needs no read. Any other change first dissolves the pages that it meets into single pairs. So each pair
 * is written twice at most, and pages leave no garbage.
 */
public final class PageChanges {
    /** The size in bytes at which a page ends. */
    private static final int PAGE_BYTES = 8 << 10;

    private static final int LARGEST_PAGE_BYTES = 12 << 10;
    private static final int FEWEST_PAIRS = 64;

    /**
     * The number of pages from which an omap gets no more. One request can dissolve them all, which must not need more
     * memory than the largest write does.
     */
    private static final int MOST_PAGES = 8192;

    /** The largest average size of pairs in bytes. Larger pairs cost the database less than their bytes do. */
    private static final int MOST_PAIR_BYTES = 512;

    /** The length in bytes of the longest key in a page. The object's record has one of these keys. */
    static final int LONGEST_KEY = 1024;

    private record Range(Bytes first, Bytes end) {
        boolean contains(Bytes key) {
            return first.compareTo(key) <= 0 && key.compareTo(end) < 0;
        }
    }

    private final OmapPages.Database db;
    private final Batch batch;
    private final Family family;
    private final long singles;

    /** The pages before the transaction, which the database has. */
    private final OmapPages stored;

    private final TreeMap<Bytes, Page> added = new TreeMap<>();
    private final Set<Bytes> dissolved = new HashSet<>(0);
    private final List<Range> removed = new ArrayList<>(0);

    /** Keys that no page covers. This saves most look-ups for keys in ascending order. */
    private Range free = new Range(Bytes.EMPTY, Bytes.EMPTY);

    private OmapPages pages;

    /** @param singles the number that begins the keys of the omap's single pairs */
    public PageChanges(OmapPages.Database db, Batch batch, Family family, long singles, OmapPages pages) {
        this.db = db;
        this.batch = batch;
        this.family = family;
        this.singles = singles;
        this.pages = pages;
        stored = pages;
    }

    /** Returns the pages after the changes so far. */
    public OmapPages pages() {
        return pages;
    }

    /** Returns whether a batch has enough pairs for pages, and small ones. */
    public static boolean suits(OmapPairs pairs) {
        return pairs.count() >= FEWEST_PAIRS && pairs.size() / pairs.count() <= MOST_PAIR_BYTES;
    }

    /**
     * Stores pairs as new pages. Does nothing unless their keys ascend and are behind all keys that pages have had, and
     * the omap has room for the pages.
     */
    public void append(OmapPairs pairs) {
        List<Page> cut = cut(pairs.withoutCount());
        if (cut.isEmpty()
                || pages.count() + cut.size() > MOST_PAGES
                || cut.getFirst().first().compareTo(pages.last()) <= 0) {
            return;
        }
        for (Page page : cut) {
            batch.put(family, pages.number(), page.last(), page.pairs());
            added.put(page.last(), page);
        }
        pages = new OmapPages(
                pages.number(), pages.count() + cut.size(), cut.getLast().last().compact());
    }

    /** Returns no pages if the keys do not ascend, or if a key or a page would be too long. */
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
     * Prepares the change of single pairs: dissolves the pages in whose ranges the keys are. Throws one NotInMemory for
     * all pages that are not in memory.
     */
    public void free(List<Bytes> keys) {
        NotInMemory.readAll(keys, this::free);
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
            dissolve(page);
        }
    }

    /** Prepares the removal of single pairs from {@code first} up to {@code end}: leaves no page in that range. */
    public void free(Bytes first, Bytes end) {
        if (!pages.reach(first)) {
            return;
        }
        free(List.of(first, end));
        batch.deleteRange(family, OmapPages.key(pages.number(), first), OmapPages.key(pages.number(), end));
        added.subMap(first, end).clear();
        removed.add(new Range(first, end));
    }

    private @Nullable Page next(Bytes key) {
        Page page = stored.next(
                db,
                key,
                last -> !dissolved.contains(last) && removed.stream().noneMatch(range -> range.contains(last)));
        Map.Entry<Bytes, Page> recent = added.ceilingEntry(key);
        return page != null || recent == null ? page : recent.getValue();
    }

    private void dissolve(Page page) {
        free = new Range(page.first(), ObjectStore.keyAfter(page.last()));
        new OmapPages.Cursor(List.of(page), Bytes.EMPTY).visitBefore(free.end, (key, value) -> {
            batch.put(family, singles, key, value);
            return true;
        });
        batch.delete(family, OmapPages.key(pages.number(), page.last()));
        added.remove(page.last());
        dissolved.add(page.last());
        pages = new OmapPages(pages.number(), pages.count() - 1, pages.last());
    }
}
