package io.spirula.librados;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.types.Errno;
import io.spirula.librados.fake.FakeReactor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class InFlightOpThrottleTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final FakeReactor reactor = new FakeReactor();
    private final InFlightOpThrottle throttle = new InFlightOpThrottle(reactor, 2, 100);

    private CompletableFuture<Void> acquire(int cost) {
        return throttle.acquire(cost, TIMEOUT, "a write");
    }

    @Test
    void whatIsAboveALimitIsAdmittedInItsOrder() {
        assertThat(throttle.tryAcquire(60)).isTrue();
        assertThat(throttle.tryAcquire(60)).isFalse();
        CompletableFuture<Void> large = acquire(60);
        CompletableFuture<Void> small = acquire(10);
        assertThat(throttle.tryAcquire(10))
                .as("nobody overtakes those that wait")
                .isFalse();
        assertThat(large).isNotDone();
        throttle.release(60);
        assertThat(large).isCompleted();
        assertThat(small).isCompleted();
        assertThat(throttle.tryAcquire(0)).as("two are in flight").isFalse();
        throttle.release(10);
        assertThat(throttle.tryAcquire(0)).isTrue();
    }

    @Test
    void whatIsNotAdmittedInTimeFailsAndLetsOthersPass() {
        assertThat(throttle.tryAcquire(60)).isTrue();
        CompletableFuture<Void> large = acquire(60);
        reactor.advance(Duration.ofSeconds(5));
        CompletableFuture<Void> small = acquire(10);
        assertThat(small).isNotDone();
        reactor.advance(Duration.ofSeconds(5));
        assertThat(large.exceptionNow()).isInstanceOfSatisfying(RadosException.class, e -> {
            assertThat(e.errno()).isEqualTo(Errno.ETIMEDOUT);
            assertThat(e.detail()).isEqualTo("waited 10.0 s for the throttle of in-flight operations: a write");
        });
        assertThat(small).isCompleted();
    }

    @Test
    void anOperationAboveTheLimitOfBytesRunsAlone() {
        int cost = throttle.cost(1 << 30);
        assertThat(throttle.tryAcquire(cost)).isTrue();
        assertThat(throttle.tryAcquire(1)).isFalse();
        throttle.release(cost);
        assertThat(throttle.tryAcquire(1)).isTrue();
    }

    @Test
    void whatWaitsIsRefusedWhenTheClientCloses() {
        assertThat(throttle.tryAcquire(100)).isTrue();
        CompletableFuture<Void> waiting = acquire(1);
        throttle.close();
        assertThat(waiting.exceptionNow()).hasMessageStartingWith("ESHUTDOWN");
    }
}
