package io.spirula.rgw.sync;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.ReplicationLog;
import io.spirula.rgw.rotation.KeyRingUpkeep;
import io.spirula.rgw.rotation.KeyRotation;
import io.spirula.rgw.rotation.KeyZone;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultisiteCallbacks;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.ObjectChangeObserver;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.sync.replica.SyncLogEntry;
import io.spirula.rgw.zone.Period;
import io.spirula.rgw.zone.RealmMembership;
import io.spirula.rgw.zone.SyncBacklog;
import io.spirula.rgw.zone.SyncStatus;
import io.spirula.rgw.zone.ZoneConfigStore;
import io.spirula.rgw.zone.ZoneJson;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs multisite replication in one gateway. Each gateway sends its own changes and answers other zones. One gateway
 * per zone, called the worker, also runs metadata sync, full sync and retries.
 *
 * <p>The worker shows that it is alive by rewriting the zone's sync status. Another gateway takes over if the status
 * has not changed for ten seconds. Two simultaneous workers are harmless: they only duplicate some work.
 */
public final class MultisiteAgent implements MultisiteCallbacks, AutoCloseable {
    private static final Duration TAKEOVER = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofSeconds(1);

    /** The time for which the deletion of a bucket waits for the deletions of its objects to reach all zones. */
    private static final Duration DRAINING = Duration.ofSeconds(20);

    /**
     * The factor between the time that computing the sync backlog took and the pause before it is computed again. The
     * pause bounds the load in a zone with many buckets.
     */
    private static final int REST = 20;

    private static final Duration LONGEST_REST = Duration.ofMinutes(1);
    private static final String RESCUE = "clean up deleted buckets";

    private final RealmView zones;
    private final SyncLimits limits;
    private final MetadataSync metadata;
    private final SyncRpcServer service;
    private final SyncTaskRunner tasks;
    private final KeyRingUpkeep keyUpkeep;
    private final Map<String, PeerZoneReplicator> peers = new TreeMap<>();
    private String name = "";
    private boolean isWorker;
    private boolean isRescuing;
    private long metadataMs;

    /** The {@link RealmMembership#term} in which this gateway last completed a metadata sync; empty if it never has. */
    private String copiedTerm = "";

    private volatile @Nullable SyncStatus status;
    private long statusSinceNanos;

    MultisiteAgent(
            GatewayMetadata gatewayMetadata,
            ObjectStorage storage,
            IdGenerator ids,
            BackgroundTasks background,
            Reactor reactor,
            ZoneTransport transport,
            SyncLimits limits) {
        this.limits = limits;
        zones = new RealmView(gatewayMetadata, storage, ids, background, reactor, transport, this::send);
        metadata = new MetadataSync(zones);
        service = new SyncRpcServer(zones, metadata);
        tasks = new SyncTaskRunner(reactor, background);
        keyUpkeep = new KeyRingUpkeep(
                gatewayMetadata,
                storage,
                ids.clock(),
                reactor,
                () -> zones.refresh().thenApply(now -> now.isMaster() && !now.isJoining() ? keyZones() : List.of()));
    }

    /** Takes part in the gateway's operations from now on, and reads the zone's period. */
    CompletableFuture<?> connect() {
        zones.metadata().multisite().connect(this);
        return zones.refresh();
    }

    /**
     * Starts the background tasks that replicate changes and track the period. Admin commands do not call this; they
     * leave that work to the gateways.
     */
    public void start() {
        name = zones.ids().unique();
        CompletableFuture<Duration> idle = completedFuture(SyncTaskRunner.PAUSE);
        tasks.repeat(
                "read the period",
                Duration.ZERO,
                () -> zones.refresh().thenCompose(this::follow).thenApply(x -> SyncTaskRunner.PAUSE));
        tasks.repeat(SyncStatus.METADATA, POLL, () -> isWorker ? copyMetadata() : idle);
        tasks.repeat("count the logs", POLL, () -> isWorker ? count() : idle);
    }

    public Clock clock() {
        return zones.ids().clock();
    }

    /** Returns the reactor on which the gateway's store completes its futures. */
    public Reactor reactor() {
        return zones.reactor();
    }

    public ZoneConfigStore store() {
        return zones.store();
    }

