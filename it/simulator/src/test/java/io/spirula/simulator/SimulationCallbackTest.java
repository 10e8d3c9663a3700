package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SimulationCallbackTest {
    @Test
    void anAssertionThatFailsInTheCallbackOfAFutureEndsTheRun() {
        Simulation simulation = new Simulation(1);
        CompletableFuture<String> reply = new CompletableFuture<>();
        simulation.expect("a read", reply, value -> {
            throw new AssertionError("stale data");
        });
        new SimHost(simulation, "client").execute(() -> reply.complete("old"));

        assertThatThrownBy(() -> simulation.runFor(Duration.ofSeconds(1)))
                .isInstanceOf(SimulationFailure.class)
                .hasMessageContaining("stale data");
    }
}
