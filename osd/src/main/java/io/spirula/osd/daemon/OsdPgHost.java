package io.spirula.osd.daemon;

import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigDerivedValue;
import io.spirula.common.env.LogRateLimiter;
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
import io.spirula.common.store.CacheCounters;
import io.spirula.common.types.EntityType;
import io.spirula.osd.client.BackoffPolicy;
import io.spirula.osd.client.ClientOp;
import io.spirula.osd.cls.ObjectClassRegistry;
import io.spirula.osd.hook.ObjectHookRegistry;
import io.spirula.osd.op.CopySourceReader;
import io.spirula.osd.op.OpLimits;
import io.spirula.osd.peering.PeeringEffects;
import io.spirula.osd.pg.CopyFromReader;
import io.spirula.osd.pg.OsdServicesForPg;
import io.spirula.osd.pg.PgMergeReadiness;
import io.spirula.osd.pg.PgRegistry;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.pgcore.FreeSpaceLedger;
import io.spirula.osd.pgcore.OsdFullState;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.pglog.PgLogBudget;
import io.spirula.osd.queue.HedgedReadPolicy;
import io.spirula.osd.queue.InFlightCountingStore;
import io.spirula.osd.queue.OpQueue;
import io.spirula.osd.queue.OpQueueSettings;
import io.spirula.osd.queue.StoreInFlightBytes;
import io.spirula.osd.recovery.RecoveryResources;
import io.spirula.osd.scrub.OsdScrubResources;
import io.spirula.osd.snaptrim.SnapTrimReserver;
import io.spirula.osd.store.ObjectStore;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The placement groups of an OSD, with the services that they use and the parts that report on them. */
final class OsdPgHost implements OsdServicesForPg {
    final PgRegistry pgs = new PgRegistry(this);
    final InFlightCountingStore store;
    final PgMonitorRequests requests;
    final CopyFromReader reads;
    final MgrStatsReporter reports;
    final OsdMetrics metrics;
    final OpHistory history;
    final StoreFullnessReporter capacity;
    final PeerSessionResetHandler sessions;

    private final OsdCore core;
    private final OsdBootSequence boot;
    private final OpQueue queue;
    private final PgMergeReadiness merges;
    private final ObjectHookRegistry hooks;
    private final ConfigDerivedValue<BackoffPolicy> backoffPolicy;
    private final ConfigDerivedValue<PgLogBudget> logBudget;
    private final ConfigDerivedValue<OpLimits> opLimits;
    private final ObjectClassRegistry classes;
    private final RecoveryResources recovery;
    private final OsdScrubResources scrubs;
    private final SnapTrimReserver snapTrims;
    private final HedgedReadPolicy hedging;
    private final CacheCounters objectContextCounters = new CacheCounters();
    private final AuditLog audit;
    private final LogRateLimiter logLimit;
    private long notifyIds;
    private long backoffIds;

    OsdPgHost(
            OsdCore core,
            OsdBootSequence boot,
            HeartbeatService heartbeats,
            ObjectClassRegistry installed,
            ObjectHookRegistry hooks) {
        this.core = core;
        this.boot = boot;
        this.hooks = hooks;
        sessions = new PeerSessionResetHandler(core, boot);
        Config config = core.settings.config();
        StoreInFlightBytes load = new StoreInFlightBytes();
        store = new InFlightCountingStore(core.store, load, core.reactor.clock()::nanoTime);
        ConfigDerivedValue<CompressionDefaults> compression = ConfigDerivedValue.of(config, CompressionDefaults::of);
        store.compress(pool -> compression.get().in(core.map().pool(pool)));
        store.watchQuotas(id -> {
            PgPool pool = core.map().pool(id);
            return pool != null && pool.has(PoolFlag.FULL_QUOTA) && pool.quotaMaxBytes() > 0;
        });
        queue = new OpQueue(core.reactor, load, ConfigDerivedValue.of(config, OpQueueSettings::of));
        backoffPolicy = ConfigDerivedValue.of(config, BackoffPolicy::of);
        logBudget = ConfigDerivedValue.of(config, PgLogBudget::of);
        opLimits = ConfigDerivedValue.of(config, now -> OpLimits.of(now, core.requestBytesMax));
        audit = new AuditLog(core.reactor.clock(), core.clusterLog);
        logLimit = new LogRateLimiter(core.reactor.clock());
        classes = installed.withLoadList(ConfigDerivedValue.of(config, ObjectClassRegistry::loadList));
        recovery = new RecoveryResources(config, core.reactor, core.settings.isRotating());
        scrubs = new OsdScrubResources(config);
        snapTrims = new SnapTrimReserver(config, core.reactor);
        hedging = new HedgedReadPolicy(core.reactor);
        requests = new PgMonitorRequests(core);
        reads = new CopyFromReader(this, pgs);
        capacity = new StoreFullnessReporter(core, boot);
        merges = new PgMergeReadiness(pgs, core.monitors::send);
        reports = new MgrStatsReporter(core, pgs, store.commits(), heartbeats);
        metrics = new OsdMetrics(pgs, core.store, () -> heartbeats.watched().size(), recovery.throttle());
        objectContextCounters.register(metrics.counters(), "object_ctx_cache", "object contexts");
        core.meta.cacheCounters().register(metrics.counters(), "osd_map_cache", "OSD maps");
        history = new OpHistory(config, OpHistory.Options.OSD, core.reactor.clock());
    }

