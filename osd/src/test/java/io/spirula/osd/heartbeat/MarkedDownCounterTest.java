package io.spirula.osd.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class MarkedDownCounterTest {
    @Test
    void onceMoreThanAllowedWithinThePeriodIsTooOften() {
        MarkedDownCounter markdowns =
                new MarkedDownCounter(() -> new MarkedDownCounter.Limit(5, Duration.ofMinutes(10)));
        for (int i = 0; i < 5; i++) {
            assertThat(markdowns.recordMarkdown(i)).isFalse();
        }
        assertThat(markdowns.recordMarkdown(Duration.ofMinutes(10).toNanos())).isTrue();
    }

    @Test
    void whatIsLongPastDoesNotCount() {
        MarkedDownCounter markdowns =
                new MarkedDownCounter(() -> new MarkedDownCounter.Limit(2, Duration.ofSeconds(10)));
        for (int i = 0; i < 100; i++) {
            assertThat(markdowns.recordMarkdown(Duration.ofSeconds(6L * i).toNanos()))
                    .isFalse();
        }
        assertThat(markdowns.count()).isEqualTo(2);
    }
}
