package io.spirula.rgw.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ReplayCacheTest {
    private final ReplayCache cache = new ReplayCache(Duration.ofMillis(100));

    private static RpcEnvelope call(long timeMs, int salt) {
        return new RpcEnvelope("alice", timeMs, RpcEnvelope.TAG_BYTES, "%032x".formatted(salt));
    }

    @Test
    void aCallIsKeptExactlyAsLongAsItsTimeIsValid() {
        for (long now = 0; now < 1000; now++) {
            assertThat(cache.add(call(now, 0), now)).isTrue();
            assertThat(cache.add(call(Math.max(0, now - 100), 0), now)).isFalse();
        }
        assertThat(cache.size()).isEqualTo(101);
    }

    @Test
    void aCallOfAFastClockIsKeptUntilItsOwnTimeHasExpired() {
        assertThat(cache.add(call(100, 1), 0)).isTrue();
        assertThat(cache.add(call(200, 2), 200)).isTrue();
        assertThat(cache.add(call(100, 1), 200)).isFalse();
    }
}
