package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.CollectionHashRange;
import io.spirula.osd.store.extent.OnodeCatalog.OnodeKey;
import io.spirula.osd.store.kv.ChecksummedValues;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The hash ranges of removed collections whose onodes have not yet been deleted from the database. A new collection may
 * reuse such a range. To tell old onodes from new ones, each range records a limit: the next object number at the time
 * of the removal. Onodes with lower numbers belong to removed objects.
 */
public final class RemovedCollectionRanges {
    private final LinkedHashMap<CollectionHashRange, Long> limits = new LinkedHashMap<>();

    public boolean isEmpty() {
        return limits.isEmpty();
    }

    /**
     * Records the hash range of a collection that has just been removed.
     *
     * @param limit the number of the next object to be created
     */
    public void add(CollectionHashRange range, long limit) {
        limits.put(range, limit);
    }

    public void remove(CollectionHashRange range) {
        limits.remove(range);
    }

    /**
     * Returns the oldest removed collection's range with the first object number assigned after its removal, or null if
     * there is none.
     */
    public Map.@Nullable Entry<CollectionHashRange, Long> first() {
        return limits.firstEntry();
    }

    /** Returns a copy with only the removed collections whose ranges overlap {@code range}. */
    RemovedCollectionRanges overlapping(CollectionHashRange range) {
        RemovedCollectionRanges some = copy();
        some.limits.keySet().removeIf(other -> !range.overlaps(other));
        return some;
    }

    /** Returns whether the object with this number was removed with its collection. */
    boolean contain(OnodeKey ref, long number) {
        for (Map.Entry<CollectionHashRange, Long> e : limits.entrySet()) {
            if (Onode.serial(number) < e.getValue() && has(e.getKey(), ref)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a stored onode belongs to an object that was removed with its collection. Returns false if the
     * onode is damaged, because its object number is unknown.
     */
    boolean contain(OnodeKey ref, byte[] record) {
        return ChecksummedValues.hasRightChecksum(record) && contain(ref, Onode.number(Bytes.wrap(record)));
    }

    public static boolean has(CollectionHashRange range, OnodeKey ref) {
        return range.shard() == ref.shard() && range.contains(ref.object());
    }

    public RemovedCollectionRanges copy() {
        RemovedCollectionRanges copy = new RemovedCollectionRanges();
        copy.limits.putAll(limits);
        return copy;
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof RemovedCollectionRanges other && limits.equals(other.limits);
    }

    @Override
    public int hashCode() {
        return limits.hashCode();
    }
}