    /** Returns the period as it was last read. */
    public RealmMembership membership() {
        return zones.membership();
    }

    /** Returns the zone's status as it was last read, or null if there is none. */
    public @Nullable SyncStatus status() {
        return status;
    }

    /** Returns a line for each zone that is refused because of its release, and still runs. */
    public List<String> refusedZones() {
        return zones.peers().stream()
                .map(zones::link)
                .filter(ZoneRpcClient::isRefused)
                .map(ZoneRpcClient::problem)
                .toList();
    }

    public PeriodAdmin periods() {
        return new PeriodAdmin(zones);
    }

    /** Returns all zones of the realm for the work on their key rings, this one first. */
    public List<KeyZone> keyZones() {
        KeyZone own =
                new KeyZone.Local(zones.nameOf(membership().self().id()), zones.metadata(), zones.storage(), clock());
        return Stream.concat(Stream.of(own), zones.peers().stream().map(id -> new PeerKeyZone(zones, id)))
                .toList();
    }

    /** Returns the operations on the keys of all zones, which pass lines for the operator to {@code out}. */
    public KeyRotation keyRotation(Consumer<String> out) {
        if (membership().isJoining()) {
            throw new SyncException("this cluster is about to join a realm, whose keys it will get");
        }
        return new KeyRotation(zones.metadata().keyRing(), keyZones(), reactor(), out);
    }

    public KeyRingUpkeep keyUpkeep() {
        return keyUpkeep;
    }

    @Override
    public CompletableFuture<Boolean> askMasterForKeys() {
        return zones.refresh()
                .thenCompose(now -> now.isMaster()
                        ? completedFuture(!now.isJoining())
                        : zones.exchangeKeys().thenApply(x -> false));
    }

    public SyncVerifier audit() {
        return new SyncVerifier(zones);
    }

    /** Returns whether an HTTP request is a multisite RPC from another zone. */
    public static boolean serves(Request request) {
        return request.path().equals(ZoneTransport.PATH)
                && request.headers().get("authorization", "").startsWith(RpcEnvelope.SCHEME);
    }

    /** Handles a multisite RPC from another zone. */
    public CompletableFuture<Response> handle(Request request) {
        return service.handle(request);
    }

    @Override
    public @Nullable SyncLogWriter journal(Bucket bucket) {
        return zones.neighbours().isEmpty() ? null : zones.replica(bucket);
    }

    /** Returns whether this is the master zone of the bucket's zone group, or in no realm. */
    @Override
    public boolean sendsToTarget(Bucket bucket) {
        RealmMembership membership = membership();
        return !membership.isInRealm()
                || membership
                        .period()
                        .home(bucket.documents())
                        .master()
                        .equals(membership.self().id());
    }

    @Override
    public boolean sharesWithSender(Bucket bucket, Bytes key) {
        if (sendsToTarget(bucket)) {
            return false;
        }
        String self = membership().self().id();
        String sender = membership().period().home(bucket.documents()).master();
        return Stream.of(zones.prefixes(bucket, self, sender), zones.prefixes(bucket, sender, self))
                .allMatch(prefixes -> prefixes.stream().map(Bytes::of).anyMatch(key::startsWith));
    }

