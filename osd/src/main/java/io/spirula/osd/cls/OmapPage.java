package io.spirula.osd.cls;

import io.spirula.common.encoding.Bytes;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * One page of a listing of an object's omap.
 *
 * @param more whether more entries follow
 */
public record OmapPage(SortedMap<Bytes, Bytes> pairs, boolean more) {
    /**
     * Cuts this page before the first key that {@code ends} accepts, and marks it as the last page. Returns this page
     * if there is no such key.
     */
    public OmapPage until(Predicate<Bytes> ends) {
        Bytes end = pairs.keySet().stream().filter(ends).findFirst().orElse(null);
        return end == null ? this : new OmapPage(pairs.headMap(end), false);
    }

    /** Returns the last key, or an empty one if there are no entries. */
    public Bytes lastKey() {
        return pairs.isEmpty() ? Bytes.EMPTY : pairs.lastKey();
    }
}
