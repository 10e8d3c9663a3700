package io.spirula.osd.recovery;

import io.spirula.common.message.pg.OsdPgBackfill;
import io.spirula.common.message.pg.OsdPgBackfillRemove;
import io.spirula.common.message.pg.OsdPgScan;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;

/**
 * The target's side of a backfill: lists the objects of this OSD for the primary, removes objects that the primary does
 * not have, and persists the progress. Source: PrimaryLogPG::do_scan, do_backfill and do_backfill_remove.
 */
record BackfillTargetHandler(PgMembership pg, PgStorage storage, PgTasks tasks, RecoveryDriver driver) {
    /** Replies to the primary's scan with the objects that this OSD has in the requested range. */
    void scan(OsdPgScan message) {
        int most = driver.resources.settings().scanMax() + 1;
        ObjectId begin = message.begin();
        storage.lookUp(
                () -> BackfillInterval.scan(storage.store(), storage.collection(), begin, most),
                found -> driver.messages.scan(message.from(), OsdPgScan.DIGEST, begin, found));
    }

    /** Removes objects that the primary does not have. */
    void remove(OsdPgBackfillRemove message) {
        Transaction transaction = new Transaction();
        for (ObjectId object : message.objects().keySet()) {
            pg.requireOwn(object);
            transaction.add(storage.collection(), new ObjectChange.Remove(object));
        }
        storage.store().submit(transaction, () -> {});
    }

    /**
     * Persists the last_backfill that the primary has sent, and acknowledges the message that finishes the backfill.
     */
    void progressed(PgShard primary, OsdPgBackfill message) {
        Transaction transaction = new Transaction();
        pg.members().backfilledLocally(message.lastBackfill(), message.stats(), transaction);
        storage.store().submit(transaction, tasks.inThisInterval(() -> {
            if (message.op() == OsdPgBackfill.FINISH) {
                driver.messages.position(primary, OsdPgBackfill.FINISH_ACK, message.lastBackfill());
            }
        }));
    }
}
