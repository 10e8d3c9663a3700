package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.store.CacheCounters;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.ReactorLink;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.rgw.backtrace.BacktraceKeepingTable;
import io.spirula.rgw.backtrace.BacktraceStore;
import io.spirula.rgw.backtrace.ClaimRevokingTable;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.keyring.EncryptingTable;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.keyring.KeySetStore;
import io.spirula.rgw.message.AccessDeniedLog;
import io.spirula.rgw.pack.PackIntake;
import io.spirula.rgw.pack.PackNotingTable;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.pack.PackedBodyCache;
import io.spirula.rgw.pack.SlotBacktraces;
import io.spirula.rgw.store.ActiveDownloads;
import io.spirula.rgw.store.CachedTable;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.PlacementLease;
import io.spirula.rgw.store.RowUpdateQueues;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.ThrottledTable;
import io.spirula.rgw.store.WriteForwardingTable;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.stream.UserThrottle;
import io.spirula.rgw.stream.WorkerPool;
import io.spirula.rgw.usage.UsageLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The entry point to the gateway's storage layer: its users, buckets and objects on one storage driver
 * ({@link GatewayStore}). Several gateways may share a store. Calls never block and start no threads; their futures
 * complete on the driver's thread.
 *
 * <p>A gateway with several reactors has {@linkplain #onReactor an instance for each}.
 */
public final class GatewayStorageLayer {
    /** The table of users, buckets and settings. */
    public static final String ROOT = "root";

    /** The name of the gateway's region: the zone group's name on Ceph. */
    public static final String REGION = "default";

    /**
     * The namespace in the {@link NamedDocumentStore} for gateway-wide settings, such as default quotas, rate limits
     * and storage classes. Gateways follow the storage classes, and read the others only when they start.
     */
    public static final String GLOBAL = "global";

    /** The largest part, and the largest object that is not uploaded in parts. */
    public static final long MAX_PUT_BYTES = 5L << 30;

    private static final int MAX_GLOBAL = 1000;

    /** The size of the cache of users, buckets and settings, for all reactors together. */
    private static final long CACHE_BYTES = 32 << 20;

    /** The largest size of the {@link PackedBodyCache}. */
    private static final long PACKED_BODIES_BYTES = 64 << 20;

    /**
     * The memory budget for upload buffers is the heap size divided by this number. Downloads, and writes in flight to
     * the store, need as much memory again.
     */
    private static final int HEAP_PER_UPLOADS = 8;

    private final GatewayStore store;
    private volatile ObjectDataContext data;
    private volatile long maxPutBytes = MAX_PUT_BYTES;
    private final PlacementLease placementLease;
    private final EncryptingTable uncachedRoot;
    private final CachedTable root;
    private final KeyRing keyRing;
    private final CacheCounters cacheCounters;
    private final IdGenerator names;
    private final Duration garbageDelay;
    private final Clock clock;
    private final UserRegistry users;
    private final BucketRegistry buckets;
    private final NamedDocumentStore settings;
    private volatile MultisiteCallbacks replication;
    private final EncryptionSettings encryption;
    private volatile ObjectChangeObserver observer = ObjectChangeObserver.NONE;
    private volatile BiConsumer<Bucket, StoreException> storeErrors = (bucket, error) -> {};
    private final Optional<BacktraceStore> backtraces;
    private volatile PackIntake packIntake = PackIntake.NONE;
    private final QuotaEnforcer quotas;
    private final RowUpdateQueues queues;
    private final ActiveDownloads downloads;
    private final PackedBodyCache packedBodies;
    private final UsageLog usageLog;
    private final AccessDeniedLog denials;
    private final ThrottleLedger tenants;
    private final Map<String, String> global;
    private volatile int reactors;
    private volatile long gatewayHeapBytes;

    private volatile String region = REGION;

    /** The instance on the gateway's main reactor, which may be this one. */
    private final GatewayStorageLayer main;

    private final ReactorLink toMain;
    private final Executor reactor;
    private final List<OtherDriver> otherDrivers = new CopyOnWriteArrayList<>();

    /** The driver of a further reactor, with the link from the main reactor to it. */
    private record OtherDriver(GatewayStore store, ReactorLink link) {}

    private GatewayStorageLayer(
            GatewayStore store,
            Clock clock,
            RandomGenerator random,
            Duration garbageDelay,
            EncryptionSettings encryption,
            Map<String, String> global,
            PlacementLease placementLease,
            @Nullable GatewayStorageLayer main,
            ReactorLink toMain,
            Executor reactor) {
        this.reactor = reactor;
        this.store = store;
        this.main = main == null ? this : main;
        this.toMain = toMain;
        this.tenants = main == null ? new ThrottleLedger(clock) : main.tenants;
        this.queues = main == null ? new RowUpdateQueues() : main.queues.through(toMain);
        this.reactors = main == null ? 1 : main.reactors;
        this.gatewayHeapBytes = main == null ? Runtime.getRuntime().maxMemory() : main.gatewayHeapBytes;
        this.placementLease = placementLease;
        store.fenceWrites(placementLease::requireOpen);
        this.data = new ObjectDataContext(
                store,
                placementLease::current,
                new StreamBuffers(heapBytes() / HEAP_PER_UPLOADS, tenants),
                WorkerPool.NONE,
                main == null ? new BackgroundTasks(clock) : main.background());
        this.clock = clock;
        this.names = new IdGenerator(clock, random);
        this.garbageDelay = garbageDelay;
        this.backtraces = store.repair()
                .map(driver -> new BacktraceStore(
                        driver,
                        new SlotBacktraces(new PackStore(store), BucketIndexEntry.SMALL_VERSIONS),
                        BucketIndexEntry.FORMAT,
                        clock,
                        names::unique));
        this.cacheCounters = main == null ? new CacheCounters() : main.cacheCounters;
        this.uncachedRoot = new EncryptingTable(store.table(ROOT), this::keyRing);
        this.root = new CachedTable(uncachedRoot, store.notices(), clock, cacheCounters, BucketRegistry::isOnlyListed);
        this.replication = root::commit;
        Table routed = new WriteForwardingTable(
                root, change -> replication.commit(change).whenComplete((unused, ignored) -> root.evict(change)));
        this.keyRing = new KeyRing(
                new KeySetStore(
                        root, encryption.wrappingKey(), this::resume, main == null ? null : main.keyRing.store()),
                routed,
                () -> replication.askMasterForKeys(),
                clock,
                random);
        this.users = new UserRegistry(routed);
        this.buckets = new BucketRegistry(store, routed, root, names, bucket -> replication.checkEmpty(bucket));
        this.settings = new NamedDocumentStore(routed);
        this.encryption = encryption;
        this.global = global;
        this.downloads = main == null ? new ActiveDownloads(clock) : main.downloads;
        this.packedBodies = main == null ? new PackedBodyCache(clock) : main.packedBodies;
        this.denials = main == null ? new AccessDeniedLog(clock) : main.denials;
        this.usageLog = new UsageLog(store.table(ROOT), clock);
        this.quotas = main != null
                ? new QuotaEnforcer(users, buckets, main.quotas, toMain)
                : new QuotaEnforcer(
                        users,
                        buckets,
                        bucket -> buckets.usageForQuota(bucket, this::flushSummary),
                        clock,
                        Quota.of(global.get(Quota.OF_USER)),
                        Quota.of(global.get(Quota.OF_BUCKET)));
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
        return store.createTable(ROOT)
                .thenCompose(x -> readGlobal(store))
                .thenApply(global -> {
                    var lease = new PlacementLease(
                            clock, () -> readPlacement(store), StorageClassPlacement.of(global), startNanos);
                    return new GatewayStorageLayer(
                            store,
                            clock,
                            random,
                            garbageDelay,
                            encryption,
                            global,
                            lease,
                            null,
                            ReactorLink.NONE,
                            reactor);
                })
                .thenCompose(layer -> store.metadataCopy()
                        .createIfMissing(layer.placeOfMetadataCopy())
                        .thenApply(x -> layer));
    }

    private static CompletableFuture<SequencedMap<String, String>> readGlobal(GatewayStore store) {
        return new NamedDocumentStore(store.table(ROOT)).list(GLOBAL, "", MAX_GLOBAL);
    }

    private static CompletableFuture<StorageClassPlacement> readPlacement(GatewayStore store) {
        return readGlobal(store).thenApply(StorageClassPlacement::of);
    }

    /** Divides the gateway's {@code bytes} of the heap among {@code count} reactors. Must precede all requests. */
    public void shareHeap(long bytes, int count) {
        gatewayHeapBytes = bytes;
        reactors = count;
        StreamBuffers memory = new StreamBuffers(heapBytes() / HEAP_PER_UPLOADS, tenants);
        data = new ObjectDataContext(store, data.placements(), memory, data.workers(), data.background());
    }

    /** Returns the bytes of the heap from which this reactor's budgets and caches are derived. */
    public long heapBytes() {
        return gatewayHeapBytes / reactors;
    }

    /** Returns whether the store {@linkplain GatewayStore#isLocal is on this machine}. */
    public boolean hasLocalStore() {
        return store.isLocal();
    }

    /** Returns the record of the users whom any reactor of this gateway has throttled. */
    public ThrottleLedger tenants() {
        return tenants;
    }

    /**
     * Returns the instance for a further reactor of this gateway. The two share what must be exact in one gateway: the
     * usage that quotas count, the open downloads, the {@link #queues} and the logs of failures.
     *
     * @param driver a driver for the same store on that reactor
     * @param link the link from that reactor to this one
     */
    public GatewayStorageLayer onReactor(GatewayStore driver, RandomGenerator random, ReactorLink link) {
        otherDrivers.add(new OtherDriver(driver, link.reversed()));
        var lease = new PlacementLease(placementLease, () -> readPlacement(driver));
        return new GatewayStorageLayer(
                driver, clock, random, garbageDelay, encryption, global, lease, this, link, link.here());
    }

    /** Returns the counters of the caches of users, buckets and settings, for all reactors together. */
    public CacheCounters cacheCounters() {
        return cacheCounters;
    }

    /** Turns on the cache of users, buckets and settings. Short-lived tools leave it off. */
    public void enableCache() {
        root.enableCache(Math.min(CACHE_BYTES, gatewayHeapBytes / 8) / reactors);
    }

    /** Turns on the cache of packed bodies for all reactors, and returns it. */
    public PackedBodyCache enablePackedBodyCache() {
        packedBodies.setLimit(Math.min(PACKED_BODIES_BYTES, gatewayHeapBytes / 32));
        return packedBodies;
    }

    /** Computes the MD5 of large uploads on these workers from now on, instead of on the reactor. */
    public void computeOn(WorkerPool workers) {
        data = new ObjectDataContext(store, data.placements(), data.memory(), workers, data.background());
    }

    /** Lowers the maximum size of a single PUT or copy (rgw_max_put_size). */
    public void limitPuts(long maxBytes) {
        maxPutBytes = maxBytes;
    }

    public long maxPutBytes() {
        return maxPutBytes;
    }

    /** Returns a future that completes on this instance's reactor, for one that another thread may complete. */
    public <T> CompletableFuture<T> resume(CompletableFuture<T> foreign) {
        return foreign.isDone() ? foreign : foreign.whenCompleteAsync((value, error) -> {}, reactor);
    }

    public EncryptionSettings encryption() {
        return encryption;
    }

    public KeyRing keyRing() {
        return keyRing;
    }

    /** Returns a new key for the data of one version. */
    public DataKey newDataKey() {
        return new DataKey(Bytes.ofHex(names.unique() + names.unique()));
    }

    /** Returns a new, active S3 key pair with a random access key of 20 characters and a secret key of 40. */
    public User.AccessKey newAccessKey() {
        String access = names.unique().substring(0, 20).toUpperCase(Locale.ROOT);
        return new User.AccessKey(access, (names.unique() + names.unique()).substring(0, 40), "", true);
    }

    public UserRegistry users() {
        return users;
    }

    /** Returns a view of the bucket registry whose metadata reads and writes pass through a user's throttle. */
    public BucketRegistry buckets(UserThrottle throttle) {
        return new BucketRegistry(
                store,
                new ThrottledTable(users.table(), throttle),
                root,
                names,
                bucket -> replication.checkEmpty(bucket));
    }

    public BucketRegistry buckets() {
        return buckets;
    }

    /** Returns the settings of the whole gateway, such as roles and topics. */
    public NamedDocumentStore settings() {
        return settings;
    }

    /**
     * Returns the store for the gateway's internal documents about a bucket, such as lifecycle progress. They are
     * removed with the bucket.
     */
    public NamedDocumentStore settings(Bucket bucket) {
        return new NamedDocumentStore(store.table(bucket.table()));
    }

    /**
     * Returns the gateway-wide settings by name, such as default quotas, rate limits and storage classes. The values
     * are those that were stored when this gateway started.
     */
    public Map<String, String> global() {
        return global;
    }

    /** Returns whether objects may begin to use data that is in a pool now: see {@link PlacementLease}. */
    public CompletableFuture<Boolean> isPoolOpen(String pool) {
        return placementLease.isOpen(pool);
    }

    /** Reads the pools of the storage classes again, for all reactors. */
    public CompletableFuture<StorageClassPlacement> refreshPlacement() {
        return placementLease.renew();
    }

    /** Returns the pools of the storage classes. A running gateway reads them every few seconds. */
    public StorageClassPlacement placement() {
        return data.placement();
    }

    /** Fails with a StoreException unless the store can read from a pool. */
    public CompletableFuture<Void> checkPool(String pool) {
        return store.blobs(StorageClassPlacement.placeOfPool(pool))
                .read(names.unique(), 0, 0, 1)
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, Bytes.EMPTY))
                .thenAccept(x -> {});
    }

    /**
     * Runs the periodic {@linkplain MetadataCopy#maintain maintenance} of the copy of the users, buckets and settings.
     */
    public CompletableFuture<Void> maintainMetadataCopy() {
        return store.metadataCopy().maintain(placeOfMetadataCopy());
    }

    /** {@linkplain MetadataCopy#moveTo Moves} the copy of the metadata to the present pool of the class STANDARD. */
    public CompletableFuture<Void> moveMetadataCopy() {
        return store.metadataCopy().moveTo(placeOfMetadataCopy());
    }

    private String placeOfMetadataCopy() {
        return placement().place("STANDARD");
    }

    /** Returns the runner of background tasks, which logs and counts their failures. */
    public BackgroundTasks background() {
        return data.background();
    }

    /** Returns the number of failures of background work, including that of the storage driver. */
    public long backgroundFailures() {
        return background().failures()
                + store.backgroundFailures()
                + otherDrivers.stream()
                        .mapToLong(other -> other.store.backgroundFailures())
                        .sum();
    }

    public AccessDeniedLog denials() {
        return denials;
    }

    public UsageLog usageLog() {
        return usageLog;
    }

    private CompletableFuture<Void> flushSummary(String table) {
        List<CompletableFuture<Void>> flushes =
                new ArrayList<>(List.of(store.table(table).flushSummary()));
        otherDrivers.forEach(other ->
                flushes.add(other.link.call(() -> other.store.table(table).flushSummary())));
        return Futures.all(flushes);
    }

    public QuotaEnforcer quotas() {
        return quotas;
    }

    /**
     * Returns the handle for reading and writing a bucket's objects. The handle uses the versioning state in
     * {@code bucket} and does not reload it.
     */
    public BucketObjects objects(Bucket bucket) {
        return objects(bucket, NotificationEventCause.NONE, null);
    }

    /**
     * Returns the objects of a bucket for one request.
     *
     * @param cause why the objects change, for observers
     * @param sender the requesting user; saves the quota check a read if this is the bucket's owner
     */
    public BucketObjects objects(Bucket bucket, NotificationEventCause cause, @Nullable User sender) {
        return objects(bucket, cause, sender, UserThrottle.NONE);
    }

    /** Returns the objects of a bucket for one request, whose store calls pass through a user's throttle. */
    public BucketObjects objects(
            Bucket bucket, NotificationEventCause cause, @Nullable User sender, UserThrottle throttle) {
        ObjectChangeObserver currentObserver = observer;
        MultisiteCallbacks zones = replication;
        BucketIndex index = new BucketIndex(
                withUpkeep(bucket.id(), new ThrottledTable(store.table(bucket.table()), throttle)),
                queues.ofTable(bucket.id()),
                names,
                garbageDelay,
                (kind, key, version, change) -> {
                    zones.markForTarget(this, bucket, kind, version, change);
                    return currentObserver.observe(bucket, cause, kind, key, version, change);
                },
                () -> zones.journal(bucket),
                CompletableFuture::allOf);
        return new BucketObjects(
                data.of(throttle, sender == null),
                bucket,
                index,
                quotas,
                downloads,
                packedBodies,
                this::awaitPackRoom,
                keyRing.store(),
                sender);
    }

    /**
     * Returns the table of a bucket's index. All changes of object versions must use it, because it keeps backtraces
     * and the notes for packs.
     */
    public Table index(Bucket bucket) {
        return withUpkeep(bucket.id(), store.table(bucket.table()));
    }

    private Table withUpkeep(String bucketId, Table index) {
        if (backtraces.isEmpty()) {
            return index;
        }
        Table noting = new PackNotingTable(
                index, store, BucketIndexEntry.SMALL_VERSIONS, clock, names.random(), bucketId, this::packIntake);
        return new BacktraceKeepingTable(
                new ClaimRevokingTable(noting, backtraces.get().driver()), backtraces.get(), background());
    }

    /** Registers the receiver of the new small versions of all reactors. */
    public void packThrough(PackIntake intake) {
        main.packIntake = intake;
    }

    public PackIntake packIntake() {
        return main.packIntake;
    }

    /** Waits until the index may take another small version of a storage class. Returns false after some seconds. */
    public CompletableFuture<Boolean> awaitPackRoom(String storageClass) {
        return packIntake().hasRoom(storageClass)
                ? CompletableFuture.completedFuture(true)
                : toMain.call(() -> packIntake().awaitRoom(storageClass));
    }

    /** Returns the backtraces of blobs, if the storage driver keeps them. */
    public Optional<BacktraceStore> backtraces() {
        return backtraces;
    }

    /** Registers the observer of {@link #reportStoreError}. It replaces an earlier one. */
    public void observeStoreErrors(BiConsumer<Bucket, StoreException> next) {
        storeErrors = next;
    }

    /** Reports that a request has found something of a bucket missing or unreadable. */
    public void reportStoreError(Bucket bucket, StoreException error) {
        toMain.execute(() -> main.storeErrors.accept(bucket, error));
    }

    /** Registers the observer of all changes that this gateway makes. It replaces an earlier one. */
    public void observe(ObjectChangeObserver next) {
        observer = next;
    }

    /**
     * Connects this gateway to multisite replication, so that its changes of objects and metadata reach the other zones
     * from now on.
     */
    public void replicate(MultisiteCallbacks zones) {
        replication = zones;
    }

    public MultisiteCallbacks replication() {
        return replication;
    }

    /** Returns the zone group that holds a bucket's objects. */
    public MultisiteCallbacks.BucketLocation location(Bucket bucket) {
        MultisiteCallbacks.BucketLocation found = replication.location(bucket);
        return found.region().equals(REGION) ? new MultisiteCallbacks.BucketLocation(region, found.elsewhere()) : found;
    }

    /** Returns the region that buckets report in place of {@link #REGION}. */
    public String region() {
        return region;
    }

    public void nameRegion(String name) {
        region = name;
    }

    public GatewayStore store() {
        return store;
    }

    /**
     * Returns the table of users, buckets and settings for direct access. Writes through the returned table bypass
     * multisite replication.
     */
    public Table root() {
        return root;
    }

    /** Returns the table of {@link #root} without its cache. */
    public EncryptingTable uncachedRoot() {
        return uncachedRoot;
    }

    /** Returns the {@link CachedTable#revision} of the users, buckets and settings. */
    public long metadataRevision() {
        return root.revision();
    }

    /** Returns the time for which the data of replaced and deleted objects stays. */
    public Duration garbageDelay() {
        return garbageDelay;
    }

    /** Returns a bucket's log of records about object changes, such as undelivered notification events. */
    public ObjectChangeLog changeLog(Bucket bucket) {
        return new ObjectChangeLog(store.table(bucket.table()));
    }

    public GarbageCollector garbageCollector() {
        return new GarbageCollector(store, buckets, downloads, clock, garbageDelay);
    }

    public Clock clock() {
        return clock;
    }

    /** Returns 32 random hexadecimal digits. */
    public String uniqueName() {
        return names.unique();
    }

    /** Returns the queues that serialize one kind of work in this gateway, such as writing log objects. */
    public RowUpdateQueues queues(String kind) {
        return queues.ofTable(kind);
    }
}
