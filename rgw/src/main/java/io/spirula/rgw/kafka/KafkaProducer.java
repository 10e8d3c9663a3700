package io.spirula.rgw.kafka;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.rgw.http.Connector;
import io.spirula.rgw.notification.KafkaEndpoint;
import io.spirula.rgw.stream.Failures;
import io.spirula.rgw.stream.Loop;
import io.spirula.rgw.stream.RecentlyUsed;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Appends records to the topics of Kafka clusters, to their partitions in turn. Only the reactor may call it. */
public final class KafkaProducer {
    /** The number of connections, and that of topics whose partitions are remembered. */
    private static final int MAX_KNOWN = 256;
    /** A new topic gets its leaders within these attempts. After them, the caller tries again later. */
    private static final int ATTEMPTS = 6;

    private static final Duration PAUSE = Duration.ofMillis(100);
    /** The time after which a topic's new partitions are found. */
    private static final Duration METADATA_AGE = Duration.ofMinutes(5);

    private record Destination(KafkaEndpoint cluster, String topic) {}

    /** The partitions of a topic, and the number of records that they have got. */
    private static final class Route {
        final CompletableFuture<List<KafkaRequest.Partition>> partitions;
        final long askedNanos;
        int records;

        Route(CompletableFuture<List<KafkaRequest.Partition>> partitions, long askedNanos) {
            this.partitions = partitions;
            this.askedNanos = askedNanos;
        }
    }

    private final Connector connector;
    private final Clock clock;
    /** The least recently used entry comes first. */
    private final LinkedHashMap<KafkaEndpoint, BrokerConnection> connections = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<Destination, Route> routes = new RecentlyUsed<>(MAX_KNOWN);
    private boolean closed;

    public KafkaProducer(Connector connector) {
        this.connector = connector;
        this.clock = connector.reactor().clock();
    }

    /**
     * Appends a record. Completes when all replicas in sync have it. If it fails, the record may have been appended.
     */
    public CompletableFuture<Void> send(KafkaEndpoint cluster, String topic, Bytes value) {
        return send(new Destination(cluster, topic), value, 1);
    }

    private CompletableFuture<Void> send(Destination to, Bytes value, int attempt) {
        Route route = route(to);
        return route.partitions
                .thenCompose(all -> {
                    KafkaRequest.Partition partition = all.get(Math.floorMod(route.records++, all.size()));
                    return ask(
                            partition.leader(),
                            KafkaRequest.produce(to.topic, partition.index(), value, clock.now(), connector.timeout()));
                })
                .thenAccept(x -> {})
                .exceptionallyCompose(error -> {
                    routes.remove(to, route);
                    if (attempt == ATTEMPTS
                            || !(Failures.cause(error) instanceof KafkaRequest.Refused refused)
                            || !refused.needsMetadata()) {
                        return CompletableFuture.failedFuture(error);
                    }
                    return Loop.pause(connector.reactor(), PAUSE.multipliedBy(1L << (attempt - 1)))
                            .thenCompose(x -> send(to, value, attempt + 1));
                });
    }

    private Route route(Destination to) {
        Route route = routes.get(to);
        if (route == null || clock.nanoTime() - route.askedNanos > METADATA_AGE.toNanos()) {
            route = new Route(ask(to.cluster, KafkaRequest.metadata(to.cluster, to.topic)), clock.nanoTime());
            route.records = Long.hashCode(route.askedNanos); // Rare events must not all go to the first partition.
            routes.put(to, route);
        }
        return route;
    }

    private <T> CompletableFuture<T> ask(KafkaEndpoint broker, KafkaRequest<T> request) {
        if (closed) {
            return CompletableFuture.failedFuture(new IOException("the gateway is closed"));
        }
        BrokerConnection connection = connections.get(broker);
        if (connection == null || !connection.isOpen()) {
            connection = BrokerConnection.open(connector, broker);
            connections.put(broker, connection);
            if (connections.size() > MAX_KNOWN) {
                connections.pollFirstEntry().getValue().close();
            }
        }
        return connection.send(request);
    }

    /** Closes all connections. Records that are on their way fail. */
    public void close() {
        closed = true;
        List.copyOf(connections.values()).forEach(BrokerConnection::close);
    }
}
