package io.spirula.librados;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.ConfigException;
import io.spirula.common.types.Errno;
import io.spirula.librados.fake.FakeMessenger;
import io.spirula.librados.fake.FakeReactor;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client on a reactor that a test runs, whose monitors never answer. */
class RadosEnvironmentTest {
    private final FakeReactor reactor = new FakeReactor();
    private final FakeMessenger messenger = new FakeMessenger(reactor);
    private final RadosBuilder builder = Rados.builder()
            .monHost("v2:10.0.0.1:3300")
            .option("auth_client_required", "none")
            .connectTimeout(Duration.ofSeconds(7))
            .environment(
                    new RadosEnvironment(reactor, new SplittableRandom(1), (self, options, auth, server) -> messenger));

    @Test
    void aBlockingCallOnTheReactorIsRefusedBeforeItDoesAnything() {
        assertThatThrownBy(builder::connect)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("would wait for itself");
        reactor.settle();
        assertThat(messenger.connections).isEmpty();
    }

    @Test
    void connectingEndsByTheReactorsClock() {
        CompletableFuture<Rados> connected = builder.connectAsync();
        reactor.advance(Duration.ofMillis(6_999));
        assertThat(messenger.open()).isNotEmpty();
        assertThat(connected).isNotDone();
        reactor.advance(Duration.ofMillis(1));
        assertThat(connected.exceptionNow())
                .isInstanceOfSatisfying(
                        RadosException.class,
                        e -> assertThat(e.is(Errno.ETIMEDOUT)).isTrue());
        assertThat(messenger.open()).as("the client has closed itself").isEmpty();
    }

    @Test
    void aReactorDoesNotWaitForTheDns() {
        builder.monHost("monitor.example.com");
        assertThatThrownBy(builder::connectAsync)
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("'monitor.example.com' is not an IP address");
    }
}
