package io.spirula.osd.pg;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgMergeMeta;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.backend.PgWriteReplicator;
import io.spirula.osd.backend.ShardReader;
import io.spirula.osd.client.PgClientOpQueue;
import io.spirula.osd.client.ReplicaLeaseGranter;
import io.spirula.osd.client.ReplicaReads;
import io.spirula.osd.hook.PoolHookSettings;
import io.spirula.osd.op.ObjectContext;
import io.spirula.osd.op.ObjectContextCache;
import io.spirula.osd.op.ObjectStatSumDelta;
import io.spirula.osd.op.OpEnvironment;
import io.spirula.osd.op.PoolSnapState;
import io.spirula.osd.peering.PeeringEffects;
import io.spirula.osd.peering.PeeringEvent;
import io.spirula.osd.peering.PgOsdMapView;
import io.spirula.osd.peering.PgPeering;
import io.spirula.osd.pgcore.DamagedObjects;
import io.spirula.osd.pgcore.PgListener;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.pgcore.PgTasks;
import io.spirula.osd.recovery.MarkUnfoundLost;
import io.spirula.osd.recovery.RecoveryDriver;
import io.spirula.osd.recovery.UnfoundListing;
import io.spirula.osd.scrub.ScrubDriver;
import io.spirula.osd.snaptrim.SnapTrimmer;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.watch.PgWatches;
import io.spirula.osd.watch.WatchTimeoutHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One placement group on this OSD. Connects the PG's parts, passes events to them in the right order, and decides
 * whether the PG serves clients. Ceph: PG.
 */
public final class PlacementGroup extends PgMembership implements PgListener {

    private final OsdServicesForPg host;
    private final PgPeering peering;
    private final PeeringDriver driver;
    private final PgTasks tasks;
    private final PgStorage storage;
    private final PgStatsRecount recount;
    private final PgWriteReplicator writes;
    private final RecoveryDriver recovery;
    private final ScrubDriver scrubs;
    private final SnapTrimmer trimmer;
    private final PgWatches watches;
    private final PgClientOpQueue ops;
    private final ReplicaReads replicaReads;
    private final ReplicaLeaseGranter replicaLeases;
    private OpEnvironment environment;
    private PoolHookSettings hooks;

    private PlacementGroup(ShardPgId id, OsdServicesForPg host, PgPeering peering) {
        super(id, peering, host);
        this.host = host;
        this.peering = peering;
        tasks = new PgTasks(this, host);
        storage = new PgStorage(this, tasks, this, host.store(), host.objectContextCounters(), () -> environment);
        driver = new PeeringDriver(this, storage, tasks, host, peering);
        recount = new PgStatsRecount(this, storage, tasks, host.recovery().counts());
        writes = new PgWriteReplicator(
                this, storage, tasks, this, host, () -> recovery().proceed());
        recovery = new RecoveryDriver(
                this,
                storage,
                tasks,
                this,
                host,
                host.recovery(),
                writes,
                host.scrubs()::repaired,
                object -> ops().backoffs().release(object));
        scrubs = new ScrubDriver(this, storage, tasks, this, host, host.scrubs(), writes, recovery);
        trimmer = new SnapTrimmer(
                this, storage, tasks, this, host, host.snapTrims(), writes, scrubs, recovery.verifier());
        WatchTimeoutHandler expiry = new WatchTimeoutHandler(this, storage.contexts(), tasks, writes, scrubs::holds);
        watches = new PgWatches(host, expiry, host::nextNotifyId);
        ops = new PgClientOpQueue(
                this,
                storage,
                tasks,
                host,
                new PgClientOpQueue.PgComponents(writes, watches, recovery, scrubs, () -> hooks));
        replicaReads = new ReplicaReads(this, storage, tasks, host);
        replicaLeases = new ReplicaLeaseGranter(this, storage.contexts(), tasks, this, host, writes);
        environment = makeEnvironment();
        hooks = host.hooks().of(pool());
    }

    public ObjectContextCache contexts() {
        return storage.contexts();
    }

    public DamagedObjects damaged() {
        return storage.damaged();
    }

