package io.spirula.osd.peering;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pglog.EcRollbackRecords;
import io.spirula.osd.pglog.MissingSet;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.pglog.PgMetaObject;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import java.util.List;
import java.util.function.Consumer;

/**
 * Changes the stored state of a PG that no OSD has loaded: marks the PG as complete, as incomplete or as being
 * imported. Used for offline repair and after damage to the store.
 */
public final class OfflinePgMarks {
    private static final int LIST_BATCH_SIZE = 1000;

    /** The omap key in the pgmeta object that marks a PG whose import has not finished. Ceph uses the same key. */
    private static final Bytes IMPORTING = Bytes.of("_remove");

    private OfflinePgMarks() {}

    /** Adds the creation of an empty PG to a transaction, marked as {@linkplain #isBeingImported being imported}. */
    public static void beginImport(ShardPgId pg, int bits, Transaction transaction) {
        PgMetaObject meta = new PgMetaObject(pg);
        transaction.add(new Transaction.CreateCollection(meta.collection(), bits));
        meta.put(IMPORTING, Bytes.EMPTY);
        meta.writeTo(transaction);
    }

    /**
     * Returns the transaction that removes the import mark from a PG, so that the OSD loads it.
     *
     * @throws StoreException if the PG has no stored info
     */
    public static Transaction finishImport(ObjectStore store, ShardPgId pg) {
        PgMetaObject meta = new PgMetaObject(pg);
        PgPeering.stored(store, pg);
        return new Transaction().add(meta.collection(), new ObjectChange.OmapRemove(meta.object(), List.of(IMPORTING)));
    }

    /**
     * Returns whether the import of a stored PG is unfinished, so that the PG must not be loaded. Returns false if the
     * mark cannot be read.
     */
    public static boolean isBeingImported(ObjectStore store, ShardPgId pg) {
        PgMetaObject meta = new PgMetaObject(pg);
        return StoreException.unlessFailed(() -> store.omapValues(meta.collection(), meta.object(), List.of(IMPORTING))
                        .get(IMPORTING))
                .isPresent();
    }

    /** Removes the partial PGs that interrupted imports have left in the store. */
    public static void removeUnfinishedImports(ObjectStore store) {
        for (CollectionId collection : store.collections()) {
            ShardPgId pg = collection.pg();
            if (pg != null && isBeingImported(store, pg)) {
                store.submit(new Transaction().add(new Transaction.RemoveCollection(collection)), () -> {});
            }
        }
    }

    /**
     * Returns the transaction that adds a lost version of an object to a stored PG's missing set, so that recovery
     * restores it.
     */
    public static Transaction markMissing(ObjectStore store, ShardPgId pg, ObjectId object, EVersion version) {
        PgPeering.StoredPgState stored = PgPeering.stored(store, pg);
        PgMetaObject meta = new PgMetaObject(pg);
        MissingSet.addLost(store, meta, object, version);
        PgInfo info = stored.info().toBuilder().lastComplete(EVersion.ZERO).build();
        PgPeeringData.putInfo(meta, info, stored.past(), stored.epoch());
        Transaction transaction = new Transaction();
        meta.writeTo(transaction);
        return transaction;
    }

    /**
     * Returns the changes to the pgmeta object that store this PG info and mark the PG as {@linkplain #hasLoss having
     * lost data}.
     */
    public static List<ObjectChange> noteLoss(PgPeering.StoredPgState stored) {
        PgMetaObject meta = new PgMetaObject(stored.info().pg());
        PgPeeringData.putInfo(meta, stored.info(), stored.past(), stored.epoch());
        meta.put(ObjectStore.INCOMPLETE, Bytes.EMPTY);
        Transaction transaction = new Transaction();
        meta.writeTo(transaction);
        return transaction.ops().stream()
                .map(op -> ((Transaction.Change) op).change())
                .toList();
    }

    /**
     * Returns whether the store {@linkplain ObjectStore#INCOMPLETE reports} that its copy of the PG has lost objects or
     * log entries.
     */
    public static boolean hasLoss(ObjectStore store, ShardPgId pg) {
        PgMetaObject meta = new PgMetaObject(pg);
        return !store.omapValues(meta.collection(), meta.object(), List.of(ObjectStore.INCOMPLETE))
                .isEmpty();
    }

