package io.spirula.simulator.buckets;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the storage layers of gateways with faults. {@code it/simulator/simulate buckets} runs more seeds. */
@Tag(Tier.CI)
class BucketStorageRunTest {
    @Test
    void gatewaysLoseNothingAndLeaveNothingBehind() {
        assertThat(BucketStorageRun.run(List.of("--runs", "200", "--quiet"))).isZero();
    }

    @Test
    void runsAreReproducible() {
        assertThat(BucketStorageRun.of(4)).isEqualTo(BucketStorageRun.of(4));
    }
}
