package io.spirula.osd.recovery;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.pg.IncrementalPushBase;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PushOp;
import io.spirula.common.pg.RecoveryProgress;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.OmapPairs;
import io.spirula.osd.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores pushed objects. An object that arrives in a single chunk replaces the old one directly. Otherwise the chunks
 * are collected in a temporary object, which replaces the old one when it is complete. So readers see either the old
 * object or the new one, and a push that was interrupted leaves nothing behind.
 *
 * <p>The same holds for a push with a {@link IncrementalPushBase}. A single chunk changes the old version in place, in
 * one transaction with the new info. Several chunks go to a temporary object that begins as a clone of the base.
 */
public final class PushedObjectWriter {
    /** The first object id after those of all temporary pools. */
    private static final ObjectId TEMPORARY_END = new ObjectId(-1, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, 0, 0, false);

    /** The outcome of storing one pushed chunk of an object. */
    public enum ChunkResult {
        /** The object is complete with this chunk. */
        WHOLE,
        /** More chunks of the object have to follow. */
        PIECE,
        /** The chunk does not continue the stored ones: it belongs to an earlier push. */
        STRAY
    }

    private record PartialObject(
            EVersion version,
            RecoveryProgress reached,
            @Nullable IncrementalPushBase base,
            long bytes) {
        boolean isContinuedBy(PushOp push) {
            return version.equals(push.version())
                    && reached.equals(push.beforeProgress())
                    && Objects.equals(base, push.base());
        }
    }

    private final CollectionId collection;
    private final TreeMap<ObjectId, PartialObject> parts = new TreeMap<>();

    public PushedObjectWriter(CollectionId collection) {
        this.collection = collection;
    }

    /**
     * Returns the data bytes received for an object so far, including the chunk {@code push}, which is not stored yet.
     */
    public long bytesWith(PushOp push) {
        PartialObject part = push.beforeProgress().first() ? null : parts.get(push.object());
        return push.data().size() + (part == null ? 0 : part.bytes());
    }

    /**
     * Adds the changes that store a chunk to {@code transaction}. The caller has checked the base of a first chunk.
     *
     * @throws MalformedInput if the chunk's data does not match its ranges
     */
    public ChunkResult take(PushOp push, Transaction transaction) {
        ObjectId object = push.object();
        if (push.version().equals(EVersion.ZERO)) {
            transaction.add(collection, new ObjectChange.Remove(object));
            return ChunkResult.WHOLE;
        }
        boolean first = push.beforeProgress().first();
        boolean last =
                push.afterProgress().dataComplete() && push.afterProgress().omapComplete();
        PartialObject part = parts.get(object);
        if (!first && (part == null || !part.isContinuedBy(push))) {
            return ChunkResult.STRAY;
        }
        ObjectId at = first && last ? object : temporary(object);
        if (first) {
            transaction.addAll(collection, begin(push, at));
            ObjectInfo info = ObjectInfo.read(push.attributes().get(ObjectInfo.ATTRIBUTE));
            if (info != null && info.allocHint().flags() != 0) {
                transaction.add(
                        collection,
                        new ObjectChange.SetAllocHint(at, info.allocHint().flags()));
            }
            transaction.add(collection, new ObjectChange.SetAttributes(at, new TreeMap<>(push.attributes())));
            if (!push.omapHeader().isEmpty()) {
                transaction.add(collection, new ObjectChange.OmapSetHeader(at, push.omapHeader()));
            }
        }
        transaction.addAll(collection, writes(push, at));
        if (!push.omapEntries().isEmpty()) {
            transaction.add(collection, new ObjectChange.OmapSet(at, OmapPairs.of(push.omapEntries())));
        }
        if (!last) {
            parts.put(object, new PartialObject(push.version(), push.afterProgress(), push.base(), bytesWith(push)));
            return ChunkResult.PIECE;
        }
        transaction.add(
                collection, new ObjectChange.Truncate(at, push.recoveryInfo().size()));
        if (!at.equals(object)) {
            transaction.add(collection, new ObjectChange.Rename(at, object));
        }
        parts.remove(object);
        return ChunkResult.WHOLE;
    }

    /**
     * Returns the changes that prepare the object {@code at} to receive a push. For an incremental push, the object
     * starts with the unchanged regions of its {@link IncrementalPushBase}; otherwise it starts empty.
     */
    private static List<ObjectChange> begin(PushOp push, ObjectId at) {
        IncrementalPushBase base = push.base();
        if (base == null) {
            return List.of(new ObjectChange.Remove(at), new ObjectChange.Touch(at));
        }
        List<ObjectChange> changes = new ArrayList<>();
        if (!base.object().equals(at)) {
            changes.add(new ObjectChange.Remove(at));
            changes.add(new ObjectChange.Clone(base.object(), at));
        }
        changes.add(new ObjectChange.RemoveAttributes(at));
        if (!base.clean().cleanOmap()) {
            changes.add(new ObjectChange.OmapClear(at));
        }
        // Changed ranges that no chunk includes are holes at the sender.
        base.clean()
                .dirtyOffsets(push.recoveryInfo().size())
                .minus(push.dataIncluded())
                .ranges()
                .forEach((offset, length) -> changes.add(new ObjectChange.Zero(at, offset, length)));
        return changes;
    }

    /**
     * Returns the writes that store a pushed chunk's data in the object {@code at}.
     *
     * @throws MalformedInput if the data does not match its ranges
     */
    public static List<ObjectChange.Write> writes(PushOp push, ObjectId at) {
        List<ObjectChange.Write> writes = new ArrayList<>();
        int taken = 0;
        for (Map.Entry<Long, Long> range : push.dataIncluded().ranges().entrySet()) {
            long length = range.getValue();
            if (length < 0 || length > push.data().size() - taken || range.getKey() < 0) {
                throw new MalformedInput("a push of " + push.object() + " has less data than its ranges");
            }
            writes.add(new ObjectChange.Write(at, range.getKey(), push.data().slice(taken, (int) length)));
            taken += (int) length;
        }
        return writes;
    }

    /** Removes the temporary objects of unfinished pushes, because the PG's interval has ended. */
    public void clear(Transaction transaction) {
        parts.keySet().forEach(o -> transaction.add(collection, new ObjectChange.Remove(temporary(o))));
        parts.clear();
    }

    /** Removes the temporary objects of pushes that were unfinished when the OSD stopped. */
    public static void removeLeftovers(ObjectStore store, CollectionId collection, Transaction transaction) {
        List<ObjectId> left = store.list(collection, ObjectId.MIN, TEMPORARY_END, 1);
        while (!left.isEmpty()) {
            transaction.add(collection, new ObjectChange.Remove(left.getLast()));
            left = store.list(collection, left.getLast(), TEMPORARY_END, 2);
            left = left.subList(1, left.size());
        }
    }

    /**
     * Returns the id of the temporary object for an object's chunks. It has no name, so it is not listed, scrubbed or
     * counted. It belongs to Ceph's temporary pool, which sorts before all other objects, and has the object's hash,
     * which places it in the same collection.
     */
    private static ObjectId temporary(ObjectId object) {
        Bytes key = ObjectId.CODEC.toBytes(object);
        return ObjectId.head(ObjectId.temporaryPool(object.pool()), Bytes.EMPTY, key, Bytes.EMPTY, object.hash());
    }
}
