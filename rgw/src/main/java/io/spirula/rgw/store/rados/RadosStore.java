package io.spirula.rgw.store.rados;

import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.deployment.PoolAvailability;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CacheInvalidationChannel;
import io.spirula.rgw.store.GatewayRoster;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreNameValidator;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.copy.CopyPools;
import io.spirula.rgw.store.copy.RadosMetadataCopy;
import io.spirula.rgw.store.format.FormatRecord;
import io.spirula.rgw.store.format.OldGatewaysException;
import io.spirula.rgw.store.format.ShardFence;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The storage driver on a cluster, Spirula's or upstream Ceph's. It runs on the reactor of the given client, and starts
 * no thread. Several gateways can use the same cluster.
 */
public final class RadosStore implements GatewayStore {

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    private final RadosStoreContext context;
    private final AsyncRados rados;
    private final Uuid fsid;
    private final DataBufferPool buffers;
    private final Supplier<OsdMap> osdMap;
    private final PoolAvailabilityCache availability;
    /** The gateway's own pools. */
    private final Map<String, AsyncIoCtx> pools;

    /** The data pools that were used so far, by id, because a new pool can take the name of a deleted one. */
    private final Map<Long, AsyncIoCtx> dataPools = new HashMap<>();

    private volatile Function<String, CompletableFuture<Void>> fence = pool -> CompletableFuture.allOf();

    private volatile Consumer<String> dataPoolCheck = pool -> {};

    private final RadosCacheInvalidationChannel notices;
    private final RadosGatewayRoster roster;
    private final RadosShardOmapStore metaShards;
    private final RadosShardOmapStore indexShards;
    private final RadosStoreUpgrade upgrade;
    private final RadosMetadataCopy metadataCopy;

    private final ShardedTables tables;

    private RadosStore(
            Rados client,
            RadosEnvironment environment,
            RadosStoreSettings settings,
            Map<String, AsyncIoCtx> pools,
            AsyncIoCtx control,
            DataBufferPool buffers) {

        this.tables = new ShardedTables(environment.reactor(), environment.random(), settings, this::objects);
        this.context = tables.context;
        Resharder resharder = context.resharder();
        this.buffers = buffers;
        this.fsid = client.fsid();
        this.rados = client.async();
        this.osdMap = () -> ClusterAccess.osdMap(client);
        this.availability = new PoolAvailabilityCache(osdMap);
        this.pools = pools;
        this.metaShards = new RadosShardOmapStore(
                pool(GatewayPools.META), new ShardFence(ShardFence.Blocks.READS_AND_WRITES), this::admitWrite);
        this.indexShards = new RadosShardOmapStore(
                pool(GatewayPools.INDEX), new ShardFence(ShardFence.Blocks.WRITES), this::admitWrite);
        this.notices =
                new RadosCacheInvalidationChannel(control, context.reactor(), context.random(), resharder.background());
        this.roster = new RadosGatewayRoster(control, context, client.instanceId());
        this.upgrade = new RadosStoreUpgrade(
                new FormatRecord(control, RadosCacheInvalidationChannel.OBJECT), metaShards, indexShards, notices);
        this.metadataCopy = new RadosMetadataCopy(
                new RadosMetadataCopy.Driver(
                        this,
                        upgrade::complete,
                        context.reactor(),
                        context.random(),
                        resharder.background(),
                        RadosErrors::of),
                tables.table(GatewayMetadata.ROOT),
                control,
                RadosCacheInvalidationChannel.OBJECT,
                new CopyPools(
                        rados,
                        settings.timeout(),
                        () -> GatewayPools.dataPools(osdMap.get()),
                        GatewayPools.DATA,
                        GatewayPools.OF_SPARE_KEYS));
    }

    /**
     * Opens the store, and creates its pools if they do not exist.
     *
     * @param rados a client on the reactor of {@code environment}, without another executor. Closing the store does not
     *     close it.
     */
    public static CompletableFuture<RadosStore> open(
            Rados rados, RadosEnvironment environment, RadosStoreSettings settings) {
        return open(rados, environment, settings, DataBufferPool.NONE);
    }

