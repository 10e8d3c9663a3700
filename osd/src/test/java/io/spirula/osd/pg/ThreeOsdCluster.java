package io.spirula.osd.pg;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.auth.caps.OsdCaps;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigDerivedValue;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.InitialOsdMap;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.Message;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.osd.OsdSpace;
import io.spirula.common.monclient.AuditLog;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Features;
import io.spirula.common.msgr.RequestCostAccount;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.pg.ReqId;
import io.spirula.common.store.CacheCounters;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.common.types.Uuid;
import io.spirula.osd.client.BackoffPolicy;
import io.spirula.osd.client.ClientOp;
import io.spirula.osd.cls.ObjectClassRegistry;
import io.spirula.osd.hook.ObjectHookRegistry;
import io.spirula.osd.op.OpLimits;
import io.spirula.osd.peering.PeeringEffects;
import io.spirula.osd.pgcore.FreeSpaceLedger;
import io.spirula.osd.pgcore.OsdFullState;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.queue.HedgedReadPolicy;
import io.spirula.osd.queue.InFlightCountingStore;
import io.spirula.osd.queue.OpQueue;
import io.spirula.osd.queue.OpQueueSettings;
import io.spirula.osd.queue.StoreInFlightBytes;
import io.spirula.osd.recovery.RecoveryResources;
import io.spirula.osd.scrub.OsdScrubResources;
import io.spirula.osd.snaptrim.SnapTrimReserver;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.memory.MemoryStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Three OSDs' placement groups over memory stores, with a network that carries encoded messages one by one, and one
 * map.
 */
final class ThreeOsdCluster {
    OsdMap map;
    private final TreeMap<Integer, OsdMap> maps = new TreeMap<>();
    final List<Host> hosts = new ArrayList<>();
    final ArrayDeque<Runnable> events = new ArrayDeque<>();
    final ArrayDeque<Runnable> syncs = new ArrayDeque<>();

    private final long enoughForAStore;

    ThreeOsdCluster() {
        this(StoreInFlightBytes.ENOUGH);
    }

    /** @param enoughForAStore how many bytes of work a store is given at a time */
    ThreeOsdCluster(long enoughForAStore) {
        this.enoughForAStore = enoughForAStore;
        OsdMap plain = InitialOsdMap.withPool(InitialOsdMap.of(Uuid.ZERO, Instant.EPOCH, 3, "osd"), 0, 0);
        List<OsdMapEntry> rows = new ArrayList<>();
        for (OsdMapEntry row : plain.osds()) {
            rows.add(row.withState(OsdState.EXISTS | OsdState.UP)
                    .withWeight(OsdMapEntry.IN)
                    .withInfo(row.info().withUpFrom(1).withUpThru(10)));
        }
        map = plain.toBuilder().epoch(2).osds(rows).build();
        maps.put(2, map);
        for (int i = 0; i < 3; i++) {
            hosts.add(new Host(i, new MemoryStore.CommittedContents()));
        }
    }

    /** Delivers all messages and completes all submitted writes. */
    void settle() {
        while (!events.isEmpty() || !syncs.isEmpty()) {
            deliver();
            while (!syncs.isEmpty()) {
                syncs.remove().run();
            }
        }
    }

    /** The OSDs' messages to the cluster log. */
    final List<String> clusterLog = new ArrayList<>();

    /** The configuration of all OSDs. */
    final Config config = Config.of(new EntityName(EntityType.OSD, "0"), CephConf.EMPTY);
    /** Marks OSDs up or down in the next map, and sends it to all. */
    void setUp(boolean up, List<Integer> which) {
        List<OsdMapEntry> rows = new ArrayList<>(map.osds());
        for (int osd : which) {
            rows.set(osd, rows.get(osd).withState(OsdState.EXISTS | (up ? OsdState.UP : 0)));
        }
        next(map.toBuilder().osds(rows));
    }

