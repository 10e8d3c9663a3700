package io.spirula.osd.pgcore;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.CacheCounters;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.ObjectContextCache;
import io.spirula.osd.op.OpEnvironment;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A PG's objects on this OSD: their collection in the store, their cached contexts and their statistics. */
public final class PgStorage {
    private static final int IDLE_CONTEXTS = 512;

    private final PgMembership pg;
    private final PgTasks tasks;
    private final ObjectStore store;
    private final Supplier<OpEnvironment> environment;
    private final CollectionId collection;
    private final ObjectContextCache contexts;
    private final PgStatsTracker statistics;
    private final DamagedObjects damaged = new DamagedObjects();

    public PgStorage(
            PgMembership pg,
            PgTasks tasks,
            PgListener listener,
            ObjectStore store,
            CacheCounters cacheCounters,
            Supplier<OpEnvironment> environment) {
        this.pg = pg;
        this.tasks = tasks;
        this.store = store;
        this.environment = environment;
        collection = CollectionId.of(pg.id());
        contexts = new ObjectContextCache(
                store, collection, IDLE_CONTEXTS, cacheCounters, pg.members()::oldestValid, listener::checkLoaded);
        statistics = new PgStatsTracker(pg, this, listener);
    }

    public ObjectStore store() {
        return store;
    }

    public PgStatsTracker statistics() {
        return statistics;
    }

    /** Returns the environment in which operations on the objects execute, as of the newest OSD map. */
    public OpEnvironment environment() {
        return environment.get();
    }

    public CollectionId collection() {
        return collection;
    }

    /** Returns the PG's cache of object contexts. */
    public ObjectContextCache contexts() {
        return contexts;
    }

    public DamagedObjects damaged() {
        return damaged;
    }

    /**
     * Runs metadata reads through {@link ObjectStore#lookUp}, which does not block the reactor on the disk.
     * {@code done} receives the result, unless the PG's interval has ended by then.
     */
    public <T> void lookUp(Supplier<T> reads, Consumer<T> done) {
        int interval = pg.interval();
        store.lookUp(reads, found -> {
            if (tasks.isStillIn(interval)) {
                done.accept(found);
            }
        });
    }

    /** Submits the changes that {@code changes} adds to a transaction, if there are any. Nothing waits for them. */
    public void submit(Consumer<Transaction> changes) {
        Transaction transaction = new Transaction();
        changes.accept(transaction);
        if (!transaction.isEmpty()) {
            store.submit(transaction, () -> {});
        }
    }

    /** Returns whether the store can modify an object, which it cannot if the object's onode is damaged. */
    public boolean isChangeable(ObjectId object) {
        return store.unchangeable(collection, List.of(new ObjectChange.Touch(object))) == null;
    }

    /** Returns an attribute of an object, or null if there is none or it cannot be read. */
    public @Nullable Bytes readableAttribute(ObjectId object, Bytes name) {
        return StoreException.unlessFailed(() -> store.attribute(collection, object, name))
                .orElse(null);
    }
}
