package io.spirula.osd.client;

import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.client.ClientOpDriver.Outcome;
import io.spirula.osd.client.ClientOpDriver.Step;
import io.spirula.osd.pgcore.PgMembership;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The conditions that a client's request must meet when it starts, and again after each of its waits. */
final class ClientOpPreconditions {
    private static final Logger LOG = LoggerFactory.getLogger(ClientOpPreconditions.class);

    /** Recovery and scrub come before the lease, because their queues restore the order of the requests. */
    final List<Step> all = List.of(
            this::isNotDropped,
            this::overtakesNoRollback,
            this::isRecovered,
            this::isNotScrubbed,
            this::isSettled,
            this::hasLease,
            this::isNoDuplicate,
            this::overtakesNoDroppedWrite,
            this::isNotBlocklisted);

    private final PgMembership pg;
    private final OsdServicesForClientOps osd;
    private final PgClientOpQueue.PgComponents parts;
    private final ClientOpExecutor executor;
    private final PgBackoffs backoffs;
    private final InFlightClientWrites writes;
    private final Predicate<ClientOp> followsDropped;

    /** The clones for whose recovery a rollback waits, by their heads. Ceph: objects_blocked_on_degraded_snap. */
    private final Map<ObjectId, ObjectId> rollbackSources = new HashMap<>();

    ClientOpPreconditions(
            PgMembership pg,
            OsdServicesForClientOps osd,
            PgClientOpQueue.PgComponents parts,
            ClientOpExecutor executor,
            PgBackoffs backoffs,
            InFlightClientWrites writes,
            Predicate<ClientOp> followsDropped) {
        this.pg = pg;
        this.osd = osd;
        this.parts = parts;
        this.executor = executor;
        this.backoffs = backoffs;
        this.writes = writes;
        this.followsDropped = followsDropped;
    }

    void reset() {
        rollbackSources.clear();
    }

    private static Outcome endIf(boolean hasEnded) {
        return hasEnded ? Outcome.END : Outcome.CONTINUE;
    }

    private Outcome isNotDropped(ClientOpDriver attempt) {
        if (attempt.op.dropped && attempt.execution != null) {
            attempt.execution.outcomes().forEach(one -> ClientOpExecutor.discardIfRead(attempt.op, one.output()));
        }
        return endIf(attempt.op.dropped);
    }

    /** Queues a request behind a rollback of its object that waits for a clone, and would otherwise undo it. */
    private Outcome overtakesNoRollback(ClientOpDriver attempt) {
        ObjectId clone = rollbackSources.isEmpty() ? null : rollbackSources.get(attempt.object);
        if (clone == null || attempt.execution != null) {
            return Outcome.CONTINUE;
        }
        if (parts.recovery().isAwaited(clone)) {
            return endIf(waitsForRecovery(attempt.op, clone));
        }
        rollbackSources.remove(attempt.object);
        return Outcome.CONTINUE;
    }

    /**
     * Returns whether a request reads only data of an object that cannot be recovered, and so may get the ranges that
     * are intact. Attributes are not served: their owner may rely on being able to change what others can read.
     */
    boolean readsRemains(ClientOpDriver attempt) {
        return parts.recovery().isBadEverywhere(attempt.object)
                && !attempt.op.traits().writeOrdered()
                && attempt.op.message().object().snap() == ObjectId.HEAD
                && attempt.op.message().ops().stream().allMatch(one -> one.op() == OsdOpCode.READ);
    }

    private Outcome isRecovered(ClientOpDriver attempt) {
        boolean waits = attempt.needsObject() && !readsRemains(attempt) && waitsForRecovery(attempt.op, attempt.object);
        if (waits && attempt.hasLock()) {
            LOG.debug("a request for {} acquired the object lock and waits for recovery", attempt.object);
        }
        return endIf(waits);
    }

    private Outcome isNotScrubbed(ClientOpDriver attempt) {
        return endIf(attempt.needsObject()
                && attempt.op.traits().writeOrdered()
                && waitsForScrub(attempt.op, attempt.object));
    }

