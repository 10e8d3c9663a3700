package io.spirula.osd.client;

import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.event.ObjectEvent;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.pg.OpReturn;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.PgBackend;
import io.spirula.osd.hook.PoolHookSettings;
import io.spirula.osd.op.LogEntryWithChanges;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.op.OpExecution.OpResult;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pglog.PgLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks a PG's client writes from execution to commit. Each write has a PG log entry, by which a resent request is
 * detected as a duplicate: it gets the original reply and is not executed twice.
 */
final class InFlightClientWrites {
    private final PgMembership pg;
    private final PgStorage storage;
    private final ClientOpExecutor progress;
    private final ObjectEventLog events;
    private final PgClientOpQueue.PgComponents parts;
    /** The uncommitted writes by request id, each with the duplicates (client resends) that wait for its commit. */
    private final Map<ReqId, List<ClientOp>> inFlight = new HashMap<>();

    InFlightClientWrites(
            PgMembership pg,
            PgStorage storage,
            ClientOpExecutor progress,
            ObjectEventLog events,
            PgClientOpQueue.PgComponents parts) {
        this.events = events;
        this.parts = parts;
        this.pg = pg;
        this.storage = storage;
        this.progress = progress;
    }

    void reset() {
        inFlight.clear();
    }

    /**
     * Returns whether the request is a duplicate of an earlier write. If so, it is answered from the PG log once that
     * write has committed.
     */
    boolean isDuplicate(ClientOp op) {
        List<ClientOp> duplicates = inFlight.get(op.reqid());
        if (duplicates != null) {
            duplicates.add(op);
            return true;
        }
        PgLog.LoggedResult done = pg.log().resultOf(op.reqid());
        if (done == null) {
            return false;
        }
        if (parts.writes().isDurable(done.version())) {
            progress.answer(op, OpReplyFactory.repeated(op, pg.epoch(), done));
        } else {
            parts.writes().whenDurable(done.version(), () -> progress.restart(op));
        }
        return true;
    }

    /** Returns the object that takes the next event. */
    ObjectId eventObject() {
        return events.next();
    }

    /** Returns whether a write appends an event to the PG's event log ({@link ObjectEventLog}). */
    boolean hasEvent(ClientOp op, OpExecution execution) {
        return parts.hooks().get().events() > 0
                && isReported(op, execution)
                && storage.environment().supportsOmap();
    }

    /**
     * Returns whether a write is reported to {@link io.spirula.osd.hook.ObjectHook} plugins and recorded in the
     * {@link ObjectEventLog}. The write must change user-visible content, and must not target an object of the event
     * log itself.
     */
    private static boolean isReported(ClientOp op, OpExecution execution) {
        return execution.changesContents() && !ClientOpExecutor.isOnEvents(op);
    }

    /**
     * Assigns an executed write its version and PG log entries, submits it to the backend, and replies to the client
     * after the commit.
     *
     * @param stored runs once the write is committed on all replicas or shards
     */
    void submit(ClientOpDriver attempt, int result, List<OpResult> outcomes, Runnable stored) {
        ClientOp op = attempt.op;
        OpExecution execution = attempt.execution();
        boolean existed = execution.context().exists();
        SnapContext snaps =
                storage.environment().snapshots().forWrite(op.message().snaps());
        if (ClientOpExecutor.isOnEvents(op)) {
            snaps = SnapContext.EMPTY; // no snapshot keeps events, so the removal frees their space
            events.removedByClient();
        }
        List<LogEntryWithChanges> sealed = execution.seal(pg.nextVersion(), pg.lastUserVersion(), snaps);
        ObjectContext context = execution.context();
        LogEntryWithChanges own = sealed.getLast();
        PgLogEntry entry = own.entry();
        if (op.message().hasFlag(OsdOp.FLAG_RETURNVEC)) {
            List<OpReturn> returns = outcomes.stream()
                    .map(o -> new OpReturn(o.code(), o.output().compact()))
                    .toList();
            sealed.set(sealed.size() - 1, new LogEntryWithChanges(entry.withResults(result, returns), own.changes()));
        }
        storage.statistics().count(context.id(), execution.stats());
        PoolHookSettings hooks = parts.hooks().get();
        boolean hasListener = hooks.events() > 0 || !hooks.hooks().isEmpty();
        ObjectEvent event = hasListener && isReported(op, execution) ? event(op, context, existed, entry) : null;
        Runnable durable = stored;
        if (event != null && hasEvent(op, execution)) {
            EVersion next =
                    new EVersion(entry.version().epoch(), entry.version().version() + 1);
            ObjectEventLog.EventAppendAndLock appended = events.append(event, next);
            sealed.add(appended.change());
            durable = () -> {
                stored.run();
                appended.lock().release();
            };
        }
        log(attempt, sealed, attempt.prepared, durable, () -> {
            parts.watches().apply(op.connection(), op.reqid().name(), context, execution.watchEffects());
            progress.answer(
                    op, OpReplyFactory.written(op, result, pg.epoch(), outcomes, entry.version(), entry.userVersion()));
            if (event != null) {
                progress.hooks.committed(hooks, event);
            }
        });
    }

