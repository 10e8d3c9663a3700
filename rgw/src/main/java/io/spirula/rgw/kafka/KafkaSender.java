package io.spirula.rgw.kafka;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.store.CacheCounters;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.notification.KafkaEndpoint;
import io.spirula.rgw.notification.Topic;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends events to Kafka clusters, with a producer for each endpoint that is in use. Only the reactor may call this
 * class. All calls that can block run on other threads, at most one for each topic.
 */
public final class KafkaSender {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaSender.class);

    /** The maximum number of open Kafka producers. Each has a thread, connections and buffers. */
    static final int MAX_PRODUCERS = 64;

    /** The number of producers that the topics of one user may have opened. */
    static final int MAX_PRODUCERS_PER_OWNER = MAX_PRODUCERS / 4;

    /** The time after which a producer without events is closed. */
    private static final Duration IDLE = Duration.ofMinutes(1);

    private final Reactor reactor;
    private final Duration timeout;

    /** Runs the blocking calls of Kafka's client. Idle threads exit. */
    private final Executor threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("rgw-kafka").daemon().factory());

    /** The open producers by endpoint, least recently used first. */
    private final Map<KafkaEndpoint, OpenProducer> producers = LruMap.trimmedByOwner(new CacheCounters());

    private boolean closed;

    /**
     * Creates a sender that opens Kafka producers on demand.
     *
     * @param timeout the time for finding a topic's partitions, and then the time for delivering an event
     */
    public KafkaSender(Reactor reactor, Duration timeout) {
        this.reactor = reactor;
        this.timeout = timeout;
    }

    /**
     * Appends an event to the Kafka topic that has the topic's name. Events with the same key go to the same partition,
     * in the order of the calls. The future completes on the reactor, within twice the timeout. If it fails, the event
     * may have been appended.
     */
    public CompletableFuture<Void> send(KafkaEndpoint endpoint, Topic topic, Bytes key, Bytes event) {
        if (closed) {
            return CompletableFuture.failedFuture(new IOException("the gateway is closed"));
        }
        OpenProducer producer = producers.get(endpoint);
        if (producer == null) {
            if (!evictIfFull(other -> other.owner.equals(topic.owner()), MAX_PRODUCERS_PER_OWNER)
                    || !evictIfFull(unused -> true, MAX_PRODUCERS)) {
                return CompletableFuture.failedFuture(new IOException("too many Kafka endpoints are in use"));
            }
            producer = new OpenProducer(endpoint, topic.owner());
            producers.put(endpoint, producer);
        }
        return producer.send(topic.name(), key, event);
    }

    /**
     * Makes room for a new Kafka producer. If {@code limit} open producers match the filter {@code counts}, closes an
     * idle one of them. Returns false if none of them is idle.
     */
    private boolean evictIfFull(Predicate<OpenProducer> counts, int limit) {
        List<OpenProducer> counted = producers.values().stream().filter(counts).toList();
        if (counted.size() < limit) {
            return true;
        }
        for (OpenProducer producer : counted) {
            if (producer.inFlight == 0) {
                producer.close();
                return true;
            }
        }
        return false;
    }

    /** Closes all producers. Events in flight fail. */
    public void close() {
        closed = true;
        List.copyOf(producers.values()).forEach(OpenProducer::close);
    }

    /** Returns a failure as one line with the endpoint and the innermost reason. */
    private static IOException explained(KafkaEndpoint endpoint, Throwable error) {
        Throwable root = Futures.cause(error);
        if (root instanceof NoClassDefFoundError
                && String.valueOf(root.getMessage()).startsWith("org/apache/kafka/")) {
            return new IOException("Kafka endpoints need org.apache.kafka:kafka-clients on the class path", root);
        }
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String reason = root.getMessage() == null ? root.toString() : root.getMessage();
        return new IOException(endpoint + ": " + reason.replaceAll("\\p{Cntrl}", " "), Futures.cause(error));
    }

    /** A producer with the events that it has in flight. */
    private final class OpenProducer {
        private final KafkaEndpoint endpoint;
        private final String owner;
        private final CompletableFuture<BlockingProducer> producer;

        /**
         * The latest call of the producer's blocking {@code send} for each Kafka topic. The next call for the same
         * topic waits for it, which keeps events in order. A topic that waits for its partition metadata does not block
         * other topics.
         */
        private final Map<String, CompletableFuture<?>> lastCalls = new HashMap<>();

        private int inFlight;
        private Reactor.Timer idleTimer = () -> {};

        OpenProducer(KafkaEndpoint endpoint, String owner) {
            this.endpoint = endpoint;
            this.owner = owner;
            producer = CompletableFuture.supplyAsync(() -> new BlockingProducer(endpoint, timeout), threads);
        }

        CompletableFuture<Void> send(String topic, Bytes key, Bytes event) {
            inFlight++;
            idleTimer.cancel();
            CompletableFuture<Void> delivered = new CompletableFuture<>();
            // Kafka's own deadlines leave out the lookup of host names and the wait for earlier calls.
            Reactor.Timer deadline = reactor.schedule(
                    timeout.multipliedBy(2),
                    () -> delivered.completeExceptionally(new IOException("no answer in time")));
            CompletableFuture<?> call = lastCalls
                    .getOrDefault(topic, CompletableFuture.completedFuture(null))
                    .thenCompose(unused -> producer)
                    .thenAcceptAsync(
                            ready -> {
                                if (!delivered.isDone()) {
                                    ready.send(topic, key, event, delivered);
                                }
                            },
                            threads)
                    .handle((ignored, error) -> error != null && delivered.completeExceptionally(error));
            lastCalls.put(topic, call);
            return delivered.handleAsync(
                    (done, error) -> {
                        deadline.cancel();
                        ended(error == null);
                        if (error != null) {
                            throw new CompletionException(explained(endpoint, error));
                        }
                        return null;
                    },
                    reactor);
        }

        private void ended(boolean isDelivered) {
            lastCalls.values().removeIf(CompletableFuture::isDone);
            if (--inFlight > 0 || closed) {
                return;
            }
            if (isDelivered) {
                idleTimer = reactor.schedule(IDLE, this::close);
            } else {
                close(); // Otherwise it would go on reconnecting, or would never resolve the brokers' names again.
            }
        }

        void close() {
            idleTimer.cancel();
            producers.remove(endpoint, this);
            // A method reference would load Kafka's classes here, even if the library is missing.
            var unusedFuture = producer.thenAcceptAsync(ready -> ready.close(), threads)
                    .exceptionally(error -> {
                        if (!producer.isCompletedExceptionally()) {
                            LOG.warn("cannot close the producer for {}: {}", endpoint, FutureFailures.text(error));
                        }
                        return null;
                    });
        }
    }
}
