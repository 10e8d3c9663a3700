package io.spirula.osd.op;

import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.ReqId;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.ObjectChange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Trims a removed snapshot from one object. Deletes the clone if no other snapshot uses it, and then the head if it is
 * a whiteout without clones. Ceph: PrimaryLogPG::trim_object.
 */
public final class ObjectSnapTrim {
    private final ObjectContext head;
    private final ObjectStatSumDelta stats = new ObjectStatSumDelta();
    private SnapSet snapSet;

    public ObjectSnapTrim(ObjectContext head) {
        this.head = head;
        snapSet = head.snapSet();
    }

    /** Returns the clone that has the snapshot's data, or null if there is none. */
    public @Nullable ObjectId clone(long snapshot) {
        for (long clone : snapSet.clones()) {
            if (snapSet.snapsOf(clone).contains(snapshot)) {
                return head.id().withSnap(clone);
            }
        }
        return null;
    }

    /** Returns the changes of the PG's statistics. */
    public ObjectStatSumDelta stats() {
        return stats;
    }

    /**
     * Trims a snapshot from a clone: updates the object contexts of the head and the clone, and returns the store
     * changes with their PG log entries. The caller must hold the locks of both objects.
     *
     * @param removed the pool's removed snapshots, which are all dropped from the clone, too
     * @param first the version of the first log entry
     */
    public List<LogEntryWithChanges> seal(
            ObjectContext clone, long snapshot, PoolSnapState removed, EVersion first, Instant now) {
        List<LogEntryWithChanges> steps = new ArrayList<>(2);
        long id = clone.id().snap();
        List<Long> left = snapSet.snapsOf(id).stream()
                .filter(s -> s != snapshot && !removed.removed().contains(s))
                .toList();
        EVersion at = first;
        if (left.isEmpty()) {
            deleteClone(id, clone.state());
            steps.add(new LogEntryWithChanges(
                    entry(PgLogEntry.Op.DELETE, clone, at, now), List.of(new ObjectChange.Remove(clone.id()))));
            clone.replace(ObjectState.absent(), SnapSet.EMPTY);
            at = new EVersion(at.epoch(), at.version() + 1);
        } else {
            snapSet = snapSet.withSnaps(id, left);
        }
        steps.add(head.isWhiteout() && !snapSet.hasClones() ? deleteHead(at, now) : updateHead(at, now));
        return steps;
    }

    private void deleteClone(long id, ObjectState clone) {
        long before = snapSet.ownBytes();
        snapSet = snapSet.withoutClone(id);
        stats.bytes += snapSet.ownBytes() - before;
        stats.objects--;
        stats.clones--;
        stats.omaps -= clone.hasOmap() ? 1 : 0;
    }

    private LogEntryWithChanges deleteHead(EVersion at, Instant now) {
        PgLogEntry entry = entry(PgLogEntry.Op.DELETE, head, at, now);
        stats.objects--;
        stats.whiteouts--;
        head.replace(ObjectState.absent(), SnapSet.EMPTY);
        return new LogEntryWithChanges(entry, List.of(new ObjectChange.Remove(head.id())));
    }

    private LogEntryWithChanges updateHead(EVersion at, Instant now) {
        PgLogEntry entry = entry(PgLogEntry.Op.MODIFY, head, at, now);
        ObjectState state = head.state().copy();
        state.priorVersion = state.version;
        state.version = at;
        head.replace(state, snapSet);
        return new LogEntryWithChanges(entry, List.of(head.storeMetadata()));
    }

    private static PgLogEntry entry(PgLogEntry.Op kind, ObjectContext object, EVersion at, Instant now) {
        return PgLogEntry.of(kind, object.id(), at, object.state().version, ReqId.NONE, now, 0);
    }
}
