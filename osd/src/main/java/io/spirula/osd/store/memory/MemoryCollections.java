package io.spirula.osd.store.memory;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.CollectionRange;
import io.spirula.osd.store.CollectionRanges;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collections and their objects in memory. It applies the changes of a transaction in the simplest way, and so defines
 * what they mean.
 */
public final class MemoryCollections {
    private final CollectionRanges ranges;
    /** The objects of all collections, by shard. */
    private final TreeMap<Integer, TreeMap<ObjectId, MemoryObject>> objects = new TreeMap<>();

    public MemoryCollections() {
        this(new CollectionRanges());
    }

    private MemoryCollections(CollectionRanges ranges) {
        this.ranges = ranges;
    }

    public MemoryCollections copy() {
        MemoryCollections copy = new MemoryCollections(ranges.copy());
        objects.forEach((shard, all) -> {
            TreeMap<ObjectId, MemoryObject> copied = new TreeMap<>();
            all.forEach((object, value) -> copied.put(object, value.copy()));
            copy.objects.put(shard, copied);
        });
        return copy;
    }

    public List<CollectionId> ids() {
        return ranges.ids();
    }

    public boolean contains(CollectionId id) {
        return ranges.contains(id);
    }

    /**
     * Returns the collection's objects from {@code from} (inclusive) to {@code to} (exclusive), in their order. Throws
     * IllegalStateException if the collection does not exist.
     */
    public Stream<Map.Entry<ObjectId, MemoryObject>> objects(CollectionId id, ObjectId from, ObjectId to) {
        CollectionRange range = ranges.range(id);
        return range.spans().stream().flatMap(span -> {
            CollectionRange.Span part = span.cut(from, to);
            return part == null
                    ? Stream.empty()
                    : all(range.shard()).subMap(part.first(), part.end()).entrySet().stream();
        });
    }

    /** Returns all objects of a collection. Throws IllegalStateException if the collection does not exist. */
    public TreeMap<ObjectId, MemoryObject> objects(CollectionId id) {
        TreeMap<ObjectId, MemoryObject> all = new TreeMap<>();
        objects(id, ObjectId.MIN, ObjectId.MAX).forEach(e -> all.put(e.getKey(), e.getValue()));
        return all;
    }

    private TreeMap<ObjectId, MemoryObject> all(int shard) {
        return objects.computeIfAbsent(shard, s -> new TreeMap<>());
    }

    /** Returns an object, or null if the collection or the object does not exist. */
    @Nullable
    public MemoryObject find(CollectionId id, ObjectId object) {
        if (!ranges.contains(id)) {
            return null;
        }
        CollectionRange range = ranges.range(id);
        return range.contains(object) ? all(range.shard()).get(object) : null;
    }

    /** Replaces an object, with everything that belongs to it. */
    public void replace(CollectionId id, ObjectId object, MemoryObject by) {
        all(ranges.range(id).shard()).put(object, by);
    }

    public void apply(Transaction transaction) {
        ranges.check(transaction);
        transaction.ops().forEach(this::apply);
    }

    /** Throws StoreException if the transaction changes an object whose record is damaged, without replacing it. */
    public void requireRecords(Transaction transaction) {
        Set<ObjectId> replaced = new HashSet<>();
        for (Transaction.Op op : transaction.ops()) {
            if (!(op instanceof Transaction.Change(CollectionId collection, ObjectChange change))) {
                continue;
            }
            if (!(change instanceof ObjectChange.Remove) && !replaced.contains(change.object())) {
                MemoryObject object = find(collection, change.object());
                if (object != null && object.damaged) {
                    throw new StoreException(
                            StoreException.Kind.DAMAGED, "the checksum of " + change.object() + " is wrong");
                }
            }
            switch (change) {
                case ObjectChange.Remove o -> replaced.add(o.object());
                case ObjectChange.Clone o -> replaced.add(o.target());
                case ObjectChange.Rename o -> replaced.addAll(List.of(o.object(), o.target()));
                default -> {}
            }
        }
    }

    private void apply(Transaction.Op op) {
        switch (op) {
            case Transaction.CollectionOp o ->
                ranges.apply(o).forEach(gone -> all(gone.shard()).keySet().removeIf(gone::contains));
            case Transaction.Change(CollectionId collection, ObjectChange change) -> apply(collection, change);
        }
    }

    private void apply(CollectionId collection, ObjectChange change) {
        switch (change) {
            case ObjectChange.Touch o -> make(collection, o.object());
            case ObjectChange.Write o -> make(collection, o.object()).data.write(o.offset(), o.data());
            case ObjectChange.Xor o ->
                throw new IllegalArgumentException("the old data of " + o.object() + " is needed");
            case ObjectChange.Zero o -> make(collection, o.object()).data.zero(o.offset(), o.length());
            case ObjectChange.Truncate o -> make(collection, o.object()).data.truncate(o.size());
            case ObjectChange.Remove o -> remove(collection, o.object());
            case ObjectChange.SetAttributes o ->
                make(collection, o.object()).attributes.putAll(o.attributes());
            case ObjectChange.RemoveAttribute o -> {
                MemoryObject object = find(collection, o.object());
                if (object != null) {
                    object.attributes.remove(o.name());
                }
            }
            case ObjectChange.RemoveAttributes o -> {
                MemoryObject object = find(collection, o.object());
                if (object != null) {
                    object.attributes.clear();
                }
            }
            case ObjectChange.Clone o -> clone(collection, o);
            case ObjectChange.Rename o -> rename(collection, o);
            case ObjectChange.OmapSet o -> {
                MemoryObject object = make(collection, o.object());
                o.pairs().forEach((key, value) -> {
                    object.omap.put(key.compact(), value.compact());
                    object.damagedPairs.remove(key);
                });
            }
            case ObjectChange.OmapRemove o -> {
                MemoryObject object = find(collection, o.object());
                if (object != null) {
                    o.keys().forEach(object.omap::remove);
                    o.keys().forEach(object.damagedPairs::remove);
                }
            }
            case ObjectChange.OmapRemoveRange o -> {
                MemoryObject object = find(collection, o.object());
                if (object != null && o.first().compareTo(o.last()) < 0) {
                    object.omap.subMap(o.first(), o.last()).clear();
                    object.damagedPairs.subSet(o.first(), o.last()).clear();
                }
            }
            case ObjectChange.OmapClear o -> {
                MemoryObject object = find(collection, o.object());
                if (object != null) {
                    object.omap.clear();
                    object.damagedPairs.clear();
                    object.omapHeader = Bytes.EMPTY;
                }
            }
            case ObjectChange.OmapSetHeader o -> make(collection, o.object()).omapHeader = o.header();
        }
    }

    private MemoryObject make(CollectionId id, ObjectId object) {
        return all(ranges.range(id).shard()).computeIfAbsent(object, o -> new MemoryObject());
    }

    private void remove(CollectionId id, ObjectId object) {
        all(ranges.range(id).shard()).remove(object);
    }

    private void clone(CollectionId collection, ObjectChange.Clone o) {
        MemoryObject source = find(collection, o.object());
        if (source == null) {
            remove(collection, o.target());
        } else {
            all(ranges.range(collection).shard()).put(o.target(), source.copy());
        }
    }

    private void rename(CollectionId collection, ObjectChange.Rename o) {
        MemoryObject source = find(collection, o.object());
        remove(collection, o.object());
        if (source == null) {
            remove(collection, o.target());
        } else {
            all(ranges.range(collection).shard()).put(o.target(), source);
        }
    }
}
