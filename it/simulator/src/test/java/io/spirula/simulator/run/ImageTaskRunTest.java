package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the simulation of the manager's rbd tasks and schedules. */
@Tag(Tier.CI)
class ImageTaskRunTest {
    @Test
    void aSeedDeterminesARunAlthoughTheManagersJobsHaveThreads() {
        assertThat(ImageTaskRun.of(2)).isEqualTo(ImageTaskRun.of(2));
    }
}
