package io.spirula.osd.client;

import io.spirula.common.message.op.OsdOp;
import io.spirula.common.msgr.Connection;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.PgWriteReplicator;
import io.spirula.osd.hook.PoolHookSettings;
import io.spirula.osd.peering.PeeringState;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.recovery.RecoveryDriver;
import io.spirula.osd.scrub.ScrubDriver;
import io.spirula.osd.watch.PgWatches;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The clients' requests to one placement group of which this OSD is the primary. A request is in exactly one state:
 * held back by the client after a backoff, waiting here for the PG to become active, or in {@link ClientOpExecutor}.
 * When the interval ends, all unanswered requests start again in the order of their arrival.
 */
public final class PgClientOpQueue {
    /**
     * The number of unanswered requests to one placement group above which connections that send more are closed. Their
     * clients reconnect and send again.
     */
    private static final int MAX_HELD = 20_000;

    /** The components of a PG that client requests use. */
    public record PgComponents(
            PgWriteReplicator writes,
            PgWatches watches,
            RecoveryDriver recovery,
            ScrubDriver scrubs,
            Supplier<PoolHookSettings> hooks) {}

    private final PgMembership pg;
    private final OsdServicesForClientOps osd;
    private final PgComponents parts;
    private final PgBackoffs backoffs;
    private final ClientOpExecutor progress;
    private final ArrayDeque<ClientOp> waitingForActive = new ArrayDeque<>();

    public PgClientOpQueue(
            PgMembership pg, PgStorage storage, PgTasks tasks, OsdServicesForClientOps osd, PgComponents parts) {
        this.pg = pg;
        this.osd = osd;
        this.parts = parts;
        backoffs = new PgBackoffs(pg, osd);
        progress = new ClientOpExecutor(pg, storage, tasks, osd, backoffs, parts, this::holdBack);
    }

    /** Passes all unanswered requests to {@code visitor}. */
    public void visit(Consumer<ClientOp> visitor) {
        progress.visit(visitor);
        waitingForActive.forEach(visitor);
    }

    /** Returns the number of unanswered requests. */
    public int held() {
        return progress.held() + waitingForActive.size();
    }

    /** Fails a request with EAGAIN, so that the client resends it to the primary. */
    public static void bounce(OsdServicesForClientOps osd, ClientOp op) {
        op.done();
        if (!op.connection().isClosed()) {
            op.connection()
                    .send(OpReplyFactory.error(op, Errno.EAGAIN, osd.map().epoch()));
        }
    }

    /**
     * Refuses a request for which a queue has no room. A client is disconnected, so that it sends all its requests
     * again in order. Another OSD's read fails instead, because its session also carries replicated writes.
     */
    public static void refuse(OsdServicesForClientOps osd, ClientOp op) {
        if (op.connection().peerType() == EntityType.OSD) {
            bounce(osd, op);
        } else {
            osd.disconnect(op.connection());
            op.done();
        }
    }

    /** Handles a request that belongs to this PG in the current map. */
    public void handle(ClientOp op) {
        if (op.connection().isClosed() || backoffs.covers(op)) {
            op.done();
            return;
        }
        if (held() >= MAX_HELD) {
            refuse(osd, op);
            return;
        }
        op.reached(ClientOp.Stage.REACHED_PG, "reached_pg");
        if (pg.isReadable() && !hasBlockedOps()) {
            progress.begin(op);
        } else if (needsPgBackoff() && (failsFast(op) || backoffs.blockPg(op))) {
            op.done();
        } else {
            await(op);
        }
    }

    private void await(ClientOp op) {
        boolean peered = pg.state() instanceof PeeringState.Active;
        op.reached(ClientOp.Stage.DELAYED, peered ? "waiting for active" : "waiting for peered");
        waitingForActive.add(op);
    }

    /**
     * Holds back a request that a read-only PG cannot serve. The client's later requests for that object wait behind
     * it, and its others go on.
     */
    private void holdBack(ClientOp op) {
        ObjectId object = op.message().object();
        // Upstream clients would not resend a request for a clone: they compare a backoff's range with the head's id.
        boolean isOnHead = !op.traits().isPgOp() && object.snap() == ObjectId.HEAD;
        if (failsFast(op) || isOnHead && backoffs.blockObject(op, object) || backoffs.blockPg(op)) {
            op.done();
        } else {
            await(op);
        }
    }

    /** Refuses a request whose client does not wait for absent OSDs. Returns false for other requests. */
    private boolean failsFast(ClientOp op) {
        if (!op.message().hasFlag(OsdOp.FLAG_FAIL_FAST)
                || pg.map().isPendingMerge() && pg.members().isFullSize()) {
            return false;
        }
        op.connection().send(OpReplyFactory.error(op, Errno.ENXIO, pg.epoch()));
        return true;
    }

    /**
     * Returns whether earlier requests still wait for the PG or for the primary's read lease. Later requests must not
     * overtake them.
     */
    private boolean hasBlockedOps() {
        return !waitingForActive.isEmpty() || progress.isAnyWaitingForLease();
    }

    /**
     * Returns whether the PG may stay inactive for a long time (for example down or incomplete), so that clients should
     * get backoffs. Source: PrimaryLogPG::do_request.
     */
    private boolean needsPgBackoff() {
        return switch (pg.state()) {
            case PeeringState.Down _, PeeringState.Incomplete _ -> true;
            case PeeringState.Activating s -> false;
            case PeeringState.Active s -> !pg.isServing() && !pg.isReadOnly();
            case PeeringState.Peering s -> osd.backoffPolicy().onPeering();
            default -> false;
        };
    }

    /**
     * Handles a change of the peering state. If the PG may stay inactive for a long time, drops the waiting requests
     * and sends their clients backoffs.
     */
    public void stateChanged() {
        if (waitingForActive.isEmpty() || !needsPgBackoff()) {
            return;
        }
        waitingForActive.removeIf(op -> {
            boolean heldBack = backoffs.covers(op) || failsFast(op) || backoffs.blockPg(op);
            if (heldBack) {
                op.drop();
            }
            return heldBack;
        });
    }

    /**
     * Handles the activation of the PG or the renewal of its read lease: restarts the waiting requests in order, then
     * releases all client backoffs.
     */
    public void activated() {
        progress.leaseRenewed();
        List<ClientOp> waiting = new ArrayList<>(waitingForActive);
        waitingForActive.clear();
        waiting.forEach(this::handle);
        backoffs.releaseAll();
    }

    /** Returns the backoffs that clients have for the PG. */
    public PgBackoffs backoffs() {
        return backoffs;
    }

    /**
     * Handles a closed connection: drops the requests that wait for the PG to become active, and the client's backoffs.
     */
    public void closed(Connection connection) {
        waitingForActive.removeIf(op -> op.isGone(connection));
        backoffs.forget(connection);
        parts.watches.closed(connection);
    }

    /**
     * Handles an interval change. Requeues the unanswered requests if this OSD remains the primary, and otherwise drops
     * them.
     */
    public void reset(boolean primary) {
        List<ClientOp> unanswered = progress.reset();
        unanswered.addAll(waitingForActive);
        waitingForActive.clear();
        for (ClientOp op : unanswered) {
            // The client must get the new map before any reply in the new interval. Otherwise it takes the failure of a
            // watch's ping for an error: the watch is not connected in this interval yet. Source: OSD::dequeue_op.
            osd.shareMap(op.connection());
            if (primary && pg.mayServe(op.message().epoch())) {
                waitingForActive.add(op.requeued());
            } else {
                op.drop();
            }
        }
        backoffs.releaseAll();
    }
}
