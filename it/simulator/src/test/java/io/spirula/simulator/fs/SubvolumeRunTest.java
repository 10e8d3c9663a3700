package io.spirula.simulator.fs;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.librados.CommandResult;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimMonitor;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the manager's work on subvolumes during failovers. */
@Tag(Tier.CI)
class SubvolumeRunTest {
    private final Simulation simulation = new Simulation(1);

    @Test
    void aSeedDeterminesARunAlthoughTheManagersJobsHaveThreads() {
        assertThat(SubvolumeRun.of(2)).isEqualTo(SubvolumeRun.of(2));
    }

    @Test
    void aReplacedManagerDoesNotRemoveANewSubvolumeOfTheSameName() {
        var cluster = new SimCluster(simulation, 3, 2, 2, new TreeMap<>(Map.of("osd pool default pg num", "1")));
        try {
            var fs = new SimFileSystem(cluster, Map.of(), List.of());
            simulation.runUntil(() -> fs.servers.stream().anyMatch(SimMds::isActive), SimFileSystem.TIMEOUT);
            simulation.runFor(Duration.ofSeconds(2));
            command(fs, "create").orThrow();
            simulation.runFor(Duration.ofSeconds(2));

            // The stalled manager gets the command, and the client repeats it for the next one.
            cluster.leader().host().stall(Duration.ofSeconds(90));
            command(fs, "rm").orThrow();
            command(fs, "create").orThrow();
            assertThat(cluster.monitors()).anyMatch(monitor -> monitor.host().isStalled());
            simulation.runFor(Duration.ofSeconds(100));
            assertThat(command(fs, "getpath").code()).isZero();
        } finally {
            cluster.monitors().forEach(SimMonitor::crash);
        }
    }

    private CommandResult command(SimFileSystem fs, String verb) {
        String json = MonCommandJson.json("fs subvolume " + verb, "vol_name", "a", "sub_name", "s");
        return simulation.await(fs.rados.async().mgrCommand(json, Bytes.EMPTY), SimFileSystem.TIMEOUT);
    }
}
