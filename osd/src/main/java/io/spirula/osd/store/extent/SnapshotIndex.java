package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.ClonedSnaps;
import io.spirula.osd.store.CollectionRange;
import io.spirula.osd.store.extent.Catalog.Ref;
import io.spirula.osd.store.kv.Batch;
import io.spirula.osd.store.kv.Family;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The index from snapshots to the objects that have clones for them. An entry's key has the snapshot and then the key
 * of the object's head; it has no value. Like objects' keys, it does not name a collection, so a split moves no entry.
 * Ceph: SnapMapper.
 */
public final class SnapshotIndex {
    /** The first byte of an entry's key. */
    private static final byte ENTRY = 's';

    private static final int PREFIX_BYTES = 1 + 8;

    private SnapshotIndex() {}

    /** Adds the changes of the index to {@code batch} that follow from a change of an object's snap set. */
    public static void update(Batch batch, Ref ref, @Nullable Bytes before, @Nullable Bytes after) {
        if (ref.object().snap() != ObjectId.HEAD || ClonedSnaps.areSame(before, after)) {
            return;
        }
        Set<Long> old = ClonedSnaps.of(before);
        Set<Long> now = ClonedSnaps.of(after);
        for (long snapshot : old) {
            if (!now.contains(snapshot)) {
                batch.delete(Family.COLLECTIONS, key(snapshot, ref.key()));
            }
        }
        for (long snapshot : now) {
            if (!old.contains(snapshot)) {
                batch.put(Family.COLLECTIONS, key(snapshot, ref.key()), Bytes.EMPTY);
            }
        }
    }

    private static byte[] key(long snapshot, byte[] object) {
        return ByteBuffer.allocate(PREFIX_BYTES + object.length)
                .put(ENTRY)
                .putLong(snapshot)
                .put(object)
                .array();
    }

    /**
     * Returns the first objects of a collection from {@code from} on that have a clone for the snapshot.
     *
     * @param isThere whether an object belongs to the collection. The index still has the objects of a removed
     *     collection with the same range
     */
    static List<ObjectId> find(
            StoreParts store,
            CollectionRange range,
            long snapshot,
            ObjectId from,
            int max,
            Predicate<ObjectId> isThere) {
        store.settleAll();
        List<ObjectId> found = new ArrayList<>();
        for (CollectionRange.Span part : range.spans(from, ObjectId.MAX)) {
            if (found.size() < max) {
                byte[] first = key(snapshot, ObjectKeys.key(range.shard(), part.first()));
                byte[] end = key(snapshot, ObjectKeys.key(range.shard(), part.end()));
                store.reads().each(Family.COLLECTIONS, first, end, (key, value) -> {
                    ObjectId object = ObjectKeys.object(Arrays.copyOfRange(key, PREFIX_BYTES, key.length));
                    if (isThere.test(object)) {
                        found.add(object);
                    }
                    return found.size() < max;
                });
            }
        }
        return found;
    }
}