    /**
     * Returns the transaction that marks a stored PG as needing backfill. The PG keeps its objects and its history, so
     * that it still prevents an outdated replica from serving.
     *
     * @throws StoreException if the PG's stored info is lost
     */
    public static Transaction markIncomplete(ObjectStore store, ShardPgId pg) {
        PgPeering.StoredPgState stored = PgPeering.stored(store, pg);
        Transaction transaction =
                withEmptyLog(stored, stored.info().toBuilder().lastBackfill(ObjectId.MIN), EVersion.ZERO);
        if (pg.shard() != ShardPgId.NO_SHARD) {
            CollectionId collection = CollectionId.of(pg);
            eachObject(store, collection, object -> {
                if (EcRollbackRecords.isPreserved(object)) { // its record was in the log
                    transaction.add(collection, new ObjectChange.Remove(object));
                }
            });
        }
        return transaction;
    }

    /**
     * Returns the transaction that declares an incomplete copy of a PG authoritative, with the objects that it has.
     * Ceph: ceph-objectstore-tool --op mark-complete.
     *
     * @param epoch the epoch of the OSD's newest map
     * @throws IllegalArgumentException if the copy is complete already, or is a shard of an erasure-coded PG
     */
    public static Transaction markComplete(ObjectStore store, ShardPgId pg, int epoch) {
        PgPeering.StoredPgState stored = PgPeering.stored(store, pg);
        PgInfo info = stored.info();
        if (pg.shard() != ShardPgId.NO_SHARD) {
            throw new IllegalArgumentException("a shard of an erasure-coded PG cannot be marked complete");
        }
        if (!info.isIncomplete() && !hasLoss(store, pg)) {
            throw new IllegalArgumentException("this copy of PG " + pg + " is complete already");
        }
        long userVersion = Math.max(info.lastUserVersion(), newestUserVersion(store, CollectionId.of(pg)));
        int interval = info.history().sameIntervalSince();
        PgInfo.Builder complete = info.toBuilder()
                .lastBackfill(ObjectId.MAX)
                .lastUserVersion(userVersion)
                .started(epoch, interval)
                .history(info.history().with(b -> b.started(epoch, interval)))
                .stats(info.stats().withStats(info.stats().stats(), true));
        // No other copy has this version, so all of them are backfilled.
        long version = Math.max(info.lastUpdate().version(), userVersion) + 1;
        return withEmptyLog(stored, complete, new EVersion(epoch, version));
    }

    private static long newestUserVersion(ObjectStore store, CollectionId collection) {
        long[] newest = {0};
        eachObject(store, collection, object -> {
            try {
                ObjectInfo info = ObjectInfo.read(store.attribute(collection, object, ObjectInfo.ATTRIBUTE));
                newest[0] = Math.max(newest[0], info == null ? 0 : info.userVersion());
            } catch (StoreException e) {
                e.requireDamage();
            }
        });
        return newest[0];
    }

    private static void eachObject(ObjectStore store, CollectionId collection, Consumer<ObjectId> action) {
        List<ObjectId> page = store.list(collection, ObjectId.MIN, ObjectId.MAX, LIST_BATCH_SIZE);
        while (page.size() == LIST_BATCH_SIZE) {
            page.subList(0, LIST_BATCH_SIZE - 1).forEach(action);
            page = store.list(collection, page.getLast(), ObjectId.MAX, LIST_BATCH_SIZE);
        }
        page.forEach(action);
    }

    private static Transaction withEmptyLog(PgPeering.StoredPgState stored, PgInfo.Builder info, EVersion head) {
        PgMetaObject meta = new PgMetaObject(stored.info().pg());
        PgInfo emptied = info.lastUpdate(head).lastComplete(head).logTail(head).build();
        PgPeeringData.putInfo(meta, emptied, stored.past(), stored.epoch());
        meta.put(PgLog.TAIL_KEY, EVersion.CODEC.toBytes(head));
        Transaction transaction = new Transaction().add(meta.collection(), new ObjectChange.OmapClear(meta.object()));
        meta.writeTo(transaction);
        return transaction;
    }
}
