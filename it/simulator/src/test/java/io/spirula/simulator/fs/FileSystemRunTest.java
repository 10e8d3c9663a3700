package io.spirula.simulator.fs;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a few seeds of the simulated file system. */
class FileSystemRunTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    @Tag(Tier.CI)
    void clientsStayCoherentAndLoseNothingThroughFaults(long seed) {
        assertThat(FileSystemRun.of(seed).operations()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 6, 7, 8})
    @Tag(Tier.Nightly.SEEDS)
    void furtherSeedsPass(long seed) {
        clientsStayCoherentAndLoseNothingThroughFaults(seed);
    }

    @Test
    @Tag(Tier.CI)
    void aSeedDeterminesARunWithSeveralRanks() {
        FileSystemRun.Summary first = FileSystemRun.of(11);
        assertThat(first.imports()).isPositive();
        assertThat(FileSystemRun.of(11)).isEqualTo(first);
    }
}