    /** Sets the metadata of the pool's application {@code spirula} in the next map. */
    void applicationSettings(Map<String, String> settings) {
        TreeMap<Long, PgPool> pools = new TreeMap<>(map.pools());
        pools.replaceAll((id, pool) -> pool.toBuilder()
                .applications(new TreeMap<>(Map.of("spirula", new TreeMap<>(settings))))
                .build());
        next(map.toBuilder().pools(pools));
    }

    /** Sends the next map to all OSDs. */
    void next(OsdMap.Builder changed) {
        next(changed, 1);
    }

    /** Sends the next map and further ones without changes to all OSDs, in one series. */
    void next(OsdMap.Builder changed, int epochs) {
        int first = map.epoch() + 1;
        for (int epoch = first; epoch < first + epochs; epoch++) {
            map = changed.epoch(epoch).build();
            maps.put(epoch, map);
        }
        for (Host host : hosts) {
            maps.tailMap(first).values().forEach(host.pgs::advance);
            host.pgs.activateMap();
            host.pgs.wakeWaiting();
        }
        settle();
    }

    /** The acting sets that the PGs have requested from the monitors. */
    private final TreeMap<PgId, List<Integer>> wantedActing = new TreeMap<>();

    /** Grants the requests to the monitors. Returns false if there are none. */
    boolean grantActing() {
        TreeMap<PgId, List<Integer>> temp = new TreeMap<>(map.pgTemp());
        wantedActing.forEach((pg, acting) -> {
            if (acting.isEmpty()) {
                temp.remove(pg);
            } else {
                temp.put(pg, acting);
            }
        });
        boolean asked = !wantedActing.isEmpty();
        wantedActing.clear();
        if (asked) {
            next(map.toBuilder().pgTemp(temp));
        }
        return asked;
    }

    BackoffPolicy backoffPolicy = BackoffPolicy.DEFAULT;

    /** The hooks that are installed on all OSDs. */
    ObjectHookRegistry hooks = ObjectHookRegistry.NONE;

    private long lastBackoff;

    /** The wall clock of all OSDs. */
    Instant now = Instant.EPOCH;

    /** The monotonic clock, by which leases expire. */
    Duration uptime = Duration.ZERO;

    private record Due(Duration at, Runnable task) {}

    private final List<Due> timers = new ArrayList<>();

    int pendingTimers() {
        return timers.size();
    }

    /** Advances the clocks and runs the timers that expire. */
    void pass(Duration span) {
        uptime = uptime.plus(span);
        List<Due> due = timers.stream().filter(t -> t.at.compareTo(uptime) <= 0).toList();
        timers.removeAll(due);
        due.forEach(t -> t.task.run());
        settle();
    }

    /** The limits of the PGs' logs. */
    PgLog.Limits logLimits = PgLog.Limits.DEFAULT;

    /** The reader of the OSDs' disks. */
    Executor reads = Runnable::run;

    /** Whether something that a store looks up, or needs for a transaction, is on its disk only. */
    BooleanSupplier isCold = () -> false;

    /** The fullness of all stores. */
    OsdFullState fullness = OsdFullState.NONE;

    /** Observes the messages between OSDs. */
    Consumer<Message> watched = message -> {};

    /** Chooses the messages that arrive. */
    Predicate<Message> arrives = message -> true;

    /** Delivers all messages, but completes no writes. */
    void deliver() {
        while (!events.isEmpty()) {
            events.remove().run();
        }
    }

    Host primary(ShardPgId pg) {
        return hosts.get(map.pgToUpActing(pg.pg()).actingPrimary());
    }

    /** Sends the primary a request of a client with the given map epoch. */
    void ask(Client client, int epoch, ShardPgId pg, ObjectId object, long tid, int attempt, ObjectOp op) {
        ask(client, epoch, pg, object, tid, attempt, op, SnapContext.EMPTY);
    }

    /** Sends the primary a request that names the snapshots for which a write preserves data. */
    void ask(
            Client client,
            int epoch,
            ShardPgId pg,
            ObjectId object,
            long tid,
            int attempt,
            ObjectOp op,
            SnapContext snaps) {
        OsdOp request =
                new OsdOp(tid, pg, epoch, 0, ReqId.NONE, 0, Instant.EPOCH, object, List.of(op), snaps, attempt, 0);
        primary(pg).pgs.handle(client, request);
    }