    /**
     * Resends the pending up_thru, pg_temp and ready-to-merge requests, because the monitors may not have received
     * them.
     */
    void resendMonitorRequests() {
        if (boot.isActive()) {
            requests.ask();
            merges.resendAll();
        }
    }

    @Override
    public HedgedReadPolicy hedging() {
        return hedging;
    }

    @Override
    public CacheCounters objectContextCounters() {
        return objectContextCounters;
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
    public LogRateLimiter logLimit() {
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
        OsdRuntimeSettings tuning = core.tuning.get();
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
    public SnapTrimReserver snapTrims() {
        return snapTrims;
    }

    @Override
    public OsdScrubResources scrubs() {
        return scrubs;
    }

    @Override
    public OsdFullState fullness() {
        return capacity.fullness();
    }

    @Override
    public FreeSpaceLedger space() {
        return capacity.ledger;
    }

    @Override
    public void disconnect(Connection sender) {
        if (sender.peerType() == EntityType.MON) {
            // Later, because the dispatcher advances the subscription past the message that it is handling.
            core.reactor.execute(() -> core.monitors.subscribe("osd_pg_creates", 0));
        } else if (!sender.isClosed()) {
            sender.close();
            if (sender.peerType() == EntityType.OSD) {
                sessions.closedByError(sender.peerAddrs());
            }
            core.reactor.execute(() -> pgs.closed(sender));
        }
    }

    @Override
    public long waitingBytesMax() {
        return core.waitingBytesMax;
    }

    @Override
    public OpLimits limits() {
        return opLimits.get();
    }

    @Override
    public Supplier<PgLog.Limits> logLimits() {
        return () -> logBudget.get().limitsPerPg(pgs.byId().size());
    }

    @Override
    public Duration removalPause() {
        return core.tuning.get().removalPause();
    }

    @Override
    public ObjectClassRegistry classes() {
        return classes;
    }

    @Override
    public ObjectHookRegistry hooks() {
        return hooks;
    }

    @Override
    public RandomGenerator random() {
        return core.random;
    }

    @Override
    public CopySourceReader otherObjects() {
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
            core.reactor.execute(() -> pgs.dispatch(peer, null, message));
        } else if (boot.hasBooted()) { // The boot starts new intervals, and a stray notifies again with each map.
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
        history.finished(new TrackedClientOp(op), nanos);
        reports.images().answered(op, reply, nanos);
    }

    @Override
    public void replicated(long bytes, long nanos) {
        metrics.replicated(bytes, nanos);
        recovery().throttle().primaryAnswered(nanos);
    }

    @Override
    public void stateChanged(PlacementGroup pg) {
        merges.pgChanged(pg);
        reports.changed();
    }

    @Override
    public void ask(PlacementGroup pg, PeeringEffects.MonitorRequest request) {
        switch (request) {
            case PeeringEffects.MonitorRequest.UpThru(int epoch) -> {
                if (requests.upThru(epoch)) {
                    resendMonitorRequests();
                }
            }
            case PeeringEffects.MonitorRequest.PgTemp(List<Integer> acting) -> {
                requests.acting(pg, acting);
                if (boot.isActive()) {
                    requests.askActing(pg, acting);
                }
            }
            case PeeringEffects.MonitorRequest.PgCreated() ->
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