    @Override
    public void markForTarget(
            IdGenerator ids,
            Bucket bucket,
            ObjectChangeObserver.ObjectChangeKind kind,
            ObjectVersion version,
            RowCompareAndSet change) {
        if (bucket.document(ReplicationConfiguration.DOCUMENT) != null && sendsToTarget(bucket)) {
            ReplicationLog.mark(ids, bucket, kind, version, change);
        }
    }

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return metadata.commit(change);
    }

    @Override
    public CompletableFuture<Void> checkEmpty(Bucket bucket) {
        // An administrator may have removed a lost zone since the period was last read.
        return zones.peers().isEmpty()
                ? CompletableFuture.allOf()
                : zones.refresh().thenCompose(x -> checkOtherZones(bucket));
    }

    private CompletableFuture<Void> checkOtherZones(Bucket bucket) {
        long start = zones.nanoTime();
        Period.ZoneGroup home = membership().period().home(bucket.documents());
        List<String> others =
                zones.peers().stream().filter(zone -> home.zone(zone) != null).toList();
        return others.isEmpty()
                ? CompletableFuture.allOf()
                : AsyncLoop.whileTrue(() -> isDraining(bucket, others, start));
    }

    /**
     * Checks once whether a bucket is empty in all zones, before its deletion. Returns false if it is empty. Returns
     * true, after a pause, if changes are still being replicated and the check must be repeated. Fails with
     * BucketNotEmpty if a zone has objects or the wait has timed out.
     */
    private CompletableFuture<Boolean> isDraining(Bucket bucket, List<String> others, long startNanos) {
        return SyncRpcServer.contents(zones.replica(bucket)).thenCompose(own -> {
            if (own.objects()) {
                throw S3Error.BUCKET_NOT_EMPTY.ofBucket(bucket.name());
            }
            return AsyncLoop.map(others, zone -> contents(bucket, zone)).thenCompose(answers -> {
                boolean pending = own.pending() || answers.stream().anyMatch(ZoneRpc.BucketEmptinessResponse::pending);
                int filled = answers.stream()
                        .map(ZoneRpc.BucketEmptinessResponse::objects)
                        .toList()
                        .indexOf(true);
                if (pending && zones.nanoTime() - startNanos < DRAINING.toNanos()) {
                    return zones.after(POLL.dividedBy(4));
                }
                if (pending || filled >= 0) {
                    String reason = pending
                            ? "Changes of the bucket are still being replicated."
                            : "The bucket has objects in zone " + zones.nameOf(others.get(filled)) + ".";
                    throw S3Error.BUCKET_NOT_EMPTY.exception(reason).with("BucketName", bucket.name());
                }
                return completedFuture(false);
            });
        });
    }

    private CompletableFuture<ZoneRpc.BucketEmptinessResponse> contents(Bucket bucket, String zone) {
        return zones.link(zone)
                .call(ZoneRpc.CONTENTS, ZoneRpc.BucketName.of(bucket))
                .exceptionally(error -> {
                    throw S3Error.SERVICE_UNAVAILABLE.exception(
                            "A bucket can only be deleted while all zones answer, and zone " + zones.nameOf(zone)
                                    + " does not.");
                });
    }

    @Override
    public CompletableFuture<Instant> arrivedUntil() {
        return AsyncLoop.map(
                        zones.neighbours(), zone -> store().find(ZoneConfigStore.BACKLOG + zone, SyncBacklog.class))
                .thenApply(backlogs -> Instant.ofEpochMilli(backlogs.stream()
                        .mapToLong(backlog -> backlog == null ? 0 : backlog.arrivedUntilMs())
                        .reduce(Long.MAX_VALUE, Math::min)));
    }

    @Override
    public boolean isReadOnly() {
        Period.Zone own = membership().period().zone(membership().self().id());
        return own != null && own.readOnly();
    }

    @Override
    public BucketLocation location(Bucket bucket) {
        RealmMembership membership = membership();
        Period.ZoneGroup home = membership.period().home(bucket.documents());
        Period.ZoneGroup own = membership.group();
        // A zone that has been removed from the period still serves the objects that it has.
        if (own.id().isEmpty()) {
            return new BucketLocation(MultisiteLink.REGION, null);
        }
        return home.id().isEmpty()
                ? BucketLocation.UNKNOWN
                : new BucketLocation(home.apiName(), home.id().equals(own.id()) ? null : home.endpoint());
    }

    @Override
    public Bucket locate(Bucket draft, String region) {
        Period period = membership().period();
        List<Period.ZoneGroup> groups = period.groups();
        Period.ZoneGroup own = membership().group();
        if (own.id().isEmpty() && !period.master().isEmpty()) {
            throw S3Error.SERVICE_UNAVAILABLE.exception("This gateway's zone is not in the period that it knows.");
        }
        Optional<Period.ZoneGroup> named = Stream.concat(Stream.of(own), groups.stream())
                .filter(group -> group.apiName().equals(region))
                .findFirst();
        if (named.isEmpty() && !region.isEmpty() && groups.size() > 1) {
            // A misspelled region must not put the objects into another country.
            throw S3Error.INVALID_LOCATION_CONSTRAINT.exception();
        }
        String id = named.orElse(own).id();
        return id.isEmpty() || id.equals(period.home(Map.of()).id())
                ? draft
                : draft.withDocument(Period.BUCKET_GROUP, id).withDocument(Period.BUCKET_REALM, period.realmId());
    }

    private void send(Bucket bucket, SyncLogEntry mark) {
        PeerZoneReplicator peer = peers.get(mark.zone());
        if (peer != null) {
            peer.send(bucket, mark);
        }
    }

    /**
     * Adapts to the current period: starts replication to zones that have joined, and stops it for removed zones. Also
     * decides whether this gateway runs the zone's metadata sync, full sync and retries.
     */
    private CompletableFuture<Void> follow(RealmMembership membership) {
        for (String zone : List.copyOf(peers.keySet())) {
            if (!zones.peers().contains(zone)) {
                requireNonNull(peers.remove(zone)).close();
            }
        }
        zones.peers()
                .forEach(zone ->
                        peers.computeIfAbsent(zone, x -> new PeerZoneReplicator(zones, zone, limits, () -> isWorker)));
        if (!membership.isInRealm()) {
            isWorker = false;
            status = null;
            return CompletableFuture.allOf();
        }
        return zones.store().read(ZoneConfigStore.STATUS).thenCompose(this::renew);
    }

    private CompletableFuture<Void> renew(@Nullable Bytes stored) {
        SyncStatus read = stored == null ? null : ZoneJson.read(stored, SyncStatus.class);
        if (read == null || !read.equals(status)) {
            statusSinceNanos = zones.nanoTime();
        }
        status = read;
        if (read != null
                && !read.worker().startsWith(name)
                && zones.nanoTime() - statusSinceNanos < TAKEOVER.toNanos()) {
            isWorker = false;
            return CompletableFuture.allOf();
        }
        SortedMap<String, String> problems = new TreeMap<>(tasks.problems());
        List<SyncStatus.PeerZoneSyncStatus> all =
                peers.values().stream().map(peer -> peer.status(problems)).toList();
        long copiedMs = copiedTerm.isEmpty() && read != null
                ? read.metadataMs()
                : copiedTerm.equals(zones.membership().term()) ? metadataMs : 0;
        SyncStatus next = new SyncStatus(name + " " + zones.nanoTime(), zones.nowMs(), copiedMs, problems, all);
        // A zone whose disk is full cannot store this, and must still send its changes.
        return zones.store()
                .replace(ZoneConfigStore.STATUS, stored, next)
                .whenComplete((held, error) -> isWorker = error != null || held)
                .thenAccept(held -> status = held ? next : read);
    }

    private CompletableFuture<Duration> count() {
        long start = zones.nanoTime();
        return new SyncBacklogCounter(zones, peers)
                .run()
                .thenApply(x -> Duration.ofNanos(Math.clamp(
                        REST * (zones.nanoTime() - start), SyncTaskRunner.PAUSE.toNanos(), LONGEST_REST.toNanos())));
    }

    private CompletableFuture<Duration> copyMetadata() {
        long startMs = zones.nowMs();
        boolean isMaster = zones.membership().isMaster();
        String period = zones.membership().period().id();
        String term = zones.membership().term();
        return zones.buckets()
                .orphans()
                .thenCompose(orphans -> (isMaster ? completedFuture(true) : metadata.copy()).thenCompose(complete -> {
                    if (!complete) {
                        return completedFuture(POLL);
                    }
                    if (orphans.isEmpty()) {
                        tasks.report(RESCUE, "");
                    } else if (!isRescuing) {
                        isRescuing = true;
                        tasks.watch(RESCUE, new OrphanBucketRescue(zones).run(orphans), () -> isRescuing = false);
                    }
                    return (term.equals(copiedTerm)
                                    ? completedFuture(true)
                                    : zones.store().put(ZoneConfigStore.COPIED, period))
                            .thenApply(x -> {
                                metadataMs = startMs;
                                copiedTerm = term;
                                return POLL;
                            });
                }));
    }

    /** Ends the background tasks. */
    @Override
    public void close() {
        tasks.close();
        zones.reactor().execute(() -> peers.values().forEach(PeerZoneReplicator::close));
    }
}
