package io.spirula.common.monclient;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.env.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditLogTest implements Clock {
    private final List<String> lines = new ArrayList<>();
    private final AuditLog log = new AuditLog(this, lines::add);
    private long nanos;

    @Override
    public Instant now() {
        return Instant.EPOCH;
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Test
    void oneKeyDoesNotUseUpTheLinesOfAnother() {
        for (int i = 0; i < 1000; i++) {
            log.denied("client.a", "here", () -> "read");
        }
        log.denied("client.b", "there", () -> "write");
        assertThat(lines)
                .hasSize(21)
                .endsWith("from='there' entity='client.b' access denied: write (980 earlier lines were omitted)");
    }

    @Test
    void allKeysTogetherHaveALimitForEachMinute() {
        for (int i = 0; i < 1000; i++) {
            log.denied("client." + i, "here", () -> "read");
        }
        nanos += Duration.ofMinutes(1).toNanos();
        log.denied("client.0", "here", () -> "read");
        assertThat(lines).hasSize(201);
    }

    @Test
    void aRequestBecomesOneShortLine() {
        log.denied("client.a", "here", () -> "a\n".repeat(5000));
        assertThat(lines.getFirst()).hasSize(1003).doesNotContain("\n");
    }
}
