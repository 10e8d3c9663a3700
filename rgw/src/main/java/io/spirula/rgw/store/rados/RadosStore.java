package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CacheInvalidationChannel;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreFormat;
import io.spirula.rgw.store.StoreNameValidator;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The storage driver on a cluster, Spirula's or upstream Ceph's. It runs on the reactor of the given client, and starts
 * no thread. Several gateways can use the same cluster.
 */
public final class RadosStore implements GatewayStore {
    private static final int KNOWN_TABLES = 10_000;

    private final RadosStoreContext context;
    private final AsyncRados rados;
    private final Uuid fsid;
    private final DataBufferPool buffers;
    private final Supplier<OsdMap> osdMap;
    /** The gateway's own pools, and those of the storage classes that were used so far. */
    private final Map<String, AsyncIoCtx> pools;

    private final RadosCacheInvalidationChannel notices;
    private final Map<String, ShardMap> tables = new LruMap<>(KNOWN_TABLES);

    private RadosStore(RadosStoreContext context, Rados client, Map<String, AsyncIoCtx> pools, DataBufferPool buffers) {
        this.buffers = buffers;
        this.fsid = client.fsid();
        this.rados = client.async();
        this.osdMap = () -> ClusterAccess.osdMap(client);
        this.context = context;
        this.pools = pools;
        this.notices = new RadosCacheInvalidationChannel(
                pool(GatewayPools.CONTROL),
                context.reactor(),
                context.random(),
                context.resharder().background());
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
        Resharder resharder = new Resharder(environment.reactor(), environment.random(), settings);
        RadosStoreContext context = new RadosStoreContext(
                environment.reactor(), environment.random(), settings, resharder, () -> StoreFormat.V0_2);
        Map<String, AsyncIoCtx> pools = new HashMap<>();
        List<String> names = List.of(GatewayPools.META, GatewayPools.INDEX, GatewayPools.DATA, GatewayPools.CONTROL);
        Function<String, CompletableFuture<?>> open = name -> async.ioCtx(name)
                .thenAccept(
                        io -> pools.put(name, io.withTimeout(settings.timeout()).async()));
        return GatewayPools.create(async)
                .thenCompose(v -> AsyncLoop.each(names, open))
                .handle(RadosErrors::translate)
                .thenApply(v -> new RadosStore(context, rados, pools, buffers));
    }

    private AsyncIoCtx pool(String name) {
        return Objects.requireNonNull(pools.get(name));
    }

    private ShardOmapStore objects(String table) {
        return new RadosShardOmapStore(pool(GatewayPools.ofTable(table)));
    }

    @Override
    public CompletableFuture<Void> createTable(String name) {
        StoreNameValidator.check(name);
        return context.call(() -> new RadosTableLifecycle(objects(name), name).create());
    }

    @Override
    public CompletableFuture<Void> dropTable(String name) {
        StoreNameValidator.check(name);
        return context.call(() -> {
            tables.remove(name);
            return new RadosTableLifecycle(objects(name), name).drop();
        });
    }

    @Override
    public Table table(String name) {
        StoreNameValidator.check(name);
        return new RadosTable(context, () -> tables.computeIfAbsent(name, this::newShardMap));
    }

    private ShardMap newShardMap(String table) {
        return new ShardMap(
                table, objects(table), context.random(), context.settings().shardBytes());
    }

    @Override
    public Optional<StoreRepair> repair() {
        return Optional.of(new RadosStoreRepair(context, this::newShardMap, this::blobStore, osdMap));
    }

    @Override
    public BlobStore blobs(String place) {
        return blobStore(place);
    }

    @Override
    public StoreFormat format() {
        return context.format().get();
    }

    @Override
    public boolean isSamePool(String place, String other) {
        return StorageClassPlacement.poolOfPlace(place, GatewayPools.DATA)
                .equals(StorageClassPlacement.poolOfPlace(other, GatewayPools.DATA));
    }

    @Override
    public DataBufferPool buffers() {
        return buffers;
    }

    private RadosBlobStore blobStore(String place) {
        return new RadosBlobStore(context, () -> dataPool(StorageClassPlacement.poolOfPlace(place, GatewayPools.DATA)));
    }

    @Override
    public void requireSpace(String table, String place) {
        OsdMap map = osdMap.get();
        for (String name :
                List.of(GatewayPools.ofTable(table), StorageClassPlacement.poolOfPlace(place, GatewayPools.DATA))) {
            PgPool pool = map.pool(map.poolId(name));
            if (pool != null && pool.has(PoolFlag.FULL)) {
                throw new StoreException.Full("the pool '" + name + "' is full");
            }
        }
    }

    /** Opens a pool for blobs when it is first used. The administrator who has defined its storage class creates it. */
    private CompletableFuture<AsyncIoCtx> dataPool(String name) {
        AsyncIoCtx known = pools.get(name);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        return rados.ioCtx(name).handle((io, error) -> {
            if (error != null) {
                throw RadosErrors.errno(error) == Errno.ENOENT
                        ? new RadosBlobStore.MissingPool(name)
                        : RadosErrors.of(error);
            }
            return pools.computeIfAbsent(
                    name, x -> io.withTimeout(context.settings().timeout()).async());
        });
    }

    @Override
    public CacheInvalidationChannel notices() {
        return notices;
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
        notices.close();
        context.reactor().execute(context.resharder()::close);
    }
}
