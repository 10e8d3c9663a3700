package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionHashRange;
import io.spirula.osd.store.SnapSetCloneDecoder;
import io.spirula.osd.store.extent.OnodeCatalog.OnodeKey;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The index from snapshots to the objects that have clones for them. An entry's key has the snapshot and then the key
 * of the object's head; it has no value. Like objects' keys, it does not name a collection, so a split moves no entry.
 * Ceph: SnapMapper.
 */
public final class SnapToObjectIndex {
    /** The first byte of an entry's key. */
    private static final byte ENTRY = 's';

    private static final int PREFIX_BYTES = 1 + 8;

    private SnapToObjectIndex() {}

    /** Adds the changes of the index to {@code batch} that follow from a change of an object's snap set. */
    public static void update(KeyValueBatch batch, OnodeKey ref, @Nullable Bytes before, @Nullable Bytes after) {
        if (ref.object().snap() != ObjectId.HEAD || SnapSetCloneDecoder.areSame(before, after)) {
            return;
        }
        Set<Long> old = SnapSetCloneDecoder.of(before);
        Set<Long> now = SnapSetCloneDecoder.of(after);
        for (long snapshot : old) {
            if (!now.contains(snapshot)) {
                batch.delete(ColumnFamily.COLLECTIONS, key(snapshot, ref.key()));
            }
        }
        for (long snapshot : now) {
            if (!old.contains(snapshot)) {
                batch.put(ColumnFamily.COLLECTIONS, key(snapshot, ref.key()), Bytes.EMPTY);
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

    /** Returns the key of the object that an entry names. */
    static byte[] objectKey(byte[] entry) {
        return Arrays.copyOfRange(entry, PREFIX_BYTES, entry.length);
    }

    /**
     * Returns up to {@code max} objects of a collection, from {@code from} on, that have a clone for the snapshot. The
     * database must have all submitted changes.
     */
    static List<ObjectId> find(
            ObjectKeyLister listings, CollectionHashRange range, long snapshot, ObjectId from, int max) {
        List<ObjectId> found = new ArrayList<>();
        for (CollectionHashRange.ObjectIdSpan part : range.spans(from, ObjectId.MAX)) {
            byte[] first = key(snapshot, ObjectKeyCodec.key(range.shard(), part.first()));
            byte[] end = key(snapshot, ObjectKeyCodec.key(range.shard(), part.end()));
            for (Bytes entry : listings.keys(range, ColumnFamily.COLLECTIONS, first, end, max - found.size())) {
                found.add(ObjectKeyCodec.object(objectKey(entry.toArray())));
            }
        }
        return found;
    }
}