    /** An operation on an object from its beginning on, with data or without. */
    static ObjectOp op(OsdOpCode code, Bytes data) {
        return new ObjectOp(code, new ObjectOpArgs.Extent(0, data.size(), 0, 0), data);
    }

    /** Restarts all OSDs from their durable state. */
    void restart() {
        events.clear();
        syncs.clear();
        hosts.replaceAll(old -> new Host(old.number, old.disk));
        hosts.forEach(h -> h.pgs.load());
        settle();
    }

    /** The host of one OSD's placement groups. */
    final class Host implements OsdServicesForPg, Reactor {
        private final int number;
        private final MemoryStore.CommittedContents disk;
        private final ObjectStore store;
        final MemoryStore memory;
        private final RecoveryResources recovery = new RecoveryResources(config, this, false);
        private final StoreInFlightBytes load = new StoreInFlightBytes(enoughForAStore);
        private final OpQueue queue = new OpQueue(this, load, ConfigDerivedValue.of(config, OpQueueSettings::of));
        private final HedgedReadPolicy hedging = new HedgedReadPolicy(this);
        final FreeSpaceLedger space = new FreeSpaceLedger(
                () -> new OsdSpace(
                        (fullness == OsdFullState.FAILSAFE ? 2L : 50L) << 30,
                        5L << 30,
                        3L << 30,
                        3,
                        Long.MAX_VALUE,
                        false),
                osd -> map.isUp(osd),
                this);
        final PgRegistry pgs = new PgRegistry(this);
        final OsdScrubResources scrubs = new OsdScrubResources(config);
        final SnapTrimReserver snapTrims = new SnapTrimReserver(config, this);
        final ScrubScheduler scrubScheduler = new ScrubScheduler(this, pgs, () -> 0);

        Host(int number, MemoryStore.CommittedContents disk) {
            this.number = number;
            this.disk = disk;
            memory = new MemoryStore(disk, syncs::add, task -> reads.execute(task), () -> isCold.getAsBoolean());
            store = new InFlightCountingStore(memory, load, clock()::nanoTime);
        }

        @Override
        public int whoami() {
            return number;
        }

        @Override
        public HedgedReadPolicy hedging() {
            return hedging;
        }

        @Override
        public CacheCounters objectContextCounters() {
            return new CacheCounters();
        }

        @Override
        public Reactor reactor() {
            return this;
        }

        @Override
        public Config config() {
            return config;
        }

        @Override
        public AuditLog audit() {
            return new AuditLog(clock(), clusterLog::add);
        }

        @Override
        public LogRateLimiter logLimit() {
            return new LogRateLimiter(clock());
        }

        @Override
        public ClusterLog clusterLog() {
            return (level, text) -> clusterLog.add("[" + level + "] " + text);
        }

        @Override
        public ObjectStore store() {
            return store;
        }

        @Override
        public Duration readLease(long pool) {
            return Duration.ofSeconds(16);
        }

        @Override
        public OsdMap map() {
            return map;
        }

        @Override
        public @Nullable OsdMap map(int epoch) {
            return maps.get(epoch);
        }

        @Override
        public Supplier<PgLog.Limits> logLimits() {
            return () -> logLimits;
        }

        @Override
        public BackoffPolicy backoffPolicy() {
            return backoffPolicy;
        }

        @Override
        public long nextBackoffId() {
            return ++lastBackoff;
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
            return fullness;
        }

        @Override
        public FreeSpaceLedger space() {
            return space;
        }

        @Override
        public void disconnect(Connection client) {
            client.close();
        }

        @Override
        public long waitingBytesMax() {
            return 1 << 20;
        }

        @Override
        public OpLimits limits() {
            return OpLimits.of(config);
        }

        @Override
        public ObjectHookRegistry hooks() {
            return hooks;
        }

        @Override
        public ObjectClassRegistry classes() {
            return ObjectClassRegistry.NONE;
        }

