package io.spirula.simulator.fs;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimMonitor;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests a metadata server whose monitor stops answering without closing the connection. */
class SilentMonitorTest {
    private final Simulation simulation = new Simulation(1);
    private final SimCluster cluster =
            new SimCluster(simulation, 3, 1, 1, new TreeMap<>(Map.of("osd pool default pg num", "1")));
    private final SimFileSystem fs = new SimFileSystem(cluster, Map.of(), List.of());

    @Test
    void theActiveServerFindsAnotherMonitorBeforeItIsReplaced() {
        simulation.runFor(Duration.ofSeconds(20));
        SimMds active = fs.servers.stream().filter(SimMds::isActive).findFirst().orElseThrow();

        for (SimMonitor monitor : cluster.monitors()) {
            cluster.network().isolate(active.host, List.of(monitor.host()));
            simulation.runFor(Duration.ofSeconds(25));
            cluster.network().heal();

            assertThat(fs.servers).filteredOn(SimMds::isActive).containsExactly(active);
        }
    }
}
