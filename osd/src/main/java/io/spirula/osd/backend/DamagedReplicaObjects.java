package io.spirula.osd.backend;

import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pglog.EncodedLogEntry;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the objects that a replica found damaged when a write arrived. The replica logs the write without applying it,
 * and reports the error to the primary. The object is missing until the primary has recovered it; further writes may
 * arrive before that.
 */
final class DamagedReplicaObjects {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedReplicaObjects.class);

    private final PgMembership pg;
    private final PgStorage storage;
    private final TreeSet<ObjectId> damaged = new TreeSet<>();

    DamagedReplicaObjects(PgMembership pg, PgStorage storage) {
        this.pg = pg;
        this.storage = storage;
    }

    void reset() {
        damaged.clear();
    }

    /**
     * Returns whether all objects that a write changes are intact on this replica. If not, the whole write is skipped,
     * so its other objects count as damaged too.
     */
    boolean canApply(List<ObjectChange> changes) {
        boolean intact = areIntact(changes);
        if (!intact) {
            add(changes);
        }
        return intact;
    }

    /**
     * Like {@link #canApply(List)}, but also requires that this replica has the versions on which the write is based.
     * Otherwise the write would give a stale copy the current version. A backfill target has such a copy if the primary
     * had to repair its own before it could push it.
     */
    boolean canApply(PgWrite write) {
        if (!canApply(write.changes())) {
            return false;
        }
        boolean mayBeStale =
                pg.members().mayHaveStaleCopies() || pg.members().info().isIncomplete();
        ObjectId stale = mayBeStale ? findStale(write) : null;
        if (stale != null) {
            LOG.error("{}: cannot write to {}, because this replica is stale", pg, stale);
            add(write.changes());
        }
        return stale == null;
    }

    private @Nullable ObjectId findStale(PgWrite write) {
        Set<ObjectId> seen = new HashSet<>(4);
        for (EncodedLogEntry record : write.records()) {
            PgLogEntry entry = record.entry();
            ObjectId object = entry.object();
            if (seen.add(object)
                    && !entry.isDelete()
                    && write.changes().stream()
                            .anyMatch(change -> change.changed().equals(object))
                    && !storedVersion(object).equals(entry.priorVersion())) {
                return object;
            }
        }
        for (ObjectChange change : write.changes()) {
            if (change instanceof ObjectChange.Clone && isStaleSource(change.object(), write)) {
                return change.object();
            }
        }
        return null;
    }

    /** Returns whether a write clones an object that this replica lacks, other than one that it has just created. */
    private boolean isStaleSource(ObjectId source, PgWrite write) {
        return storedVersion(source).equals(EVersion.ZERO)
                && write.records().stream()
                        .noneMatch(record -> record.entry().isClone()
                                && record.entry().object().equals(source));
    }

    private EVersion storedVersion(ObjectId object) {
        ObjectInfo.VersionAndSize info =
                ObjectInfo.VersionAndSize.read(storage.readableAttribute(object, ObjectInfo.ATTRIBUTE));
        return info == null ? EVersion.ZERO : info.version();
    }

    private boolean areIntact(List<ObjectChange> changes) {
        if (!damaged.isEmpty()) {
            damaged.removeIf(object -> !pg.members().isMissing(object));
            if (changes.stream().anyMatch(change -> damaged.contains(change.object()))) {
                return false;
            }
        }
        if (!pg.members().isReplicated()) {
            // The primary assumes that divergent writes were rolled back, but that may have failed on this OSD.
            for (ObjectChange change : changes) {
                if (pg.members().isMissing(change.object())) {
                    damaged.add(change.object());
                    return false;
                }
            }
        }
        ObjectId bad = storage.store().unchangeable(storage.collection(), changes);
        if (bad != null) {
            LOG.error("{}: cannot write to {}, because its onode is damaged", pg, bad);
            damaged.add(bad);
        }
        return bad == null;
    }

    /**
     * Marks all objects of a failed write as damaged, because the replica cannot tell which one holds the damaged data.
     */
    void add(List<ObjectChange> changes) {
        changes.forEach(change -> damaged.add(change.changed()));
    }

    /**
     * Clears the {@code have} version of the damaged objects in this OSD's missing set, so that recovery copies them in
     * full.
     *
     * @param transaction the transaction that logs the write which this replica could not apply
     */
    void note(Transaction transaction) {
        for (ObjectId object : damaged) {
            PgMissing.Item item = pg.members().missing().find(object);
            if (item != null && !item.have().equals(EVersion.ZERO)) {
                pg.members().markMissingLocally(object, item.need(), transaction);
            }
        }
    }
}
