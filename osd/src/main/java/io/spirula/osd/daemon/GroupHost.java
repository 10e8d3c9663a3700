package io.spirula.osd.daemon;

import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.config.Config;
import io.spirula.common.config.Live;
import io.spirula.common.env.LogLimit;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.OsdMapMessage;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.osd.OsdPgCreated;
import io.spirula.common.monclient.AuditLog;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.common.msgr.Connection;
import io.spirula.common.optracker.OpHistory;
import io.spirula.common.types.EntityType;
import io.spirula.osd.client.BackoffPolicy;
import io.spirula.osd.client.ClientOp;
import io.spirula.osd.cls.ObjectClasses;
import io.spirula.osd.hook.ObjectHooks;
import io.spirula.osd.op.OpLimits;
import io.spirula.osd.op.OtherObjects;
import io.spirula.osd.peering.Effects;
import io.spirula.osd.pg.MergeReadiness;
import io.spirula.osd.pg.ObjectReads;
import io.spirula.osd.pg.PgHost;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.pg.PlacementGroups;
import io.spirula.osd.pgcore.Fullness;
import io.spirula.osd.pgcore.SpaceLedger;
import io.spirula.osd.pglog.LogBudget;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.queue.Hedging;
import io.spirula.osd.queue.MeteredStore;
import io.spirula.osd.queue.OpQueue;
import io.spirula.osd.queue.QueueSettings;
import io.spirula.osd.queue.StoreLoad;
import io.spirula.osd.recovery.RecoveryResources;
import io.spirula.osd.scrub.OsdScrubs;
import io.spirula.osd.snaptrim.OsdSnapTrims;
import io.spirula.osd.store.ObjectStore;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The placement groups of an OSD, with the services that they use and the parts that report on them. */
final class GroupHost implements PgHost {
    final PlacementGroups groups = new PlacementGroups(this);
    final MeteredStore store;
    final MonitorRequests requests;
    final ObjectReads reads;
    final ManagerReports reports;
    final OsdMetrics metrics;
    final OpHistory history;
    final StoreCapacity capacity;

    private final OsdCore core;
    private final Boot boot;
    private final OpQueue queue;
    private final MergeReadiness merges;
    private final ObjectHooks hooks;
    private final Live<BackoffPolicy> backoffPolicy;
    private final Live<LogBudget> logBudget;
    private final Live<OpLimits> opLimits;
    private final ObjectClasses classes;
    private final RecoveryResources recovery;
    private final OsdScrubs scrubs;
    private final OsdSnapTrims snapTrims;
    private final Hedging hedging;
    private final AuditLog audit;
    private final LogLimit logLimit;
    private long notifyIds;
    private long backoffIds;

    GroupHost(OsdCore core, Boot boot, HeartbeatPeers heartbeats, ObjectClasses installed, ObjectHooks hooks) {
        this.core = core;
        this.boot = boot;
        this.hooks = hooks;
        Config config = core.settings.config();
        StoreLoad load = new StoreLoad();
        store = new MeteredStore(core.store, load, core.reactor.clock()::nanoTime);
        Live<PoolCompression> compression = Live.of(config, PoolCompression::of);
        store.compress(pool -> compression.get().in(core.map().pool(pool)));
        store.watchQuotas(id -> {
            PgPool pool = core.map().pool(id);
            return pool != null && pool.has(PoolFlag.FULL_QUOTA) && pool.quotaMaxBytes() > 0;
        });
        queue = new OpQueue(core.reactor, load, Live.of(config, QueueSettings::of));
        backoffPolicy = Live.of(config, BackoffPolicy::of);
        logBudget = Live.of(config, LogBudget::of);
        opLimits = Live.of(config, now -> OpLimits.of(now, core.requestBytesMax));
        audit = new AuditLog(core.reactor.clock(), core.clusterLog);
        logLimit = new LogLimit(core.reactor.clock());
        classes = installed.withLoadList(Live.of(config, ObjectClasses::loadList));
        recovery = new RecoveryResources(config, core.reactor, core.settings.isRotating());
        scrubs = new OsdScrubs(config);
        snapTrims = new OsdSnapTrims(config, core.reactor);
        hedging = new Hedging(core.reactor);
        requests = new MonitorRequests(core);
        reads = new ObjectReads(this, groups);
        capacity = new StoreCapacity(core, boot);
        merges = new MergeReadiness(groups, core.monitors::send);
        reports = new ManagerReports(core, groups, store.commits(), heartbeats);
        metrics = new OsdMetrics(groups, core.store, () -> heartbeats.watched().size(), recovery.throttle());
        history = new OpHistory(config, OpHistory.Options.OSD, core.reactor.clock());
    }

    /**
     * Resends the pending up_thru, pg_temp and ready-to-merge requests, because the monitors may not have received
     * them.
     */
    void askAgain() {
        if (boot.isActive()) {
            requests.ask();
            merges.tellAgain();
        }
    }

    @Override
    public Hedging hedging() {
        return hedging;
    }

    @Override
    public int whoami() {
        return core.whoami;
    }

    @Override
    public Reactor reactor() {
        return core.reactor;
    }

