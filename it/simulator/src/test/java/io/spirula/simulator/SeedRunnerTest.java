package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.Phaser;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class SeedRunnerTest {
    @Test
    void anExceptionInAnotherJobFailsTheProgram() {
        Thread first = Thread.currentThread();
        Phaser bothHaveASeed = new Phaser(2);
        LongFunction<String> simulation = seed -> {
            bothHaveASeed.arriveAndAwaitAdvance();
            if (!Thread.currentThread().equals(first)) {
                throw new IllegalStateException("a daemon's bug");
            }
            return "";
        };
        SeedRunner seeds = SeedRunner.parse(List.of("--runs", "2", "--jobs", "2"));

        assertThatThrownBy(() -> seeds.run(simulation, seed -> "")).hasRootCauseMessage("a daemon's bug");
    }
}
