package io.spirula.osd.recovery;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reverts unfound objects to an older version after an operator has marked them as lost. The older version, stored here
 * or pulled from another OSD, becomes the version that the log demands. Source: PrimaryLogPG::recover_primary and
 * on_local_recover.
 */
record LostObjectRevert(PgMembership pg, PgStorage storage, PgTasks tasks, RecoveryDriver driver) {
    /**
     * Returns the change that sets the version in a stored object's info to {@code later}, without touching its data.
     */
    static ObjectChange restamp(ObjectInfo info, EVersion later) {
        Bytes encoded = ObjectInfo.CODEC.toBytes(info.restamped(later));
        return new ObjectChange.SetAttributes(info.object(), ObjectInfo.ATTRIBUTE, encoded);
    }

    /**
     * Reverts an unfound object to the older version that this OSD has, once all replicas have committed the
     * LOST_REVERT log entry. Reverting earlier would be unsafe: if this OSD then failed, the replicas could discard the
     * entry as divergent, and the older version would be lost.
     */
    void begin(RecoveryPlan plan, ObjectId object, EVersion to) {
        PgMissing.Item item = pg.members().missing().find(object);
        if (item == null) {
            return;
        }
        EVersion need = item.need();
        driver.writes.whenDurable(
                need,
                () -> storage.lookUp(() -> stored(object), info -> goBack(plan, object, to, need, info.orElse(null))));
    }

    private void goBack(RecoveryPlan plan, ObjectId object, EVersion to, EVersion need, @Nullable ObjectInfo info) {
        Transaction transaction = new Transaction();
        boolean isHere = info != null && info.version().equals(to);
        if (info != null && isHere) {
            transaction.add(storage.collection(), restamp(info, need));
            plan.pulled(object, need, transaction);
        } else {
            pg.members().markMissingLocally(object, need, transaction);
            plan.pullFailed(pg.self(), object);
        }
        storage.store().submit(transaction, tasks.inThisInterval(() -> {
            if (isHere) {
                driver.awaited.wake(object);
            }
            driver.proceed();
        }));
        if (isHere) {
            driver.incoming.nowReadable(object);
        }
    }

    private Optional<ObjectInfo> stored(ObjectId object) {
        return Optional.ofNullable(ObjectInfo.read(storage.readableAttribute(object, ObjectInfo.ATTRIBUTE)));
    }
}
