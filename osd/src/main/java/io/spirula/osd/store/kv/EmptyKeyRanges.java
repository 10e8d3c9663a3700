package io.spirula.osd.store.kv;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.ObjectStore;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Disjoint ranges of database keys that have no values. Any range may be forgotten, which bounds the memory. */
final class EmptyKeyRanges {
    private static final int RANGE_OVERHEAD_BYTES = 160;

    /** The number of further keys that may split a range or its parts. Each part costs a scan one seek. */
    private static final class SplitBudget {
        private long left;
    }

    private record Range(Bytes first, Bytes end, SplitBudget splits) {
        long bytes() {
            return RANGE_OVERHEAD_BYTES + (long) first.size() + end.size();
        }
    }

    private final TreeMap<Bytes, Range> ranges = new TreeMap<>();
    private final long maxBytes;
    private long bytes;

    EmptyKeyRanges(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Adds the keys from {@code first} up to {@code end}, and joins the ranges that they touch.
     *
     * @param splits the number of keys that may split the range. Each further one drops the part that it is in
     */
    void add(Bytes first, Bytes end, long splits) {
        Range lower = floor(first);
        Bytes from = lower != null && lower.end.compareTo(first) >= 0 ? lower.first : copy(first);
        Bytes to = copy(skip(end));
        SplitBudget budget = new SplitBudget();
        budget.left = splits;
        for (Range joined : List.copyOf(ranges.subMap(from, to).values())) {
            budget.left = Math.max(budget.left, joined.splits.left);
            drop(joined);
        }
        put(new Range(from, to, budget));
    }

    /** Adds the keys from {@code first} up to {@code end} that are also in another set. */
    void addIntersection(Bytes first, Bytes end, EmptyKeyRanges other, long splits) {
        Bytes from = other.skip(first).equals(first) ? other.nextStart(first, end) : first;
        for (; from.compareTo(end) < 0; from = other.nextStart(from, end)) {
            add(from, min(other.skip(from), end), splits);
        }
    }

    /** Removes a key, because it gets a value. */
    void remove(Bytes key) {
        Range range = floor(key);
        if (range != null && key.compareTo(range.end) < 0) {
            drop(range);
            if (range.splits.left-- > 0) {
                put(new Range(range.first, copy(key), range.splits));
                put(new Range(copy(ObjectStore.keyAfter(key)), range.end, range.splits));
            }
        }
    }

    /** Returns the end of the range that contains a key, or the key itself if there is none. */
    Bytes skip(Bytes key) {
        Range range = floor(key);
        return range != null && key.compareTo(range.end) < 0 ? range.end : key;
    }

    /** Returns the start of the first range after a key, but at most {@code limit}. */
    Bytes nextStart(Bytes key, Bytes limit) {
        Bytes next = ranges.higherKey(key);
        return next == null ? limit : min(next, limit);
    }

    boolean overlaps(Bytes first, Bytes end) {
        Map.Entry<Bytes, Range> last = ranges.lowerEntry(end);
        return last != null && last.getValue().end.compareTo(first) > 0;
    }

    private @Nullable Range floor(Bytes key) {
        Map.Entry<Bytes, Range> entry = ranges.floorEntry(key);
        return entry == null ? null : entry.getValue();
    }

    private void put(Range range) {
        if (range.first.compareTo(range.end) >= 0) {
            return;
        }
        if (bytes > maxBytes) {
            ranges.clear();
            bytes = 0;
        }
        ranges.put(range.first, range);
        bytes += range.bytes();
    }

    private void drop(Range range) {
        ranges.remove(range.first);
        bytes -= range.bytes();
    }

    private static Bytes min(Bytes one, Bytes other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /** Copies a key, because it may be a part of a batch whose buffer is used again. */
    private static Bytes copy(Bytes key) {
        return Bytes.wrap(key.toArray());
    }
}
