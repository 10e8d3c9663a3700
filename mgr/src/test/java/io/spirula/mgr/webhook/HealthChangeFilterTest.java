package io.spirula.mgr.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.HealthCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class HealthChangeFilterTest {
    private final HealthChangeFilter filter = new HealthChangeFilter();
    private final SortedMap<String, HealthCheck> announced = new TreeMap<>();
    private Duration now = Duration.ZERO;

    private List<HealthChange.Kind> hold(String severity, int count) {
        var check = new HealthCheck("A", severity, count + " down", count, List.of());
        List<HealthChange.Kind> kinds = new ArrayList<>();
        for (int tick = 0; tick < 60; tick++) {
            now = now.plusSeconds(5);
            filter.next(announced, Map.of("A", check), Set.of(), now.toNanos()).forEach(c -> kinds.add(c.kind()));
        }
        return kinds;
    }

    @Test
    void aCheckIsAnnouncedAgainOnlyIfItChangesNotably() {
        assertThat(hold(HealthCheck.WARN, 1)).containsExactly(HealthChange.Kind.RAISED);
        assertThat(hold(HealthCheck.WARN, 10)).containsExactly(HealthChange.Kind.UPDATED);
        assertThat(hold(HealthCheck.WARN, 12)).isEmpty();
        assertThat(hold(HealthCheck.WARN, 3)).isEmpty();
        assertThat(hold(HealthCheck.ERR, 3)).containsExactly(HealthChange.Kind.RAISED);
        assertThat(hold(HealthCheck.WARN, 3)).containsExactly(HealthChange.Kind.UPDATED);
    }
}
