package io.spirula.rgw.daemon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.store.LruMap;
import io.spirula.rgw.notification.EndpointNotAllowedException;
import io.spirula.rgw.notification.NotificationEventQueue;
import io.spirula.rgw.notification.Topic;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.storage.User;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A sender that remembers the topics whose events wait because their endpoint is not allowed, for the manager's health
 * check. Runs on the gateway's main reactor.
 */
final class BlockedTopics implements NotificationEventQueue.Sender {
    private static final int MAX_NAMED = 20;

    /** Waiting events are retried every minute. Without retries, they are gone or another gateway reports them. */
    private static final Duration MEMORY = Duration.ofMinutes(5);

    private record Refusal(String line, long nanos) {}

    private final NotificationEventQueue.Sender sender;
    private final Clock clock;
    private final Map<String, Refusal> byArn = new LruMap<>(MAX_NAMED);

    BlockedTopics(NotificationEventQueue.Sender sender, Clock clock) {
        this.sender = sender;
        this.clock = clock;
    }

    @Override
    public CompletableFuture<Void> send(Topic topic, Bytes key, Bytes document) {
        return sender.send(topic, key, document).whenComplete((x, error) -> note(topic, error));
    }

    @Override
    public boolean reachesPrivateAddresses(@Nullable User owner) {
        return Authorizer.isAdministrator(owner);
    }

    private void note(Topic topic, @Nullable Throwable error) {
        String arn = topic.arn().toString();
        if (error != null && Futures.cause(error) instanceof EndpointNotAllowedException refused) {
            String line = refused.getMessage() + ": add it and restart the gateways, or have the user " + topic.owner()
                    + " change the topic " + arn;
            byArn.put(arn, new Refusal(line, clock.nanoTime()));
        } else {
            byArn.remove(arn);
        }
    }

    /** Returns a line for each of the most recently blocked topics. */
    List<String> lines() {
        return byArn.values().stream()
                .filter(refusal -> clock.nanoTime() - refusal.nanos < MEMORY.toNanos())
                .map(Refusal::line)
                .toList();
    }
}