    private OpEnvironment makeEnvironment() {
        PgPool pool = pool();
        return new OpEnvironment(
                host.store(),
                writes.backend()::read,
                storage.collection(),
                host.clock(),
                host.random(),
                host::limits,
                host.classes(),
                pool == null || pool.isReplicated(),
                pool == null || pool.isReplicated() || pool.has(PoolFlag.EC_OVERWRITES) ? 0 : pool.stripeWidth(),
                PoolSnapState.of(host.map(), id().pg().pool()),
                watches,
                host.otherObjects(),
                object -> members().log().recentRequests(object));
    }

    /**
     * Passes an object's change in statistics to a running recount or scrub, which may have counted the object already.
     */
    @Override
    public void changing(ObjectId object, ObjectStatSumDelta delta) {
        recount.changed(object, delta);
        scrubs.changed(object, delta);
    }

    @Override
    public void reportDamagedCopy(PgShard member, ObjectId object) {
        scrubs.repair().repairPeerCopy(member, object);
    }

    @Override
    public void reportStaleCopy(PgShard member, ObjectId object, EVersion current) {
        scrubs.repair().repairStaleCopy(member, object, current);
    }

    @Override
    public void copiesCompared() {
        boolean wasInDoubt = members().mayHaveStaleCopies();
        members().copiesCompared();
        recovery.verifier().release();
        if (wasInDoubt && !members().needsRecovery()) {
            tasks.soon(recount::start);
        }
    }

    @Override
    public void scrubbedClean() {
        copiesCompared();
        replicaLeases.scrubbedClean();
    }

    @Override
    public void checkLoaded(ObjectContext loaded, Runnable done) {
        recovery.verifier().checkLoaded(loaded, done);
    }

    @Override
    public void writing(ObjectId object) {
        damaged().remove(object);
        members().unfound().forgetPartlyIntact(object);
        recovery.verifier().written(object);
    }

    /** Creates a PG around new or loaded peering state, and initializes its peering at the given OSD map. */
    static PlacementGroup begin(ShardPgId id, OsdServicesForPg host, PgPeering peering, PgOsdMapView map) {
        PlacementGroup pg = new PlacementGroup(id, host, peering);
        pg.handle(new PeeringEvent.Initialize(map));
        return pg;
    }

    public PgClientOpQueue ops() {
        return ops;
    }

    ReplicaReads replicaReads() {
        return replicaReads;
    }

    ReplicaLeaseGranter replicaLeases() {
        return replicaLeases;
    }

    public PgWatches watches() {
        return watches;
    }

    PeeringDriver driver() {
        return driver;
    }

    public ScrubDriver scrubs() {
        return scrubs;
    }

    PgWriteReplicator writes() {
        return writes;
    }

    RecoveryDriver recovery() {
        return recovery;
    }

    /** Returns the statistics for the manager. */
    public PgStats stats() {
        return trimmer.decorate(
                scrubs.decorate(peering.report().stats(host.clock().steadyNow())));
    }

    /**
     * Returns the reply to {@code pg list_unfound}.
     *
     * @param offset the last object of the previous page in JSON, or null for the first page
     * @throws io.spirula.common.command.CommandException if the offset is malformed
     */
    public Json listUnfound(@Nullable String offset) {
        return UnfoundListing.of(members(), offset, peering.queryUnfound());
    }

    /**
     * Marks the PG's unfound objects as lost, and calls {@code done} once that is committed.
     *
     * @throws io.spirula.common.command.CommandException if an OSD that might have them was not queried yet, or for a
     *     revert in an erasure-coded pool
     */
    public void markUnfoundLost(boolean revert, Consumer<CommandHandlerResult> done) {
        MarkUnfoundLost.mark(this, storage, tasks.clock(), this, recovery, revert, done);
    }

    /** Returns the latest state transitions, oldest first. */
    public List<PgPeering.PastStateTransition> transitions() {
        return peering.transitions();
    }

    /** Returns the reply to {@code pg query}. Source: PrimaryLogPG::do_command. */
    public Json query() {
        Json json = peering.query(stats(), recovery.progress());
        if (isServing()) {
            json.put("scrubber", scrubs.dump());
        }
        return json.put("agent_state", Json.object());
    }

    // Peering

