package io.spirula.osd.recovery;

import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.message.Message;
import io.spirula.common.message.pg.OsdPgBackfill;
import io.spirula.common.message.pg.OsdPgBackfillRemove;
import io.spirula.common.message.pg.OsdPgPull;
import io.spirula.common.message.pg.OsdPgPush;
import io.spirula.common.message.pg.OsdPgPushReply;
import io.spirula.common.message.pg.OsdPgScan;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PullOp;
import io.spirula.common.pg.RecoveryInfo;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.pg.dump.PgDump;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.backend.PgWriteReplicator;
import io.spirula.osd.peering.PeeringState;
import io.spirula.osd.peering.PgPeeringView;
import io.spirula.osd.peering.RecoveryEvent;
import io.spirula.osd.peering.RecoveryState;
import io.spirula.osd.pgcore.OsdServices;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Recovers and backfills the objects of a PG: carries out the steps of its {@link RecoveryPlan} and reports the results
 * to the plan, handles recovery messages from peers, and lets operations wait for missing objects.
 */
public final class RecoveryDriver implements RecoveryThrottle.RecoveringPg {
    private static final BackfillInterval NO_OBJECTS = new BackfillInterval(new TreeMap<>(), ObjectId.MIN);

    private final PgMembership pg;
    private final PgStorage storage;
    private final PgTasks tasks;
    private final PgListener listener;
    private final OsdServices osd;
    final RecoveryResources resources;
    final PgWriteReplicator writes;
    final RecoveryWaitList awaited;
    final RecoveryMessageBatcher messages;
    private final BackfillLocks locks;
    final RecoverySpaceThrottle space;
    final PushReceiver incoming;
    private final PushSender outgoing;
    private final BackfillTargetHandler target;
    private final LostObjectRevert reversion;
    private final PrimaryCopyVerifier verifier;
    private @Nullable RecoveryPlan plan;
    private boolean proceeding;
    private boolean repairing;

    /**
     * Creates the recovery of one PG.
     *
     * @param repaired counts a repaired copy in the OSD's statistics
     * @param available called with each object whose waiting operations may continue
     */
    public RecoveryDriver(
            PgMembership pg,
            PgStorage storage,
            PgTasks tasks,
            PgListener listener,
            OsdServices osd,
            RecoveryResources resources,
            PgWriteReplicator writes,
            Runnable repaired,
            Consumer<ObjectId> available) {
        this.pg = pg;
        this.storage = storage;
        this.tasks = tasks;
        this.listener = listener;
        this.osd = osd;
        this.resources = resources;
        this.writes = writes;
        awaited = new RecoveryWaitList(pg, storage.damaged(), available);
        messages = new RecoveryMessageBatcher(pg, tasks, this);
        locks = new BackfillLocks(storage.contexts(), tasks, this::proceed);
        space = new RecoverySpaceThrottle(pg, tasks, listener, osd);
        incoming = new PushReceiver(pg, storage, tasks, listener, osd, this, repaired);
        outgoing = new PushSender(pg, storage, tasks, this);
        target = new BackfillTargetHandler(pg, storage, tasks, this);
        reversion = new LostObjectRevert(pg, storage, tasks, this);
        verifier = new PrimaryCopyVerifier(pg, storage, tasks, listener, osd.hedging(), resources.counts());
    }

    public PrimaryCopyVerifier verifier() {
        return verifier;
    }

    /** Handles the activation of the PG on its primary. */
    public void activated() {
        awaited.activated();
        verifier.start();
    }

    /** Stops recovery, because the interval has ended. */
    public void reset() {
        plan = null;
        locks.reset();
        awaited.reset();
        outgoing.reset();
        messages.reset();
        resources.throttle().leave(this);
        space.reset();
        incoming.reset();
        verifier.reset();
    }

    /** Returns whether the running recovery is a repair, which replaces damaged copies. */
    public boolean isRepairing() {
        return repairing;
    }

    public void repairing(boolean now) {
        repairing = now;
    }

    private PgPeeringView members() {
        return pg.members();
    }

    private @Nullable RecoveryPlan plan() {
        if (plan == null && pg.state() instanceof PeeringState.Active) {
            Runnable again = tasks.inThisInterval(this::proceed);
            plan = new RecoveryPlan(
                    members(),
                    new RecoveryPlan.PlanDependencies(storage.store(), resources::settings, locks::take, again));
        }
        return plan;
    }

