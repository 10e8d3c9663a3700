package io.spirula.rgw.notification;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.rgw.message.S3Exception;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @CsvSource({
        "kafka://stack_kafka_1, stack_kafka_1:9092, '', ''",
        "kafka://u:p@stack_kafka_1:9093/, stack_kafka_1:9093, u, p",
        "kafka://u:a+b/c=@one, one:9092, u, a+b/c=",
        "kafka://u:12/3?4#5:6@one, one:9092, u, 12/3?4#5:6",
        "kafka://u%40x:%25@[::1]:9, [::1]:9, u@x, %",
    })
    void aUrlMayHaveTheNameOfAContainerAndAGeneratedPassword(String url, String address, String user, String password) {
        KafkaEndpoint endpoint = requireNonNull(KafkaEndpoint.of(Map.of(Topic.ENDPOINT, url, "use-ssl", "true")));

        assertThat(endpoint.brokers().getFirst().address()).isEqualTo(address);
        assertThat(endpoint.user()).isEqualTo(user);
        assertThat(endpoint.password()).isEqualTo(password);
    }

    @ParameterizedTest
    @ValueSource(strings = {"one?use-ssl=true", "one/topic", "one#x", "one,two", "u:%@one", "u:p@q@one", "[x]"})
    void aUrlWithPartsThatHaveNoEffectIsRefused(String rest) {
        assertThatThrownBy(() -> KafkaEndpoint.of(Map.of(Topic.ENDPOINT, "kafka://" + rest)))
                .isInstanceOf(S3Exception.class)
                .hasMessageContaining("must be kafka://");
    }
}