    /** Opens the store with a pool of {@linkplain #buffers buffers for uploads}. */
    public static CompletableFuture<RadosStore> open(
            Rados rados, RadosEnvironment environment, RadosStoreSettings settings, DataBufferPool buffers) {
        AsyncRados async = rados.async();
        Map<String, AsyncIoCtx> pools = new HashMap<>();
        List<String> names = List.of(GatewayPools.META, GatewayPools.INDEX);
        Function<String, CompletableFuture<?>> open = name -> async.ioCtx(name)
                .thenAccept(
                        io -> pools.put(name, io.withTimeout(settings.timeout()).async()));
        return ClusterAccess.followClusterTime(async)
                .thenCompose(v -> GatewayPools.create(async))
                .thenCompose(v -> AsyncLoop.each(names, open))
                .thenCompose(v -> controlPool(async, settings))
                .thenCompose(control -> new RadosStore(rados, environment, settings, pools, control, buffers).start())
                .handle(RadosErrors::translate);
    }

    private static CompletableFuture<AsyncIoCtx> controlPool(AsyncRados rados, RadosStoreSettings settings) {
        return rados.ioCtx(GatewayPools.CONTROL)
                .thenApply(
                        io -> io.withTimeout(settings.timeout()).withFullTry().async());
    }

    private CompletableFuture<RadosStore> start() {
        return context.call(upgrade::detect).thenApply(x -> this);
    }

    /** Returns whether no gateway had used the pools when this driver opened them. */
    public boolean wasEmpty() {
        return upgrade.wasEmpty();
    }

    /** Returns whether the store still has the format of an earlier release. Creating the root table raises it. */
    public boolean isUpgradePending() {
        return upgrade.isPending();
    }

    /** Fails with an {@link OldGatewaysException} while gateways of an earlier release serve the store. */
    public CompletableFuture<Void> requireNoOldGateway() {
        return context.call(upgrade::requireNoOldGateway);
    }

    private CompletableFuture<Void> admitWrite() {
        return upgrade.admitWrite();
    }

    private AsyncIoCtx pool(String name) {
        return Objects.requireNonNull(pools.get(name));
    }

    private ShardOmapStore objects(String table) {
        return GatewayPools.ofTable(table).equals(GatewayPools.INDEX) ? indexShards : metaShards;
    }

    @Override
    public CompletableFuture<Void> createTable(String name) {
        StoreNameValidator.check(name);
        return context.call(() -> name.equals(GatewayMetadata.ROOT)
                ? metadataCopy
                        .requireOriginal()
                        .thenCompose(v -> upgrade.requireNoOldGateway())
                        .thenCompose(v -> tables.create(name))
                        .thenCompose(v -> upgrade.raise())
                : tables.create(name));
    }

    @Override
    public CompletableFuture<Void> dropTable(String name) {
        StoreNameValidator.check(name);
        return tables.drop(name);
    }

    @Override
    public Table table(String name) {
        StoreNameValidator.check(name);
        return name.equals(GatewayMetadata.ROOT) ? metadataCopy.table() : tables.table(name);
    }

    @Override
    public RadosMetadataCopy metadataCopy() {
        return metadataCopy;
    }

    @Override
    public Optional<StoreRepair> repair() {
        return Optional.of(tables.repair(
                this::blobStore, () -> GatewayPools.dataPools(osdMap.get()).keySet()));
    }

    @Override
    public BlobStore blobs(String place) {
        return blobStore(place);
    }

    @Override
    public boolean keepsPacks() {
        return true;
    }

    @Override
    public boolean isSamePool(String place, String other) {
        return GatewayPools.ofPlace(place).equals(GatewayPools.ofPlace(other));
    }

    @Override
    public String writablePlace(String place) {
        return availability.forWrites(GatewayPools.ofPlace(place)).equals(S3Pools.HANDOFF)
                ? GatewayPools.HANDOFF_PLACE
                : place;
    }

    @Override
    public boolean isHandoff(String place) {
        return place.equals(GatewayPools.HANDOFF_PLACE);
    }