    @Nullable
    RecoveryPlan currentPlan() {
        return plan;
    }

    /**
     * Returns whether an operation has to wait for an object. If so, {@code again} runs when the object may have been
     * recovered.
     *
     * @param write whether the operation writes, or is ordered with writes
     * @param sequence the operation's sequence number in its PG, which orders the retries
     */
    public boolean mustWait(ObjectId object, boolean write, long sequence, Runnable again) {
        RecoveryPlan current = plan;
        boolean wait = members().isMissing(object)
                || !members().isReplicated()
                        && members().isDegraded(object)
                        && !members().isReadable(object)
                || awaited.contains(object) // a read does not overtake its client's write
                || write && (members().isDegraded(object) || current != null && current.isInFlight(object));
        if (wait) {
            awaited.await(object, sequence, again);
            if (current != null) {
                current.prioritize(object);
                outgoing.prioritize(object);
                tasks.soon(this::proceed);
            }
        }
        return wait;
    }

    /** Returns whether operations wait for an object that may still be recovered. */
    public boolean isAwaited(ObjectId object) {
        return awaited.contains(object) && !awaited.isBadEverywhere(object);
    }

    /** Forgets an operation that {@linkplain #mustWait must wait}, because it waits at its client instead. */
    public void forgetWaiting(ObjectId object, long sequence) {
        awaited.forget(object, sequence);
    }

    /** Returns whether all copies of an object were found to be damaged. */
    public boolean isBadEverywhere(ObjectId object) {
        return awaited.isBadEverywhere(object);
    }

    /** Continues the operations that wait for an object, because it is not missing any more. */
    void settled(ObjectId object) {
        if (plan != null) {
            plan.settled(object);
        }
        awaited.foundGood(object);
        awaited.wake(object);
    }

    /** Recovers an object next, because a copy of it is known to be bad. */
    public void prioritize(ObjectId object) {
        RecoveryPlan current = plan();
        if (current != null) {
            current.prioritize(object);
        }
    }

    private boolean isRecovering() {
        return pg.state() instanceof RecoveryState.Recovering || pg.state() instanceof RecoveryState.Backfilling;
    }

    /**
     * Starts the recovery of objects that clients wait for, queues the PG for its other objects, and notifies peering
     * when no object is missing.
     */
    public void proceed() {
        RecoveryPlan now = plan();
        if (proceeding || now == null) {
            return;
        }
        carryOut(now.urgent());
        resources.throttle().count(this);
        if (!isRecovering()) {
            locks.releaseAllBut(now::isInFlight);
            return;
        }
        if (pg.state() instanceof RecoveryState.Recovering && now.isRecovered()) {
            listener.handle(new RecoveryEvent.AllReplicasRecovered());
        } else if (pg.state() instanceof RecoveryState.Backfilling && now.isRecovered() && now.isBackfilled()) {
            listener.handle(new RecoveryEvent.Backfilled());
        } else if (!osd.map().has(OsdMapFlag.NORECOVER)) {
            resources.throttle().enqueue(this);
        } else {
            locks.releaseAllBut(now::isInFlight);
        }
    }

    @Override
    public long start(int most) {
        RecoveryPlan now = plan;
        if (now == null || !isRecovering() || osd.map().has(OsdMapFlag.NORECOVER)) {
            return 0;
        }
        if (pg.state() instanceof RecoveryState.Recovering && space.isAnyMemberFull()) {
            listener.handle(new RecoveryEvent.TooFull());
            return 0;
        }
        boolean backfill = pg.state() instanceof RecoveryState.Backfilling && mayBackfill();
        int before = now.active();
        List<RecoveryStep> steps = now.next(most, backfill);
        carryOut(steps);
        locks.releaseAllBut(now::isInFlight); // operations that waited for the objects may have removed them
        if (now.active() > before) {
            resources.throttle().enqueue(this);
        } else if (steps.isEmpty() && now.isStuck()) {
            now.rescanMissing();
            listener.handle(new RecoveryEvent.Unfound());
            tasks.soon(awaited::failBadObjects);
        }
        return steps.stream().mapToLong(this::estimatedBytes).sum();
    }

    private long estimatedBytes(RecoveryStep step) {
        return switch (step) {
            case RecoveryStep.Pull s -> estimatedBytes(pg.self(), s.object());
            case RecoveryStep.Push s -> estimatedBytes(s.to().getFirst(), s.object());
            default -> 0;
        };
    }

