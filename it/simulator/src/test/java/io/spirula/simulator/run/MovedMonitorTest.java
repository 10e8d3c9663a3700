package io.spirula.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.types.EntityAddr;
import io.spirula.librados.Rados;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimMonitor;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that {@code mon set-addrs} answers, although the quorum or the client's session ends with it. */
class MovedMonitorTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "2, 1", "3, 0"})
    void theCommandAnswersWhicheverMonitorTheClientUses(int monitors, int moved) {
        for (int seed = 1; seed <= 2 * monitors; seed++) {
            Simulation simulation = new Simulation(seed);
            SimCluster cluster = new SimCluster(simulation, monitors, 0, 1, new TreeMap<>());
            Rados client = simulation.await(cluster.connect(cluster.operator()), PATIENCE);
            SimMonitor monitor = cluster.monitors().get(moved);
            EntityAddr there = monitor.daemon().addrs().front().withPort(3301);
            String command = "{\"prefix\":\"mon set-addrs\",\"name\":\"%s\",\"addrs\":\"v2:%s\"}"
                    .formatted(monitor.name(), there.hostPort());

            simulation.await(client.async().monCommand(command), PATIENCE).orThrow();

            simulation.runFor(Duration.ofSeconds(2));
            assertThat(monitor.daemon().monmap().map().addrs(monitor.name())).hasToString(there.toString());
        }
    }
}
