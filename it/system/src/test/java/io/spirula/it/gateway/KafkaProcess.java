package io.spirula.it.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.rgw.http.TestCertificate;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * A Kafka cluster of one process, which is broker and KRaft controller. The artifact kafka_2.13 must be on the class
 * path, as in the profile {@code system}. The broker listens on 127.0.0.1 without TLS, with TLS, and with TLS and SASL.
 */
final class KafkaProcess implements AutoCloseable {
    static final String USER = "alice";

    /** The password of {@link #USER} for SCRAM. */
    static final String SCRAM_PASSWORD = "scram-secret";

    /** The password for PLAIN has the characters that end or escape a string in the client's configuration. */
    static final String PLAIN_PASSWORD = "a\"b\\c;\nd";

    static final int PARTITIONS = 4;

    final int plainPort = FreePorts.row(4);
    final int tlsPort = plainPort + 1;
    final int saslPort = plainPort + 2;
    final TestCertificate certificate;

    private final Path log;
    private final Process broker;

    /** Starts the broker, and returns before it listens. */
    KafkaProcess(Path directory) throws Exception {
        certificate = TestCertificate.create(directory, "EC");
        log = directory.resolve("kafka.log");
        Path config = Files.writeString(directory.resolve("server.properties"), config(directory));
        String login = "=[name=" + USER + ",password=" + SCRAM_PASSWORD + "]";
        Process format = java(
                "kafka.tools.StorageTool",
                "format",
                "--config=" + config,
                "--cluster-id=" + Uuid.randomUuid(),
                "--add-scram=SCRAM-SHA-256" + login,
                "--add-scram=SCRAM-SHA-512" + login);
        boolean hasEnded = format.waitFor(Duration.ofMinutes(10));
        format.destroyForcibly();
        assertThat(hasEnded && format.exitValue() == 0).as(this::log).isTrue();
        broker = java("kafka.Kafka", config.toString());
    }

    private String config(Path directory) {
        return """
            process.roles=broker,controller
            node.id=1
            log.dirs=%1$s
            num.partitions=%2$d
            log.cleaner.enable=false
            # The machine may be busy.
            initial.broker.registration.timeout.ms=900000
            broker.session.timeout.ms=900000
            listeners=PLAINTEXT://127.0.0.1:%3$d,SSL://127.0.0.1:%4$d,SASL_SSL://127.0.0.1:%5$d,CONTROLLER://127.0.0.1:%6$d
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@127.0.0.1:%6$d
            ssl.keystore.type=PKCS12
            ssl.keystore.location=%7$s
            ssl.keystore.password=%8$s
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
            listener.name.sasl_ssl.plain.sasl.jaas.config=%9$s.plain.PlainLoginModule required user_%10$s="%11$s";
            listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config=%9$s.scram.ScramLoginModule required;
            listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=%9$s.scram.ScramLoginModule required;
            """.formatted(
                        directory.resolve("data"),
                        PARTITIONS,
                        plainPort,
                        tlsPort,
                        saslPort,
                        plainPort + 3,
                        certificate.keyStore(),
                        TestCertificate.PASSWORD,
                        "org.apache.kafka.common.security",
                        USER,
                        "a\\\\042b\\\\134c;\\\\012d"); // PLAIN_PASSWORD with octal escapes.
    }

    private Process java(String... words) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(words));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    /** Returns the warnings and errors of the broker. */
    String log() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        broker.destroyForcibly().onExit().join();
    }
}