    @Override
    public int stripeBytes(String place) {
        OsdMap map = osdMap.get();
        PgPool pool = map.pool(map.poolId(GatewayPools.ofPlace(place)));
        return pool == null || !pool.isErasure() ? 0 : pool.stripeWidth();
    }

    /** Returns the client's newest OSD map. */
    public OsdMap osdMap() {
        return osdMap.get();
    }

    /** Returns the availability of a pool in that map. */
    public PoolAvailability availability(String pool) {
        return availability.of(pool);
    }

    @Override
    public DataBufferPool buffers() {
        return buffers;
    }

    private RadosBlobStore blobStore(String place) {
        String pool = GatewayPools.ofPlace(place);
        return new RadosBlobStore(context, () -> dataPool(pool), () -> fence.apply(pool));
    }

    @Override
    public void fenceWrites(Function<String, CompletableFuture<Void>> check) {
        fence = check;
    }

    /**
     * Limits the store to the pools of the application rgw. A program with an administrator's key needs this, because a
     * gateway can write any pool's name into its records.
     *
     * @param named the pool that the operator has named for S3, or an empty string
     */
    public void refuseForeignPools(String named) {
        dataPoolCheck = pool -> GatewayPools.requireOwn(osdMap.get(), pool, named);
    }

    /** Returns the store's client of the cluster. */
    public AsyncRados client() {
        return rados;
    }

    /** Returns the reactor on which the store's futures complete. */
    public Reactor reactor() {
        return context.reactor();
    }

    @Override
    public void requireSpace(String table, String place) {
        OsdMap map = osdMap.get();
        String own = GatewayPools.ofPlace(place); // Its quota also holds for the data that is handed off.
        String target = availability.forWrites(own);
        String index = GatewayPools.ofTable(table);
        for (String name : target.equals(own) ? List.of(index, own) : List.of(index, own, target)) {
            PgPool pool = map.pool(map.poolId(name));
            if (pool != null && pool.has(PoolFlag.FULL)) {
                throw new StoreException.Full("the pool '" + name + "' is full");
            }
        }
    }

    /** Opens a pool for blobs when it is first used. The administrator who has defined its storage class creates it. */
    private CompletableFuture<AsyncIoCtx> dataPool(String name) {
        AsyncIoCtx known = dataPools.get(osdMap.get().poolId(name));
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        return rados.ioCtx(name).handle((io, error) -> {
            if (error != null) {
                throw RadosErrors.errno(error) == Errno.ENOENT
                        ? new StoreException.MissingPool(name)
                        : RadosErrors.of(error);
            }
            dataPoolCheck.accept(name);
            return dataPools.computeIfAbsent(
                    io.poolId(),
                    x -> io.withTimeout(context.settings().timeout()).async());
        });
    }

    @Override
    public CacheInvalidationChannel notices() {
        return notices;
    }

    @Override
    public GatewayRoster roster() {
        return roster;
    }

    @Override
    public CompletableFuture<Void> protectPools() {
        return GatewayPools.protect(rados).handle(RadosErrors::translate);
    }

    @Override
    public long backgroundFailures() {
        return context.resharder().background().failures();
    }

    @Override
    public Optional<Uuid> cluster() {
        return Optional.of(fsid);
    }

    @Override
    public void close() {
        context.reactor().execute(roster::close);
        notices.close();
        if (!context.reactor().isCurrent()) {
            flushSummaries();
        }
        context.reactor().execute(context.resharder()::close);
    }

    /** Publishes the last writes, which saves the other gateways a sweep. */
    private void flushSummaries() {
        try {
            BlockingReactorCall.join(context.reactor(), tables::flushSummaries, FLUSH_TIMEOUT);
        } catch (StoreException | TimeoutException e) {
            context.resharder().background().failed("update the summaries of tables before closing", e);
        }
    }

    @Override
    public boolean isReadOnly() {
        return S3Pools.published(osdMap()).containsKey(S3Pools.READ_ONLY_KEY);
    }
}
