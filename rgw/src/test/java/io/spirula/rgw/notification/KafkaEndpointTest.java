package io.spirula.rgw.notification;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.rgw.message.S3Exception;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaEndpointTest {
    @Test
    void theBrokersAreThatOfTheUrlAndTheFurtherOnes() {
        KafkaEndpoint endpoint = requireNonNull(KafkaEndpoint.of(Map.of(
                Topic.ENDPOINT, "kafka://u:MARKER@One", "use-ssl", "True", "kafka-brokers", "one:9092, [::1]:9")));

        assertThat(endpoint.brokers()).hasToString("[ssl://one:9092, ssl://[::1]:9]");
        assertThat(endpoint).hasToString("kafka://one:9092");
    }

    @ParameterizedTest
    @CsvSource({
        "mechanism, GSSAPI, must be one of",
        "mechanism, OAUTHBEARER, must be one of",
        "mechanism, SCRAM-SHA-256, needs a user",
        "ca-location, /ca.pem, cannot name files",
        "ssl-certificate-location, /own.pem, cannot name files",
        "ssl-key-location, /own.key, cannot name files",
        "use-ssl, yes, must be false or true",
        "verify-ssl, 0, must be true or false",
        "kafka-ack-level, routable, must be broker or none",
        "kafka-brokers, two:port, HOST:PORT",
        "kafka-brokers, u@two, HOST:PORT",
        "kafka-brokers, two/path, HOST:PORT",
        "password, p, needs use-ssl",
    })
    void anAttributeThatCannotTakeEffectIsRefused(String name, String value, String reason) {
        assertThatThrownBy(() -> KafkaEndpoint.of(Map.of(Topic.ENDPOINT, "kafka://one", name, value)))
                .isInstanceOf(S3Exception.class)
                .hasMessageContaining(reason);
    }
}
