package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A test that waits for events in one simulated cluster. */
abstract class ClusterScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    final Simulation simulation;

    ClusterScenario(long seed) {
        simulation = new Simulation(seed);
    }

    abstract SimCluster cluster();

    void await(String what, BooleanSupplier condition) {
        assertThat(simulation.runUntil(condition, PATIENCE))
                .as(() -> what + ": " + cluster().state())
                .isTrue();
    }

    <T> T await(CompletableFuture<T> future) {
        return simulation.await(future, PATIENCE);
    }
}
