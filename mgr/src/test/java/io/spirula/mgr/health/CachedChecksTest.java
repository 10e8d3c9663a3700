package io.spirula.mgr.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CachedChecksTest {
    @ParameterizedTest
    @CsvSource({"100000, 80", "1000000, 2"})
    void onlyALargeClusterReusesResults(int pgs, int expectedRuns) {
        CachedChecks cache = new CachedChecks(Duration.ofSeconds(1));
        AtomicInteger runs = new AtomicInteger();
        for (int tenth = 0; tenth < 80; tenth++) {
            cache.get(pgs, tenth * 100_000_000L, _ -> runs.incrementAndGet());
        }
        assertThat(runs).hasValue(expectedRuns);
    }
}
