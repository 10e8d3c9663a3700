package io.spirula.simulator.zones;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs some random schedules for realms. */
@Tag(Tier.CI)
class RealmSimulationTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 65, 566, 3200692})
    void twoZonesConverge(long seed) {
        assertThat(MultisiteSimulationRun.of(seed, 2, false)).containsKey("requests");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 25})
    void threeZonesConverge(long seed) {
        assertThat(MultisiteSimulationRun.of(seed, 3, false)).containsKey("requests");
    }

    @Test
    void twoClustersConverge() {
        assertThat(MultisiteSimulationRun.of(2, 2, true)).containsKey("requests");
    }

    @Test
    void aSeedIsTheSameRunEachTime() {
        assertThat(MultisiteSimulationRun.of(4, 2, false)).isEqualTo(MultisiteSimulationRun.of(4, 2, false));
    }
}
