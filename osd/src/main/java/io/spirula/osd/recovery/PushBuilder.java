package io.spirula.osd.recovery;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.pg.IncrementalPushBase;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.PushOp;
import io.spirula.common.pg.RecoveryInfo;
import io.spirula.common.pg.RecoveryProgress;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.ReadCompletionBarrier;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads objects as pushes, chunk by chunk, so that at most one chunk of a large object is in memory. A missing object
 * is pushed with version zero, as in Ceph: that removes it at the target, or tells the requester that it is not
 * available here. If the target has a {@link IncrementalPushBase}, the chunks leave out its clean regions.
 */
public final class PushBuilder {
    private static final int OMAP_BYTES_MAX = 8 << 20;

    private PushBuilder() {}

    /** The maximum data bytes and omap entries in one chunk of a push. */
    public record ChunkLimits(int bytes, int omapEntries) {}

    /**
     * The recovery state of an object on the OSD that receives the next chunk.
     *
     * @param reached the progress after the previous chunks
     * @param missing for the first chunk: the receiver's missing items, by which the {@link IncrementalPushBase} is
     *     chosen
     * @param base for later chunks: the base of the first chunk
     */
    public record PushReceiverState(
            RecoveryProgress reached,
            PgMissing missing,
            @Nullable IncrementalPushBase base) {
        /** A push target that has nothing of the object and needs all of it. */
        public static final PushReceiverState EMPTY = before(PgMissing.EMPTY);

        /** Returns the state of a push target before the first chunk, given its missing items. */
        public static PushReceiverState before(PgMissing missing) {
            return new PushReceiverState(RecoveryProgress.START, missing, null);
        }

        /** Returns the state of a push target after it has stored the given chunk. */
        public static PushReceiverState after(PushOp piece) {
            return new PushReceiverState(piece.afterProgress(), PgMissing.EMPTY, piece.base());
        }
    }

    /**
     * Reads an object's next chunk. The first chunk also has the attributes. The data may be in
     * {@linkplain io.spirula.common.encoding.PooledBuffer lent buffers}.
     *
     * @param version the oldest acceptable version
     * @param failed gets the error of reading, instead of {@code done}
     */
    public static void read(
            ObjectStore store,
            CollectionId collection,
            ObjectId object,
            EVersion version,
            PushReceiverState target,
            ChunkLimits limits,
            Consumer<PushOp> done,
            Consumer<StoreException> failed) {
        store.lookUp(
                () -> new ChunkRead(object, target, done, failed).lookUp(store, collection, version, limits),
                piece -> piece.readData(store, collection));
    }

    /** One chunk of a push while it is read from the store. */
    private static final class ChunkRead {
        private final ObjectId object;
        private final RecoveryProgress from;
        private final PgMissing missing;
        private final Consumer<PushOp> done;
        private final Consumer<StoreException> failed;
        private SortedMap<Bytes, Bytes> attributes = Collections.emptySortedMap();
        private SortedMap<Bytes, Bytes> omap = Collections.emptySortedMap();
        private Bytes omapHeader = Bytes.EMPTY;
        private ObjectInfo info;
        private EVersion version = EVersion.ZERO;
        private long size;
        private SnapSet snapSet = SnapSet.EMPTY;
        private RecoveryProgress after;
        private List<ObjectStore.Extent> extents = List.of();
        private Bytes[] data = {};
        private @Nullable IncrementalPushBase base;
        private @Nullable StoreException failure;

        ChunkRead(ObjectId object, PushReceiverState target, Consumer<PushOp> done, Consumer<StoreException> failed) {
            this.object = object;
            from = target.reached();
            missing = target.missing();
            base = target.base();
            this.done = done;
            this.failed = failed;
            info = ObjectInfo.of(object);
            after = from;
        }

        /** Reads the object's attributes and omap entries for this chunk, and chooses the extents to read. */
        ChunkRead lookUp(ObjectStore store, CollectionId collection, EVersion oldest, ChunkLimits limits) {
            try {
                size = store.size(collection, object);
                if (size >= 0) {
                    readProperties(store, collection, oldest, limits);
                    findExtents(changed(store.extents(collection, object)), limits);
                }
            } catch (StoreException e) {
                failure = e;
            }
            return this;
        }

        /**
         * Reads the chunk's extents and completes the push. All reads are issued together, so that they see one state
         * of the object even if it changes meanwhile.
         */
        void readData(ObjectStore store, CollectionId collection) {
            if (size < 0) {
                done.accept(nothing(object));
                return;
            }
            if (failure != null) {
                failed.accept(failure);
                return;
            }
            ReadCompletionBarrier reads = new ReadCompletionBarrier();
            for (int i = 0; i < extents.size(); i++) {
                int index = i;
                ObjectStore.Extent extent = extents.get(i);
                store.read(
                        collection,
                        object,
                        extent.offset(),
                        extent.length(),
                        reads.addLent(read -> data[index] = read));
            }
            reads.then(this::end, failed);
        }

