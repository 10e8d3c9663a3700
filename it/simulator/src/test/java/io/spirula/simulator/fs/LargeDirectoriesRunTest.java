package io.spirula.simulator.fs;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a few seeds of the simulation of fragmented directories. */
@Tag(Tier.CI)
class LargeDirectoriesRunTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void namesAndStatisticsStayRightUnderFaults(long seed) {
        assertThat(LargeDirectoriesRun.of(seed)).isGreaterThan(300);
    }
}
