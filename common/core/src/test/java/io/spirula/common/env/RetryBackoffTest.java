package io.spirula.common.env;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.msgr.VirtualReactor;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryBackoffTest {
    private static final RetryBackoff BACKOFF = RetryBackoff.doubling(Duration.ofMillis(100), Duration.ofSeconds(1));

    @ParameterizedTest
    @CsvSource({"0, 100", "1, 200", "3, 800", "4, 1000", "64, 1000", "2147483647, 1000"})
    void theDelayGrowsUpToItsLimit(int retries, long millis) {
        assertThat(BACKOFF.delay(retries)).hasMillis(millis);
    }

    @Test
    void jitterOnlyShortensAndAlsoSpreadsTheLongestDelay() {
        Random random = new Random(1);
        LongSummaryStatistics millis = LongStream.generate(
                        () -> BACKOFF.jittered(9, random).toMillis())
                .limit(1000)
                .summaryStatistics();

        assertThat(millis.getMin()).isBetween(800L, 810L);
        assertThat(millis.getMax()).isBetween(990L, 1000L);
    }

    @Test
    void retriesAreCountedAndExpire() {
        VirtualReactor reactor = new VirtualReactor();
        RetryBackoff.Retries retries = BACKOFF.start(reactor.clock(), () -> 0, Duration.ofMillis(250));

        reactor.run(retries.next());
        assertThat(retries.isExpired()).isFalse();
        reactor.run(retries.next());
        assertThat(retries.isExpired()).isTrue();
        assertThat(retries.count()).isEqualTo(2);
    }
}
