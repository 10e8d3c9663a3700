package io.spirula.rgw.replication.send;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.env.Reactor;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.s3.S3Transport;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.ReplicationLog;
import io.spirula.rgw.replication.ReplicationState;
import io.spirula.rgw.replication.ReplicationStatus;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.WorkDivision;
import io.spirula.rgw.storage.WorkDivision.Role;
import io.spirula.rgw.store.CachedTable;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Replicates this gateway's share of the buckets to their targets, and follows the state of the others. */
public final class ReplicationAgent implements AutoCloseable {
    private static final Duration POLL = Duration.ofSeconds(1);

    /** The time in which one of the gateways lists the buckets again although none is known to have changed. */
    private static final Duration LISTING_PERIOD = Duration.ofMinutes(1);

    /** The shortest pause between two counts of a backlog that has no target. */
    private static final Duration RECOUNT = Duration.ofSeconds(10);

    /** The number of idle buckets that are polled in a second, at most. */
    private static final int POLLS_PER_SECOND = 100;

    /** The factor between the time that listing the buckets has taken, and the pause before the next listing. */
    private static final int REST = 10;

    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final IdGenerator ids;
    private final BackgroundTasks background;
    private final Reactor reactor;
    private final S3Transport transport;
    private final BucketLink.DataKeys keys;
    private final String name;
    private final UnsettledWrites unsettled;

    /** The buckets that have a configuration, or have had one, by their ids. */
    private final Map<String, Watch> watches = new TreeMap<>();

    private final Map<String, TransferSlots> slots = new HashMap<>();
    private volatile List<ReplicationStatus> statuses = List.of();
    private volatile boolean closed;
    private long listedRevision = CachedTable.UNKNOWN_REVISION;
    private long listedNanos;

    /** @param reactor the reactor on which the gateway's store and the transport complete their futures */
    public ReplicationAgent(
            GatewayMetadata metadata,
            ObjectStorage storage,
            IdGenerator ids,
            BackgroundTasks background,
            Reactor reactor,
            S3Transport transport,
            BucketLink.DataKeys keys) {
        this.metadata = metadata;
        this.storage = storage;
        this.ids = ids;
        this.background = background;
        this.reactor = reactor;
        this.transport = transport;
        this.keys = keys;
        name = ids.unique();
        unsettled = new UnsettledWrites(reactor.clock(), this::later);
    }

    /** Starts the background tasks. */
    public void start() {
        reactor.execute(this::followBuckets);
    }

    /**
     * Returns the replicated buckets in the order of their names, as of a few seconds ago, and one more for each
     * gateway. Any thread may call this.
     */
    public List<ReplicationStatus> statuses() {
        return statuses;
    }

    private void followBuckets() {
        if (closed) {
            return;
        }
        long startNanos = reactor.clock().nanoTime();
        background.startRecurring("find the buckets to replicate", this::listBuckets, () -> {
            statuses = watches.values().stream()
                    .flatMap(watch -> watch.status().stream())
                    .sorted(Comparator.comparing(ReplicationStatus::bucket))
                    .toList();
            long restNanos = REST * (reactor.clock().nanoTime() - startNanos);
            later(
                    Duration.ofNanos(Math.clamp(restNanos, POLL.toNanos(), LISTING_PERIOD.toNanos() / 4)),
                    this::followBuckets);
        });
    }

    private void later(Duration delay, Runnable task) {
        if (!closed) { // The reactor may have stopped, too.
            reactor.schedule(delay, task);
        }
    }

    private CompletableFuture<Void> listBuckets() {
        long revision = metadata.revision();
        long startNanos = reactor.clock().nanoTime();
        if (revision == listedRevision
                && revision != CachedTable.UNKNOWN_REVISION
                && startNanos - listedNanos
                        < LISTING_PERIOD.toNanos() * metadata.division().gateways()) {
            return CompletableFuture.allOf();
        }
        Set<String> seen = new HashSet<>();
        // A gateway that has never had a target does not read its buckets.
        return ReplicationTarget.wasEverAdded(metadata.settings())
                .thenCompose(any -> !any
                        ? CompletableFuture.allOf()
                        : metadata.buckets().each(bucket -> {
                            if (bucket.document(ReplicationConfiguration.SINCE) == null) {
                                return CompletableFuture.allOf();
                            }
                            seen.add(bucket.id());
                            return follow(bucket);
                        }))
                .thenRun(() -> {
                    listedRevision = revision;
                    listedNanos = startNanos;
                    watches.keySet().retainAll(seen);
                });
    }

