package io.spirula.rgw.storage;

import io.spirula.common.stream.ReactorLink;
import io.spirula.rgw.backtrace.BacktraceKeepingTable;
import io.spirula.rgw.backtrace.BacktraceStore;
import io.spirula.rgw.backtrace.ClaimRevokingTable;
import io.spirula.rgw.pack.PackNotingTable;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.pack.PackedBodyCache;
import io.spirula.rgw.pack.SlotBacktraces;
import io.spirula.rgw.store.ActiveDownloads;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowUpdateQueues;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.ThrottledTable;
import io.spirula.rgw.stream.UserThrottle;
import io.spirula.rgw.stream.WorkerPool;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The contents of all buckets, as one reactor sees them: the indexes, and the data in the pools. It opens a bucket's
 * objects so that each change keeps its backtraces and its notes for packs, and reaches the observer and the other
 * zones.
 */
public final class ObjectStorage {
    /** The largest part, and the largest object that is not uploaded in parts. */
    public static final long MAX_PUT_BYTES = 5L << 30;

    private final GatewayStore store;
    private final StoragePools pools;
    private final GatewayMetadata metadata;
    private final IdGenerator ids;
    private final QuotaEnforcer quotas;
    private final Duration garbageDelay;
    private final Optional<BacktraceStore> backtraces;
    private final RowUpdateQueues queues;
    private final ActiveDownloads downloads;
    private final PackedBodyCache packedBodies;
    private final PackAdmission packAdmission;
    private volatile ObjectDataContext data;
    private volatile long maxPutBytes = MAX_PUT_BYTES;
    private volatile ObjectChangeObserver observer = ObjectChangeObserver.NONE;

    /** @param main the instance on the gateway's main reactor; null for that one itself */
    ObjectStorage(
            ObjectDataContext data,
            StoragePools pools,
            GatewayMetadata metadata,
            IdGenerator ids,
            QuotaEnforcer quotas,
            Duration garbageDelay,
            @Nullable ObjectStorage main,
            ReactorLink toMain) {
        this.store = data.driver();
        this.data = data;
        this.pools = pools;
        this.metadata = metadata;
        this.ids = ids;
        this.quotas = quotas;
        this.garbageDelay = garbageDelay;
        this.backtraces = store.repair()
                .map(driver -> new BacktraceStore(
                        driver,
                        new SlotBacktraces(new PackStore(store), BucketIndexEntry.SMALL_VERSIONS),
                        BucketIndexEntry.FORMAT,
                        ids.clock(),
                        ids::unique));
        this.queues = main == null ? new RowUpdateQueues() : main.queues.through(toMain);
        this.downloads = main == null ? new ActiveDownloads(ids.clock()) : main.downloads;
        this.packedBodies = main == null ? new PackedBodyCache(ids.clock()) : main.packedBodies;
        this.packAdmission = new PackAdmission(main == null ? null : main.packAdmission, toMain);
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
        MultisiteCallbacks zones = metadata.multisite().callbacks();
        BucketIndex index = new BucketIndex(
                withUpkeep(bucket.id(), new ThrottledTable(store.table(bucket.table()), throttle)),
                queues.ofTable(bucket.id()),
                ids,
                garbageDelay,
                (kind, key, version, change) -> {
                    zones.markForTarget(ids, bucket, kind, version, change);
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
                packAdmission::awaitRoom,
                metadata.keyRing().store(),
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
                index,
                store,
                BucketIndexEntry.SMALL_VERSIONS,
                ids.clock(),
                ids.random(),
                bucketId,
                packAdmission::intake);
        return new BacktraceKeepingTable(
                new ClaimRevokingTable(noting, backtraces.get().driver()), backtraces.get(), data.background());
    }

    /**
     * Returns the store for the gateway's internal documents about a bucket, such as lifecycle progress. They are
     * removed with the bucket.
     */
    public NamedDocumentStore settings(Bucket bucket) {
        return new NamedDocumentStore(store.table(bucket.table()));
    }

    /** Returns a bucket's log of records about object changes, such as undelivered notification events. */
    public ObjectChangeLog changeLog(Bucket bucket) {
        return new ObjectChangeLog(store.table(bucket.table()));
    }

    public GarbageCollector garbageCollector() {
        return new GarbageCollector(store, metadata.buckets(), downloads, ids.clock(), garbageDelay);
    }

    /** Returns the time for which the data of replaced and deleted objects stays. */
    public Duration garbageDelay() {
        return garbageDelay;
    }

    /** Returns the backtraces of blobs, if the storage driver keeps them. */
    public Optional<BacktraceStore> backtraces() {
        return backtraces;
    }

    public GatewayStore store() {
        return store;
    }

    public StoragePools pools() {
        return pools;
    }

    public PackAdmission packAdmission() {
        return packAdmission;
    }

    /** Returns the queues that serialize the work on one row, for all reactors together. */
    public RowUpdateQueues queues() {
        return queues;
    }

    /** Registers the observer of all changes that this reactor makes. It replaces an earlier one. */
    public void observe(ObjectChangeObserver next) {
        observer = next;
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

    void bufferIn(StreamBuffers memory) {
        data = new ObjectDataContext(store, data.placements(), memory, data.workers(), data.background());
    }

    PackedBodyCache packedBodies() {
        return packedBodies;
    }
}
