package io.spirula.osd.client;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.event.WriteEventObjectNames;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.msgr.RequestCostAccount;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.PgBackend;
import io.spirula.osd.cls.ClassMethodException;
import io.spirula.osd.hook.PoolHookSettings;
import io.spirula.osd.op.ClientRequestOrigin;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.ObjectSnapOps;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.op.OpExecution.OpResult;
import io.spirula.osd.op.OpInfo;
import io.spirula.osd.op.OpResourceBudget;
import io.spirula.osd.op.PgObjectLister;
import io.spirula.osd.pgcore.FreeSpaceLedger.SpaceAvailability;
import io.spirula.osd.pgcore.PgContext;
import io.spirula.osd.pgcore.SpaceRequirement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes client requests in an active PG. Each request waits until its object is recovered and unlocked, then is
 * executed and answered; writes go through {@link InFlightClientWrites}. Source: PrimaryLogPG::do_op and execute_ctx.
 */
final class ClientOpExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(ClientOpExecutor.class);

    /** The bytes of memory charged to the client for one page of an object listing (PGLS), before its size is known. */
    private static final int LISTING_BYTES = 4 << 20;

    private final PgContext pg;
    private final OsdServicesForClientOps osd;
    private final PgClientOpQueue.PgComponents parts;
    private final ClientOpValidator checks;
    private final WriteSpaceCheck space;
    private final PgBackoffs backoffs;
    private final InFlightClientWrites writes;
    final ObjectHookInvoker hooks;
    private final ObjectEventLog events;
    private final LinkedHashSet<ClientOp> live = new LinkedHashSet<>();
    private long lastSequence;
    /** The continuations of the requests that wait for the renewal of the primary's read lease. */
    private final ArrayDeque<Runnable> waitingForLease = new ArrayDeque<>();

    ClientOpExecutor(
            PgContext pg, OsdServicesForClientOps osd, PgBackoffs backoffs, PgClientOpQueue.PgComponents parts) {
        this.pg = pg;
        this.osd = osd;
        this.parts = parts;
        this.backoffs = backoffs;
        checks = new ClientOpValidator(pg, osd);
        space = new WriteSpaceCheck(pg, osd);
        hooks = new ObjectHookInvoker(pg, osd);
        events = new ObjectEventLog(pg, parts);
        writes = new InFlightClientWrites(pg, this, events, parts);
    }

    void visit(Consumer<ClientOp> visitor) {
        live.forEach(visitor);
    }

    int held() {
        return live.size();
    }

    /** Stops all requests and returns them in the order in which they began. */
    List<ClientOp> reset() {
        List<ClientOp> unanswered = new ArrayList<>(live);
        live.clear();
        waitingForLease.clear();
        writes.reset();
        space.reset();
        events.reset();
        return unanswered;
    }

    void begin(ClientOp op) {
        OsdOp m = op.message();
        OpInfo traits;
        try {
            traits = OpInfo.of(pg.environment(), m.ops(), m.hasFlag(OsdOp.FLAG_RWORDERED));
        } catch (MalformedInput | ClassMethodException e) {
            refuse(op, e instanceof ClassMethodException missing ? missing.errno() : Errno.EINVAL);
            return;
        }
        int errno = checks.refusal(op, traits);
        if (errno == Errno.EPERM) {
            osd.audit().denied(op.connection(), op::describe);
        }
        if (errno != 0) {
            refuse(op, errno);
            return;
        }
        op.traits = traits;
        if (checks.mustDrop(op, traits)) {
            op.done();
            return;
        }
        if (traits.writes() && osd.map().has(OsdMapFlag.PAUSEWR)) {
            LOG.debug("{} accepts a write that its client sent before it saw the pausewr flag", pg.id());
        }
        op.sequence = ++lastSequence;
        live.add(op);
        if (traits.isPgOp()) {
            list(op);
        } else {
            proceed(op);
        }
    }

    /** Retries a blocked request, because the condition that blocked it may have cleared. */
    void restart(ClientOp op) {
        if (!op.dropped && live.contains(op)) {
            if (pg.isActive()) {
                proceed(op);
            } else {
                waitForLease(op, () -> restart(op));
            }
        }
    }

    private void waitForLease(ClientOp op, Runnable then) {
        op.reached(ClientOp.Stage.DELAYED, "waiting for readable");
        waitingForLease.add(then);
    }

    boolean isAnyWaitingForLease() {
        return !waitingForLease.isEmpty();
    }

    /** Resumes the requests that waited for the renewal of the PG's read lease. */
    void leaseRenewed() {
        List<Runnable> waiting = new ArrayList<>(waitingForLease);
        waitingForLease.clear();
        waiting.forEach(Runnable::run);
    }

    /** Executes a request, or blocks it until its object is available. Called again after each wait. */
    private void proceed(ClientOp op) {
        op.releaseCost();
        proceed(op, op.message().object().withSnap(ObjectId.HEAD));
    }

    /**
     * Locks an object and executes a request on it, unless it must wait for recovery or scrub. Called for the head
     * first, and then for a clone if the request reads a snapshot.
     */
    private void proceed(ClientOp op, ObjectId object) {
        OpInfo traits = op.traits();
        if (waitsForRecovery(op, object)
                || traits.writeOrdered() && waitsForScrub(op, object)
                || traits.writes() && writes.isDuplicate(op)) {
            return;
        }
        ObjectContext context = pg.contexts().load(object);
        boolean reads = traits.reads() || parts.writes().backend().preparesWrites();
        boolean now = context.acquire(reads, traits.writeOrdered(), () -> granted(op, context));
        if (now) {
            execute(op, context);
        } else {
            op.reached(ClientOp.Stage.DELAYED, "waiting for rw locks");
        }
    }

    /**
     * Returns whether the request was refused for a damaged object, or has to wait for the object's recovery. A waiting
     * request's client may be sent a backoff.
     */
    private boolean waitsForRecovery(ClientOp op, ObjectId head) {
        if (parts.recovery().isBadEverywhere(head)) {
            refuse(op, Errno.EIO);
            return true;
        }
        if (!parts.recovery().mustWait(head, op.traits().writeOrdered(), op.sequence, () -> restart(op))) {
            return false;
        }
        op.releaseCost();
        boolean missing = pg.members().isMissing(head);
        BackoffPolicy policy = osd.backoffPolicy();
        boolean holdBack = policy.onDegraded() || policy.onUnfound() && missing && pg.isUnfound(head);
        // Upstream clients would not resend a request for a clone: they compare a backoff's range with the head's id.
        if (holdBack && head.snap() == ObjectId.HEAD && backoffs.blockObject(op, head)) {
            parts.recovery().forgetWaiting(head, op.sequence);
            live.remove(op);
            op.drop();
        } else {
            op.reached(ClientOp.Stage.DELAYED, missing ? "waiting for missing object" : "waiting for degraded object");
        }
        return true;
    }

    /** Returns whether the request has to wait for a scrub of the object. */
    private boolean waitsForScrub(ClientOp op, ObjectId head) {
        boolean wait = parts.scrubs().mustWait(head, op.sequence, () -> restart(op));
        if (wait) {
            op.releaseCost();
            op.reached(ClientOp.Stage.DELAYED, "waiting for scrub");
        }
        return wait;
    }

    private void granted(ClientOp op, ObjectContext context) {
        // While this request waited for the lock, a duplicate of it may have started.
        if (op.dropped || op.traits().writes() && writes.isDuplicate(op)) {
            context.release();
        } else if (!pg.isActive()) {
            waitForLease(op, () -> restart(op));
            context.release();
        } else if (waitsForRecovery(op, context.id())) {
            LOG.debug("a request for {} acquired the object lock and waits for recovery", context.id());
            context.release(); // a replica of the object turned out to be damaged
        } else {
            execute(op, context);
        }
    }

    private void execute(ClientOp op, ObjectContext context) {
        OsdOp m = op.message();
        op.reached(ClientOp.Stage.STARTED, "started");
        // The pool may have become full while the request has waited behind a write that was dropped then.
        if (space.followsDropped(op) || checks.mustDrop(op, op.traits())) {
            rejectForLackOfSpace(op);
            context.release();
            return;
        }
        if (context.isDamaged() || context.isDisputed()) {
            if (context.isDamaged() && parts.scrubs().repair().repairLocalCopy(context.id())) {
                proceed(op); // waits for the repair, ahead of the requests that wait for the object
            } else {
                refuse(op, Errno.EIO);
            }
            context.release();
            return;
        }
        parts.watches().seen(context);
        if (redirectsOrWaitsForClone(op, context)) {
            context.release();
            return;
        }
        boolean ofClones = m.object().snap() == ObjectId.SNAPDIR && context.isWhiteout();
        if (!context.exists() && !ofClones && !op.traits().writes()) {
            context.release();
            replyEnoent(op);
            return;
        }
        if (op.traits().writes()) {
            int refused = refusal(m, pg.environment().snapshots().forWrite(m.snaps()), context);
            if (refused != 0) {
                context.release();
                refuse(op, refused);
                return;
            }
        }
        if (asksHooks(op)) {
            op.reached(ClientOp.Stage.DELAYED, "waiting for hooks");
            context.close(op);
            hooks.ask(op, pg.hooks(), errno -> decided(op, context, errno));
        } else {
            run(op, context);
        }
    }

    private boolean asksHooks(ClientOp op) {
        PoolHookSettings pool = pg.hooks();
        return op.traits().writes() && !op.allowed && !(pool.hooks().isEmpty() && pool.complete()) && !isOnEvents(op);
    }

    /**
     * Returns whether a request targets one of the objects that store the pool's change feed ({@link ObjectEventLog}).
     * Such requests are not passed to plugins, and are not recorded in the feed themselves.
     */
    static boolean isOnEvents(ClientOp op) {
        return op.message().object().namespace().equals(WriteEventObjectNames.NAMESPACE);
    }

    /**
     * Continues a write after the pool's {@link io.spirula.osd.hook.ObjectHook} plugins have answered: executes it if
     * {@code errno} is 0, and fails it otherwise. The write holds the object's lock.
     */
    private void decided(ClientOp op, ObjectContext context, int errno) {
        if (op.dropped) {
            context.release();
        } else if (errno == 0) {
            op.allowed = true;
            run(op, context);
        } else {
            refuse(op, errno);
            context.release();
        }
        context.open(op);
    }

    private void run(ClientOp op, ObjectContext context) {
        if (op.isBlocklisted(osd.map())) { // while the request has waited
            context.release();
            refuse(op, Errno.ESHUTDOWN);
            return;
        }
        SnapContext snaps = op.traits().writes() && !isOnEvents(op)
                ? pg.environment().snapshots().forWrite(op.message().snaps())
                : SnapContext.EMPTY;
        OpExecution execution = newExecution(pg, osd, op, context, snaps);
        execution.run(() -> {
            executed(op, execution);
            context.open(execution);
        });
        if (!execution.hasEnded() && !op.traits().reads()) {
            context.close(execution); // it waits for the onode, and the lock would admit other writes
        }
    }

    /** Prepares the execution of a request's operations, whose cost is charged to its client. */
    static OpExecution newExecution(
            PgContext pg, OsdServicesForClientOps osd, ClientOp op, ObjectContext context, SnapContext snaps) {
        OsdOp m = op.message();
        ClientRequestOrigin source = new ClientRequestOrigin(op.reqid(), op.address(), m.mtime());
        OpResourceBudget budget = new OpResourceBudget(
                osd.limits(),
                op.newCost(),
                (line, cause) -> osd.logLimit().log(op.user(), text -> LOG.warn(text, cause), () -> line));
        return new OpExecution(pg.environment(), context, source, m.ops(), budget, snaps);
    }

    /**
     * Checks a write's snap context. Returns EINVAL if it is invalid, ERESTART (EOLDSNAPC) if it is stale and the write
     * has ORDERSNAP, or 0.
     */
    private static int refusal(OsdOp request, SnapContext snaps, ObjectContext context) {
        if (!snaps.isValid()) {
            return Errno.EINVAL;
        }
        boolean isOld = Long.compareUnsigned(snaps.sequence(), context.snapSet().sequence()) < 0;
        return isOld && request.hasFlag(OsdOp.FLAG_ORDERSNAP) ? Errno.ERESTART : 0;
    }

    /**
     * Handles the requests that need a clone of the object: redirects a snapshot read to that clone, and blocks a
     * rollback until its source clone is recovered. Returns true if the request must not be executed on the head now.
     */
    private boolean redirectsOrWaitsForClone(ClientOp op, ObjectContext context) {
        long snapshot = op.message().object().snap();
        if (context.id().snap() != ObjectId.HEAD) {
            return false;
        }
        if (!ObjectSnapOps.isSnapshot(snapshot)) {
            return waitsForRestored(op, context);
        }
        ObjectId clone = op.message().hasFlag(OsdOp.FLAG_MAP_SNAP_CLONE)
                ? ObjectSnapOps.findClone(context, snapshot)
                : ObjectSnapOps.find(pg.environment(), context, snapshot);
        if (clone == null) {
            replyEnoent(op);
            return true;
        }
        if (clone.equals(context.id())) {
            return false;
        }
        proceed(op, clone);
        return true;
    }

    /** Returns whether a rollback has to wait for the recovery of its source clone. */
    private boolean waitsForRestored(ClientOp op, ObjectContext context) {
        for (ObjectOp one : op.message().ops()) {
            ObjectId from =
                    one.op() == OsdOpCode.ROLLBACK ? ObjectSnapOps.restored(pg.environment(), context, one) : null;
            if (from != null && !from.equals(context.id()) && waitsForRecovery(op, from)) {
                return true;
            }
        }
        return false;
    }

    private void replyEnoent(ClientOp op) {
        answer(op, OpReplyFactory.absent(op, pg, List.of()));
    }

    private void executed(ClientOp op, OpExecution execution) {
        PgBackend backend = parts.writes().backend();
        boolean writes = !op.dropped && op.traits().writes() && execution.isModified();
        if (!writes || !backend.preparesWrites()) {
            executed(op, execution, PgBackend.OldDataForOverwrite.NONE);
            return;
        }
        ObjectContext context = execution.context();
        backend.prepare(execution, prepared -> executed(op, execution, prepared), errno -> {
            if (errno != Errno.EIO || !(waitsForRecovery(op, context.id()) || waitsForRestored(op, context))) {
                refuse(op, errno);
            }
            context.release();
        });
    }

    /**
     * Completes an executed request: submits its changes to the backend, or sends the reply of a read or a failure.
     *
     * @param prepared the result of the backend's preparation of the write
     */
    private void executed(ClientOp op, OpExecution execution, PgBackend.OldDataForOverwrite prepared) {
        ObjectContext context = execution.context();
        if (op.dropped) {
            execution.outcomes().forEach(outcome -> discardIfRead(op, outcome.output()));
            context.release();
            return;
        }
        ObjectId damaged = execution.damagedObject();
        if (damaged != null && parts.scrubs().repair().repairLocalCopy(damaged)) {
            proceed(op); // waits for the repair, ahead of the requests that wait for the lock
            context.release();
            return;
        }
        if (damaged == null) {
            parts.scrubs().repair().isGood(context.id());
        }
        if (!op.traits().writes() && !pg.isActive()) {
            // The lease has run out during the read. If it is renewed, no other OSD has served clients meanwhile, and
            // the object has been locked all the time. So the data is still current then.
            waitForLease(op, () -> executed(op, execution));
            return;
        }
        int result = execution.result();
        List<OpResult> outcomes = execution.outcomes();
        boolean changes = op.traits().writes() && execution.isModified();
        if (changes && (waitsForScrub(op, context.id()) || waitsForRecovery(op, context.id()))) {
            context.release(); // a scrub reached the object during the execution, or found it damaged
            return;
        }
        if (changes && writes.hasEvent(op, execution) && waitsForScrub(op, events.next())) {
            context.release();
            return;
        }
        SpaceRequirement need = changes ? WriteSpaceEstimator.of(pg.pool(), execution) : SpaceRequirement.NONE;
        if (changes && !hasSpace(op, execution, need, prepared)) {
            return;
        }
        if (changes && op.message().hasFlag(OsdOp.FLAG_RETURNVEC)) {
            for (OpResult outcome : outcomes) {
                if (outcome.output().size() > osd.limits().maxWriteReplyBytes()) {
                    result = -Errno.EOVERFLOW;
                    changes = false;
                }
            }
        } else if (changes) {
            // Writes without RETURNVEC return no data, only their operations' codes. Source: PrimaryLogPG::execute_ctx
            result = 0;
            outcomes = execution.codes();
        }
        if (changes) {
            writes.submit(op, execution, prepared, result, outcomes, space.begin(need));
            return;
        }
        boolean hasVersion = result >= 0 || op.traits().writes(); // as in Ceph, the reply to a failed read has none
        OsdOpReply reply = result == -Errno.ENOENT
                ? OpReplyFactory.absent(op, pg, outcomes)
                : OpReplyFactory.read(op, result, pg.epoch(), outcomes, hasVersion ? execution.userVersion() : 0);
        if (result >= 0) {
            pg.statistics().count(context.id(), execution.stats());
            parts.watches().apply(op.connection(), op.reqid().name(), context, execution.watchEffects());
        }
        if (op.traits().writes()) {
            writes.recordUnchanged(op, context, result, reply);
        } else {
            answer(op, reply);
            context.release();
        }
    }

    /**
     * Returns whether there is space to submit a write now. Otherwise the write is refused, dropped, or waits and
     * blocks later requests on its object.
     */
    private boolean hasSpace(
            ClientOp op, OpExecution execution, SpaceRequirement need, PgBackend.OldDataForOverwrite prepared) {
        ObjectContext context = execution.context();
        Object wait = new Object();
        SpaceAvailability verdict = space.check(op, execution, need, () -> {
            executed(op, execution, prepared);
            context.open(wait);
        });
        if (verdict == SpaceAvailability.LATER) {
            op.reached(ClientOp.Stage.DELAYED, "waiting for space");
            context.close(wait);
        } else if (verdict == SpaceAvailability.NONE) {
            rejectForLackOfSpace(op);
            context.release();
        }
        return verdict == SpaceAvailability.NOW;
    }

    private void rejectForLackOfSpace(ClientOp op) {
        int errno = space.errno(op);
        if (errno == 0) {
            LOG.debug("{} drops a write for lack of space", pg.id());
            live.remove(op); // as in Ceph, the client sends it again when there is space
            osd.shareMap(op.connection());
            op.done();
        } else {
            refuse(op, errno);
        }
    }

    private void list(ClientOp op) {
        if (!op.dropped) {
            list(op, op.newCost());
        }
    }

    private void list(ClientOp op, RequestCostAccount cost) {
        if (!cost.mayProceed(() -> list(op, cost))) {
            return;
        }
        cost.allocate(LISTING_BYTES);
        PgPool pool = pg.pool();
        PgObjectLister listing = new PgObjectLister(
                pg.environment(),
                pg.id().pg(),
                pool == null ? 1 : pool.pgNum(),
                pg.members().missing().items());
        ObjectId confirmedEnd = parts.recovery().verifier().firstUnconfirmed();
        pg.store().lookUp(() -> list(op, listing), outcomes -> {
            cost.work(listing.examinedBytes());
            if (op.dropped) {
                return;
            }
            if (!pg.isActive()) {
                waitForLease(op, () -> list(op));
            } else if (listing.examinedEnd().compareTo(confirmedEnd) > 0) {
                op.releaseCost();
                op.reached(ClientOp.Stage.DELAYED, "waiting for the comparison with other members");
                parts.recovery().verifier().whenConfirmed(listing.examinedEnd(), () -> list(op));
            } else {
                int result = outcomes.isEmpty() ? 0 : outcomes.getLast().code();
                answer(op, OpReplyFactory.read(op, result, pg.epoch(), outcomes, 0));
            }
        });
    }

    private List<OpResult> list(ClientOp op, PgObjectLister listing) {
        List<OpResult> outcomes = new ArrayList<>();
        for (ObjectOp one : op.message().ops()) {
            OpResult outcome = one.op() == OsdOpCode.SCRUBLS
                    ? parts.scrubs().list(one)
                    : listing.list(one, op.message().object().namespace());
            outcomes.add(outcome);
            if (outcome.code() < 0) {
                break;
            }
        }
        return outcomes;
    }

    void refuse(ClientOp op, int errno) {
        answer(op, OpReplyFactory.error(op, errno, pg.epoch()));
    }

    void answer(ClientOp op, OsdOpReply reply) {
        live.remove(op);
        send(osd, op, reply);
    }

    /** Ends a request with its reply. */
    static void send(OsdServicesForClientOps osd, ClientOp op, OsdOpReply reply) {
        op.done();
        op.reached(ClientOp.Stage.COMMIT_SENT, "commit_sent");
        if (op.connection().isClosed()) {
            reply.ops().forEach(result -> discardIfRead(op, result.output()));
        } else {
            op.connection().send(reply);
        }
        op.reached(ClientOp.Stage.COMMIT_SENT, "done");
        osd.answered(op, reply);
    }

    /** Returns the buffers of a read that nobody receives to their pools. */
    private static void discardIfRead(ClientOp op, Bytes output) {
        if (!op.writes()) {
            PooledBuffer.discard(output);
        }
    }
}
