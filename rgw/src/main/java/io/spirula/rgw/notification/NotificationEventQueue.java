package io.spirula.rgw.notification;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.ClockGuard;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.NotificationEventCause;
import io.spirula.rgw.storage.ObjectChangeLog;
import io.spirula.rgw.storage.ObjectChangeObserver;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.WorkDivision;
import io.spirula.rgw.storage.WorkDivision.Role;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.stream.DeferredFailure;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends events to the endpoints of topics, each at least once. An event is stored in the same atomic change as the
 * version that it reports, and removed when the endpoint has accepted it. The gateway that made the change sends it
 * immediately. Events that could not be sent, or whose gateway died, are sent by {@link #retry}.
 *
 * <p>As with Ceph's persistent topics, an event expires only if its topic has a time to live, and a change is refused
 * while the queue for its event is full. Removals of versions and lifecycle actions are exempt, because they free
 * space. The queue stays bounded, because the versions that would cause such events later are refused instead.
 */
public final class NotificationEventQueue implements ObjectChangeObserver {
    /** The maximum number of events in flight to all endpoints. */
    private static final int MAX_ACTIVE = 512;

    /**
     * The maximum total size of the events queued in memory. Further ones stay in the store until the next retry pass.
     */
    private static final long MAX_HELD_BYTES = 16 << 20;

    /**
     * The divisor for one topic's share of {@link #MAX_ACTIVE} and {@link #MAX_HELD_BYTES}. The share keeps a slow
     * endpoint from delaying the events of other topics.
     */
    private static final int SHARES = 16;

    /** All topics of one user together may use 1/OWNER_SHARES of {@link #MAX_ACTIVE} and {@link #MAX_HELD_BYTES}. */
    private static final int OWNER_SHARES = 4;

    /**
     * The size limit for the events of one object change. Beyond it, further events omit the object's metadata and
     * tags.
     */
    private static final int MAX_DETAILED_BYTES = 64 << 10;

    /** The time slice for resending the stored events of one bucket in a retry pass. */
    private static final Duration BUCKET_TIME_SLICE = Duration.ofMinutes(1);

    /**
     * The time that one retry pass may spend on resending the events of one bucket owner. The pass then skips that
     * owner's remaining buckets.
     */
    private static final Duration OWNER_TIME_SLICE = Duration.ofMinutes(5);

    /** The number of a bucket's undelivered events for one topic from which changes with further ones are refused. */
    private static final int MAX_STORED = 100_000;

    /** The number of full queues whose events a bucket may store for all topics together. */
    private static final int MAX_FULL_QUEUES = 10;

    /** The entry in a list of full queues that stands for every topic. */
    private static final String ALL_TOPICS = "all topics";

    private static final int PAGE = 1000;
    private static final int MAX_PAUSED = 10_000;
    /** The time for which an endpoint that failed gets no events. */
    private static final Duration PAUSE = Duration.ofSeconds(30);
    /** The age below which a retry pass skips an event, because the gateway that created it may still be sending it. */
    private static final Duration GRACE = Duration.ofMinutes(1);
    /** The time after which another gateway may take over the retries of a bucket. */
    private static final Duration LEASE = Duration.ofMinutes(10);

    /** The longest time to live of a deleted bucket's events, which no quota and no limit of buckets bounds. */
    private static final Duration DELETED_BUCKET_TIME_TO_LIVE = Duration.ofDays(7);

    private static final Duration UNLIMITED = ChronoUnit.FOREVER.getDuration();
    private static final String KIND = "notification";
    private static final String NEXT_RETRY = "next-retry";

    /** The name of the document with the ARNs of the topics whose queue is full, one in each line. */
    private static final String FULL = "full";

    /** Sends a document to the endpoint of a topic. Fails unless the endpoint accepts it. */
    public interface Sender {
        /**
         * Sends an event document to a topic's endpoint. The future fails unless the endpoint accepts the event. New
         * events of a topic are passed in the order of the object changes.
         *
         * @param key the key of the object that the event is about
         */
        CompletableFuture<Void> send(Topic topic, Bytes key, Bytes document);

        /** Returns whether the topics of a user may have endpoints at private addresses. */
        default boolean reachesPrivateAddresses(@Nullable User owner) {
            return false;
        }
    }

    private record QueuedEvent(ObjectChangeLog log, Bytes key, String name, StoredEvent event) {
        long bytes() {
            return 256L + key.size() + event.document().size();
        }
    }

    /** The in-memory queue of one topic's events, with its size in bytes and its number of sends in flight. */
    private static final class TopicQueue {
        final Queue<QueuedEvent> waiting = new ArrayDeque<>();
        long bytes;
        int active;
    }

    /** The queued bytes and the events in flight of all topics of one user. */
    private static final class TopicOwnerQueueUsage {
        long bytes;
        int active;
    }

    private record TopicAndOwner(String topic, String owner) {}

    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final IdGenerator ids;
    private final BackgroundTasks background;
    private final TopicRegistry topics;
    private final Sender sender;
    private final Map<TopicAndOwner, TopicQueue> topicQueues = new HashMap<>();
    private final Map<String, TopicOwnerQueueUsage> loads = new HashMap<>();
    private final Set<String> held = new HashSet<>();
    private final Map<String, Instant> paused = new LruMap<>(MAX_PAUSED);
    /** The names of the events whose delivery has failed most recently, oldest first. */
    private final LinkedHashSet<String> refused = new LinkedHashSet<>();

    /**
     * For each topic ARN, a future that completes when the topic's latest event has been handed to the sender. The next
     * event waits for this future, so events stay in order although the topic's metadata is read asynchronously.
     */
    private final Map<String, CompletableFuture<Void>> lastStarts = new HashMap<>();

    /** The ARNs of the topics whose queue is full, by the id of the bucket, as the last retry pass has found them. */
    private final Map<String, Set<String>> fullTopics = new ConcurrentHashMap<>();

    /** The buckets that the next retry pass visits even if they are another gateway's, by their ids. */
    private final Map<String, Bucket> followed = new ConcurrentHashMap<>();

    private final int maxStored;
    private long heldBytes;
    private int active;

    public NotificationEventQueue(
            GatewayMetadata metadata,
            ObjectStorage storage,
            IdGenerator ids,
            BackgroundTasks background,
            Sender sender) {
        this(metadata, storage, ids, background, sender, MAX_STORED);
    }

    NotificationEventQueue(
            GatewayMetadata metadata,
            ObjectStorage storage,
            IdGenerator ids,
            BackgroundTasks background,
            Sender sender,
            int maxStored) {
        this.maxStored = maxStored;
        this.metadata = metadata;
        this.storage = storage;
        this.ids = ids;
        this.background = background;
        this.topics = new TopicRegistry(metadata.settings());
        this.sender = sender;
    }

    @Override
    public Runnable observe(
            Bucket bucket,
            NotificationEventCause cause,
            ObjectChangeKind kind,
            Bytes key,
            ObjectVersion version,
            RowCompareAndSet change) {
        String event = switch (kind) {
            case CREATED, UPDATED -> cause.event();
            case REMOVED -> cause.removal() + ":Delete";
            case MARKED -> cause.removal() + ":DeleteMarkerCreated";
        };
        List<QueuedEvent> events = new ArrayList<>();
        if (!event.isEmpty()
                && !cause.equals(NotificationEventCause.NONE)
                && bucket.document(NotificationRule.DOCUMENT) != null) {
            follow(bucket);
            Instant now = ids.clock().latestNow();
            QueryParameters owners = new QueryParameters(bucket.documents().getOrDefault(NotificationRule.OWNERS, ""));
            Map<String, String> tags = version.tags();
            boolean mayBeRefused =
                    kind != ObjectChangeKind.REMOVED && !cause.request().isEmpty();
            int bytes = 0;
            for (NotificationRule rule : NotificationRule.of(bucket)) {
                boolean matches = rule.matches(event, key.utf8(), version, tags);
                if (mayBeRefused
                        && (matches || kind != ObjectChangeKind.UPDATED && rule.mayReportRemoval(key.utf8()))) {
                    requireRoom(bucket, arn(rule));
                }
                if (matches) {
                    String id = ids.unique();
                    ObjectVersion shown = bytes < MAX_DETAILED_BYTES ? version : version.withoutMetadata();
                    Bytes document = EventDocument.of(bucket, cause, event, rule.id(), key, shown, now, id);
                    bytes += document.size();
                    String arn = arn(rule);
                    StoredEvent stored = new StoredEvent(arn, owners.get(arn, bucket.owner()), now, document);
                    ObjectChangeLog.add(change, StoredEvent.PREFIX + id, StoredEvent.CODEC.toBytes(stored));
                    events.add(new QueuedEvent(storage.changeLog(bucket), key, StoredEvent.PREFIX + id, stored));
                }
            }
        }
        return events.isEmpty() ? NOTHING : () -> events.forEach(this::offer);
    }

    private String arn(NotificationRule rule) {
        return topics.arn(rule.topic().account(), rule.topic().resource()).toString();
    }

    private void requireRoom(Bucket bucket, String arn) {
        Set<String> full = fullTopics.getOrDefault(bucket.id(), Set.of());
        if (full.contains(arn)) {
            throw S3Error.SLOW_DOWN.exception("Too many events of this bucket wait for the topic " + arn + ".");
        }
        S3Error.SLOW_DOWN.throwIf(full.contains(ALL_TOPICS), "Too many events of this bucket wait for its topics.");
    }

    private void offer(QueuedEvent event) {
        TopicAndOwner to = new TopicAndOwner(event.event.topic(), event.event.owner());
        TopicQueue queue = topicQueues.getOrDefault(to, new TopicQueue());
        TopicOwnerQueueUsage load = loads.getOrDefault(to.owner, new TopicOwnerQueueUsage());
        boolean mayStart =
                active < MAX_ACTIVE && load.active < MAX_ACTIVE / OWNER_SHARES && queue.active < MAX_ACTIVE / SHARES;
        if (heldBytes >= MAX_HELD_BYTES
                || load.bytes >= MAX_HELD_BYTES / OWNER_SHARES
                || queue.bytes >= MAX_HELD_BYTES / SHARES
                || (queue.active == 0 && !mayStart)) {
            return;
        }
        topicQueues.put(to, queue);
        loads.put(to.owner, load);
        held.add(event.name);
        heldBytes += event.bytes();
        load.bytes += event.bytes();
        queue.bytes += event.bytes();
        queue.waiting.add(event);
        if (mayStart) {
            active++;
            load.active++;
            queue.active++;
            background.start("send the queued events", () -> AsyncLoop.whileTrue(() -> sendNext(queue, load)), () -> {
                active--;
                if (--queue.active == 0) {
                    topicQueues.remove(to);
                }
                if (--load.active == 0) {
                    loads.remove(to.owner);
                }
            });
        }
    }

    /** Sends the oldest queued event of a topic. Returns false if its queue is empty. */
    private CompletableFuture<Boolean> sendNext(TopicQueue queue, TopicOwnerQueueUsage load) {
        QueuedEvent next = queue.waiting.poll();
        if (next == null) {
            return CompletableFuture.completedFuture(false);
        }
        return background
                .run("send an event", () -> send(next, Instant.MAX, new HashMap<>()))
                .thenApply(x -> {
                    held.remove(next.name);
                    heldBytes -= next.bytes();
                    load.bytes -= next.bytes();
                    queue.bytes -= next.bytes();
                    return true;
                });
    }

    /**
     * Sends a notification event, and removes it from the store if the endpoint accepts it.
     *
     * @param latest the deadline for sending. After it, the event is only removed if it has expired.
     * @param lives a cache of the topics' times to live, which saves reading the topic for an event that is not sent
     */
    private CompletableFuture<Void> send(QueuedEvent event, Instant latest, Map<String, Duration> lives) {
        String arn = event.event.topic();
        Duration known = lives.get(arn);
        if (known != null && mustWait(arn, latest) && !isExpired(event.event, known)) {
            return CompletableFuture.completedFuture(null);
        }
        return withTopic(arn, event.event.owner(), (topic, owner) -> {
            if (topic == null || !topic.owner().equals(event.event.owner())) {
                return discard(event, "the topic has been deleted");
            }
            if (topic.attribute(Topic.ENDPOINT).isEmpty()) {
                return discard(event, "the topic has no endpoint");
            }
            if (isExpired(event.event, timeToLive(topic))) {
                return discard(event, "they have outlived their time to live");
            }
            if (mustWait(arn, latest)) {
                lives.put(arn, timeToLive(topic));
                return CompletableFuture.completedFuture(null);
            }
            if (owner != null && owner.suspended()) {
                pause(arn, "the topic's owner is suspended");
                return CompletableFuture.allOf();
            }
            Bytes document = EventDocument.withOpaqueData(event.event.document(), topic.attribute(Topic.OPAQUE_DATA));
            // Release 0.2 did not record who chose the endpoint, and an owner can lose its rights.
            Topic judged = sender.reachesPrivateAddresses(owner) ? topic : topic.withEndpointOf(false);
            return sender.send(judged, event.key, document)
                    .handle((x, error) -> noteAnswer(event, error))
                    .thenCompose(accepted -> accepted ? remove(event) : CompletableFuture.allOf());
        });
    }

    /**
     * Records the outcome of a delivery, and pauses the topic after a failure. Returns whether the endpoint has
     * accepted the event.
     */
    private boolean noteAnswer(QueuedEvent event, @Nullable Throwable error) {
        String arn = event.event.topic();
        if (error == null) {
            paused.remove(arn);
            background.succeeded(sending(arn));
            background.succeeded(keeping(arn));
            return true;
        }
        refused.addLast(event.name);
        if (refused.size() > PAGE) {
            refused.removeFirst();
        }
        pause(arn, BackgroundTasks.reason(error));
        return false;
    }

    private void pause(String arn, String reason) {
        paused.put(arn, ids.clock().steadyNow().plus(PAUSE));
        background.failed(sending(arn), reason);
    }

    private static String sending(String arn) {
        return "send events to " + arn;
    }

    /** Removes an event that was never delivered. */
    private CompletableFuture<Void> discard(QueuedEvent event, String reason) {
        background.failed(keeping(event.event.topic()), reason);
        return remove(event);
    }

    private static String keeping(String arn) {
        return "keep undelivered events for " + arn;
    }

    private boolean mustWait(String arn, Instant latest) {
        Instant now = ids.clock().steadyNow();
        return now.isAfter(latest) || ClockGuard.isPending(paused.getOrDefault(arn, now), PAUSE, now);
    }

    /**
     * Passes a topic and its owner to {@code step}. The steps for one topic start in call order, even if the reads
     * complete out of order.
     */
    private CompletableFuture<Void> withTopic(
            String arn, String owner, BiFunction<@Nullable Topic, @Nullable User, CompletableFuture<Void>> step) {
        CompletableFuture<@Nullable User> user = metadata.users().find(owner);
        CompletableFuture<@Nullable Topic> topic = topics.find(Objects.requireNonNull(Arn.parse(arn)));
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> earlier = lastStarts.put(arn, started);
        Runnable releaseNext = () -> {
            lastStarts.remove(arn, started);
            started.complete(null);
        };
        return (earlier == null ? topic : earlier.thenCompose(unused -> topic))
                .thenCompose(read -> user.thenCompose(found -> {
                    CompletableFuture<Void> ended = step.apply(read, found);
                    releaseNext.run();
                    return ended;
                }))
                .whenComplete((ignored, done) -> releaseNext.run()); // The topic's lookup or the step may have thrown.
    }

    private static Duration timeToLive(Topic topic) {
        String seconds = topic.attribute(Topic.TIME_TO_LIVE);
        return seconds.matches("[1-9][0-9]{0,8}") ? Duration.ofSeconds(Long.parseLong(seconds)) : UNLIMITED;
    }

    private boolean isExpired(StoredEvent event, Duration life) {
        return Duration.between(event.time(), ids.clock().earliestNow()).compareTo(life) > 0;
    }

    private CompletableFuture<Void> remove(QueuedEvent event) {
        refused.remove(event.name);
        return event.log.remove(event.key, event.name);
    }

    /**
     * Sends the events that have been stored for a minute or more, for this gateway's share of the existing and the
     * deleted buckets. Also learns which queues are full in the other buckets that this gateway has changed.
     */
    public CompletableFuture<Void> retry() {
        WorkDivision division = metadata.division();
        Map<String, Duration> spent = new HashMap<>();
        Map<String, Bucket> others = new TreeMap<>(followed);
        others.keySet().forEach(followed::remove);
        DeferredFailure failure = new DeferredFailure();
        Function<Bucket, CompletableFuture<?>> own = bucket -> {
            others.remove(bucket.id());
            return bucket.document(NotificationRule.DOCUMENT) == null
                    ? CompletableFuture.allOf()
                    : retry(bucket, spent).thenCompose(x -> readFullTopics(bucket));
        };
        return failure.after(failure.run(() -> division.each(Role.COMMON, own))
                .thenCompose(x -> AsyncLoop.each(others.values(), bucket -> failure.run(() -> visit(bucket, spent))))
                .thenCompose(x -> division.owns(Role.COMMON, "events of deleted buckets")
                        ? metadata.buckets().eachDeleted(bucket -> retryDeleted(bucket, spent))
                        : CompletableFuture.allOf()));
    }

    private void follow(Bucket bucket) {
        followed.computeIfAbsent(bucket.id(), id -> bucket.withOnly());
    }

    /** Visits another gateway's bucket, and stands in for that gateway while it may not know the bucket. */
    private CompletableFuture<?> visit(Bucket known, Map<String, Duration> spentByOwner) {
        return metadata.buckets().findAgain(known).thenCompose(bucket -> {
            if (bucket == null || bucket.document(NotificationRule.DOCUMENT) == null) {
                fullTopics.remove(known.id());
                return CompletableFuture.completedFuture(false);
            }
            boolean isNew = metadata.division().isNew(bucket);
            if (isNew) {
                follow(bucket);
            }
            return (isNew ? retry(bucket, spentByOwner) : CompletableFuture.allOf())
                    .thenCompose(x -> readFullTopics(bucket))
                    .thenApply(x -> true)
                    .exceptionally(BucketRegistry.ifRemoved(false));
        });
    }

    /** Resends the events of a deleted bucket, whose sealed index can hold no lease. */
    private CompletableFuture<Void> retryDeleted(Bucket bucket, Map<String, Duration> spentByOwner) {
        fullTopics.remove(bucket.id());
        return bucket.document(NotificationRule.DOCUMENT) == null
                ? CompletableFuture.allOf()
                : runPass(bucket, DELETED_BUCKET_TIME_TO_LIVE, spentByOwner).thenAccept(full -> {});
    }

    /**
     * Resends the stored events of a bucket, unless another gateway holds the lease for that. If the store has no space
     * for the lease, each gateway resends them, because that frees space.
     */
    private CompletableFuture<Void> retry(Bucket bucket, Map<String, Duration> spentByOwner) {
        NamedDocumentStore settings = storage.settings(bucket);
        Instant now = ids.clock().steadyNow();
        String lease = now.plus(LEASE).toString();
        return settings.find(KIND, NEXT_RETRY)
                .thenCompose(next -> next != null && ClockGuard.isPending(Instant.parse(next), LEASE.plus(PAUSE), now)
                        ? CompletableFuture.completedFuture(false)
                        : settings.replace(KIND, NEXT_RETRY, next, lease))
                .exceptionallyCompose(FutureFailures.on(
                        StoreException.Full.class,
                        () -> runPass(bucket, UNLIMITED, spentByOwner).thenApply(full -> false)))
                .thenCompose(won -> won
                        ? runPass(bucket, UNLIMITED, spentByOwner)
                                .thenCompose(full -> storeFullTopics(bucket, full))
                                .thenCompose(x -> settings.replace(
                                        KIND,
                                        NEXT_RETRY,
                                        lease,
                                        ids.clock().steadyNow().plus(PAUSE).toString()))
                                .thenAccept(x -> {})
                        : CompletableFuture.completedFuture(null));
    }

    /** Runs a {@link RetryPass}, and returns the ARNs of the topics whose queue was full. */
    private CompletableFuture<List<String>> runPass(
            Bucket bucket, Duration longestLife, Map<String, Duration> spentByOwner) {
        Instant now = ids.clock().steadyNow();
        boolean hasTurn =
                spentByOwner.getOrDefault(bucket.owner(), Duration.ZERO).compareTo(OWNER_TIME_SLICE) < 0;
        return new RetryPass(
                        storage.changeLog(bucket),
                        now,
                        hasTurn ? now.plus(BUCKET_TIME_SLICE) : Instant.MIN,
                        longestLife)
                .run()
                .whenComplete((x, error) -> spentByOwner.merge(
                        bucket.owner(), Duration.between(now, ids.clock().steadyNow()), Duration::plus));
    }

    /** Tells all gateways which queues of a bucket are full. */
    private CompletableFuture<Boolean> storeFullTopics(Bucket bucket, List<String> arns) {
        String task = "accept changes with events in bucket " + bucket.qualifiedName();
        if (arns.isEmpty()) {
            background.succeeded(task);
        } else {
            background.failed(task, maxStored + " or more events wait for " + String.join(", ", arns));
        }
        NamedDocumentStore settings = storage.settings(bucket);
        String text = arns.isEmpty() ? null : String.join("\n", arns);
        return settings.find(KIND, FULL)
                .thenCompose(stored -> Objects.equals(stored, text)
                        ? CompletableFuture.completedFuture(true)
                        : settings.replace(KIND, FULL, stored, text));
    }

    private CompletableFuture<Void> readFullTopics(Bucket bucket) {
        return storage.settings(bucket).find(KIND, FULL).thenAccept(text -> {
            if (text == null) {
                fullTopics.remove(bucket.id());
            } else {
                fullTopics.put(bucket.id(), Set.copyOf(text.lines().toList()));
                follow(bucket);
            }
        });
    }

    /**
     * One retry pass over the stored events of a bucket. Events whose delivery has failed before are sent last, because
     * a failure pauses the topic: an event that is always rejected would otherwise block all later ones.
     */
    private final class RetryPass {
        private static final int WIDTH = MAX_ACTIVE / SHARES;

        private final ObjectChangeLog log;
        private final Instant start;
        private final Instant end;
        private final Map<String, QueuedEvent> refusedBefore = new HashMap<>();
        private final Map<String, Duration> lives = new LruMap<>(MAX_PAUSED);
        private Bytes lastKey = Bytes.EMPTY;
        private String lastName = "";
        private final Duration longestLife;

        /** The number of stored events, by the ARN of their topic. */
        private final Map<String, Integer> stored = new TreeMap<>();

        RetryPass(ObjectChangeLog log, Instant start, Instant end, Duration longestLife) {
            this.longestLife = longestLife;
            this.log = log;
            this.start = start;
            this.end = end;
        }

        /** Returns the ARNs of the topics that had too many events when the pass began. */
        CompletableFuture<List<String>> run() {
            return AsyncLoop.whileTrue(() -> log.list(lastKey, lastName, PAGE)
                            .thenCompose(page -> AsyncLoop.each(page.entries(), WIDTH, this::visit)
                                    .thenApply(x -> page.more())))
                    .thenApply(x -> refused.stream()
                            .flatMap(name -> Stream.ofNullable(refusedBefore.get(name)))
                            .toList())
                    .thenCompose(last -> AsyncLoop.each(last, WIDTH, event -> send(event, end, lives)))
                    .thenApply(x -> fullQueues());
        }

        private List<String> fullQueues() {
            long total = stored.values().stream().mapToLong(count -> count).sum();
            Stream<String> arns = stored.keySet().stream().filter(arn -> stored.getOrDefault(arn, 0) >= maxStored);
            return (total >= (long) MAX_FULL_QUEUES * maxStored ? Stream.concat(arns, Stream.of(ALL_TOPICS)) : arns)
                    .toList();
        }

        private CompletableFuture<Void> visit(ObjectChangeLog.Entry entry) {
            lastKey = entry.key();
            lastName = entry.name();
            if (!entry.name().startsWith(StoredEvent.PREFIX) || held.contains(entry.name())) {
                return CompletableFuture.allOf();
            }
            QueuedEvent event = new QueuedEvent(
                    log,
                    entry.key(),
                    entry.name(),
                    StoredEvent.CODEC.fromBytes(entry.value().compact()));
            stored.merge(event.event.topic(), 1, Integer::sum);
            if (isExpired(event.event, longestLife)) {
                return discard(
                        event, "their bucket is deleted, and they are older than " + longestLife.toDays() + " days");
            }
            if (event.event.time().isAfter(start.minus(GRACE))) {
                return CompletableFuture.allOf();
            }
            if (refused.contains(event.name)) {
                refusedBefore.put(event.name, event);
                return CompletableFuture.allOf();
            }
            return send(event, end, lives);
        }
    }
}
