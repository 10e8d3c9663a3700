package io.spirula.osd.client;

import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.PgBackend;
import io.spirula.osd.client.ClientOpDriver.Outcome;
import io.spirula.osd.client.ClientOpDriver.Step;
import io.spirula.osd.hook.PoolHookSettings;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.ObjectSnapOps;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import java.util.List;

/**
 * The stages of a client's request on its primary, in the order in which a {@link ClientOpDriver} runs them. Each does
 * nothing for a request that does not need it.
 */
final class ClientOpStages {
    final List<Step> all = List.of(
            this::lockObject, // Loads the object's metadata, and waits for conflicting requests.
            this::requireIntactObject, // Repairs or refuses an object whose metadata is damaged.
            this::findClone, // Only for rollbacks and for reads of snapshots.
            this::checkObject, // A read needs an existing object, and a write a valid snap context.
            this::askHooks, // The pool's plugins may refuse a write.
            this::execute, // Reads data, and computes the changes in memory.
            this::readOldShards, // Only for erasure-coded writes.
            this::repairDamage, // Starts over after a repair, if a read has found a bad copy.
            this::reserveSpace, // Waits until all OSDs of the PG have space for a write.
            this::commitOrReply); // Logs and replicates a write, and replies when all copies are durable.

    private final PgMembership pg;
    private final PgStorage storage;
    private final OsdServicesForClientOps osd;
    private final PgClientOpQueue.PgComponents parts;
    private final ClientOpExecutor executor;
    private final ClientOpPreconditions preconditions;
    private final InFlightClientWrites writes;
    private final WriteSpaceCheck space;

    ClientOpStages(
            PgMembership pg,
            PgStorage storage,
            OsdServicesForClientOps osd,
            PgClientOpQueue.PgComponents parts,
            ClientOpExecutor executor,
            ClientOpPreconditions preconditions,
            InFlightClientWrites writes,
            WriteSpaceCheck space) {
        this.pg = pg;
        this.storage = storage;
        this.osd = osd;
        this.parts = parts;
        this.executor = executor;
        this.preconditions = preconditions;
        this.writes = writes;
        this.space = space;
    }

    private Outcome lockObject(ClientOpDriver attempt) {
        boolean reads = attempt.op.traits().reads() || parts.writes().backend().preparesWrites();
        return attempt.lock(storage.contexts().load(attempt.object), reads);
    }

    private Outcome requireIntactObject(ClientOpDriver attempt) {
        ObjectContext context = attempt.context();
        attempt.op.reached(ClientOp.Stage.STARTED, "started");
        if (preconditions.readsRemains(attempt)) {
            PgMissing.Item missing = pg.members().missingAnywhere(attempt.object);
            boolean isCurrent = missing != null
                    && !context.isDamaged()
                    && !context.isDisputed()
                    && context.exists()
                    && context.summary().version().equals(missing.need());
            return isCurrent ? Outcome.CONTINUE : refuse(attempt, Errno.EIO);
        }
        if (context.isDamaged() || context.isDisputed()) {
            return context.isDamaged() && waitsForRepair(attempt, attempt.object)
                    ? Outcome.END
                    : refuse(attempt, Errno.EIO);
        }
        parts.watches().seen(context);
        return Outcome.CONTINUE;
    }

    /** Redirects the read of a snapshot to its clone, and holds a rollback back until its clone is recovered. */
    private Outcome findClone(ClientOpDriver attempt) {
        OsdOp m = attempt.op.message();
        long snapshot = m.object().snap();
        if (attempt.object.snap() != ObjectId.HEAD) {
            return Outcome.CONTINUE;
        }
        if (!ObjectSnapOps.isSnapshot(snapshot)) {
            return waitsForRestored(attempt) ? Outcome.END : Outcome.CONTINUE;
        }
        ObjectId clone = m.hasFlag(OsdOp.FLAG_MAP_SNAP_CLONE)
                ? ObjectSnapOps.findClone(attempt.context(), snapshot)
                : ObjectSnapOps.find(storage.environment(), attempt.context(), snapshot);
        if (clone == null) {
            return replyEnoent(attempt);
        }
        if (clone.equals(attempt.object)) {
            return Outcome.CONTINUE;
        }
        executor.drive(attempt.op, clone);
        return Outcome.END;
    }

