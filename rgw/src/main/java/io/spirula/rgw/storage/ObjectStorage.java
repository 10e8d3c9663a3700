package io.spirula.rgw.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.store.LruMap;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.ReactorLink;
import io.spirula.rgw.journal.DamagedJournalException;
import io.spirula.rgw.keyring.KeySetStore;
import io.spirula.rgw.pack.PackedBodyCache;
import io.spirula.rgw.store.ActiveDownloads;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowUpdateQueues;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.ThrottledTable;
import io.spirula.rgw.stream.UserThrottle;
import io.spirula.rgw.stream.WorkerPool;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The contents of all buckets, as one reactor sees them: the indexes, and the data in the pools. It opens a bucket's
 * objects so that each change passes through its commit steps.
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
    private final BlobReservations reservations;

    /** Empty for a driver whose indexes need no journal. */
    private final Optional<JournalBacklog> backlog;

    private final Map<String, Boolean> bucketsWithJournals = Collections.synchronizedMap(new LruMap<>(10_000));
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
        this.reservations = new BlobReservations(store, ids, data.background(), this::startJournal);
        this.backlog = store.repair()
                .map(driver -> new JournalBacklog(
                        this::journal,
                        driver.reactor(),
                        ids.clock(),
                        data.background(),
                        main == null ? null : main.backlog.orElseThrow(),
                        toMain));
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
        ObjectChangeObserver events = observer;
        MultisiteCallbacks zones = metadata.multisite().callbacks();
        CommitSteps steps = steps(bucket.id())
                .and(change -> CommitStep.FollowUp.of(
                        events.observe(bucket, cause, change.kind(), change.key(), change.version(), change.row())))
                .and(change -> {
                    zones.markForTarget(ids, bucket, change.kind(), change.version(), change.row());
                    MultisiteCallbacks.SyncLogWriter log = zones.journal(bucket);
                    return log == null
                            ? CommitStep.FollowUp.NONE
                            : CommitStep.FollowUp.of(log.record(change.kind(), change.version(), change.row()));
                });
        BucketIndex index = new BucketIndex(
                new ThrottledTable(index(bucket), throttle),
                queues.ofTable(bucket.id()),
                ids,
                garbageDelay,
                steps,
                () -> zones.journal(bucket),
                CompletableFuture::allOf);
        return new BucketObjects(this, data.of(throttle, sender == null), bucket, index, sender);
    }

    /**
     * Returns the steps of every change of a bucket's versions: quota, garbage, and protection of the index. Requests
     * add events and replication.
     */
    public CommitSteps steps(String bucketId) {
        CommitSteps steps =
                new CommitSteps(List.of(CommitSteps::countUsage, CommitSteps.listGarbage(ids, garbageDelay)));
        return backlog.map(journal -> steps.and(new JournalStep(bucketId, ids, garbageDelay, journal, packAdmission)))
                .orElse(steps);
    }

    /** Returns the steps of a move into a pack, whose caller journals the versions of the whole pack at once. */
    public CommitSteps stepsOfPacking() {
        return new CommitSteps(List.of(CommitSteps.listGarbage(ids, garbageDelay), change -> {
            new VersionName(change.key(), change.version().name())
                    .mark(change.row().evenIfSealed().oneOfMany(), ids);
            return CommitStep.FollowUp.NONE;
        }));
    }

    /** Returns a view of an index whose changes cause no events and no entries in the sync log. */
    BucketIndex unobservedIndex(Bucket bucket) {
        return new BucketIndex(
                index(bucket),
                queues.ofTable(bucket.id()),
                ids,
                garbageDelay,
                steps(bucket.id()),
                () -> null,
                CompletableFuture::allOf);
    }

    public BucketJournal journal(String bucketId) {
        return new BucketJournal(store, pools, ids, reservations, bucketId);
    }

    private void startJournal(String bucketId) {
        data.background().start("create the journal of a bucket index", () -> requireJournal(bucketId));
    }

    /** Creates a bucket's journal, because a rebuild restores only the uploads and copies that are younger than it. */
    CompletableFuture<Void> requireJournal(String bucketId) {
        BucketJournal journal = journal(bucketId);
        return backlog.isEmpty() || bucketsWithJournals.containsKey(bucketId)
                ? CompletableFuture.allOf()
                : journal.writable()
                        .thenCompose(one -> journal.open(one).thenRun(() -> {
                            if (!data.driver().isHandoff(one.place())) { // That journal ends with the outage.
                                bucketsWithJournals.put(bucketId, true);
                            }
                        }))
                        .exceptionallyCompose(FutureFailures.ignoring(DamagedJournalException.class));
    }

    /** Makes sure that a bucket's journal has the present states of some versions. */
    public CompletableFuture<Void> journalNow(String bucketId, List<VersionName> versions) {
        return journalNow(bucketId, versions, ids.steadyNow());
    }

    /** Also fails if the index was rebuilt since a time, which may have undone what the caller has seen there. */
    public CompletableFuture<Void> journalNow(String bucketId, List<VersionName> versions, Instant since) {
        return backlog.map(journal -> journal.flush(
                        bucketId,
                        versions.stream()
                                .map(name -> new BucketJournal.Update(name, null))
                                .toList(),
                        since))
                .orElseGet(CompletableFuture::allOf);
    }

    /** Journals the present states of some versions within a few seconds. */
    public void journalSoon(String bucketId, List<VersionName> versions) {
        backlog.ifPresent(
                journal -> versions.forEach(name -> journal.add(bucketId, new BucketJournal.Update(name, null))));
    }

    /** Journals the changes that wait in this gateway. */
    public CompletableFuture<Void> drainBacklog() {
        return backlog.map(JournalBacklog::drain).orElseGet(CompletableFuture::allOf);
    }

    CompletableFuture<Boolean> awaitRoom(String bucketId) {
        return backlog.map(journal -> journal.awaitRoom(bucketId)).orElseGet(() -> completedFuture(true));
    }

    /** Returns the changes that wait for their journals, if the driver's indexes have any. */
    public Optional<JournalBacklog> backlog() {
        return backlog;
    }

    public BlobReservations reservations() {
        return reservations;
    }

    QuotaEnforcer quotas() {
        return quotas;
    }

    ActiveDownloads downloads() {
        return downloads;
    }

    KeySetStore ringKeys() {
        return metadata.keyRing().store();
    }

    /** Returns the table of a bucket's index. All changes of its versions must pass through the {@link #steps}. */
    public Table index(Bucket bucket) {
        return store.table(bucket.table());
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

    /** Returns the {@linkplain GatewayMetadata#division division} of the periodic work on buckets. */
    public WorkDivision division() {
        return metadata.division();
    }

    public GarbageCollector garbageCollector() {
        return new GarbageCollector(this, metadata.buckets(), ids);
    }

    /** Returns the time for which the data of replaced and deleted objects stays. */
    public Duration garbageDelay() {
        return garbageDelay;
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