        @Override
        public RandomGenerator random() {
            return new SplittableRandom(number);
        }

        @Override
        public OpQueue queue() {
            return queue;
        }

        @Override
        public RecoveryResources recovery() {
            return recovery;
        }

        @Override
        public void sendToOsd(int osd, Message message) {
            if (!map.isUp(osd)) {
                return;
            }
            watched.accept(message);
            if (!arrives.test(message)) {
                return;
            }
            var wire = message.type().encode(message);
            events.add(() -> {
                if (!hosts.get(osd).pgs.dispatch(number, null, DaemonMessages.REGISTRY.decode(wire))) {
                    throw new IllegalStateException("nobody takes " + message.type());
                }
            });
        }

        @Override
        public void shareMap(Connection client) {
            ((Client) client).mapsShared++;
        }

        @Override
        public OsdCaps capsOf(Connection client) {
            return ((Client) client).caps;
        }

        @Override
        public void answered(ClientOp op, OsdOpReply reply) {}

        @Override
        public void replicated(long bytes, long nanos) {}

        @Override
        public void stateChanged(PlacementGroup pg) {}

        @Override
        public void ask(PlacementGroup pg, PeeringEffects.MonitorRequest request) {
            if (request instanceof PeeringEffects.MonitorRequest.PgTemp(List<Integer> acting)) {
                wantedActing.put(pg.id().pg(), acting);
            }
        }

        @Override
        public void actingSettled(PlacementGroup pg) {}

        @Override
        public long nextNotifyId() {
            return 1;
        }

        @Override
        public void execute(Runnable task) {
            events.add(task);
        }

        @Override
        public Timer schedule(Duration delay, Runnable task) {
            Due due = new Due(uptime.plus(delay), task);
            timers.add(due);
            return () -> timers.remove(due);
        }

        @Override
        public Clock clock() {
            return new Clock() {
                @Override
                public Instant now() {
                    return now;
                }

                @Override
                public long nanoTime() {
                    return uptime.toNanos();
                }
            };
        }

        @Override
        public boolean isCurrent() {
            return true;
        }
    }

    /** A client's connection. Keeps the replies, and counts the requests held in memory. */
    static final class Client implements Connection {
        static final EntityAddr ADDRESS = new EntityAddr(EntityAddr.Kind.ANY, 7, "127.0.0.1", 0);

        final List<Message> answers = new ArrayList<>();
        int held;
        int lastReservedBytes;
        int mapsShared;
        RequestCostAccount cost = RequestCostAccount.FREE;
        EntityAddr socket = EntityAddr.NONE;
        OsdCaps caps = OsdCaps.ALL;
        boolean closed;
        EntityId id = new EntityId(EntityType.CLIENT, 4100);

        @Nullable
        AuthenticatedPeer peer;

        long features = Features.PACIFIC;

        @Override
        public int hold(int replyBytes) {
            held++;
            lastReservedBytes = replyBytes;
            return 1;
        }

        @Override
        public RequestCostAccount newRequestCost() {
            return cost;
        }

        @Override
        public void release(int heldBytes) {
            held -= heldBytes;
        }

        @Override
        public void send(Message message) {
            answers.add(message);
        }

        @Override
        public EntityType peerType() {
            return id.type();
        }

        @Override
        public EntityId peerId() {
            return id;
        }

        @Override
        public EntityAddrs peerAddrs() {
            return EntityAddrs.of(ADDRESS);
        }

        @Override
        public EntityAddr socketAddr() {
            return socket;
        }

        @Override
        public @Nullable AuthenticatedPeer authenticated() {
            return peer;
        }

        @Override
        public long peerFeatures() {
            return features;
        }

        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public boolean isClosed() {
            return closed;
        }

        @Override
        public void close() {
            closed = true;
        }

        @Override
        public void sendKeepalive() {}

        @Override
        public long lastKeepaliveAckNanos() {
            return 0;
        }

        @Override
        public @Nullable Object attachment() {
            return null;
        }

        @Override
        public void attach(@Nullable Object state) {}
    }
}
