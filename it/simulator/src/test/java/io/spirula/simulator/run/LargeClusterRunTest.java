package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.spirula.it.support.Tier;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the steps of {@code it/simulator/simulate large} with the smallest cluster that has room for them. */
class LargeClusterRunTest {
    @Test
    @Tag(Tier.CI)
    void clientsContinueThroughTheLossOfARackASplitAndARollingRestart() {
        List<String> steps = new ArrayList<>();
        assertThat(LargeClusterRun.of(1, new LargeClusterRun.Size(5, 1, 1, 4), steps::add))
                .contains("5 OSDs, 10 PGs");
        assertThat(steps).hasSize(6);
        assertThat(steps.subList(1, 5)).noneMatch(step -> step.contains(" 0 operations"));
    }

    @Test
    void aClusterWithoutASpareRackIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LargeClusterRun.run(List.of("--racks", "4")))
                .withMessageContaining("at least 5 racks");
    }
}