    /** Checks that the object of a read exists, and that the snap context of a write suits its object. */
    private Outcome checkObject(ClientOpDriver attempt) {
        OsdOp m = attempt.op.message();
        ObjectContext context = attempt.context();
        if (attempt.op.writes()) {
            int errno = refusal(m, storage.environment().snapshots().forWrite(m.snaps()), context);
            return errno == 0 ? Outcome.CONTINUE : refuse(attempt, errno);
        }
        boolean ofClones = m.object().snap() == ObjectId.SNAPDIR && context.isWhiteout();
        return context.exists() || ofClones ? Outcome.CONTINUE : replyEnoent(attempt);
    }

    private Outcome askHooks(ClientOpDriver attempt) {
        ClientOp op = attempt.op;
        PoolHookSettings pool = parts.hooks().get();
        if (!op.writes()
                || op.allowed
                || pool.hooks().isEmpty() && pool.complete()
                || ClientOpExecutor.isOnEvents(op)) {
            return Outcome.CONTINUE;
        }
        op.reached(ClientOp.Stage.DELAYED, "waiting for hooks");
        executor.hooks.ask(op, pool, errno -> {
            op.allowed = errno == 0;
            attempt.resumeWith(errno);
        });
        return Outcome.WAIT;
    }

    /** Runs the operations, unless a hook has refused them. Their changes stay in memory. */
    private Outcome execute(ClientOpDriver attempt) {
        if (attempt.errno != 0) {
            return refuse(attempt, attempt.errno);
        }
        ClientOp op = attempt.op;
        SnapContext snaps = op.writes() && !ClientOpExecutor.isOnEvents(op)
                ? storage.environment().snapshots().forWrite(op.message().snaps())
                : SnapContext.EMPTY;
        attempt.execution = ClientOpExecutor.newExecution(storage, osd, op, attempt.context(), snaps);
        attempt.execution.run(attempt::resume);
        return Outcome.WAIT;
    }

    /** Reads what an erasure-coded write needs of the stripes that it changes. */
    private Outcome readOldShards(ClientOpDriver attempt) {
        PgBackend backend = parts.writes().backend();
        if (!attempt.hasChanges() || !backend.preparesWrites()) {
            return Outcome.CONTINUE;
        }
        backend.prepare(
                attempt.execution(),
                prepared -> {
                    attempt.prepared = prepared;
                    attempt.resume();
                },
                attempt::resumeWith);
        return Outcome.WAIT;
    }

    /** Handles the damage that the reads of the last two stages have found. */
    private Outcome repairDamage(ClientOpDriver attempt) {
        if (attempt.errno != 0) {
            return attempt.errno == Errno.EIO && waitsForRestored(attempt)
                    ? Outcome.END
                    : refuse(attempt, attempt.errno);
        }
        ObjectId damaged = attempt.execution().damagedObject();
        if (damaged != null && preconditions.readsRemains(attempt)) {
            return refuse(attempt, Errno.EIO);
        }
        if (damaged == null) {
            parts.scrubs().repair().isGood(attempt.object);
        }
        return damaged != null && waitsForRepair(attempt, damaged) ? Outcome.END : Outcome.CONTINUE;
    }

