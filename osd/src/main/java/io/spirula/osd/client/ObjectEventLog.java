package io.spirula.osd.client;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.event.ObjectEvent;
import io.spirula.common.event.WriteEventObjectNames;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.ClientRequestOrigin;
import io.spirula.osd.op.LogEntryWithChanges;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Appends an event for each client write to the PG's event objects: RADOS objects whose omap holds the pool's change
 * feed. An event is part of its write's transaction, so both commit or neither does.
 *
 * <p>Clients' writes never wait for an event object that is being read or copied, or that is degraded: the next event
 * starts a new one instead. Readers hold the object's lock, so they see only durable events.
 *
 * <p>Event objects belong to no snapshot: all their writes have an empty snap context, so they never have clones.
 */
final class ObjectEventLog {
    /** The number of events after which the PG's event log rolls over to a new RADOS object. */
    private static final int EVENTS_PER_OBJECT = 1000;

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final PgClientOpQueue.PgComponents parts;
    private @Nullable Bytes locator;
    private @Nullable ObjectId newest;
    private int events;
    private int started;
    private final EventLogTrimmer retention;

    ObjectEventLog(PgMembership pg, PgStorage storage, PgTasks tasks, PgClientOpQueue.PgComponents parts) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.parts = parts;
        retention = new EventLogTrimmer(pg, storage, tasks, parts);
    }

    /** Handles an interval change. The event log continues in a new object in the next interval. */
    void reset() {
        locator = null;
        newest = null;
        retention.forgetCount();
    }

    /**
     * Invalidates the cached number of events, because a client is deleting an object of the event log. Clients do that
     * to acknowledge the object's events.
     */
    void removedByClient() {
        retention.forgetCount();
    }

    /**
     * Returns the event log object that receives the next event. Rolls over to a new object if the current one is full,
     * locked or degraded.
     */
    ObjectId next() {
        ObjectId known = newest;
        return known != null && events < EVENTS_PER_OBJECT && isUsable(known) ? known : start();
    }

    private boolean isUsable(ObjectId object) {
        if (pg.members().isDegraded(object)) {
            return false;
        }
        if (!storage.isChangeable(object)) {
            parts.scrubs().repair().repairLocalCopy(object);
            return false;
        }
        return storage.contexts().load(object).isWritable();
    }

    private ObjectId start() {
        long poolId = pg.id().pg().pool();
        PgPool pool = pg.pool();
        if (pool == null) {
            throw new IllegalStateException("pool " + poolId + " does not exist");
        }
        Bytes key = locator == null
                ? WriteEventObjectNames.locator(pool, pg.id().pg().seed())
                : locator;
        ObjectId object = createUnused(pool, key);
        locator = key;
        newest = object;
        events = 0;
        tasks.soon(() -> retention.trim(object));
        return object;
    }

    /**
     * Returns the id of a new object for the event log, and caches an object context for it. Skips names for which a
     * context exists already, because a client request has used them.
     */
    private ObjectId createUnused(PgPool pool, Bytes key) {
        while (true) {
            ObjectId object = WriteEventObjectNames.object(pool, pg.id().pg().pool(), key, pg.nextVersion(), ++started);
            if (storage.contexts().create(object)) {
                return object;
            }
        }
    }

    /** The change that appends an event to the event log, and the object lock to release after its commit. */
    record EventAppendAndLock(LogEntryWithChanges change, ObjectContext lock) {}

    /** Returns the change that stores an event. Its log entry gets the version {@code at}. */
    EventAppendAndLock append(ObjectEvent event, EVersion at) {
        ObjectContext context = storage.contexts().load(next());
        context.acquire(false, true, () -> {});
        events = context.exists() ? events + 1 : 1; // a client may have removed the object
        ClientRequestOrigin source = new ClientRequestOrigin(ReqId.NONE, EntityAddr.NONE, event.time());
        OpExecution write = new OpExecution(storage.environment(), context, source, List.of());
        write.setOmap(WriteEventObjectNames.key(event.version()), ObjectEvent.CODEC.toBytes(event));
        write.setAttribute(EventLogTrimmer.COUNT, new Encoder(4).u32(events).toBytes());
        LogEntryWithChanges change =
                write.seal(at, pg.lastUserVersion(), SnapContext.EMPTY).getLast();
        storage.statistics().count(context.id(), write.stats());
        return new EventAppendAndLock(change, context);
    }
}