    /** Keeps a read-only PG from showing a write that a later peering could undo. */
    private Outcome isSettled(ClientOpDriver attempt) {
        PgLogEntry latest = pg.isReadOnly() ? pg.log().latest(attempt.object) : null;
        if (latest == null || parts.writes().settler().isSettled(latest.version())) {
            return Outcome.CONTINUE;
        }
        attempt.op.reached(ClientOp.Stage.DELAYED, "waiting for the shards to keep a write");
        parts.writes().settler().settle(latest.version(), attempt::resume);
        return Outcome.WAIT_AND_REPEAT;
    }

    /**
     * Waits for the read lease, and keeps the lock. If the lease is renewed, no other OSD has served clients meanwhile,
     * so data that has been read is still current.
     */
    private Outcome hasLease(ClientOpDriver attempt) {
        if (pg.isReadable()) {
            return Outcome.CONTINUE;
        }
        executor.waitForLease(attempt.op, attempt::resume);
        return Outcome.WAIT_AND_REPEAT;
    }

    private Outcome isNoDuplicate(ClientOpDriver attempt) {
        return endIf(attempt.execution == null && attempt.op.traits().writes() && writes.isDuplicate(attempt.op));
    }

    /** Drops a write behind one that was dropped for lack of space, because the client sends both again. */
    private Outcome overtakesNoDroppedWrite(ClientOpDriver attempt) {
        boolean overtakes = attempt.execution == null && followsDropped.test(attempt.op);
        if (overtakes) {
            executor.rejectForLackOfSpace(attempt.op);
        }
        return endIf(overtakes);
    }

    private Outcome isNotBlocklisted(ClientOpDriver attempt) {
        boolean isFenced = attempt.needsObject() && attempt.op.isBlocklisted(osd.map());
        if (isFenced) {
            executor.refuse(attempt.op, Errno.ESHUTDOWN);
        }
        return endIf(isFenced);
    }

    /**
     * Returns whether the request was refused for a damaged object, or has to wait for the object's recovery. A waiting
     * request's client may be sent a backoff.
     */
    boolean waitsForRecovery(ClientOp op, ObjectId head) {
        if (parts.recovery().isBadEverywhere(head)) {
            executor.refuse(op, Errno.EIO);
            return true;
        }
        if (pg.isReadOnly() && op.message().hasFlag(OsdOp.FLAG_FAIL_FAST) && isUnfound(head)) {
            executor.refuse(op, Errno.ENXIO);
            return true;
        }
        if (!parts.recovery().mustWait(head, op.traits().writeOrdered(), op.sequence, () -> executor.restart(op))) {
            return false;
        }
        op.releaseCost();
        boolean missing = pg.members().isMissing(head);
        BackoffPolicy policy = osd.backoffPolicy();
        boolean holdBack = policy.onDegraded() || policy.onUnfound() && missing && pg.isUnfound(head);
        // Upstream clients would not resend a request for a clone: they compare a backoff's range with the head's id.
        if (holdBack && head.snap() == ObjectId.HEAD && backoffs.blockObject(op, head)) {
            parts.recovery().forgetWaiting(head, op.sequence);
            executor.forget(op);
            op.drop();
        } else {
            op.reached(ClientOp.Stage.DELAYED, missing ? "waiting for missing object" : "waiting for degraded object");
        }
        return true;
    }

    private boolean isUnfound(ObjectId head) {
        return pg.members().isDegraded(head) && !pg.members().isReadable(head);
    }

    /** Works like {@link #waitsForRecovery} for the source of a rollback. Later requests for its head wait, too. */
    boolean waitsForClone(ClientOpDriver rollback, ObjectId clone) {
        boolean hasEnded = waitsForRecovery(rollback.op, clone);
        if (parts.recovery().isAwaited(clone)) {
            rollbackSources.put(rollback.object, clone);
        }
        return hasEnded;
    }

    /** Returns whether the request has to wait for a scrub of the object. */
    boolean waitsForScrub(ClientOp op, ObjectId head) {
        boolean wait = parts.scrubs().mustWait(head, op.sequence, () -> executor.restart(op));
        if (wait) {
            op.releaseCost();
            op.reached(ClientOp.Stage.DELAYED, "waiting for scrub");
        }
        return wait;
    }
}
