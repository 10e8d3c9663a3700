package io.spirula.simulator.zones;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.env.Clock;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.ObjectCursor;
import io.spirula.librados.RadosEnvironment;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.rgw.sync.MultisiteAgent;
import io.spirula.rgw.sync.OpenZone;
import io.spirula.rgw.sync.SyncLimits;
import io.spirula.rgw.sync.ZoneTransport;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A simulated multisite zone: its store, its gateways and its wall clock. */
final class SimZone {
    private static final Duration GARBAGE_DELAY = Duration.ofSeconds(5);
    private static final List<String> POOLS = List.of(
            ".rgw.root",
            "default.rgw.log",
            "default.rgw.control",
            GatewayPools.META,
            GatewayPools.INDEX,
            GatewayPools.DATA);

    final String name;
    final List<GatewayHost> gateways = new ArrayList<>();
    final @Nullable SimCluster cluster;

    /** The numbers of the pieces in the store, by the ids of their blobs. */
    final SortedMap<String, SortedSet<Long>> blobs = new TreeMap<>();

    /** The name of the zone group that this zone joins. */
    String group = "group";

    boolean isFull;
    boolean isFlaky;
    Duration clockAhead = Duration.ZERO;

    /** The maximum number of entries that a table scan in this zone's store returns. Small values test paging. */
    int pageEntries = Integer.MAX_VALUE;

    SyncLimits limits = SyncLimits.DEFAULT;
    WrappingKey wrappingKey = WrappingKey.NONE;

    /** Gets each change when the store has answered it, before the gateway learns of that. */
    Consumer<RowCompareAndSet> afterCommit = _ -> {};

    /** Whether the store says that only one gateway can have it, as that of a standalone gateway does. */
    boolean isLocal;

    /** Gets each gateway whose process has started. */
    Consumer<GatewayHost> afterStart = _ -> {};

    /** Wraps the transport of each gateway that starts. */
    UnaryOperator<ZoneTransport> wrapTransport = UnaryOperator.identity();

    /** The store that starting gateways open, unless the zone has a cluster. */
    MemoryStore memory = new MemoryStore();

    private final SimRealm realm;

    /** A gateway's host, with the process that runs on it. */
    final class GatewayHost implements Clock {
        final SimHost host;
        final RandomGenerator random;

        /** The gateway's multisite agent, or null while the gateway is down or starting. */
        @Nullable
        MultisiteAgent site;

        private @Nullable GatewayStorageLayer layer;

        GatewayHost(int number) {
            host = new SimHost(realm.simulation, name + "-" + number);
            random = realm.simulation.newRandom();
        }

        SimZone zone() {
            return SimZone.this;
        }

        /** Returns the storage layer of the gateway, which must be running. */
        GatewayStorageLayer layer() {
            return requireNonNull(site == null ? null : layer, "the gateway runs");
        }

        String endpoint() {
            return "http://" + host.name();
        }

        /** Starts the gateway's process, and retries every second until its store opens. */
        void start() {
            host.restart();
            CompletableFuture<OpenZone> opening = openStore()
                    .thenApply(store -> new FaultInjectingZoneStore(store, SimZone.this, host, random))
                    .thenCompose(store -> GatewayStorageLayer.open(
                            store, this, random, GARBAGE_DELAY, EncryptionSettings.DEFAULT.with(wrappingKey)))
                    .thenCompose(gateway -> gateway.keyRing().unlock().thenApply(_ -> gateway))
                    .thenCompose(gateway ->
                            OpenZone.open(gateway, host, wrapTransport.apply(realm.transport(this)), limits));
            realm.simulation.whenDone(opening, (opened, error) -> {
                if (error != null) {
                    host.schedule(Duration.ofSeconds(1), this::start);
                } else {
                    opened.gateway().enableCache();
                    opened.site().start();
                    site = opened.site();
                    layer = opened.gateway();
                    afterStart.accept(this);
                }
            });
        }

        private CompletableFuture<? extends GatewayStore> openStore() {
            if (cluster == null) {
                return completedFuture(memory);
            }
            // The shards are so small that they are split and merged all the time.
            RadosStoreSettings settings =
                    RadosStoreSettings.DEFAULT.withShardBytes(16 << 10).withTakeover(Duration.ofSeconds(2));
            RadosEnvironment environment = cluster.network().environment(host);
            return cluster.client(host)
                    .environment(environment)
                    .connectAsync()
                    .thenCompose(rados -> RadosStore.open(rados, environment, settings));
        }

        void crash() {
            site = null;
            host.crash();
        }

        @Override
        public Instant now() {
            return host.now().plus(clockAhead);
        }

        @Override
        public long nanoTime() {
            return host.nanoTime();
        }
    }

    SimZone(SimRealm realm, String name, int gatewayCount, boolean onCluster) {
        this.realm = realm;
        this.name = name;
        cluster = onCluster ? new SimCluster(realm.simulation, 3, new TreeMap<>()) : null;
        for (int i = 0; i < gatewayCount; i++) {
            gateways.add(new GatewayHost(i));
        }
    }

    /** Starts the cluster and the gateways, and waits for them. */
    void start() {
        if (cluster != null) {
            List<String> creations = POOLS.stream()
                    .map(pool -> MonCommandJson.json("osd pool create", "pool", pool, "pg_num", 1))
                    .toList();
            var operator = cluster.connect(cluster.operator());
            realm.await(operator.thenCompose(rados -> AsyncLoop.each(creations, rados.async()::monCommand)));
        }
        gateways.forEach(GatewayHost::start);
        realm.until("the gateways of zone " + name + " run", this::isServing);
    }

    /** Returns the number of shards that splits have added to the indexes of all buckets. Needs a cluster. */
    int addedShards() {
        SimCluster own = requireNonNull(cluster);
        var opened =
                own.connect(own.operator()).thenCompose(rados -> rados.async().ioCtx(GatewayPools.INDEX));
        AsyncIoCtx index = realm.await(opened).async();
        return (int) realm.await(index.list(ObjectCursor.START, 1000)).objects().stream()
                .filter(object -> object.name().utf8().contains("/"))
                .count();
    }

    boolean isServing() {
        return gateways.stream().allMatch(gateway -> gateway.site != null);
    }

    /** Returns the multisite agent of the first gateway, which must be running. */
    MultisiteAgent site() {
        return requireNonNull(gateways.getFirst().site, "the gateway runs");
    }

    GatewayStorageLayer gateway() {
        return gateways.getFirst().layer();
    }

    /** Returns a bucket that exists. */
    Bucket bucket(String bucket) {
        return requireNonNull(realm.await(gateway().buckets().find("", bucket)), bucket);
    }

    BucketObjects objects(String bucket) {
        return gateway().storage().objects(bucket(bucket));
    }
}
