package io.spirula.rgw.notification;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.gateway.Cause;
import io.spirula.rgw.gateway.ChangeLog;
import io.spirula.rgw.gateway.ChangeObserver;
import io.spirula.rgw.gateway.ObjectGateway;
import io.spirula.rgw.gateway.ObjectVersion;
import io.spirula.rgw.gateway.Settings;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.store.RowChange;
import io.spirula.rgw.stream.Failures;
import io.spirula.rgw.stream.Loop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends events to the endpoints of topics, each at least once. An event is stored in the same atomic change as the
 * version that it reports, and removed when the endpoint has accepted it. The gateway that made the change sends it at
 * once. Events that could not be sent, or whose gateway died, are sent by {@link #retry}.
 */
public final class EventQueue implements ChangeObserver {
    private static final Logger LOG = LoggerFactory.getLogger(EventQueue.class);

    /** The number of events that are sent at the same time. */
    private static final int MAX_ACTIVE = 64;
    /** The number of events in memory. More of them stay stored until the next retry. */
    private static final int MAX_HELD = 10_000;
    /** The number of stored events of a bucket. Further ones are discarded. */
    private static final int MAX_STORED = 100_000;

    private static final int PAGE = 1000;
    /** The time for which an endpoint that failed gets no events. */
    private static final Duration PAUSE = Duration.ofSeconds(30);
    /** The time that the gateway that made a change has for sending its events. */
    private static final Duration GRACE = Duration.ofMinutes(1);
    /** The time after which another gateway may take over the retries of a bucket. */
    private static final Duration LEASE = Duration.ofMinutes(10);

    private static final Duration DEFAULT_TIME_TO_LIVE = Duration.ofDays(1);
    private static final String KIND = "notification";
    private static final String NEXT_RETRY = "next-retry";

    /** Sends a document to the endpoint of a topic. Fails unless the endpoint accepts it. */
    public interface Sender {
        CompletableFuture<Void> send(Topic topic, Bytes document);
    }

    private record Held(Bucket bucket, Bytes key, String name, StoredEvent event) {}

    private final ObjectGateway gateway;
    private final Topics topics;
    private final Sender sender;
    private final Queue<Held> waiting = new ArrayDeque<>();
    private final Set<String> held = new HashSet<>();
    private final Map<String, Instant> paused = new HashMap<>();
    private int active;

    public EventQueue(ObjectGateway gateway, Sender sender) {
        this.gateway = gateway;
        this.topics = new Topics(gateway);
        this.sender = sender;
    }

    @Override
    public Runnable observe(Bucket bucket, Cause cause, Kind kind, Bytes key, ObjectVersion version, RowChange change) {
        String event = switch (kind) {
            case CREATED, UPDATED -> cause.event();
            case REMOVED -> cause.removal() + ":Delete";
            case MARKED -> cause.removal() + ":DeleteMarkerCreated";
        };
        List<Held> events = new ArrayList<>();
        if (!event.isEmpty() && bucket.document(NotificationRule.DOCUMENT) != null) {
            Instant now = gateway.clock().now();
            for (NotificationRule rule : NotificationRule.of(bucket)) {
                if (rule.matches(event, key.utf8(), version)) {
                    String id = gateway.uniqueName();
                    Bytes document =
                            EventDocument.of(bucket, cause, event, rule.id(), key, version, now, gateway.region(), id);
                    StoredEvent stored = new StoredEvent(rule.topic().toString(), now, document);
                    ChangeLog.add(change, StoredEvent.PREFIX + id, StoredEvent.CODEC.toBytes(stored));
                    events.add(new Held(bucket, key, StoredEvent.PREFIX + id, stored));
                }
            }
        }
        return () -> events.forEach(this::offer);
    }

    private void offer(Held event) {
        if (held.size() < MAX_HELD) {
            held.add(event.name);
            waiting.add(event);
            if (active < MAX_ACTIVE) {
                active++;
                Loop.whileTrue(this::sendNext).whenComplete((x, error) -> active--);
            }
        }
    }

    /** Sends the event that has waited longest. Returns false if none waits. */
    private CompletableFuture<Boolean> sendNext() {
        Held next = waiting.poll();
        return next == null
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.completedFuture(next)
                        .thenCompose(this::send)
                        .handle((x, error) -> {
                            held.remove(next.name);
                            if (error != null) {
                                LOG.warn(
                                        "cannot read the topic of an event: {}",
                                        Failures.cause(error).toString());
                            }
                            return true;
                        });
    }

    /** Sends an event and removes it from the store. It stays there if the endpoint does not accept it. */
    private CompletableFuture<Void> send(Held event) {
        String arn = event.event.topic();
        return topics.find(java.util.Objects.requireNonNull(Arn.parse(arn))).thenCompose(topic -> {
            Instant now = gateway.clock().now();
            if (topic == null || topic.attribute(Topic.ENDPOINT).isEmpty() || isExpired(topic, event.event, now)) {
                return remove(event);
            }
            if (paused.getOrDefault(arn, now).isAfter(now)) {
                return CompletableFuture.completedFuture(null);
            }
            return sender.send(
                            topic,
                            EventDocument.withOpaqueData(event.event.document(), topic.attribute(Topic.OPAQUE_DATA)))
                    .handle((x, error) -> {
                        if (error == null) {
                            paused.remove(arn);
                            return remove(event);
                        }
                        if (paused.put(arn, gateway.clock().now().plus(PAUSE)) == null) {
                            LOG.warn(
                                    "{} does not accept events: {}",
                                    arn,
                                    Failures.cause(error).toString());
                        }
                        return CompletableFuture.<Void>completedFuture(null);
                    })
                    .thenCompose(done -> done);
        });
    }

    private static boolean isExpired(Topic topic, StoredEvent event, Instant now) {
        String seconds = topic.attribute(Topic.TIME_TO_LIVE);
        Duration life =
                seconds.matches("[1-9][0-9]{0,8}") ? Duration.ofSeconds(Long.parseLong(seconds)) : DEFAULT_TIME_TO_LIVE;
        return event.time().plus(life).isBefore(now);
    }

    private CompletableFuture<Void> remove(Held event) {
        return gateway.changeLog(event.bucket).remove(event.key, event.name);
    }

    /** Sends the events of all buckets that have been stored for a minute or more. */
    public CompletableFuture<Void> retry() {
        return gateway.buckets()
                .each(bucket -> bucket.document(NotificationRule.DOCUMENT) == null
                        ? CompletableFuture.completedFuture(null)
                        : retry(bucket));
    }

    /** Sends the old events of a bucket, unless another gateway does it. */
    private CompletableFuture<Void> retry(Bucket bucket) {
        Settings settings = gateway.settings(bucket);
        Instant now = gateway.clock().now();
        String lease = now.plus(LEASE).toString();
        return settings.find(KIND, NEXT_RETRY)
                .thenCompose(next -> next != null && Instant.parse(next).isAfter(now)
                        ? CompletableFuture.completedFuture(false)
                        : settings.replace(KIND, NEXT_RETRY, next, lease))
                .thenCompose(won -> won
                        ? sendOld(bucket, now.minus(GRACE))
                                .thenCompose(x -> settings.replace(
                                        KIND,
                                        NEXT_RETRY,
                                        lease,
                                        gateway.clock().now().plus(PAUSE).toString()))
                                .thenAccept(x -> {})
                        : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Void> sendOld(Bucket bucket, Instant before) {
        Bytes[] key = {Bytes.EMPTY};
        String[] name = {""};
        int[] count = {0};
        return Loop.whileTrue(() -> gateway.changeLog(bucket)
                .list(key[0], name[0], PAGE)
                .thenCompose(page -> {
                    return Loop.each(page.entries(), entry -> {
                                key[0] = entry.key();
                                name[0] = entry.name();
                                if (!entry.name().startsWith(StoredEvent.PREFIX) || held.contains(entry.name())) {
                                    return CompletableFuture.completedFuture(null);
                                }
                                Held event = new Held(
                                        bucket, entry.key(), entry.name(), StoredEvent.CODEC.fromBytes(entry.value()));
                                if (++count[0] > MAX_STORED) {
                                    return remove(event);
                                }
                                return event.event.time().isAfter(before)
                                        ? CompletableFuture.completedFuture(null)
                                        : send(event);
                            })
                            .thenApply(x -> page.more());
                }));
    }
}
