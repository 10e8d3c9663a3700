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
 * The objects of which a replica's copy turned out to be damaged when a write arrived. The log gets the write's entry
 * without the changes, and the object is missing here until the primary, which learns of it from the reply, has sent
 * it. Further writes may arrive before that.
 */
final class DamagedCopies {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedCopies.class);

    private final PgContext pg;
    private final TreeSet<ObjectId> damaged = new TreeSet<>();

    DamagedCopies(PgContext pg) {
        this.pg = pg;
    }

    void reset() {
        damaged.clear();
    }

    /**
     * Returns whether none of the copies that a write changes is damaged. Otherwise the whole write is left out, so its
     * other objects count as damaged from now on, too.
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
        if (!pg.members().areCopies()) {
            // The primary takes all writes for undone that it did not agree on, but this OSD may not have been able to.
            for (ObjectChange change : changes) {
                if (pg.members().isMissing(change.object())) {
                    damaged.add(change.object());
                    return false;
                }
            }
        }
        ObjectId bad = pg.store().unchangeable(pg.collection(), changes);
        if (bad != null) {
            LOG.error("{}: {} can't be written to, because its record is damaged", pg, bad);
            damaged.add(bad);
        }
        return bad == null;
    }

    /** Notes that the data of an object that a write changes is damaged. It is not known which object's. */
    void add(List<ObjectChange> changes) {
        changes.forEach(change -> damaged.add(change.changed()));
    }

    /**
     * Records in the missing set that this OSD has no older version of the damaged objects either. The log entries of
     * the write that was not carried out are in the same transaction.
     */
    void note(Transaction transaction) {
        for (ObjectId object : damaged) {
            PgMissing.Item item = pg.members().missing().find(object);
            if (item != null && !item.have().equals(EVersion.ZERO)) {
                pg.members().lostHere(object, item.need(), transaction);
            }
        }
    }
}
