package io.spirula.osd.store.memory;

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
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collections and their objects in memory. It applies the changes of a transaction in the simplest way, and so defines
 * what they mean.
 */
public final class MemoryCollections {
    private CollectionRanges ranges = new CollectionRanges();
    /** The objects of all collections, by shard. */
    private final TreeMap<Integer, TreeMap<ObjectId, MemoryObject>> objects = new TreeMap<>();

    public MemoryCollections copy() {
        MemoryCollections copy = new MemoryCollections();
        copy.ranges = ranges.copy();
        objects.forEach((shard, all) -> copy.all(shard).putAll(all));
        copy.objects.values().forEach(all -> all.replaceAll((_, object) -> object.copy()));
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
        return range.spans(from, to).stream()
                .flatMap(part -> all(range.shard()).subMap(part.first(), part.end()).entrySet().stream());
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
        CollectionRange range = ranges.find(id);
        return range != null && range.contains(object) ? all(range.shard()).get(object) : null;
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
                    throw StoreException.damaged("the checksum of " + change.object() + " is wrong");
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
            case Transaction.Change(CollectionId collection, ObjectChange change) ->
                apply(all(ranges.range(collection).shard()), change);
        }
    }

    private static void apply(Map<ObjectId, MemoryObject> objects, ObjectChange change) {
        switch (change) {
            case ObjectChange.Touch o -> make(objects, o);
            case ObjectChange.Write o -> make(objects, o).data.write(o.offset(), o.data());
            case ObjectChange.Xor o ->
                throw new IllegalArgumentException("the old data of " + o.object() + " is needed");
            case ObjectChange.Zero o -> make(objects, o).data.zero(o.offset(), o.length());
            case ObjectChange.Truncate o -> make(objects, o).data.truncate(o.size());
            case ObjectChange.Remove o -> objects.remove(o.object());
            case ObjectChange.SetAttributes o -> make(objects, o).attributes.putAll(o.attributes());
            case ObjectChange.RemoveAttribute o -> existing(objects, o).ifPresent(it -> it.attributes.remove(o.name()));
            case ObjectChange.RemoveAttributes o -> existing(objects, o).ifPresent(it -> it.attributes.clear());
            case ObjectChange.Clone o ->
                putOrRemove(
                        objects,
                        o.target(),
                        existing(objects, o).map(MemoryObject::copy).orElse(null));
            case ObjectChange.Rename o -> putOrRemove(objects, o.target(), objects.remove(o.object()));
            case ObjectChange.OmapSet o -> o.pairs().forEach(make(objects, o)::setPair);
            case ObjectChange.OmapRemove o -> existing(objects, o).ifPresent(it -> it.removePairs(o.keys()));
            case ObjectChange.OmapRemoveRange o ->
                existing(objects, o).ifPresent(it -> it.removePairs(o.first(), o.last()));
            case ObjectChange.OmapClear o -> existing(objects, o).ifPresent(MemoryObject::clearOmap);
            case ObjectChange.SetAllocHint o -> make(objects, o);
            case ObjectChange.OmapSetHeader o -> make(objects, o).omapHeader = o.header();
        }
    }

    private static MemoryObject make(Map<ObjectId, MemoryObject> objects, ObjectChange change) {
        return objects.computeIfAbsent(change.object(), _ -> new MemoryObject(new BlockData()));
    }

    private static Optional<MemoryObject> existing(Map<ObjectId, MemoryObject> objects, ObjectChange change) {
        return Optional.ofNullable(objects.get(change.object()));
    }

    private static void putOrRemove(Map<ObjectId, MemoryObject> objects, ObjectId id, @Nullable MemoryObject object) {
        objects.compute(id, (_, _) -> object);
    }
}
