package io.spirula.osd.backend;

import io.spirula.common.pg.PgMissing;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgContext;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import java.util.List;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the objects that a replica found damaged when a write arrived. The replica logs the write without applying it,
 * and reports the error to the primary. The object is missing until the primary has recovered it; further writes may
 * arrive before that.
 */
final class DamagedReplicaObjects {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedReplicaObjects.class);

    private final PgContext pg;
    private final TreeSet<ObjectId> damaged = new TreeSet<>();

    DamagedReplicaObjects(PgContext pg) {
        this.pg = pg;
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
        ObjectId bad = pg.store().unchangeable(pg.collection(), changes);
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