    /** Starts to watch a bucket anew if anything has changed that decides what is sent where. */
    private CompletableFuture<Void> follow(Bucket listed) {
        Bucket bucket = ReplicationConfiguration.brief(listed);
        ReplicationConfiguration configuration =
                metadata.multisite().callbacks().sendsToTarget(listed) ? ReplicationConfiguration.of(bucket) : null;
        CompletableFuture<@Nullable ReplicationTarget> target = configuration == null
                ? completedFuture(null)
                : ReplicationTarget.find(metadata.settings(), configuration.target());
        return target.thenAccept(stored -> {
            Watch old = watches.get(bucket.id());
            if (old == null
                    || !old.bucket.equals(bucket)
                    || !Objects.equals(old.configuration, configuration)
                    || !Objects.equals(old.target, stored)) {
                Watch watch = new Watch(bucket, configuration, stored);
                watches.put(bucket.id(), watch);
                watch.poll();
            }
        });
    }

    /** One bucket with one configuration. It ends when it is no longer among the {@link #watches}. */
    private final class Watch {
        final Bucket bucket;
        /** The configuration; null if it has been removed, or another zone sends the bucket. */
        final @Nullable ReplicationConfiguration configuration;

        final @Nullable ReplicationTarget target;
        final SenderLease lease;

        @Nullable
        BucketReplicator replicator;

        boolean isBusy;
        boolean isCleared;
        boolean wasPolled;
        int skippedPolls;
        long nextCountNanos = reactor.clock().nanoTime();

        /** The reason why the polls have failed since {@link #failedMs}; empty if the last one has succeeded. */
        String failure = "";

        long failedMs;

        Watch(Bucket bucket, @Nullable ReplicationConfiguration configuration, @Nullable ReplicationTarget target) {
            this.bucket = bucket;
            this.configuration = configuration;
            this.target = target;
            lease = new SenderLease(storage, ids.clock(), bucket, reactor.clock(), name);
            if (configuration != null && target != null && target.owners().contains(bucket.owner())) {
                replicator = replicator(configuration, target);
            }
        }

        private BucketReplicator replicator(ReplicationConfiguration rules, ReplicationTarget server) {
            S3Transport leased = (to, call) -> unsettled.send(to, call, () -> send(to, call));
            var link = new BucketLink(
                    metadata,
                    storage,
                    ids,
                    background,
                    bucket,
                    rules,
                    new TargetBucket(leased, server, rules.bucket(), ids.clock()),
                    keys);
            String hash = ReplicationConfiguration.fingerprint(bucket, server);
            return new BucketReplicator(
                    link,
                    reactor,
                    lease,
                    slots.computeIfAbsent(server.name(), x -> new TransferSlots()),
                    unsettled,
                    hash,
                    this::isOpen);
        }

        boolean isOpen() {
            return !closed && equals(watches.get(bucket.id()));
        }

        /** Sends a request, and breaks it off when this gateway may no longer send. */
        private CompletableFuture<S3Transport.Reply> send(S3Transport.Server server, S3Transport.Call call) {
            if (!isOpen() || !lease.isHeld()) {
                call.body().close();
                return CompletableFuture.failedFuture(leaseEnded());
            }
            ByteSource body = call.body()
                    .through(read -> read.thenApply(piece -> {
                        if (!isOpen() || !lease.isHeld()) {
                            throw leaseEnded();
                        }
                        return piece;
                    }));
            return transport.send(server, call.with(body, call.length()));
        }

        private static S3ClientException leaseEnded() {
            return new S3ClientException("this gateway could not renew its lease on the bucket in time");
        }

        void poll() {
            if (!isOpen()) {
                return;
            }
            background.start(
                    "replicate bucket " + bucket.qualifiedName(),
                    () -> work().exceptionally(BucketRegistry.ifRemoved(false))
                            .thenAccept(hadWork -> isBusy = hadWork)
                            .whenComplete((x, error) -> polled(error)),
                    () -> later(POLL.multipliedBy(isBusy ? 1 : 1 + watches.size() / POLLS_PER_SECOND), this::poll));
        }

