package io.spirula.mon.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.Racks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnreachableOsdsTest {
    private static final OsdMap MAP = Racks.of(2, 5, 2);

    private final UnreachableOsds unreachable = new UnreachableOsds();
    private long nowNanos;

    private List<Integer> silentAfter(int seconds, boolean hasManager) {
        for (int passed = 0; passed < seconds; passed += 5) {
            nowNanos += Duration.ofSeconds(5).toNanos();
            unreachable.tick(MAP, Map.of(), hasManager, nowNanos);
        }
        return unreachable.silent(MAP, Duration.ofMinutes(1));
    }

    @Test
    void theTimeWithoutAManagerIsNotBlamedOnTheOsds() {
        silentAfter(300, false);
        assertThat(silentAfter(5, true)).isEmpty();
        assertThat(silentAfter(60, true)).isNotEmpty();
    }
}
