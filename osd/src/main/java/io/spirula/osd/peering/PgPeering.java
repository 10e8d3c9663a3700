package io.spirula.osd.peering;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.env.Clock;
import io.spirula.common.maps.PgSplitMerge;
import io.spirula.common.maps.pool.PgMergeMeta;
import io.spirula.common.message.Message;
import io.spirula.common.message.pg.OsdPgInfo2;
import io.spirula.common.message.pg.OsdPgLease;
import io.spirula.common.message.pg.OsdPgLeaseAck;
import io.spirula.common.message.pg.OsdPgLog;
import io.spirula.common.message.pg.OsdPgNotify2;
import io.spirula.common.message.pg.OsdPgQuery2;
import io.spirula.common.message.pg.OsdPgRemove;
import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgHistory;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgLease;
import io.spirula.common.pg.PgLeaseAck;
import io.spirula.common.pg.PgLogSlice;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.PgNotify;
import io.spirula.common.pg.PgQuery;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pglog.MissingSet;
import io.spirula.osd.pglog.PgFastInfo;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.pglog.PgMetaObject;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One placement group's peering on one OSD. {@link #handle} takes an event and returns its effects. Between events,
 * {@link #members} tells the data path which OSDs participate and which objects each of them has, and appends to the
 * log. Ceph: PeeringState.
 *
 * <p>The caller must submit the transaction of every {@link PeeringEffects}, in order with the transactions of the data
 * path. The first event is {@link PeeringEvent.Initialize}. Then every map follows in order, and
 * {@link PeeringEvent.ActMap} ends each series of maps. The caller must hold back a message that a peer sent at a later
 * epoch until that map has arrived.
 */
public final class PgPeering {
    /** A past change of the PG's peering state. */
    public record PastStateTransition(int epoch, String to, Instant at) {}

    /**
     * The stored state of a PG.
     *
     * @param epoch the epoch of the OSD map with which peering continues
     */
    public record StoredPgState(PgInfo info, PastIntervals past, int epoch) {}

    /**
     * The clock and the options that a PG's peering uses. The settings may change.
     *
     * @param readLease how long a primary may serve without hearing from its replicas
     */
    public record PeeringEnvironment(
            Supplier<PgLog.Limits> limits,
            Clock clock,
            Supplier<Duration> readLease,
            Supplier<ActingSetThresholds> costs) {}

    private final PgPeeringData core;
    private final PgActivation activation;
    private final PrimaryPeering primary;
    private final PgPeeringView members;
    private final PeeringStateHistory times = new PeeringStateHistory();
    private PeeringState state = new PeeringState.Initial();

    private PgPeering(PgPeeringData core) {
        this.core = core;
        activation = new PgActivation(core);
        primary = new PrimaryPeering(core, activation);
        members = new PgPeeringView(core);
    }

    /**
     * Creates a PG that is new on this OSD. {@code transaction} creates its collection and its {@link PgMetaObject}
     * object.
     *
     * @param history the history of a new PG, or the one in the message that made this OSD create the PG; if it has no
     *     intervals, they begin at {@code map}'s epoch
     */
    public static PgPeering create(
            PgShard self,
            ShardPgId pg,
            PgHistory history,
            PastIntervals past,
            PgOsdMapView map,
            PeeringEnvironment env,
            Transaction transaction) {
        PgHistory started = history.sameIntervalSince() == 0
                ? PgInfoUpdates.withIntervals(history, map.epoch(), map.epoch(), map.epoch())
                : history;
        PgInfo info = PgInfoUpdates.withHistory(
                PgInfoUpdates.created(pg, history.scrub().lastScrubStamp()), started);
        PgPeeringData core = new PgPeeringData(self, info, past, map, env);
        int bits = PgSplitMerge.bits(pg.pg().seed(), map.pgNum());
        transaction.add(new Transaction.CreateCollection(core.meta.collection(), bits));
        transaction.add(core.meta.collection(), new ObjectChange.Touch(core.meta.object()));
        core.info(info);
        core.persist(transaction);
        return new PgPeering(core);
    }

    /**
     * Splits this PG after it has advanced to an OSD map with a larger pg_num. Moves the children's objects and log
     * entries out of this PG, and returns the children in the order of their seeds.
     *
     * @param before the previous OSD map
     * @param maps each child's view of the new map, by the child's seed
     * @param transaction must be committed atomically with the transaction that advances the PG to the new map
     */
    public List<PgPeering> split(PgOsdMapView before, SortedMap<Integer, PgOsdMapView> maps, Transaction transaction) {
        PgSplit split = new PgSplit(core, before, maps.size(), transaction);
        List<PgPeering> children = new ArrayList<>();
        maps.forEach((seed, map) -> children.add(new PgPeering(split.child(seed, map))));
        split.end();
        children.forEach(child -> child.core.ownCopyVerified = core.ownCopyVerified && child.core.keepsVerification());
        return children;
    }

    /**
     * Merges {@code sources} into this PG, before it follows the OSD map that demands the merge. The sources must not
     * be used afterwards.
     *
     * @param allThere whether this OSD has a copy of every source
     * @param pgNum the pool's number of PGs in that map
     * @param transaction must become durable together with the transaction of the step to that map
     */
    public void merge(List<PgPeering> sources, boolean allThere, PgMergeMeta meta, int pgNum, Transaction transaction) {
        core.ownCopyVerified &= sources.stream().allMatch(source -> source.core.ownCopyVerified);
        new PgMerge(core, meta, pgNum, transaction)
                .take(sources.stream().map(s -> s.core).toList(), allThere);
    }

    /**
     * Returns the stored info of a PG whose collection exists. It dates from the PG's last change of state or interval;
     * {@link #load} adds the writes since then.
     *
     * @throws StoreException if the info is lost or unreadable
     * @throws io.spirula.common.encoding.MalformedInput if it cannot be decoded
     */
    public static StoredPgState stored(ObjectStore store, ShardPgId pg) {
        PgMetaObject meta = new PgMetaObject(pg);
        SortedMap<Bytes, Bytes> values = store.omapValues(
                meta.collection(),
                meta.object(),
                List.of(PgPeeringData.INFO_KEY, PgPeeringData.PAST_KEY, PgPeeringData.EPOCH_KEY));
        if (!values.keySet()
                .containsAll(List.of(PgPeeringData.INFO_KEY, PgPeeringData.PAST_KEY, PgPeeringData.EPOCH_KEY))) {
            throw new StoreException(StoreException.Kind.DAMAGED, "the history of PG " + pg + " is lost");
        }
        Bytes full = values.getOrDefault(PgPeeringData.INFO_KEY, Bytes.EMPTY);
        Bytes past = values.getOrDefault(PgPeeringData.PAST_KEY, Bytes.EMPTY);
        Bytes epoch = values.getOrDefault(PgPeeringData.EPOCH_KEY, Bytes.EMPTY);
        return new StoredPgState(
                PgInfo.CODEC.fromBytes(full), PastIntervals.CODEC.fromBytes(past), new Decoder(epoch).i32());
    }

    /** Loads a PG from the store. Peering continues with the OSD map of {@code stored.epoch()}. */
    public static PgPeering load(
            PgShard self, ObjectStore store, StoredPgState stored, PgOsdMapView map, PeeringEnvironment env) {
        PgPeeringData core = new PgPeeringData(self, stored.info(), stored.past(), map, env);
        core.info = current(stored.info(), core.log, core.missing, store);
        core.lease.restarted();
        return new PgPeering(core);
    }

    /**
     * Returns a stored PG's info, including all writes in its log.
     *
     * @throws io.spirula.common.encoding.MalformedInput if the info or the log cannot be decoded
     */
    public static PgInfo info(ObjectStore store, ShardPgId pg) {
        PgMetaObject meta = new PgMetaObject(pg);
        return current(
                stored(store, pg).info(), new PgLog(meta, () -> PgLog.Limits.DEFAULT), new MissingSet(meta), store);
    }

    /** Loads the log and the missing set, and returns the info as of the newest write. */
    private static PgInfo current(PgInfo stored, PgLog log, MissingSet missing, ObjectStore store) {
        PgFastInfo newest = log.load(store, stored.lastUpdate(), missing);
        PgInfo info = PgInfoUpdates.withLogTail(stored, log.tail());
        if (newest == null) {
            return info;
        }
        EVersion complete = missing.isEmpty() ? log.head() : stored.lastComplete();
        return PgInfoUpdates.withStats(
                PgInfoUpdates.withUpdate(info, log.head(), complete, newest.lastUserVersion()),
                newest.into(stored.stats()));
    }

    /** Returns the reply to a query about a PG that this OSD does not have. */
    public static Message answerWithoutPg(ShardPgId pg, PgQuery query, int epoch) {
        PgInfo none = PgInfo.empty(pg);
        PastIntervals past = PastIntervals.EMPTY;
        int asked = query.epochSent();
        int to = query.from();
        return query.kind() == PgQuery.Kind.INFO
                ? new OsdPgNotify2(pg.at(to), new PgNotify(asked, epoch, none, to, pg.shard(), past))
                : new OsdPgLog(epoch, none, PgLogSlice.EMPTY, PgMissing.EMPTY, asked, past, to, pg.shard(), null);
    }

    public PeeringState state() {
        return state;
    }

    /** Returns the PG's log, peers and missing sets, for the data path and for recovery. */
    public PgPeeringView members() {
        return members;
    }

    public PgStatsReporter report() {
        return new PgStatsReporter(core, state);
    }

    public PgOsdMapView map() {
        return core.map;
    }

    /** Returns the state of the search for unfound objects, for the output of {@code pg list_unfound}. */
    public Json queryUnfound() {
        return new PgQueryDump(core, state, times).unfound();
    }

    /**
     * Returns peering's part of the output of {@code pg query}.
     *
     * @param stats the PG's current statistics
     * @param recovery the value of the JSON field {@code recovery_progress}
     */
    public Json query(PgStats stats, Json recovery) {
        return new PgQueryDump(core, state, times).of(stats, recovery);
    }

    /** Returns the PG's latest peering state transitions, oldest first. */
    public List<PastStateTransition> transitions() {
        return times.transitions();
    }

    /**
     * Handles one peering event and returns its effects.
     *
     * @throws IllegalStateException if the event is impossible in the current state
     */
    public PeeringEffects handle(PeeringEvent event) {
        core.out = new PeeringEffects();
        PeeringState next = next(event);
        activation.recovery().left(state, next);
        if (!next.equals(state)) {
            times.changed(core.map.epoch(), state, next, core.env.clock().steadyNow());
            state = next;
        }
        core.persist(core.out.transaction());
        return core.out;
    }

    private PeeringState next(PeeringEvent event) {
        return switch (event) {
            case PeeringEvent.Initialize e -> initialize(e.map());
            case PeeringEvent.AdvMap e -> advance(e.map());
            case PeeringEvent.ActMap e -> actMap();
            case PeeringEvent.MessageReceived e -> core.isFromThePast(e.message()) ? state : received(e);
            case PeeringEvent.CheckReadable e -> readable();
            case PeeringEvent.RenewLease e -> lease(primary::renewLease);
            case PeeringEvent.ActivateCommitted e -> activateCommitted(e.epoch());
            case PeeringEvent.ShardsProbed e -> primary.probed(state, e);
            case PeeringEvent.RecoveryRelated e -> activation.recovery().on(state, (RecoveryEvent) e);
        };
    }

    private PeeringState received(PeeringEvent.MessageReceived e) {
        PgShard from = e.message().from();
        return switch (e.message().content()) {
            case OsdPgNotify2 m -> core.isPrimary() ? primary.notified(state, from, m.peerInfo()) : state;
            case OsdPgInfo2 m -> info(from, m);
            case OsdPgLog m -> log(from, m);
            case OsdPgQuery2 m -> answer(from, m.query());
            case OsdPgLease m -> leased(m.lease());
            case OsdPgRemove m -> {
                if (from.osd() == core.map.actingPrimary()
                        && state instanceof PeeringState.Stray
                        && core.isStray(core.self)) {
                    core.out.notice(PeeringEffects.PgComponentNotice.REMOVE);
                }
                yield state;
            }
            case OsdPgLeaseAck m -> agreed(from, m.leaseAck());
            case Message other -> {
                ReserveMessage m = Objects.requireNonNull(ReserveMessage.of(other));
                yield activation.recovery().on(state, new RecoveryEvent.ReserveMessageReceived(from, m, e.tooFull()));
            }
        };
    }

    private PeeringState initialize(PgOsdMapView map) {
        if (!(state instanceof PeeringState.Initial)) {
            throw new IllegalStateException(core.pg + " is initialized already");
        }
        core.map = map;
        core.lastPeeringReset = map.epoch();
        core.sendNotify = !core.isPrimary();
        return new PeeringState.Reset();
    }

    private PeeringState advance(PgOsdMapView next) {
        PgOsdMapView last = core.map;
        if (next.isPoolFull() && !last.isPoolFull()) {
            core.history(h -> h.lastEpochMarkedFull = next.epoch());
        }
        if (!PeeringIntervals.isNew(core.pg.pg().seed(), last, next)) {
            core.map = next;
            core.forgetDownPeers();
            if (core.lease.mapped(next)) {
                core.out.notice(PeeringEffects.PgComponentNotice.READABLE);
            }
            return state instanceof PeeringState.Peering s ? reset(primary.mapped(s)) : state;
        }
        PgHistory history = core.info.history();
        core.past(PeeringIntervals.extend(core.past, history, last, next.epoch()));
        PgHistory begun = PgInfoUpdates.withIntervals(
                history,
                next.epoch(),
                last.up().equals(next.up()) ? history.sameUpSince() : next.epoch(),
                last.primary().equals(next.primary()) ? history.samePrimarySince() : next.epoch());
        boolean splits = PgSplitMerge.splits(core.pg.pg().seed(), last.pgNum(), next.pgNum());
        core.info(PgInfoUpdates.withHistory(
                PgInfoUpdates.withStats(core.info, PgStatsReporter.withMapping(core.info.stats(), next)),
                splits ? begun.with(b -> b.lastEpochSplit = next.epoch()) : begun));
        core.map = next;
        core.sendNotify = !core.isPrimary();
        core.ownCopyVerified &= core.keepsVerification();
        core.out.notice(PeeringEffects.PgComponentNotice.INTERVAL_CHANGED);
        return reset(new PeeringState.Reset());
    }

    private PeeringState reset(PeeringState next) {
        if (next instanceof PeeringState.Reset) {
            core.lastPeeringReset = core.map.epoch();
            core.lease.reset();
            core.forgetPeers();
            core.out.notice(PeeringEffects.PgComponentNotice.STATS);
        }
        return next;
    }

    private PeeringState actMap() {
        core.noteEpoch();
        return switch (state) {
            case PeeringState.Reset s -> core.isPrimary() ? primary.start() : stray();
            case PeeringState.WaitUpThru s -> core.needUpThru ? s : activation.asPrimary();
            case PeeringState.Stray s -> stray();
            case PeeringState.Active s -> {
                if (core.unfound.isAny()) {
                    core.unfound.begin();
                }
                yield goClean(s);
            }
            default -> state;
        };
    }

    /** Enters the state Stray, and sends this OSD's PG info to the primary if a notify is due. */
    private PeeringState stray() {
        if (core.sendNotify && core.primary().osd() >= 0 && !core.info.doesNotExist()) {
            core.sendNotify(core.primary(), core.map.epoch());
        }
        return new PeeringState.Stray();
    }

    private PeeringState info(PgShard from, OsdPgInfo2 message) {
        return switch (state) {
            case PeeringState.Stray s
            when core.isStray(core.self) -> {
                core.undoAfter(message.info().lastUpdate());
                yield s;
            }
            case PeeringState.Stray s -> activation.withInfo(message);
            case PeeringState.ReplicaActive s -> {
                activation.grantLease(message.lease());
                core.noteScrub(message.info());
                core.updateHistory(message.info().history());
                core.takeScrubErrors(message.info().stats().stats());
                core.mergeReport(message.info().stats());
                yield s;
            }
            case PeeringState.Active s -> {
                agreed(from, message.leaseAck());
                yield s instanceof PeeringState.Activating a && core.participants.contains(from)
                        ? activation.activated(a, from)
                        : s;
            }
            default -> state;
        };
    }

    private PeeringState leased(PgLease lease) {
        if (state instanceof PeeringState.ReplicaActive) {
            activation.grantLease(lease);
            PgLeaseAck ack = new PgLeaseAck(lease.readableUntilUpperBound());
            core.out.send(core.primary(), new OsdPgLeaseAck(core.map.epoch(), core.at(core.primary()), ack));
        }
        return state;
    }

    /** On an active primary: records a replica's acknowledgement of the read lease, if its message carries one. */
    private PeeringState agreed(PgShard from, @Nullable PgLeaseAck ack) {
        return ack == null ? state : lease(() -> core.lease.acknowledged(from.osd(), ack.readableUntilUpperBound()));
    }

    /**
     * Applies a change to an active primary's read lease, and emits the notice READABLE if the PG has just become
     * readable. A primary without replicas is readable as soon as it renews its lease.
     */
    private PeeringState lease(Runnable change) {
        if (state instanceof PeeringState.Active) {
            boolean before = isReadable();
            change.run();
            if (!before && isReadable()) {
                core.out.notice(PeeringEffects.PgComponentNotice.READABLE);
            }
        }
        return state;
    }

    /**
     * Returns whether the primary may serve now: the read lease of a former primary has expired, and its own has not.
     */
    public boolean isReadable() {
        return !core.lease.isWaiting() && !core.lease.isLaggy();
    }

    private PeeringState readable() {
        if (isReadable()) {
            core.out.notice(PeeringEffects.PgComponentNotice.READABLE);
        }
        return state instanceof PeeringState.Active s ? goClean(s) : state;
    }

    /**
     * Makes a recovered PG clean once it no longer waits for a former primary's read lease to expire. Returns the next
     * state, which is unchanged if the PG is not ready.
     */
    private PeeringState goClean(PeeringState.Active active) {
        boolean mayBe = active instanceof PeeringState.Recovered
                && core.map.acting().equals(core.map.up())
                && !core.lease.isWaiting();
        return mayBe ? activation.recovered() : active;
    }

    /** Returns the remaining time for which a former primary may still be serving. */
    public Duration formerLeaseRemaining() {
        return core.lease.prior();
    }

    private PeeringState log(PgShard from, OsdPgLog message) {
        return switch (state) {
            case PeeringState.Stray s
            when core.isStray(core.self) -> {
                core.catchUp(message.log());
                yield s;
            }
            case PeeringState.Stray _, PeeringState.ReplicaActive _ -> activation.withLog(message);
            default -> primary.logReceived(state, from, message);
        };
    }

    private PeeringState answer(PgShard from, PgQuery query) {
        if (!(state instanceof PeeringState.Stray || state instanceof PeeringState.ReplicaActive)) {
            return state;
        }
        core.updateHistory(query.history());
        boolean isFromActive =
                query.history().lastIntervalStarted() == query.history().sameIntervalSince();
        if (isFromActive && state instanceof PeeringState.Stray) {
            core.lease.forget();
        }
        switch (query.kind()) {
            case INFO -> core.sendNotify(from, query.epochSent());
            case LOG, MISSING, FULL_LOG -> {
                EVersion since = query.kind() == PgQuery.Kind.FULL_LOG ? EVersion.ZERO : query.since();
                core.sendLog(from, query.epochSent(), core.info, core.log.copyAfter(since), PastIntervals.EMPTY);
            }
        }
        return state;
    }

    private PeeringState activateCommitted(int epoch) {
        if (epoch < core.lastPeeringReset) {
            return state;
        }
        return switch (state) {
            case PeeringState.Activating s -> activation.activated(s, core.self);
            case PeeringState.ReplicaActive s -> {
                activation.notifyPrimary();
                yield s;
            }
            default -> state;
        };
    }
}
