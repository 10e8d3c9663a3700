package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Simulates clusters whose OSDs run the real object store; {@code it/simulator/simulate --store real} runs more seeds.
 */
@Tag(Tier.CI)
class RealStoresTest {
    private static final RunSettings REAL = RunSettings.DEFAULT.with("--store", "real");

    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            0 crash-at-write
            1 crash-everything
            0 rot-block
            0 fill-disk
            0 fail-disk
            1 torn-shard
            0 pg-num
            """)
    void theStoresAgreeWithTheirModels(int erasure, String nemesis) {
        assertThat(SimulatorTest.run(1, small(nemesis).with("--erasure", erasure))
                        .faults())
                .containsKey(nemesis);
    }

    /** An object lost its omap when recovery sent it in several pieces. */
    @Test
    void anObjectThatIsRecoveredInPiecesKeepsItsOmap() {
        SimulatorTest.run(1, REAL);
    }

    @Test
    void aSeedDecidesTheWholeRun() {
        RunSettings settings = small("crash-osd,slow-disk");

        assertThat(SimulatorTest.run(2, settings)).isEqualTo(SimulatorTest.run(2, settings));
    }

    @Test
    void theCommandThatRepeatsARunNamesTheStore() {
        assertThat(Simulate.replay(7, REAL)).isEqualTo("it/simulator/simulate --seed 7 --store real");
    }

    private static RunSettings small(String nemeses) {
        return REAL.with("--nemeses", nemeses).with("--faults", 3).with("--snapshots", 1);
    }
}
