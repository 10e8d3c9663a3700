package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Seeds;
import io.spirula.it.support.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates S3 gateways on clusters with every nemesis. All responses must be linearizable, and at the end lists,
 * counters and pools must agree with the objects that can be read. {@code it/simulator/simulate --gateways 3} runs more
 * seeds.
 */
@Tag(Tier.CI)
class GatewaySimulationTest {
    private static final RunSettings SETTINGS =
            RunSettings.DEFAULT.with("--gateways", "2").with("--faults", "3").with("--osds", "3");

    static List<Long> seeds() {
        return List.of(1L, 2L, Seeds.ofCommit());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void gatewaysLoseNothingAndLeaveNothingBehind(long seed) {
        assertThat(SimulatorTest.run(seed, SETTINGS).operations()).isPositive();
    }

    @Test
    void runsAreReproducible() {
        assertThat(SimulatorTest.run(4, SETTINGS)).isEqualTo(SimulatorTest.run(4, SETTINGS));
    }

    @Test
    void dataMovesFromThreeCopiesToAnErasureCode() {
        RunSettings settings = SETTINGS.with("--osds", "4").with("--migrations", "1");
        assertThat(SimulatorTest.run(2, settings).operations()).isPositive();
    }

    @Test
    void threeMachinesWriteThroughAnOutageAndChangeTheirLayout() {
        RunSettings settings = SETTINGS.with("--machines", "3").with("--nemeses", "reboot-machine,mark-down");
        assertThat(SimulatorTest.run(1, settings).faults()).containsKey(ClusterRun.HANDED_OFF);
    }
}
