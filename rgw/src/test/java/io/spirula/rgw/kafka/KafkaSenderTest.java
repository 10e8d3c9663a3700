package io.spirula.rgw.kafka;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.notification.KafkaEndpoint;
import io.spirula.rgw.notification.Topic;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what needs no broker. KafkaBrokerTest in the module it has a real one. */
class KafkaSenderTest {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final NettyReactor reactor = NettyReactor.start("kafka");
    private final ServerSocket silentBroker = new ServerSocket(0, 256, InetAddress.ofLiteral("127.0.0.1"));
    private KafkaSender sender = new KafkaSender(reactor, PATIENCE);

    KafkaSenderTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        CompletableFuture.runAsync(sender::close, reactor).join();
        silentBroker.close();
        reactor.close();
    }

    /** Returns a topic whose endpoint differs from those with other numbers. */
    private Topic topic(String owner, int number) {
        String url = "kafka://127.0.0.1:" + silentBroker.getLocalPort();
        return new Topic(
                "default", "", "t", owner, Map.of(Topic.ENDPOINT, url, "kafka-brokers", "127.0.0.1:" + (number + 1)));
    }

    private static KafkaEndpoint endpoint(Topic topic) {
        return requireNonNull(KafkaEndpoint.of(topic.attributes()));
    }

    /** Returns when the reactor is free again. */
    private CompletableFuture<Void> send(Topic topic) {
        return onReactor(() -> sender.send(endpoint(topic), topic, Bytes.of("key"), Bytes.of("event")));
    }

    private <T> T onReactor(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, reactor)
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    }

    @Test
    void aSilentBrokerFailsEachEventInTime() {
        sender = new KafkaSender(reactor, Duration.ofMillis(200));
        List<CompletableFuture<Void>> sent = List.of(send(topic("alice", 0)), send(topic("alice", 0)));

        for (CompletableFuture<Void> event : sent) {
            assertThatThrownBy(() -> event.get(2, TimeUnit.MINUTES))
                    .hasMessageFindingMatch("kafka://127.0.0.1:\\d+: .*(in time|after 200 ms)");
        }
    }

    @Test
    void closingFailsTheEventsInFlightAndLaterOnes() {
        CompletableFuture<Void> inFlight = send(topic("alice", 0));
        assertThat(inFlight).isNotDone();
        reactor.execute(sender::close);

        assertThatThrownBy(() -> inFlight.get(2, TimeUnit.MINUTES)).hasMessageContaining("close");
        assertThatThrownBy(send(topic("alice", 0))::join).hasMessageContaining("the gateway is closed");
    }

    @Test
    void theProducersAreLimitedAndOneUserGetsOnlyAShareOfThem() {
        List<CompletableFuture<Void>> busy = new ArrayList<>();
        for (String owner : List.of("alice", "bob", "carol", "dave")) {
            for (int i = 0; i < KafkaSender.MAX_PRODUCERS_PER_OWNER; i++) {
                busy.add(send(topic(owner, busy.size())));
            }
            assertThatThrownBy(() -> send(topic(owner, 99)).getNow(null)).hasMessageContaining("too many Kafka");
        }

        assertThatThrownBy(() -> send(topic("erin", 99)).getNow(null)).hasMessageContaining("too many Kafka");
        busy.add(send(topic("erin", 0)));
        assertThat(busy).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void aMissingLibraryIsNamedInOneLine() throws Exception {
        Class<?> type = new WithoutKafkaClients().loadClass(KafkaSender.class.getName());
        Object other = type.getConstructor(Reactor.class, Duration.class).newInstance(reactor, PATIENCE);
        var send = type.getMethod("send", KafkaEndpoint.class, Topic.class, Bytes.class, Bytes.class);
        Topic topic = topic("alice", 0);

        for (int attempt = 0; attempt < 2; attempt++) {
            CompletableFuture<?> sent = (CompletableFuture<?>) reactor.loop()
                    .submit(() -> send.invoke(other, endpoint(topic), topic, Bytes.EMPTY, Bytes.EMPTY))
                    .get();
            assertThatThrownBy(() -> sent.get(2, TimeUnit.MINUTES))
                    .cause()
                    .hasMessage("Kafka endpoints need org.apache.kafka:kafka-clients on the class path");
        }
    }

    /** Loads this package anew, as in an application that does not have Kafka's library. */
    private static final class WithoutKafkaClients extends ClassLoader {
        WithoutKafkaClients() {
            super(KafkaSender.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("org.apache.kafka.")) {
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith(KafkaSender.class.getPackageName())) {
                return super.loadClass(name, resolve);
            }
            try (InputStream in = requireNonNull(getResourceAsStream(name.replace('.', '/') + ".class"))) {
                byte[] code = in.readAllBytes();
                return defineClass(name, code, 0, code.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
