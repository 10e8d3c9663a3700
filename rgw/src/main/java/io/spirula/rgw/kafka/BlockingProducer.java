package io.spirula.rgw.kafka;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.notification.KafkaBroker;
import io.spirula.rgw.notification.KafkaEndpoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's producer, configured for one endpoint. All its calls can block, so no reactor may make them. */
final class BlockingProducer {
    /**
     * The Kafka producer's {@code buffer.memory}, which Kafka allocates on demand. It is twice the size of the events
     * that one user may have queued, because Kafka's batches are only partly filled.
     */
    private static final long BUFFER_BYTES = 8 << 20;

    /**
     * The counter for unique Kafka client ids. Kafka registers each producer with JMX by its client id, and warns of
     * duplicates.
     */
    private static final AtomicLong CLIENT_IDS = new AtomicLong();

    private final KafkaProducer<byte[], byte[]> producer;

    /**
     * Creates a Kafka producer for the brokers and credentials of an endpoint.
     *
     * @param timeout the time for finding a topic's partitions, and then the time for delivering a record
     */
    BlockingProducer(KafkaEndpoint endpoint, Duration timeout) {
        producer = new KafkaProducer<>(config(endpoint, timeout), new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static Map<String, Object> config(KafkaEndpoint endpoint, Duration timeout) {
        int timeoutMs = Math.toIntExact(timeout.toMillis());
        Map<String, Object> config = new HashMap<>();
        config.put(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                endpoint.brokers().stream().map(KafkaBroker::address).toList());
        config.put(ProducerConfig.CLIENT_ID_CONFIG, "radosgw-" + CLIENT_IDS.incrementAndGet());
        config.put(ProducerConfig.ACKS_CONFIG, endpoint.awaitsAck() ? "all" : "0");
        // With one request in flight, retries keep the order. Idempotence would add nothing to "at least once".
        config.put(ProducerConfig.MAX_IN_FLIGHT_REQUESTS_PER_CONNECTION, 1);
        config.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, false);
        config.put(ProducerConfig.LINGER_MS_CONFIG, 0);
        config.put(ProducerConfig.BUFFER_MEMORY_CONFIG, BUFFER_BYTES);
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, timeoutMs);
        config.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, timeoutMs);
        config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, timeoutMs);
        config.put(ProducerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        config.put(ProducerConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
        config.put(
                CommonClientConfigs.SECURITY_PROTOCOL_CONFIG,
                (endpoint.hasCredentials() ? "SASL_" : "") + (endpoint.tls() ? "SSL" : "PLAINTEXT"));
        if (!endpoint.verify()) {
            config.put(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG, UnverifiedSslEngineFactory.class);
        }
        if (endpoint.hasCredentials()) {
            Class<?> module =
                    endpoint.mechanism().equals(KafkaEndpoint.PLAIN) ? PlainLoginModule.class : ScramLoginModule.class;
            config.put(SaslConfigs.SASL_MECHANISM, endpoint.mechanism());
            config.put(
                    SaslConfigs.SASL_JAAS_CONFIG,
                    "%s required username=%s password=%s;"
                            .formatted(module.getName(), quoted(endpoint.user()), quoted(endpoint.password())));
        }
        return config;
    }

    /**
     * Quotes a user name or password for the JAAS configuration of SASL. Escaping prevents a user from injecting JAAS
     * options or login modules.
     */
    private static String quoted(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }

    /** Queues a record after the earlier ones of its partition. Completes {@code delivered} on any thread. */
    void send(String topic, Bytes key, Bytes value, CompletableFuture<Void> delivered) {
        var unusedFuture = producer.send(
                new ProducerRecord<>(topic, key.toArray(), value.toArray()),
                (unused, error) -> FutureFailures.settle(delivered, null, error));
    }

    /** Closes the connections immediately. Records in flight fail. */
    void close() {
        producer.close(Duration.ZERO);
    }
}
