package io.spirula.osd.backend;

import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.pg.OsdPgTrim;
import io.spirula.common.message.pg.OsdRepOp;
import io.spirula.common.message.pg.OsdRepOpReply;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.EntityAddr;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.op.ClientRequestOrigin;
import io.spirula.osd.op.LogEntryWithChanges;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.peering.PgPeeringView;
import io.spirula.osd.pgcore.OsdServices;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Replicates a PG's writes on the primary, and applies them on the replicas. Tasks can wait until a write is durable on
 * all OSDs of the PG.
 */
public final class PgWriteReplicator {
    private record CommitWaiter(EVersion version, Runnable task) {}

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final PgListener listener;
    private final Runnable deleted;
    private final InFlightWriteQueue queue;
    private final PgBackend backend;
    private final DamagedReplicaObjects damaged;
    private final ReplicaMessageSequencer order;
    private final ReadOnlySettler settler;
    private final ArrayDeque<CommitWaiter> durableWaiters = new ArrayDeque<>(0);
    private String waitingForSubops = "";

    /**
     * Creates the replicator of one PG, with the backend for the pool's type.
     *
     * @param deleted runs after an object was deleted, which may have removed the object from a replica's missing set
     */
    public PgWriteReplicator(
            PgMembership pg, PgStorage storage, PgTasks tasks, PgListener listener, OsdServices osd, Runnable deleted) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.listener = listener;
        this.deleted = deleted;
        damaged = new DamagedReplicaObjects(pg, storage);
        settler = new ReadOnlySettler(pg, storage, tasks);
        order = new ReplicaMessageSequencer(pg, storage.store());
        queue = new InFlightWriteQueue(pg, storage, listener);
        ReplicaWriteApplier applied = new ReplicaWriteApplier(pg, storage, tasks, osd, order, damaged);
        backend = pg.map().redundancy() instanceof StripeLayout layout
                ? new ErasureBackend(pg, storage, tasks, listener, osd.hedging(), queue, applied, layout)
                : new ReplicatedBackend(pg, storage, queue, applied);
    }

    /** Starts replication in an interval in which this OSD is the primary of an active PG. */
    public void activated() {
        List<PgShard> replicas = pg.members().others();
        queue.start(pg.interval(), replicas, pg.lastUpdate());
        backend.start();
        waitingForSubops = "waiting for subops from "
                + replicas.stream().map(r -> Integer.toString(r.osd())).collect(Collectors.joining(","));
    }

    /** Drops all writes in flight and their waiters, because the peering interval has ended. */
    public void reset() {
        queue.stop();
        backend.stop();
        durableWaiters.clear();
        damaged.reset();
        order.reset();
        settler.reset();
    }

    /** Returns the version up to which all OSDs of the PG have committed the writes. */
    public EVersion lastDurable() {
        return queue.lastDurable();
    }

    public boolean isDurable(EVersion version) {
        return version.compareTo(queue.lastDurable()) <= 0;
    }

    /**
     * Runs {@code task} once a submitted version is durable on all OSDs of the PG, immediately if it already is. The
     * task does not run if the interval ends first.
     */
    public void whenDurable(EVersion version, Runnable task) {
        if (isDurable(version)) {
            task.run();
        } else {
            durableWaiters.add(new CommitWaiter(version, task));
        }
    }

    private void wakeDurable() {
        while (!durableWaiters.isEmpty() && isDurable(durableWaiters.peek().version)) {
            durableWaiters.remove().task.run();
        }
    }

    /**
     * Returns the op tracker's event text for a write that waits for the replicas, as in Ceph: "waiting for subops from
     * 1,2".
     */
    public String waitingForSubops() {
        return waitingForSubops;
    }

    public ReadOnlySettler settler() {
        return settler;
    }

    /** Handles the message that the PG's writes up to a version have settled. */
    public void settled(OsdPgTrim message) {
        order.add(() -> {
            if (!pg.isOfThisInterval(message.epoch())) {
                return;
            }
            if (pg.map().isReadOnly()) {
                settler.received(message.trimTo());
            } else if (!pg.isPrimary()) {
                backend.settled(message.trimTo());
            }
        });
    }

    /** Returns the PG's backend, replicated or erasure-coded. */
    public PgBackend backend() {
        return backend;
    }

    /**
     * Commits changes and their PG log entries atomically on this OSD and all replicas, and then runs {@code durable}.
     */
    public void write(List<LogEntryWithChanges> steps, Runnable durable) {
        write(steps, PgBackend.OldDataForOverwrite.NONE, durable);
    }

    /**
     * Commits a {@linkplain PgBackend#prepare prepared} write atomically on this OSD and all replicas, and then runs
     * {@code durable}.
     */
    public void write(List<LogEntryWithChanges> steps, PgBackend.OldDataForOverwrite prepared, Runnable durable) {
        PgPeeringView members = pg.members();
        EVersion trimTo = members.trimTarget(queue.minLastCompleteOndisk());
        long userVersion = members.info().lastUserVersion();
        boolean deletes = false;
        for (LogEntryWithChanges step : steps) {
            userVersion = Math.max(userVersion, step.entry().userVersion());
            deletes |= step.entry().isDelete();
            if (!step.entry().isError()) {
                listener.writing(step.entry().object());
            }
        }
        backend.submit(steps, prepared, storage.statistics().fastInfo(userVersion), trimTo, () -> {
            durable.run();
            wakeDurable();
        });
        if (deletes && members.hasAsyncRecoveryTargets()) {
            tasks.soon(deleted);
        }
    }

    /**
     * Begins an internal write of the PG, which no client has requested. The caller holds the object's lock, and adds
     * the changes.
     */
    public OpExecution begin(ObjectContext context) {
        ClientRequestOrigin source = new ClientRequestOrigin(ReqId.NONE, EntityAddr.NONE, Instant.EPOCH);
        return new OpExecution(storage.environment(), context, source, List.of());
    }

    /**
     * Submits a write from {@link #begin}, which must be {@linkplain OpExecution#isApplicable applicable}. {@code done}
     * runs after it is durable and the object's lock is released; it does not run if the interval ends before.
     */
    public void submit(OpExecution execution, Runnable done) {
        write(execution.seal(pg.nextVersion(), pg.lastUserVersion(), SnapContext.EMPTY), () -> {
            execution.context().release();
            done.run();
        });
    }

    /** Applies a primary's write, and replies once it is durable. */
    public void replicate(OsdRepOp message) {
        if (!pg.isOfThisInterval(message.epoch()) || pg.isPrimary()) {
            return; // from an earlier interval, whose primary learns of the new one from the map
        }
        backend.replicate(message, pg.epoch());
    }

    /**
     * Runs the handler of a peer's message once this replica has handled all writes that arrived before the message.
     */
    public void inOrder(Runnable message) {
        order.add(message);
    }

    /** Handles a replica's reply to a write. */
    public void acknowledged(OsdRepOpReply reply) {
        if (pg.isOfThisInterval(reply.minEpoch())) {
            queue.acknowledged(reply);
        }
    }
}