        private void readProperties(ObjectStore store, CollectionId collection, EVersion oldest, ChunkLimits limits) {
            SortedMap<Bytes, Bytes> all = store.attributes(collection, object);
            ObjectInfo stored = ObjectInfo.read(all.get(ObjectInfo.ATTRIBUTE));
            info = stored == null ? info : stored;
            version = stored == null ? oldest : stored.version();
            if (!oldest.equals(EVersion.MAX) && version.compareTo(oldest) < 0) {
                throw damaged("is at " + version + " and not at " + oldest);
            }
            if (stored != null && stored.size() != size) {
                throw damaged("is " + size + " bytes long and not " + stored.size());
            }
            if (from.first() && stored != null) {
                base = new PushBaseSelector(store, collection).choose(object, stored, missing);
            }
            boolean keepsOmap = base != null && base.clean().cleanOmap();
            if (from.first()) {
                attributes = all;
                omapHeader = keepsOmap ? Bytes.EMPTY : store.omapHeader(collection, object);
            }
            Bytes reached = from.omapRecoveredTo();
            boolean omapComplete = from.omapComplete() || keepsOmap;
            if (!omapComplete) {
                omap = store.omap(
                        collection, object, reached.isEmpty() ? null : reached, limits.omapEntries(), OMAP_BYTES_MAX);
                omapComplete = omap.size() < limits.omapEntries()
                        && (ObjectStore.weight(omap) < OMAP_BYTES_MAX
                                || omap.lastKey().isEmpty());
                reached = omapComplete ? Bytes.EMPTY : omap.lastKey();
            }
            snapSet = SnapSet.read(all.get(SnapSet.ATTRIBUTE));
            after = new RecoveryProgress(false, from.dataComplete(), from.dataRecoveredTo(), reached, omapComplete);
        }

        private StoreException damaged(String why) {
            return new StoreException(StoreException.Kind.DAMAGED, object + " " + why);
        }

        /**
         * Returns whether this chunk holds the object's entire data, and that data does not match the data digest in
         * the object info.
         */
        private boolean isNotWhatWasWritten() {
            return from.first()
                    && data.length == 1
                    && data[0].size() == size
                    && info.hasFlag(ObjectInfo.FLAG_DATA_DIGEST)
                    && data[0].crc32c(-1) != info.dataDigest();
        }

        /**
         * Returns the parts of the extents that differ from the receiver's {@link IncrementalPushBase}; all of them if
         * there is no base.
         */
        private List<ObjectStore.Extent> changed(List<ObjectStore.Extent> all) {
            if (base == null) {
                return all;
            }
            List<ObjectStore.Extent> changed = new ArrayList<>();
            base.clean().dirtyOffsets(size).ranges().forEach((offset, length) -> {
                for (ObjectStore.Extent extent : all) {
                    long start = Math.max(offset, extent.offset());
                    long end = Math.min(offset + length, extent.offset() + extent.length());
                    if (start < end) {
                        changed.add(new ObjectStore.Extent(start, end - start));
                    }
                }
            });
            return changed;
        }

        /**
         * Chooses the data extents to send in this chunk of a push. They fill the part of the size limit that the omap
         * entries leave free. Once the omap is complete, up to 4 KiB are allowed in any case, so that the push makes
         * progress.
         */
        private void findExtents(List<ObjectStore.Extent> all, ChunkLimits limits) {
            if (from.dataComplete()) {
                return;
            }
            long bytesLeft = limits.bytes();
            for (Map.Entry<Bytes, Bytes> e : omap.entrySet()) {
                bytesLeft -= e.getKey().size() + e.getValue().size();
            }
            bytesLeft = after.omapComplete() ? Math.max(bytesLeft, Math.min(4096, limits.bytes())) : bytesLeft;
            List<ObjectStore.Extent> some = new ArrayList<>();
            long reached = from.dataRecoveredTo();
            boolean complete = true;
            for (ObjectStore.Extent e : all) {
                long start = Math.max(e.offset(), from.dataRecoveredTo());
                long end = Math.min(e.offset() + e.length(), size);
                if (start >= end) {
                    continue;
                }
                if (bytesLeft <= 0) {
                    complete = false;
                    break;
                }
                long length = Math.min(end - start, bytesLeft);
                some.add(new ObjectStore.Extent(start, length));
                bytesLeft -= length;
                reached = start + length;
                if (reached < end) {
                    complete = false;
                    break;
                }
            }
            after = new RecoveryProgress(
                    false, complete, complete ? size : reached, after.omapRecoveredTo(), after.omapComplete());
            data = new Bytes[some.size()];
            extents = some;
        }

        private void end() {
            if (isNotWhatWasWritten()) {
                failed.accept(damaged("has data that does not match the digest in its info"));
                return;
            }
            IntervalSet included = IntervalSet.EMPTY;
            for (int i = 0; i < data.length; i++) {
                included = included.plus(extents.get(i).offset(), data[i].size());
            }
            RecoveryInfo copied = new RecoveryInfo(object, version, size, info, snapSet, included, Map.of(), false);
            Bytes joined = ScatteredBytes.join(List.of(data));
            done.accept(new PushOp(
                    object, version, joined, included, omapHeader, omap, attributes, copied, after, from, base));
        }
    }

    /** Returns the push of an object that does not exist or cannot be read. */
    public static PushOp nothing(ObjectId object) {
        RecoveryInfo none = new RecoveryInfo(
                object, EVersion.ZERO, 0, ObjectInfo.of(object), SnapSet.EMPTY, IntervalSet.EMPTY, Map.of(), false);
        return withoutOmap(none, Bytes.EMPTY, Map.of(), RecoveryProgress.START, RecoveryProgress.START);
    }

    /** Returns the push of a chunk that has only data and attributes. */
    static PushOp withoutOmap(
            RecoveryInfo of, Bytes data, Map<Bytes, Bytes> attributes, RecoveryProgress from, RecoveryProgress after) {
        return new PushOp(
                of.object(),
                of.version(),
                data,
                of.copySubset(),
                Bytes.EMPTY,
                Map.of(),
                attributes,
                of,
                after,
                from,
                null);
    }
}
