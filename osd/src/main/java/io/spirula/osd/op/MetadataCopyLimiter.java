package io.spirula.osd.op;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits the metadata that a write makes the store copy, and charges it to the client. Every write rewrites the onode
 * with all xattrs, and a clone or rollback copies the whole omap and extent map in one transaction.
 */
final class MetadataCopyLimiter {
    private static final long RECORD_BYTES_MAX = 4 << 20;
    private static final long SMALL_RECORD_BYTES = 32 << 10;
    private static final int SNAP_SET_BYTES_MAX = 1 << 20;

    /**
     * The limit in bytes on one object's snapshot history: its entries in the snap mapper, and its clones, which a
     * scrub handles in one chunk.
     */
    private static final int HISTORY_BYTES_MAX = 4 << 20;

    private static final int CLONE_BYTES = 512;

    /** The fixed cost in bytes that is charged for a rollback, without its omap. */
    private static final int ROLLBACK_BYTES = 4 << 20;

    /** The bytes that one data change may make the store decompress: the compression units at its start and its end. */
    private static final int EDGES_BYTES = 128 << 10;

    private static final int FEW_CHANGES = 32;

    private final OpExecution x;
    private final SnapContext snaps;

    // The progress of the measurement, which continues after a wait for the disk.
    private int measuredSources;
    private Bytes nextKey = Bytes.EMPTY;
    private long omapBytes;

    /** The estimated bytes of the onodes that clones and rollbacks copy. */
    private long clonedBytes;

    MetadataCopyLimiter(OpExecution x, SnapContext snaps) {
        this.x = x;
        this.snaps = snaps;
    }

    /**
     * Checks the metadata that a write copies against the limits, and charges it. Returns 0, a negative errno, or
     * {@link OpExecution#SUSPENDED} if the client is throttled.
     */
    int check(List<ObjectChange> changes) {
        List<ObjectId> sources = new ArrayList<>(0);
        long added = 0;
        for (ObjectChange change : changes) {
            if (change instanceof ObjectChange.SetAttributes set) {
                added += set.encoded().weight();
            } else if (change instanceof ObjectChange.OmapSetHeader set) {
                added += set.header().size();
            } else if (change instanceof ObjectChange.Clone) {
                sources.add(change.object());
            }
        }
        int rollbacks = sources.size();
        long restoredBytes = 0;
        for (ObjectId source : sources) {
            restoredBytes += Math.max(0, x.store().size(x.collection(), source));
        }
        boolean clones = x.context.exists()
                && !snaps.snaps().isEmpty()
                && Long.compareUnsigned(
                                snaps.snaps().getFirst(), x.context.snapSet().sequence())
                        > 0;
        if (clones && x.context.state().hasOmap()) {
            sources.add(x.id());
        }
        long record = x.context.exists() || x.context.isWhiteout() ? x.store().recordBytes(x.collection(), x.id()) : 0;
        for (ObjectId source : sources) {
            record = Math.max(record, x.store().recordBytes(x.collection(), source));
        }
        if (rollbacks > 1 && restoredBytes > x.limits().maxRequestBytes()) {
            return -Errno.EFBIG;
        }
        if (added > 0 && record + added > RECORD_BYTES_MAX || clones && isHistoryTooLong()) {
            return -Errno.EFBIG;
        }
        if (clones) {
            record += newSnapshots() * (OpResourceBudget.PAIR_BYTES + x.id().nameBytes());
        }
        clonedBytes = clones || !sources.isEmpty() ? CLONE_BYTES + record : 0;
        long unpackedBytes = unpackedBytes(changes, Math.max(x.context.state().size, restoredBytes));
        if (unpackedBytes > x.limits().maxRequestBytes()) {
            return -Errno.EMSGSIZE;
        }
        if (record <= SMALL_RECORD_BYTES && sources.isEmpty() && unpackedBytes == 0) {
            return 0;
        }
        if (!x.mayProceed()) {
            return OpExecution.SUSPENDED;
        }
        // A copied omap is in no message.
        long maxOmapBytes = 2 * (x.limits().maxRequestBytes() - (long) rollbacks * ROLLBACK_BYTES);
        measureOmaps(sources, maxOmapBytes);
        x.budget.computed(record + omapBytes);
        x.budget.cost.work(restoredBytes / DataWriteOps.FREED_PER_WORK);
        x.budget.cost.allocate(2 * (record + omapBytes + unpackedBytes));
        return omapBytes > maxOmapBytes ? -Errno.EFBIG : 0;
    }

    /**
     * Returns an upper bound of the old data, in bytes, that the store must decompress to apply a write's partial
     * overwrites. Returns 0 if the write has only a few data changes, whose cost is ignored.
     */
    private static long unpackedBytes(List<ObjectChange> changes, long objectBytes) {
        int count = 0;
        for (ObjectChange change : changes) {
            if (change instanceof ObjectChange.Write
                    || change instanceof ObjectChange.Zero
                    || change instanceof ObjectChange.Truncate) {
                count++;
            }
        }
        return count <= FEW_CHANGES ? 0 : Math.min(objectBytes, (long) count * EDGES_BYTES);
    }

    /** Returns the bytes of onodes and omaps that the write's clones and rollbacks copy. Valid after {@link #check}. */
    long copiedBytes() {
        return clonedBytes + omapBytes;
    }

    private long newSnapshots() {
        long known = x.context.snapSet().sequence();
        return snaps.snaps().stream()
                .takeWhile(id -> Long.compareUnsigned(id, known) > 0)
                .count();
    }

    private boolean isHistoryTooLong() {
        SnapSet history = x.context.snapSet();
        long nameBytes = x.id().nameBytes();
        long bytes = newSnapshots() * nameBytes;
        for (long clone : history.clones()) {
            bytes += CLONE_BYTES + history.snapsOf(clone).size() * nameBytes;
        }
        return bytes > HISTORY_BYTES_MAX || x.context.snapSetBytes() > SNAP_SET_BYTES_MAX;
    }

    private void measureOmaps(List<ObjectId> sources, long maxOmapBytes) {
        for (; measuredSources < sources.size() && omapBytes <= maxOmapBytes; measuredSources++) {
            try {
                x.store().visitOmap(x.collection(), sources.get(measuredSources), nextKey, (key, value) -> {
                    omapBytes += OpResourceBudget.PAIR_BYTES + key.size() + value.size();
                    nextKey = ObjectStore.keyAfter(key);
                    return omapBytes <= maxOmapBytes;
                });
            } catch (StoreException e) {
                e.requireDamage(); // The store copies the entries before the damage, and marks the copy as damaged.
            }
            nextKey = Bytes.EMPTY;
        }
    }
}
