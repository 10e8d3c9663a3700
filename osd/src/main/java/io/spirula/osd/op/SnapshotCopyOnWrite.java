package io.spirula.osd.op;

import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.ReqId;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.ObjectChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Preserves an object's data for its snapshots: the first write after a snapshot clones the head before it changes it.
 * Also records which ranges the newest clone still shares with the head. Ceph: PrimaryLogPG::make_writeable.
 */
final class SnapshotCopyOnWrite {
    /**
     * The limit on the work of updating clone_overlap. Beyond it, or beyond the SnapSet size limit, the overlap is set
     * to empty, which is always safe.
     */
    private static final int VISITED_RANGES_MAX = 200_000;

    private static final int SNAP_SET_BYTES_MAX = 512 << 10;

    private final ObjectContext context;
    private final SnapContext snaps;
    private final ObjectStatSumDelta stats;
    private SnapSet snapSet;

    /**
     * Prepares the copy-on-write for one write to a head object.
     *
     * @param snaps the snapshots for which the write preserves data
     */
    SnapshotCopyOnWrite(ObjectContext context, SnapContext snaps, ObjectStatSumDelta stats) {
        this.context = context;
        this.snaps = snaps;
        this.stats = stats;
        snapSet = context.snapSet();
    }

    /** Returns the change that clones the head, or null if no snapshot needs the head's present data. */
    @Nullable
    LogEntryWithChanges cloneHead(EVersion at) {
        ObjectState head = context.state();
        if (snaps.snaps().isEmpty()) {
            return null;
        }
        List<Long> newer = snaps.snaps().stream()
                .filter(id -> Long.compareUnsigned(id, snapSet.sequence()) > 0)
                .toList();
        if (!head.exists || newer.isEmpty()) {
            return null;
        }
        ObjectId id = context.id().withSnap(snaps.sequence());
        ObjectState state = head.copyForClone();
        state.version = at;
        state.priorVersion = head.version;
        List<ObjectChange> changes = List.of(
                new ObjectChange.Clone(context.id(), id),
                new ObjectChange.RemoveAttribute(id, SnapSet.ATTRIBUTE),
                new ObjectChange.SetAttributes(id, ObjectInfo.ATTRIBUTE, state.encode(id)));
        snapSet = snapSet.withClone(id.snap(), newer, head.size);
        stats.objects++;
        stats.clones++;
        stats.omaps += head.hasOmap() ? 1 : 0;
        // The prior version is zero, because the clone did not exist before.
        PgLogEntry entry = PgLogEntry.of(
                        PgLogEntry.Op.CLONE, id, at, EVersion.ZERO, ReqId.NONE, head.mtime, head.userVersion)
                .withSnaps(newer);
        return new LogEntryWithChanges(entry, changes);
    }

    /**
     * Returns the SnapSet with the newest clone's overlap reduced by the head's changes. Adds the bytes that are no
     * longer shared to the PG statistics.
     */
    SnapSet after(List<ObjectChange> changes) {
        snapSet = snapSet.withShared(before -> {
            IntervalSet shared = context.snapSetBytes() > SNAP_SET_BYTES_MAX ? IntervalSet.EMPTY : before;
            long visited = 0;
            for (ObjectChange change : changes) {
                visited += shared.ranges().size();
                shared = visited > VISITED_RANGES_MAX ? IntervalSet.EMPTY : stillShared(shared, change);
            }
            stats.bytes += before.size() - shared.size();
            return shared;
        });
        return snapSet.withSequence(snaps.sequence());
    }

    private IntervalSet stillShared(IntervalSet shared, ObjectChange change) {
        return switch (change) {
            case ObjectChange.Write w -> shared.minus(w.offset(), w.data().size());
            case ObjectChange.Zero z -> shared.minus(z.offset(), z.length());
            case ObjectChange.Truncate t -> shared.minus(t.size(), Long.MAX_VALUE - t.size());
            case ObjectChange.Remove r -> IntervalSet.EMPTY;
            case ObjectChange.Clone c ->
                shared.intersect(context.snapSet().sharedWithHead(c.object().snap()));
            default -> shared;
        };
    }
}