    /**
     * Creates the create, modify or delete event that describes a client's write, for plugins and for the pool's change
     * feed ({@link ObjectEventLog}).
     *
     * @param existed whether the object existed before the write
     */
    private static ObjectEvent event(ClientOp op, ObjectContext context, boolean existed, PgLogEntry entry) {
        ObjectId id = context.id();
        ObjectEvent.Kind kind = !context.exists()
                ? ObjectEvent.Kind.DELETE
                : existed ? ObjectEvent.Kind.MODIFY : ObjectEvent.Kind.CREATE;
        return new ObjectEvent(
                entry.version(),
                entry.userVersion(),
                kind,
                id.namespace(),
                id.key(),
                id.name(),
                context.size(),
                op.message().mtime(),
                op.user());
    }

    /**
     * Adds a PG log entry for a write that failed or changed nothing. If the client resends the write, it then gets the
     * same reply and is not executed, even if other clients have changed the object meanwhile. Ceph:
     * PrimaryLogPG::record_write_error.
     */
    void recordUnchanged(ClientOpDriver attempt, int result, OsdOpReply reply) {
        ClientOp op = attempt.op;
        Instant mtime = op.message().mtime();
        PgLogEntry entry = PgLogEntry.of(
                PgLogEntry.Op.ERROR, attempt.object, pg.nextVersion(), EVersion.ZERO, op.reqid(), mtime, 0);
        LogEntryWithChanges nothing = new LogEntryWithChanges(entry.withResults(result, List.of()), List.of());
        log(attempt, List.of(nothing), PgBackend.OldDataForOverwrite.NONE, () -> {}, () -> progress.answer(op, reply));
    }

    /**
     * Submits log entries and their changes to all replicas or shards. Runs {@code durable} after the commit, and
     * {@code answered} once the reply may be sent.
     */
    private void log(
            ClientOpDriver attempt,
            List<LogEntryWithChanges> steps,
            PgBackend.OldDataForOverwrite prepared,
            Runnable durable,
            Runnable answered) {
        ClientOp op = attempt.op;
        op.reached(ClientOp.Stage.SUB_OP_SENT, parts.writes().waitingForSubops());
        inFlight.put(op.reqid(), new ArrayList<>(0));
        // A write that is not answered may be executed again, so only the answer releases its data.
        op.message().ops().forEach(one -> PooledBuffer.retain(one.input()));
        parts.writes().write(steps, prepared, () -> {
            durable.run();
            finish(attempt, answered);
        });
    }

    /**
     * Replies to a committed write. If a replica stored only the log entry, because its object is damaged, the reply
     * waits until the object is recovered there.
     */
    private void finish(ClientOpDriver attempt, Runnable answered) {
        ClientOp op = attempt.op;
        ObjectId object = attempt.object;
        if (op.dropped
                || pg.members().isDegraded(object)
                        && !parts.recovery().isBadEverywhere(object)
                        && parts.recovery().mustWait(object, true, op.sequence, () -> finish(attempt, answered))) {
            return;
        }
        if (pg.members().isDegraded(object)) {
            progress.refuse(op, Errno.EIO);
        } else if (!pg.log().hasResultOf(op.reqid())) {
            progress.restart(op); // mark_unfound_lost has discarded this write's version
        } else {
            answered.run();
            op.message().ops().forEach(one -> PooledBuffer.release(one.input()));
        }
        attempt.answered(); // after the reply, so that requests that wait for the object are answered later
        List<ClientOp> duplicates = inFlight.remove(op.reqid());
        if (duplicates != null) {
            duplicates.forEach(progress::restart);
        }
    }
}