    /** Waits until the OSDs have space for a write, and the pool's change feed can take its event. */
    private Outcome reserveSpace(ClientOpDriver attempt) {
        if (!attempt.hasChanges()) {
            return Outcome.CONTINUE;
        }
        ClientOp op = attempt.op;
        if (writes.hasEvent(op, attempt.execution()) && preconditions.waitsForScrub(op, writes.eventObject())) {
            return Outcome.END;
        }
        attempt.need = WriteSpaceEstimator.of(pg.pool(), attempt.execution());
        return switch (space.check(op, attempt.execution(), attempt.need, attempt::resume)) {
            case NOW -> Outcome.CONTINUE;
            case LATER -> {
                op.reached(ClientOp.Stage.DELAYED, "waiting for space");
                yield Outcome.WAIT_AND_REPEAT;
            }
            case NONE -> {
                executor.rejectForLackOfSpace(op);
                yield Outcome.END;
            }
        };
    }

    /** Logs and replicates a write, which is answered once it is durable everywhere. Answers a read at once. */
    private Outcome commitOrReply(ClientOpDriver attempt) {
        OpExecution execution = attempt.execution();
        if (!attempt.hasChanges()) {
            return replyUnchanged(attempt, execution.result());
        }
        if (!attempt.op.message().hasFlag(OsdOp.FLAG_RETURNVEC)) {
            // Writes without RETURNVEC return no data, only their operations' codes. Source: PrimaryLogPG::execute_ctx
            writes.submit(attempt, 0, execution.codes(), space.begin(attempt.need));
        } else if (execution.outcomes().stream()
                .anyMatch(one -> one.output().size() > osd.limits().maxWriteReplyBytes())) {
            return replyUnchanged(attempt, -Errno.EOVERFLOW);
        } else {
            writes.submit(attempt, execution.result(), execution.outcomes(), space.begin(attempt.need));
        }
        return Outcome.SUBMITTED;
    }

    private Outcome replyUnchanged(ClientOpDriver attempt, int result) {
        ClientOp op = attempt.op;
        OpExecution execution = attempt.execution();
        boolean hasVersion = result >= 0 || op.writes(); // as in Ceph, the reply to a failed read has none
        OsdOpReply reply = result == -Errno.ENOENT
                ? OpReplyFactory.absent(op, pg, execution.outcomes())
                : OpReplyFactory.read(
                        op, result, pg.epoch(), execution.outcomes(), hasVersion ? execution.userVersion() : 0);
        if (result >= 0) {
            storage.statistics().count(attempt.object, execution.stats());
            parts.watches().apply(op.connection(), op.reqid().name(), attempt.context(), execution.watchEffects());
        }
        if (op.writes()) {
            writes.recordUnchanged(attempt, result, reply);
            return Outcome.SUBMITTED;
        }
        executor.answer(op, reply);
        return Outcome.END;
    }

    /** Begins the repair of a copy, if it is possible. The request waits ahead of those that wait for the lock. */
    private boolean waitsForRepair(ClientOpDriver attempt, ObjectId damaged) {
        boolean isRepaired = parts.scrubs().repair().repairLocalCopy(damaged);
        if (isRepaired && (damaged.equals(attempt.object) || !waitsForRestored(attempt))) {
            executor.restart(attempt.op);
        }
        return isRepaired;
    }

    /** Returns whether a rollback has to wait for the recovery of its source clone. */
    private boolean waitsForRestored(ClientOpDriver attempt) {
        for (ObjectOp one : attempt.op.message().ops()) {
            ObjectId from = one.op() == OsdOpCode.ROLLBACK
                    ? ObjectSnapOps.restored(storage.environment(), attempt.context(), one)
                    : null;
            if (from != null && !from.equals(attempt.object) && preconditions.waitsForClone(attempt, from)) {
                return true;
            }
        }
        return false;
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

    private Outcome replyEnoent(ClientOpDriver attempt) {
        executor.answer(attempt.op, OpReplyFactory.absent(attempt.op, pg, List.of()));
        return Outcome.END;
    }

    private Outcome refuse(ClientOpDriver attempt, int errno) {
        executor.refuse(attempt.op, errno);
        return Outcome.END;
    }
}