    private long estimatedBytes(PgShard to, ObjectId object) {
        PgMissing.Item item = members().missingAt(to).find(object);
        return item == null || item.have().equals(EVersion.ZERO)
                ? averageSize()
                : item.cleanRegions().dirtyOffsets(averageSize()).size();
    }

    /** Returns the average size of the PG's objects, by which the bytes that a step copies are estimated. */
    private long averageSize() {
        ObjectStats stats = members().info().stats().stats();
        return stats.get(Counter.BYTES) / Math.max(1, stats.get(Counter.OBJECTS));
    }

    /**
     * Returns the JSON field {@code recovery_progress} of {@code pg query}. Source: PrimaryLogPG::dump_recovery_info.
     */
    public Json progress() {
        List<Object> inFlight = plan == null ? List.of() : Json.list(plan.inFlight(), ObjectId::toString);
        boolean backfilling = pg.state() instanceof RecoveryState.Backfilling;
        Json interval = Json.object()
                .put("begin", ObjectId.MIN.toString())
                .put("end", ObjectId.MIN.toString())
                .put("objects", List.of());
        return Json.object()
                .put("backfill_targets", PgDump.shards(members().backfillTargets()))
                .put("waiting_on_backfill", List.of())
                .put("last_backfill_started", members().lastBackfillStarted().toString())
                .put("backfill_info", interval)
                .put("peer_backfill_info", List.of())
                .put("backfills_in_flight", backfilling ? inFlight : List.of())
                .put("recovering", backfilling ? List.of() : inFlight)
                .put(
                        "pg_backend",
                        Json.object().put("pull_from_peer", List.of()).put("pushing", List.of()));
    }

    @Override
    public int active() {
        return plan == null ? 0 : plan.active();
    }

    @Override
    public boolean isForced() {
        return (pg.stateBits() & (PgState.FORCED_RECOVERY | PgState.FORCED_BACKFILL)) != 0;
    }

    @Override
    public boolean isEndangered() {
        int complete = members().completeMembers();
        return complete < pg.map().minSize() || complete < pg.map().size() && complete <= pg.dataShards();
    }

    /** Returns whether the OSD map's flags permit backfill. Source: PrimaryLogPG::start_recovery_ops. */
    private boolean mayBackfill() {
        OsdMap map = osd.map();
        return !map.has(OsdMapFlag.NOBACKFILL)
                && (!map.has(OsdMapFlag.NOREBALANCE) || (pg.stateBits() & PgState.DEGRADED) != 0);
    }

    /** Handles a new OSD map: pulls from OSDs that went down are retried from other sources. */
    public void mapAdvanced() {
        if (plan != null) {
            plan.sourcesGone(osd.map()::isUp);
            if ((pg.stateBits() & (PgState.RECOVERY_UNFOUND | PgState.BACKFILL_UNFOUND)) != 0) {
                tasks.soon(awaited::failBadObjects); // the last absent OSD may have been declared lost
            }
        }
    }

    private void carryOut(List<RecoveryStep> steps) {
        proceeding = true;
        try {
            steps.forEach(this::carryOut);
        } finally {
            proceeding = false;
        }
    }

    private void carryOut(RecoveryStep step) {
        switch (step) {
            case RecoveryStep.Pull s
            when s.from().equals(pg.self()) -> {
                if (plan != null) {
                    reversion.begin(plan, s.object(), s.need());
                }
            }
            case RecoveryStep.Pull s
            when members().unfound().isIncompleteAt(s.from(), s.object()) ->
                pull(s.from(), s.object(), s.need(), PushBuilder.PushReceiverState.EMPTY);
            case RecoveryStep.Pull s -> pull(s.from(), s.object(), s.need(), targetAt(pg.self(), s.object()));
            case RecoveryStep.Push s -> whenSettled(s.version(), () -> outgoing.push(s.to(), s.object(), s.version()));
            case RecoveryStep.Scan s -> messages.scan(s.target(), OsdPgScan.GET_DIGEST, s.from(), NO_OBJECTS);
            case RecoveryStep.Remove s ->
                pg.send(
                        s.target(),
                        new OsdPgBackfillRemove(pg.id().at(s.target().shard()), pg.epoch(), s.objects()));
            case RecoveryStep.Progress s -> {
                int op = s.lastBackfill().max() ? OsdPgBackfill.FINISH : OsdPgBackfill.PROGRESS;
                messages.position(s.to(), op, s.lastBackfill());
            }
        }
    }

