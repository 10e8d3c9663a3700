package io.spirula.osd.store;

import io.spirula.common.types.ObjectId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The collections of a store with their ranges, which never overlap. An object belongs to the collection whose range
 * contains it, so collections split and merge without a change to any object.
 */
public final class CollectionRanges {
    private final TreeMap<CollectionId, CollectionHashRange> ranges = new TreeMap<>();

    /** The last collection that was looked up, and its range. A write looks the same one up many times. */
    private @Nullable CollectionId lastId;

    private @Nullable CollectionHashRange lastRange;

    public CollectionRanges copy() {
        CollectionRanges copy = new CollectionRanges();
        copy.ranges.putAll(ranges);
        return copy;
    }

    public List<CollectionId> ids() {
        return List.copyOf(ranges.keySet());
    }

    public boolean contains(CollectionId id) {
        return ranges.containsKey(id);
    }

    /** Returns whether any collection of the shard has the object in its range. */
    public boolean contains(int shard, ObjectId object) {
        return ranges.values().stream().anyMatch(range -> range.shard() == shard && range.contains(object));
    }

    /** Returns a collection's range, or null if the collection does not exist. */
    public @Nullable CollectionHashRange find(CollectionId id) {
        if (id != lastId) {
            lastRange = ranges.get(id);
            lastId = id;
        }
        return lastRange;
    }

    /**
     * Returns a collection's hash range.
     *
     * @throws IllegalStateException if the collection does not exist
     */
    public CollectionHashRange range(CollectionId id) {
        CollectionHashRange range = find(id);
        if (range == null) {
            throw new IllegalStateException("collection " + id + " does not exist");
        }
        return range;
    }

    /**
     * Checks that each change of a transaction names an object within its collection.
     *
     * @throws IllegalStateException if an object is outside the collection's range, or the collection does not exist at
     *     that point of the transaction
     */
    public void check(Transaction transaction) {
        CollectionRanges now = this;
        for (Transaction.Op op : transaction.ops()) {
            if (op instanceof Transaction.Change(CollectionId collection, ObjectChange change)) {
                CollectionHashRange range = now.range(collection);
                require(range, change.object());
                if (change.changed() != change.object()) {
                    require(range, change.changed());
                }
            } else {
                now = now == this ? copy() : now;
                now.apply((Transaction.CollectionOp) op);
            }
        }
    }

    private static void require(CollectionHashRange range, ObjectId object) {
        if (!range.contains(object)) {
            throw new IllegalStateException(
                    "object " + object + " is outside of the range of collection " + range.collection());
        }
    }

    /**
     * Creates, removes, splits or resizes a collection. Returns the ranges whose objects this removes.
     *
     * @throws IllegalStateException without any effect, if the operation is not possible
     */
    public List<CollectionHashRange> apply(Transaction.CollectionOp op) {
        try {
            return change(op);
        } finally {
            lastId = null;
        }
    }

    private List<CollectionHashRange> change(Transaction.CollectionOp op) {
        return switch (op) {
            case Transaction.CreateCollection o -> {
                if (ranges.containsKey(o.collection())) {
                    throw new IllegalStateException("collection " + o.collection() + " exists already");
                }
                add(new CollectionHashRange(o.collection(), o.bits()));
                yield List.of();
            }
            case Transaction.RemoveCollection o -> {
                CollectionHashRange removed = range(o.collection());
                ranges.remove(o.collection());
                yield List.of(removed);
            }
            case Transaction.SplitCollection o -> {
                split(o);
                yield List.of();
            }
            case Transaction.ResizeCollection o -> resize(o);
        };
    }

    private void add(CollectionHashRange range) {
        for (CollectionHashRange other : ranges.values()) {
            if (other.overlaps(range)) {
                throw new IllegalStateException(
                        "collections " + range.collection() + " and " + other.collection() + " would overlap");
            }
        }
        ranges.put(range.collection(), range);
    }

    private void split(Transaction.SplitCollection o) {
        CollectionHashRange parent = range(o.collection());
        CollectionHashRange kept = parent.withBits(parent.bits() + 1);
        CollectionHashRange given = new CollectionHashRange(o.child(), kept.bits());
        if (!parent.includes(given) || kept.overlaps(given)) {
            throw new IllegalStateException(o.child() + " is not a half of collection " + o.collection());
        }
        ranges.put(o.collection(), kept);
        ranges.put(o.child(), given);
    }

    private List<CollectionHashRange> resize(Transaction.ResizeCollection o) {
        CollectionHashRange before = range(o.collection());
        CollectionHashRange after = before.withBits(o.bits());
        List<CollectionHashRange> all = new ArrayList<>(List.of(before));
        o.merged().forEach(id -> all.add(range(id)));
        for (CollectionHashRange part : o.merged().isEmpty() ? List.<CollectionHashRange>of() : all) {
            if (!after.includes(part)) {
                throw new IllegalStateException(part.collection() + " is not a part of collection " + o.collection());
            }
        }
        all.forEach(part -> ranges.remove(part.collection()));
        try {
            add(after);
        } catch (IllegalStateException e) {
            all.forEach(part -> ranges.put(part.collection(), part));
            throw e;
        }
        return before.without(o.bits());
    }
}
