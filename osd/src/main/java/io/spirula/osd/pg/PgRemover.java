package io.spirula.osd.pg;

import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.Transaction;
import java.time.Duration;

/**
 * Removes the data of placement groups that left this OSD. A PG is removed in one transaction, so that a crash cannot
 * leave half a PG. The space of its objects is reclaimed afterwards, a few objects at a time, so that client operations
 * do not wait. Ceph: PeeringState::Deleting, PG::do_delete_work.
 */
final class PgRemover {
    private static final int BATCH_SIZE = 64;

    private final OsdServicesForPg host;
    private boolean reclaiming;

    PgRemover(OsdServicesForPg host) {
        this.host = host;
    }

    void remove(ShardPgId id) {
        host.store().submit(new Transaction().add(new Transaction.RemoveCollection(CollectionId.of(id))), () -> {});
        reclaim();
    }

    /** Starts reclaiming the space of all removed PGs in small batches, unless that is running already. */
    void reclaim() {
        if (!reclaiming) {
            step();
        }
    }

    private void step() {
        reclaiming = host.store().reclaim(BATCH_SIZE, () -> {
            Duration pause = host.removalPause();
            if (pause.isZero()) {
                step();
            } else {
                host.reactor().schedule(pause, this::step);
            }
        });
    }
}