    /**
     * Runs a task once an object version is safe to push. In an erasure-coded PG, this is when the other shards have
     * committed the write, because a shard cannot roll back a write that it received by recovery. A PG that serves no
     * clients, as before a merge, has no writes in flight and need not wait.
     */
    private void whenSettled(EVersion version, Runnable task) {
        if (members().isReplicated() || !pg.isServing() || version.equals(EVersion.MAX) || writes.isDurable(version)) {
            task.run();
        } else {
            writes.whenDurable(version, tasks.inThisInterval(task));
        }
    }

    /** Returns the initial push state of an object on an OSD, with the missing items that allow an incremental push. */
    PushBuilder.PushReceiverState targetAt(PgShard member, ObjectId object) {
        return members().isReplicated()
                ? PushBuilder.PushReceiverState.before(
                        PushBaseSelector.describe(members().missingAt(member), object))
                : PushBuilder.PushReceiverState.EMPTY;
    }

    void pull(PgShard from, ObjectId object, EVersion need, PushBuilder.PushReceiverState here) {
        RecoveryInfo wanted = new RecoveryInfo(
                object, need, 0, ObjectInfo.of(object), SnapSet.EMPTY, IntervalSet.EMPTY, Map.of(), true);
        messages.pull(
                from,
                new PullOp(object, wanted, here.reached(), here.missing(), here.base()),
                awaited.contains(object));
    }

    /**
     * Handles a damaged copy on this OSD: pulls the object from another OSD before it is pushed. Ceph:
     * PrimaryLogPG::primary_error.
     */
    void isUnreadable(ObjectId object, EVersion version) {
        RecoveryPlan current = plan;
        if (current == null) {
            return;
        }
        if (!members().isReplicated()) {
            current.pushFailed(object); // the shards that could not be read were reported
            tasks.soon(() -> awaited.sourceIsBad(object));
            tasks.soon(this::proceed);
            return;
        }
        EVersion needed = version.equals(EVersion.MAX) || members().log().latest(object) != null
                ? BackfillInterval.needed(pg, storage, object)
                : version;
        storage.submit(transaction -> current.unreadableHere(object, needed, transaction));
        proceed();
    }

    /** Handles a completed push: all of the object is on the peer's disk. */
    void pushed(PgShard to, ObjectId object, long bytes, long keys) {
        RecoveryPlan current = plan;
        if (current == null) {
            return;
        }
        current.pushed(to, object);
        if (!current.isInFlight(object)) {
            locks.release(object);
        }
        members().countRecovered(bytes, keys);
        storage.damaged().remove(object);
        if (repairing) {
            members().countRepaired();
        }
        awaited.wake(object);
    }

    /** Handles a recovery message that an OSD has sent in this interval. */
    public void received(int from, Message message) {
        if (message instanceof OsdPgScan m && (m.op() == OsdPgScan.GET_VERSIONS || m.op() == OsdPgScan.VERSIONS)) {
            verifier.received(m);
            return;
        }
        resources.throttle().peerRecovers();
        switch (message) {
            case OsdPgPull m -> outgoing.pulled(m);
            case OsdPgPush m -> space.whenFree(m, () -> incoming.arrived(m));
            case OsdPgPushReply m -> outgoing.arrived(m);
            case OsdPgScan m when m.op() == OsdPgScan.GET_DIGEST -> target.scan(m);
            case OsdPgScan m -> scanned(m);
            case OsdPgBackfillRemove m -> target.remove(m);
            case OsdPgBackfill m when m.op() == OsdPgBackfill.FINISH_ACK -> isComplete(from);
            case OsdPgBackfill m -> target.progressed(pg.map().primary(), m);
            default -> throw new IllegalArgumentException(message.type() + " is not a recovery message");
        }
    }

    /** Handles a backfill target's reply to a scan: the objects it has in the requested range. */
    private void scanned(OsdPgScan message) {
        if (plan != null) {
            BackfillInterval found = new BackfillInterval(BackfillInterval.decode(message.objects()), message.end());
            plan.scanned(message.from(), message.begin(), found);
            proceed();
        }
    }

    /** Handles a backfill target's confirmation that it has all objects. */
    private void isComplete(int peer) {
        if (plan != null) {
            members().backfillTargets().stream()
                    .filter(target -> target.osd() == peer)
                    .toList()
                    .forEach(plan::backfilled);
            proceed();
        }
    }
}