    /** Advances the PG to the next OSD map. The last map of a batch is followed by a call of {@link #activateMap}. */
    void advance(OsdMap map) {
        driver.advance(map, _ -> {});
        recovery.mapAdvanced();
        ShardReader shards = writes.backend().shards();
        if (shards != null) {
            shards.mapAdvanced(map::isUp);
        }
    }

    /** Advances the PG to an OSD map that splits it, and returns the child PGs. */
    List<PlacementGroup> split(OsdMap map, Iterable<ShardPgId> children) {
        PgOsdMapView before = map();
        damaged().clear();
        TreeMap<Integer, PgOsdMapView> maps = new TreeMap<>();
        children.forEach(child -> maps.put(child.pg().seed(), PgOsdMapView.of(map, child.pg())));
        List<PgPeering> born = new ArrayList<>();
        driver.advance(map, transaction -> born.addAll(peering.split(before, maps, transaction)));
        return born.stream()
                .map(child -> begin(child.members().info().pg(), host, child, child.map()))
                .toList();
    }

    /** Advances the PG to an OSD map that merges {@code sources} into it. The source PGs are shut down. */
    void merge(OsdMap map, List<PlacementGroup> sources, boolean allThere, PgMergeMeta meta) {
        sources.forEach(PlacementGroup::remove);
        Transaction merged = new Transaction();
        int pgNum = PgOsdMapView.of(map, id().pg()).pgNum();
        peering.merge(sources.stream().map(s -> s.peering).toList(), allThere, meta, pgNum, merged);
        driver.advance(map, transaction -> transaction.addAll(merged.ops()));
    }

    void activateMap() {
        handle(new PeeringEvent.ActMap());
        environment = makeEnvironment();
        hooks = host.hooks().of(pool());
        watches.mapAdvanced();
        scrubs.mapAdvanced();
        trimmer.mapAdvanced();
        recovery.proceed(); // recovery may have been stopped by a flag or a full disk
    }

    @Override
    public void handle(PeeringEvent event) {
        driver.handle(event);
    }

    @Override
    public void stateChanged() {
        host.stateChanged(this);
    }

    /**
     * Reacts to the notices of a peering event: activates the PG, resumes waiting client requests, or starts recounting
     * the PG's statistics. Called after the event's transaction is submitted and its messages are sent.
     */
    void noticed(Set<PeeringEffects.PgComponentNotice> notices) {
        if (notices.contains(PeeringEffects.PgComponentNotice.ACTIVE)) {
            activate();
        } else if (notices.contains(PeeringEffects.PgComponentNotice.READ_ONLY)) {
            readOnly(true);
            recovery.activated();
            beginReading();
        } else if ((isServing() || isReadOnly()) && notices.contains(PeeringEffects.PgComponentNotice.READABLE)) {
            ops.activated();
        }
        if (notices.contains(PeeringEffects.PgComponentNotice.CLEAN)) {
            recount.start();
        }
    }

    /** Resumes client operations, recovery, scrubs and trimming after all effects of a peering event. */
    void handled(Set<PeeringEffects.PgComponentNotice> notices) {
        if (!notices.isEmpty()) {
            stateChanged();
        }
        ops.stateChanged();
        recovery.proceed();
        scrubs.proceed();
        trimmer.proceed();
    }

    /** Aborts the writes, recovery, scrub, snap trimming and watches of the previous interval. */
    void intervalChanged() {
        serving(false);
        readOnly(false);
        writes.reset();
        recovery.reset();
        scrubs.reset();
        trimmer.reset();
        recount.stop();
        watches.connections().forEach(host::shareMap); // so that they reconnect immediately, and not at their next ping
        watches.reset();
        storage.contexts().clear();
        if (!isPrimary()) {
            damaged().clear();
        }
        ops.reset(isPrimary());
        replicaReads.reset();
        replicaLeases.reset();
        host.actingSettled(this);
    }

    private void activate() {
        storage.statistics().activated();
        writes.activated();
        serving(true);
        recovery.activated();
        beginReading();
    }

    private void beginReading() {
        driver.keepLease();
        if (isReadable()) {
            ops.activated();
        }
    }

    /** Shuts the PG down on this OSD. The caller removes the stored data, or merges it into another PG. */
    void remove() {
        tasks.end();
        intervalChanged();
        driver.reservations.removed();
        ops.reset(false);
    }
}
