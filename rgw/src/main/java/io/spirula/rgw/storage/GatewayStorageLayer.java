package io.spirula.rgw.storage;

import io.spirula.common.env.Clock;
import io.spirula.common.stream.ReactorLink;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.keyring.KeySetStore;
import io.spirula.rgw.message.AccessDeniedLog;
import io.spirula.rgw.pack.PackedBodyCache;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.PlacementLease;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.stream.WorkerPool;
import io.spirula.rgw.usage.UsageLog;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the parts of the gateway's storage layer on one storage driver ({@link GatewayStore}), and divides the heap
 * among them. Several gateways may share a store. The parts never block and start no threads; their futures complete on
 * the driver's thread.
 *
 * <p>Only the code that wires a gateway or a tool knows this class. It passes each user the parts that it needs, such
 * as {@link GatewayMetadata}, {@link ObjectStorage}, {@link EncryptionKeys} and {@link IdGenerator}.
 *
 * <p>A gateway with several reactors has {@linkplain #onReactor an instance for each}.
 */
public final class GatewayStorageLayer {
    /** The size of the cache of users, buckets and settings, for all reactors together. */
    private static final long CACHE_BYTES = 32 << 20;

    /** The largest size of the {@link PackedBodyCache}. */
    private static final long PACKED_BODIES_BYTES = 64 << 20;

    /**
     * The memory budget for upload buffers is the heap size divided by this number. Downloads, and writes in flight to
     * the store, need as much memory again.
     */
    private static final int HEAP_PER_UPLOADS = 8;

    private final IdGenerator ids;
    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final EncryptionKeys keys;
    private final QuotaEnforcer quotas;
    private final BackgroundTasks background;
    private final ThrottleLedger tenants;
    private final AccessDeniedLog denials;
    private final UsageLog usageLog;
    private final StoreErrorReports storeErrors;
    private final ReactorDrivers drivers;
    private volatile int reactors;
    private volatile long gatewayHeapBytes;

    /** The settings with which each reactor opens its storage layer. */
    private record Settings(Duration garbageDelay, EncryptionSettings encryption, Map<String, String> global) {}

    private record ReactorResumer(Executor reactor) implements KeySetStore.Resumer {
        @Override
        public <T> CompletableFuture<T> resume(CompletableFuture<T> foreign) {
            return foreign.isDone() ? foreign : foreign.whenCompleteAsync((value, error) -> {}, reactor);
        }
    }

    /** @param main the instance on the gateway's main reactor; null for that one itself */
    private GatewayStorageLayer(
            GatewayStore store,
            IdGenerator ids,
            Settings settings,
            PlacementLease lease,
            @Nullable GatewayStorageLayer main,
            ReactorLink toMain,
            Executor reactor) {
        Clock clock = ids.clock();
        this.ids = ids;
        this.reactors = main == null ? 1 : main.reactors;
        this.gatewayHeapBytes = main == null ? Runtime.getRuntime().maxMemory() : main.gatewayHeapBytes;
        this.tenants = main == null ? new ThrottleLedger(clock) : main.tenants;
        this.background = main == null ? new BackgroundTasks(clock) : main.background;
        this.denials = main == null ? new AccessDeniedLog(clock) : main.denials;
        this.storeErrors = new StoreErrorReports(main == null ? null : main.storeErrors, toMain);
        this.drivers = new ReactorDrivers(store);
        var pools = new StoragePools(store, lease, ids);
        var resumer = new ReactorResumer(reactor);
        this.metadata = new GatewayMetadata(
                store,
                ids,
                settings.global,
                settings.encryption.wrappingKey(),
                resumer,
                main == null ? null : main.metadata);
        this.keys = new EncryptionKeys(settings.encryption, metadata.keyRing(), ids, resumer);
        this.usageLog = new UsageLog(store.table(GatewayMetadata.ROOT), clock);
        this.quotas = main != null
                ? new QuotaEnforcer(metadata.users(), metadata.buckets(), main.quotas, toMain)
                : new QuotaEnforcer(
                        metadata.users(),
                        metadata.buckets(),
                        bucket -> metadata.buckets().usageForQuota(bucket, drivers::flushSummary),
                        clock,
                        Quota.of(settings.global.get(Quota.OF_USER)),
                        Quota.of(settings.global.get(Quota.OF_BUCKET)));
        var data = new ObjectDataContext(store, lease::current, newUploadBuffers(), WorkerPool.NONE, background);
        this.storage = new ObjectStorage(
                data, pools, metadata, ids, quotas, settings.garbageDelay, main == null ? null : main.storage, toMain);
    }

    /**
     * Opens the gateway. Creates its first table if the store is new.
     *
     * @param garbageDelay the time for which the data of replaced and deleted objects stays, because clients may still
     *     read it (Ceph's rgw_gc_obj_min_wait)
     */
    public static CompletableFuture<GatewayStorageLayer> open(
            GatewayStore store,
            Clock clock,
            RandomGenerator random,
            Duration garbageDelay,
            EncryptionSettings encryption) {
        return open(store, clock, random, garbageDelay, encryption, Runnable::run);
    }

    /**
     * Opens a gateway that may use a KMS, whose answers arrive on other threads.
     *
     * @param reactor the reactor on which the store's futures complete
     */
    public static CompletableFuture<GatewayStorageLayer> open(
            GatewayStore store,
            Clock clock,
            RandomGenerator random,
            Duration garbageDelay,
            EncryptionSettings encryption,
            Executor reactor) {
        long startNanos = clock.nanoTime();
        return store.createTable(GatewayMetadata.ROOT)
                .thenCompose(x -> GatewayMetadata.readGlobal(store))
                .thenCompose(global -> {
                    var lease = new PlacementLease(
                            clock, () -> StoragePools.read(store), StorageClassPlacement.of(global), startNanos);
                    var settings = new Settings(garbageDelay, encryption, global);
                    var layer = new GatewayStorageLayer(
                            store, new IdGenerator(clock, random), settings, lease, null, ReactorLink.NONE, reactor);
                    return layer.storage.pools().createMetadataCopy().thenApply(x -> layer);
                });
    }

    /**
     * Returns the instance for a further reactor of this gateway. The two share what must be exact in one gateway: the
     * usage that quotas count, the open downloads, the {@linkplain ObjectStorage#queues queues} and the logs of
     * failures.
     *
     * @param driver a driver for the same store on that reactor
     * @param link the link from that reactor to this one
     */
    public GatewayStorageLayer onReactor(GatewayStore driver, RandomGenerator random, ReactorLink link) {
        drivers.add(driver, link.reversed());
        var settings = new Settings(storage.garbageDelay(), keys.settings(), metadata.global());
        PlacementLease lease = storage.pools().leaseFor(driver);
        return new GatewayStorageLayer(
                driver, new IdGenerator(clock(), random), settings, lease, this, link, link.here());
    }

    /** Divides the gateway's {@code bytes} of the heap among {@code count} reactors. Must precede all requests. */
    public void shareHeap(long bytes, int count) {
        gatewayHeapBytes = bytes;
        reactors = count;
        storage.bufferIn(newUploadBuffers());
    }

    private StreamBuffers newUploadBuffers() {
        return new StreamBuffers(heapBytes() / HEAP_PER_UPLOADS, tenants);
    }

    /** Returns the bytes of the heap from which this reactor's budgets and caches are derived. */
    public long heapBytes() {
        return gatewayHeapBytes / reactors;
    }

    /** Turns on the cache of users, buckets and settings. Short-lived tools leave it off. */
    public void enableCache() {
        metadata.enableCache(Math.min(CACHE_BYTES, gatewayHeapBytes / 8) / reactors);
    }

    /** Turns on the cache of packed bodies for all reactors, and returns it. */
    public PackedBodyCache enablePackedBodyCache() {
        storage.packedBodies().setLimit(Math.min(PACKED_BODIES_BYTES, gatewayHeapBytes / 32));
        return storage.packedBodies();
    }

    /** Returns the number of failures of background work, including that of the storage drivers. */
    public long backgroundFailures() {
        return background.failures() + drivers.backgroundFailures();
    }

    public GatewayMetadata metadata() {
        return metadata;
    }

    public UserRegistry users() {
        return metadata.users();
    }

    public BucketRegistry buckets() {
        return metadata.buckets();
    }

    public NamedDocumentStore settings() {
        return metadata.settings();
    }

    public KeyRing keyRing() {
        return metadata.keyRing();
    }

    public ObjectStorage storage() {
        return storage;
    }

    public GatewayStore store() {
        return storage.store();
    }

    public EncryptionKeys keys() {
        return keys;
    }

    public IdGenerator ids() {
        return ids;
    }

    public Clock clock() {
        return ids.clock();
    }

    public QuotaEnforcer quotas() {
        return quotas;
    }

    /** Returns the runner of background tasks, which logs and counts their failures. */
    public BackgroundTasks background() {
        return background;
    }

    /** Returns the record of the users whom any reactor of this gateway has throttled. */
    public ThrottleLedger tenants() {
        return tenants;
    }

    public AccessDeniedLog denials() {
        return denials;
    }

    public UsageLog usageLog() {
        return usageLog;
    }

    public StoreErrorReports storeErrors() {
        return storeErrors;
    }
}