    @Override
    public Config config() {
        return core.settings.config();
    }

    @Override
    public ClusterLog clusterLog() {
        return core.clusterLog;
    }

    @Override
    public AuditLog audit() {
        return audit;
    }

    @Override
    public LogLimit logLimit() {
        return logLimit;
    }

    @Override
    public ObjectStore store() {
        return store;
    }

    @Override
    public OpQueue queue() {
        return queue;
    }

    @Override
    public Duration readLease(long pool) {
        PgPool there = map().pool(pool);
        Object set = there == null ? null : there.options().value("read_lease_interval");
        OsdTuning tuning = core.tuning.get();
        return set instanceof Double seconds && seconds > 0
                ? Duration.ofNanos((long) (seconds * 1e9))
                : Duration.ofNanos((long) (tuning.heartbeat().grace().toNanos() * tuning.readLeaseRatio()));
    }

    @Override
    public OsdMap map() {
        return core.map();
    }

    @Override
    public @Nullable OsdMap map(int epoch) {
        return core.maps.map(epoch);
    }

    @Override
    public BackoffPolicy backoffPolicy() {
        return backoffPolicy.get();
    }

    @Override
    public long nextBackoffId() {
        return ++backoffIds;
    }

    @Override
    public OsdSnapTrims snapTrims() {
        return snapTrims;
    }

    @Override
    public OsdScrubs scrubs() {
        return scrubs;
    }

    @Override
    public Fullness fullness() {
        return capacity.fullness();
    }

    @Override
    public SpaceLedger space() {
        return capacity.ledger;
    }

    @Override
    public void disconnect(Connection client) {
        if (!client.isClosed()) {
            client.close();
            core.reactor.execute(() -> groups.closed(client));
        }
    }

    @Override
    public OpLimits limits() {
        return opLimits.get();
    }

    @Override
    public Supplier<PgLog.Limits> logLimits() {
        return () -> logBudget.get().forEach(groups.byId().size());
    }

    @Override
    public Duration removalPause() {
        return core.tuning.get().removalPause();
    }

    @Override
    public ObjectClasses classes() {
        return classes;
    }

    @Override
    public ObjectHooks hooks() {
        return hooks;
    }

    @Override
    public RandomGenerator random() {
        return core.random;
    }

    @Override
    public OtherObjects otherObjects() {
        return reads;
    }

    @Override
    public RecoveryResources recovery() {
        return recovery;
    }

    @Override
    public void sendToOsd(int peer, Message message) {
        if (peer == whoami()) {
            // An OSD may have several shards of an erasure-coded PG while data moves.
            core.reactor.execute(() -> groups.dispatch(peer, message));
        } else {
            capacity.measure(); // A reply must not overtake the announcement of the space that its write has taken.
            core.peers.send(peer, message);
        }
    }

    @Override
    public void shareMap(Connection client) {
        if (!client.isClosed()) {
            shareMap(client, 0);
        }
    }

    /** Sends a client the maps that it lacks. */
    void shareMap(Connection client, int knownEpoch) {
        ClientSession session = ClientSession.of(client);
        session.knownEpoch = Math.max(session.knownEpoch, knownEpoch);
        if (session.knownEpoch < map().epoch()) {
            OsdMapMessage news = core.maps.since(session.knownEpoch);
            session.knownEpoch = map().epoch();
            if (news != null) {
                client.send(news);
            }
        }
    }

    @Override
    public OsdCaps capsOf(Connection client) {
        // A session that this OSD has opened itself has no ticket of the peer.
        return client.authenticated() == null && client.peerType() == EntityType.OSD
                ? OsdCaps.ALL
                : ClientSession.of(client).caps();
    }

    @Override
    public void answered(ClientOp op, OsdOpReply reply) {
        long nanos = clock().nanoTime() - op.sinceNanos();
        metrics.answered(op, reply, nanos);
        recovery().throttle().clientAnswered(nanos);
        history.finished(new ListedOp(op), nanos);
        reports.images().answered(op, reply, nanos);
    }

    @Override
    public void replicated(long bytes, long nanos) {
        metrics.replicated(bytes, nanos);
        recovery().throttle().clientAnswered(nanos);
    }

    @Override
    public void stateChanged(PlacementGroup pg) {
        merges.look(pg);
        reports.changed();
    }

    @Override
    public void ask(PlacementGroup pg, Effects.MonitorRequest request) {
        switch (request) {
            case Effects.MonitorRequest.UpThru(int epoch) -> {
                if (requests.upThru(epoch)) {
                    askAgain();
                }
            }
            case Effects.MonitorRequest.PgTemp(List<Integer> acting) -> {
                requests.acting(pg, acting);
                if (boot.isActive()) {
                    requests.askActing(pg, acting);
                }
            }
            case Effects.MonitorRequest.PgCreated() ->
                core.monitors.send(new OsdPgCreated(map().epoch(), pg.id().pg()));
        }
    }

    @Override
    public void actingSettled(PlacementGroup pg) {
        requests.settled(pg);
    }

    @Override
    public long nextNotifyId() {
        return (long) map().epoch() << 32 | ++notifyIds & 0xffffffffL;
    }
}