        private void polled(@Nullable Throwable error) {
            wasPolled = true;
            failedMs = failure.isEmpty() ? ids.clock().now().toEpochMilli() : failedMs;
            failure = error == null ? "" : "cannot use the bucket's index: " + BackgroundTasks.reason(error);
        }

        /** Keeps the state of a bucket current whose target is missing, because its backlog still grows. */
        private CompletableFuture<Boolean> countWithoutTarget(ReplicationConfiguration rules) {
            long startNanos = reactor.clock().nanoTime();
            return lease.read()
                    .thenCompose(isFree -> !isFree || startNanos - nextCountNanos < 0
                            ? completedFuture(false)
                            : new ReplicationLog(metadata, storage.store(), ids, bucket)
                                    .backlog()
                                    .thenCompose(backlog -> {
                                        long endNanos = reactor.clock().nanoTime();
                                        nextCountNanos =
                                                endNanos + Math.max(REST * (endNanos - startNanos), RECOUNT.toNanos());
                                        return isOpen()
                                                ? lease.renew(
                                                        lease.state().comparison(),
                                                        backlog,
                                                        ReplicationStatus.missingTarget(rules))
                                                : completedFuture(false);
                                    }));
        }

        /** Reads the state of another gateway's bucket so rarely that all gateways together read it once a poll. */
        private CompletableFuture<Boolean> observe(WorkDivision division) {
            if (configuration == null || wasPolled && failure.isEmpty() && ++skippedPolls < division.gateways()) {
                return completedFuture(false);
            }
            skippedPolls = 0;
            return lease.read().thenApply(isFree -> false);
        }

        private CompletableFuture<Boolean> work() {
            // A sender finishes its work first, because a change of the sender costs a pause.
            if (!isBusy && !metadata.division().owns(Role.COMMON, bucket)) {
                return observe(metadata.division());
            }
            if (replicator != null) {
                return replicator.poll();
            }
            if (configuration != null) {
                return countWithoutTarget(configuration);
            }
            return (isCleared ? CompletableFuture.allOf() : clear()).thenApply(x -> false);
        }

        /** Removes what the replication has stored. The state goes first, so that a later one compares everything. */
        private CompletableFuture<Void> clear() {
            NamedDocumentStore settings = storage.settings(bucket);
            Supplier<CompletableFuture<Boolean>> dropState = () -> ReplicationState.read(settings)
                    .thenCompose(state -> state.equals(ReplicationState.NONE)
                            ? completedFuture(true)
                            : state.replace(settings, ReplicationState.NONE));
            // The last sender needs a moment to notice the change.
            return AsyncLoop.pause(reactor, TargetAvailability.SETTLING)
                    .thenCompose(x -> isOpen() ? dropState.get() : completedFuture(false))
                    .thenCompose(isDropped -> !isDropped
                            ? CompletableFuture.allOf()
                            : new ReplicationLog(metadata, storage.store(), ids, bucket)
                                    .clear(this::isOpen)
                                    .thenCompose(x -> forget())
                                    .thenRun(() -> isCleared = true));
        }

        /** Removes the last trace of a configuration from the bucket, in the zone that has sent it. */
        private CompletableFuture<?> forget() {
            return metadata.buckets()
                    .findAgain(bucket)
                    .thenCompose(found -> found == null
                                    || !isOpen()
                                    || !metadata.multisite().callbacks().sendsToTarget(found)
                            ? CompletableFuture.allOf()
                            : metadata.buckets()
                                    .update(
                                            found,
                                            now -> now.hasSameDocuments(
                                                                    bucket,
                                                                    ReplicationConfiguration.DOCUMENT,
                                                                    ReplicationConfiguration.SINCE)
                                                            && now.document(ReplicationConfiguration.DOCUMENT) == null
                                                    ? now.withDocument(ReplicationConfiguration.SINCE, null)
                                                            .withDocument(ReplicationConfiguration.RESYNC, null)
                                                    : now)
                                    .thenAccept(x -> {}));
        }

        Optional<ReplicationStatus> status() {
            return Optional.ofNullable(configuration)
                    .filter(rules -> wasPolled) // Zeros would say that the target has everything.
                    .map(rules -> ReplicationStatus.of(bucket, rules, target, lease.state()))
                    .map(status -> failure.isEmpty() ? status : status.stopped(failure, failedMs));
        }
    }

    /** Ends the background tasks. Requests in flight are broken off with their next piece. */
    @Override
    public void close() {
        closed = true;
    }
}
