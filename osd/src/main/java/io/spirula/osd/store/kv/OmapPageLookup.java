package io.spirula.osd.store.kv;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.LruMap;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.kv.PackedOmapDescriptor.Page;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Looks up omap keys in {@linkplain PackedOmapDescriptor pages}, the database values that each hold a sorted run of
 * omap entries. Remembers the key ranges between two pages, so that a lookup of an absent key there needs no database
 * search. Such a range stays empty, because pages are only appended. Only the reactor may call the methods.
 */
public final class OmapPageLookup {
    private static final int MAX_OMAPS = 256;
    private static final int MAX_GAPS = 8;

    private final PackedOmapDescriptor.OmapRangeScanner db;

    /** The known key ranges between omap pages, as start and exclusive end, by the key prefix of the omap's pages. */
    private final Map<Long, NavigableMap<Bytes, Bytes>> gaps = new LruMap<>(MAX_OMAPS);

    public OmapPageLookup(PackedOmapDescriptor.OmapRangeScanner db) {
        this.db = db;
    }

    /** Returns the value of a key, or null if no page has the key. The database must have all changes of the pages. */
    public @Nullable Bytes find(PackedOmapDescriptor pages, Bytes key) {
        if (!pages.reach(key) || isInGap(pages, key)) {
            return null;
        }
        Page page = pages.next(db, key, _ -> true);
        if (page != null && page.first().compareTo(key) <= 0) {
            return page.find(key);
        }
        remember(pages, key, page == null ? ObjectStore.keyAfter(pages.last()) : page.first());
        return null;
    }

    private boolean isInGap(PackedOmapDescriptor pages, Bytes key) {
        NavigableMap<Bytes, Bytes> known = gaps.get(pages.number());
        Map.Entry<Bytes, Bytes> gap = known == null ? null : known.floorEntry(key);
        return gap != null && key.compareTo(gap.getValue()) < 0;
    }

    private void remember(PackedOmapDescriptor pages, Bytes first, Bytes end) {
        if (first.size() > OmapPageChanges.LONGEST_KEY) {
            return;
        }
        NavigableMap<Bytes, Bytes> known = gaps.computeIfAbsent(pages.number(), _ -> new TreeMap<>());
        known.subMap(first, end).clear();
        if (known.size() == MAX_GAPS) {
            known.clear();
        }
        known.put(first.compact(), end.compact());
    }
}
