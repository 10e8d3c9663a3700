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
import io.spirula.osd.cls.ClassMethodException;
import io.spirula.osd.op.ClientRequestOrigin;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.op.OpExecution.OpResult;
import io.spirula.osd.op.OpInfo;
import io.spirula.osd.op.OpResourceBudget;
import io.spirula.osd.op.PgObjectLister;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits client requests to an active PG, and keeps them until their replies. A {@link ClientOpDriver} takes each
 * through the {@link ClientOpStages}. Source: PrimaryLogPG::do_op and execute_ctx.
 */
final class ClientOpExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(ClientOpExecutor.class);

    /** The bytes of memory charged to the client for one page of an object listing (PGLS), before its size is known. */
    private static final int LISTING_BYTES = 4 << 20;

    private final PgMembership pg;
    private final PgStorage storage;
    private final OsdServicesForClientOps osd;
    private final PgClientOpQueue.PgComponents parts;
    private final ClientOpValidator checks;
    private final WriteSpaceCheck space;
    private final ClientOpPreconditions preconditions;
    private final ClientOpStages stages;
    private final InFlightClientWrites writes;
    final ObjectHookInvoker hooks;
    private final ObjectEventLog events;

    /** Takes the requests that have to wait until the PG has more members. */
    private final Consumer<ClientOp> holdBack;

    private final LinkedHashSet<ClientOp> live = new LinkedHashSet<>();
    private long lastSequence;
    /** The continuations of the requests that wait for the renewal of the primary's read lease. */
    private final ArrayDeque<Runnable> waitingForLease = new ArrayDeque<>();

    ClientOpExecutor(
            PgMembership pg,
            PgStorage storage,
            PgTasks tasks,
            OsdServicesForClientOps osd,
            PgBackoffs backoffs,
            PgClientOpQueue.PgComponents parts,
            Consumer<ClientOp> holdBack) {
        this.holdBack = holdBack;
        this.pg = pg;
        this.storage = storage;
        this.osd = osd;
        this.parts = parts;
        checks = new ClientOpValidator(pg, osd);
        space = new WriteSpaceCheck(pg, storage, tasks, osd);
        hooks = new ObjectHookInvoker(pg, osd);
        events = new ObjectEventLog(pg, storage, tasks, parts);
        writes = new InFlightClientWrites(pg, storage, this, events, parts);
        preconditions = new ClientOpPreconditions(
                pg,
                osd,
                parts,
                this,
                backoffs,
                writes,
                op -> space.followsDropped(op) || checks.mustDrop(op, op.traits()));
        stages = new ClientOpStages(pg, storage, osd, parts, this, preconditions, writes, space);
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
        preconditions.reset();
        writes.reset();
        space.reset();
        events.reset();
        return unanswered;
    }

    void begin(ClientOp op) {
        OsdOp m = op.message();
        OpInfo traits;
        try {
            traits = OpInfo.of(storage.environment(), m.ops(), m.hasFlag(OsdOp.FLAG_RWORDERED));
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
        if (pg.isReadOnly() && needsMoreMembers(op)) {
            holdBack.accept(op);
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
            restart(op);
        }
    }

    /**
     * Returns whether a read-only PG cannot serve a request. Watchers cannot reconnect to it, so notifiers wait, too.
     */
    private boolean needsMoreMembers(ClientOp op) {
        return op.traits().writeOrdered()
                || op.message().ops().stream()
                        .map(ObjectOp::op)
                        .anyMatch(code -> code == OsdOpCode.NOTIFY || code == OsdOpCode.NOTIFY_ACK)
                || parts.recovery()
                        .verifier()
                        .isUnprovable(op.traits().isPgOp() ? null : op.message().object());
    }

    /** Takes a request through its stages, from the first one. Called again after each wait without the lock. */
    void restart(ClientOp op) {
        if (!op.dropped && live.contains(op)) {
            op.releaseCost();
            drive(op, op.message().object().withSnap(ObjectId.HEAD));
        }
    }

    /** Begins an attempt on an object: on the head first, and then on a clone if the request reads a snapshot. */
    void drive(ClientOp op, ObjectId object) {
        new ClientOpDriver(op, object, preconditions.all, stages.all).resume();
    }

    /** Forgets a request that gets no reply. */
    void forget(ClientOp op) {
        live.remove(op);
    }

    void waitForLease(ClientOp op, Runnable then) {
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

    /**
     * Returns whether a request targets one of the objects that store the pool's change feed ({@link ObjectEventLog}).
     * Such requests are not passed to plugins, and are not recorded in the feed themselves.
     */
    static boolean isOnEvents(ClientOp op) {
        return op.message().object().namespace().equals(WriteEventObjectNames.NAMESPACE);
    }

    /** Prepares the execution of a request's operations, whose cost is charged to its client. */
    static OpExecution newExecution(
            PgStorage storage, OsdServicesForClientOps osd, ClientOp op, ObjectContext context, SnapContext snaps) {
        OsdOp m = op.message();
        ClientRequestOrigin source = new ClientRequestOrigin(op.reqid(), op.address(), m.mtime());
        OpResourceBudget budget = new OpResourceBudget(
                osd.limits(),
                op.newCost(),
                (line, cause) -> osd.logLimit().log(op.user(), text -> LOG.warn(text, cause), () -> line));
        return new OpExecution(storage.environment(), context, source, m.ops(), budget, snaps);
    }

    void rejectForLackOfSpace(ClientOp op) {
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
                storage.environment(),
                pg.id().pg(),
                pool == null ? 1 : pool.pgNum(),
                pg.members().missing().items());
        ObjectId confirmedEnd = parts.recovery().verifier().firstUnconfirmed();
        storage.store().lookUp(() -> list(op, listing), outcomes -> {
            cost.work(listing.examinedBytes());
            if (op.dropped) {
                return;
            }
            if (!pg.isReadable()) {
                waitForLease(op, () -> list(op));
            } else if (!parts.writes().settler().isSettled(pg.lastUpdate())) {
                op.releaseCost();
                parts.writes().settler().settle(pg.lastUpdate(), () -> list(op));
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
    static void discardIfRead(ClientOp op, Bytes output) {
        if (!op.writes()) {
            PooledBuffer.discard(output);
        }
    }
}
