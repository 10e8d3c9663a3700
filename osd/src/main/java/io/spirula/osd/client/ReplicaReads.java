package io.spirula.osd.client;

import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.pg.OsdReplicaLeaseReply;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.ObjectSnapOps;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.op.OpInfo;
import io.spirula.osd.peering.PeeringState;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves balanced and localized reads on a replica. A read takes no lock, so it never delays the primary's writes.
 * Instead, it is answered with EAGAIN if its object has changed meanwhile, or if anything else is amiss. The client
 * then asks the primary. Ceph: PrimaryLogPG::do_op, PeeringState::can_serve_replica_read.
 */
public final class ReplicaReads {
    private static final Set<OsdOpCode> SERVED = EnumSet.of(
            OsdOpCode.READ,
            OsdOpCode.SYNC_READ,
            OsdOpCode.SPARSE_READ,
            OsdOpCode.MAPEXT,
            OsdOpCode.STAT,
            OsdOpCode.CMPEXT,
            OsdOpCode.CHECKSUM,
            OsdOpCode.ASSERT_VER,
            OsdOpCode.CMPXATTR,
            OsdOpCode.GETXATTR,
            OsdOpCode.GETXATTRS,
            OsdOpCode.OMAP_CMP,
            OsdOpCode.OMAPGETKEYS,
            OsdOpCode.OMAPGETVALS,
            OsdOpCode.OMAPGETVALSBYKEYS,
            OsdOpCode.OMAPGETHEADER);

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final OsdServicesForClientOps osd;

    /** The unanswered reads. The messenger's limits on each client's requests bound them. */
    private final Set<ClientOp> live = new LinkedHashSet<>(0);

    /** The lease of this interval; null until the first read. */
    private @Nullable ReplicaLease lease;

    public ReplicaReads(PgMembership pg, PgStorage storage, PgTasks tasks, OsdServicesForClientOps osd) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.osd = osd;
    }

    /** Answers a request for an object of this PG, in whose acting set this OSD is a replica. */
    public void handle(ClientOp op) {
        if (!mayServe(op)) {
            PgClientOpQueue.bounce(osd, op);
            return;
        }
        live.add(op);
        op.reached(ClientOp.Stage.REACHED_PG, "reached_pg");
        new Read(op).start();
    }

    private boolean mayServe(ClientOp op) {
        OsdOp m = op.message();
        if (!(pg.state() instanceof PeeringState.ReplicaActive)
                || !pg.members().isReplicated()
                || pg.members().info().isIncomplete()
                || m.hasFlag(OsdOp.FLAG_RWORDERED)
                || m.hasFlag(OsdOp.FLAG_MAP_SNAP_CLONE)
                || !m.ops().stream().allMatch(one -> SERVED.contains(one.op()))) {
            return false;
        }
        op.traits = OpInfo.of(storage.environment(), m.ops(), false);
        return new ClientOpValidator(pg, osd).refusal(op, op.traits()) == 0;
    }

    /** Handles the primary's reply, which must be of this interval. */
    public void received(OsdReplicaLeaseReply reply) {
        if (lease != null) {
            lease.received(reply);
        }
    }

    /** Passes all unanswered reads to {@code visitor}. */
    public void visit(Consumer<ClientOp> visitor) {
        live.forEach(visitor);
    }

    /** Gives up the lease and sends all reads to the primary, because the interval has ended. */
    public void reset() {
        lease = null;

        List.copyOf(live).forEach(this::bounce);
    }

    private void bounce(ClientOp op) {
        if (live.remove(op)) {
            PgClientOpQueue.bounce(osd, op);
        }
    }

    private ReplicaLease lease() {
        if (lease == null) {
            lease = new ReplicaLease(pg, tasks, osd.reactor());
        }
        return lease;
    }

    private final class Read {
        private final ClientOp op;
        private final ObjectId head;
        private final EVersion lastUpdateBefore = pg.lastUpdate();

        Read(ClientOp op) {
            this.op = op;
            head = op.message().object().withSnap(ObjectId.HEAD);
        }

        void start() {
            long snapshot = op.message().object().snap();
            loadCurrent(head, context -> {
                ObjectId found =
                        snapshot == ObjectId.HEAD ? head : ObjectSnapOps.find(storage.environment(), context, snapshot);
                if (found == null) {
                    answer(head, OpReplyFactory.absent(op, pg, List.of()));
                } else if (found.equals(head)) {
                    execute(context);
                } else {
                    loadCurrent(found, this::execute);
                }
            });
        }

        private void loadCurrent(ObjectId object, Consumer<ObjectContext> then) {
            boolean wasMissing = pg.members().isMissing(object);
            storage.lookUp(() -> storage.contexts().readUncached(object), context -> {
                if (context.isDamaged() || !object.equals(head) && !context.exists()) {
                    damaged(object);
                }
                if (wasMissing || !isValid(object)) {
                    bounce(op);
                    return;
                }
                lease().check(object, context.summary().version(), isCurrent -> {
                    if (isCurrent && isValid(object)) {
                        then.accept(context);
                    } else {
                        bounce(op);
                    }
                });
            });
        }

        private void execute(ObjectContext context) {
            if (!context.exists()) {
                answer(context.id(), OpReplyFactory.absent(op, pg, List.of()));
                return;
            }
            op.reached(ClientOp.Stage.STARTED, "started");
            OpExecution execution = ClientOpExecutor.newExecution(storage, osd, op, context, SnapContext.EMPTY);
            execution.run(() -> {
                int result = execution.result();
                if (execution.damagedObject() != null) {
                    damaged(context.id());
                } else if (result == -Errno.ENOENT) {
                    bounce(op);
                }
                long version = result >= 0 ? execution.userVersion() : 0;
                answer(context.id(), OpReplyFactory.read(op, result, pg.epoch(), execution.outcomes(), version));
            });
        }

        private void damaged(ObjectId object) {
            if (isValid(object) && !pg.members().isMissing(object)) {
                lease().reportDamaged(object);
            }
            bounce(op);
        }

        private void answer(ObjectId object, OsdOpReply reply) {
            if (isValid(object)) {
                live.remove(op);
                ClientOpExecutor.send(osd, op, reply);
            } else {
                reply.ops().forEach(result -> PooledBuffer.discard(result.output()));
                bounce(op);
            }
        }

        /**
         * Returns whether the read is unanswered, and neither its head nor {@code object} has changed since it began.
         */
        private boolean isValid(ObjectId object) {
            return live.contains(op) && isUnchanged(head) && isUnchanged(object);
        }

        private boolean isUnchanged(ObjectId object) {
            return pg.lastUpdate().equals(lastUpdateBefore)
                    || pg.log().tail().compareTo(lastUpdateBefore) <= 0
                            && pg.log().firstAbout(object, lastUpdateBefore) == null;
        }
    }
}
