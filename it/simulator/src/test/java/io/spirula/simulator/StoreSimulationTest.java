package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.simulator.store.ObjectStoreSimulationRun;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the first seeds of {@code it/simulator/simulate store}. */
class StoreSimulationTest {
    @Test
    @Tag(Tier.CI)
    void theStoreSurvivesAllKindsOfFaults() {
        runWithAllKindsOfFaults(1, 30);
    }

    @Test
    @Tag(Tier.Nightly.SEEDS)
    void theStoreSurvivesFurtherSeeds() {
        runWithAllKindsOfFaults(31, 60);
    }

    private static void runWithAllKindsOfFaults(int firstSeed, int lastSeed) {
        Map<String, Integer> totals = new TreeMap<>();
        for (int seed = firstSeed; seed <= lastSeed; seed++) {
            ObjectStoreSimulationRun.of(seed).forEach((what, times) -> totals.merge(what, times, Integer::sum));
        }

        assertThat(totals).containsKeys("power failures", "kills", "interrupted starts", "full", "damaged reads");
    }

    /** On a fragmented device, a small write got one extent across the end of a shard, where reads did not find it. */
    @Test
    void aSmallWriteAcrossTwoShardsIsReadBack() {
        assertThat(ObjectStoreSimulationRun.of(616)).containsKey("full");
    }

    /** A store that was closing left out a transaction that had failed, and stored the later ones. */
    @Test
    void noTransactionFollowsOneThatFailsDuringAStop() {
        assertThat(ObjectStoreSimulationRun.of(1878)).containsKey("recounts");
    }

    /** A read that was planned before a change of collections did not keep the next writes from its blocks. */
    @Test
    @Tag(Tier.CI)
    void aReadThatStartsLateFindsItsBlocksUnchanged() {
        assertThat(ObjectStoreSimulationRun.of(103_086)).containsKey("reads");
    }

    @Test
    void aSeedDecidesTheWholeRun() {
        assertThat(ObjectStoreSimulationRun.of(7)).isEqualTo(ObjectStoreSimulationRun.of(7));
    }
}
