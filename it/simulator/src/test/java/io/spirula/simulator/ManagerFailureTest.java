package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that an exception in a module of the manager concerns only that module. */
class ManagerFailureTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Simulation simulation = new Simulation(1);

    private final SimCluster cluster = new SimCluster(simulation, 3, 0, 1, new TreeMap<>());

    @Test
    void anExceptionInTheBalancerLeavesTheQuorumStanding() {
        Rados client = simulation.await(cluster.connect(cluster.operator()), PATIENCE);
        simulation.runFor(Duration.ofSeconds(2));
        int election = cluster.leader().status().electionEpoch();
        cluster.leader().tolerateManagerFailures();

        // No command accepts this value. The balancer is its only reader, and throws because it is no duration.
        cluster.leader().managerConfig().set("mgr/balancer/sleep_interval", "planted");
        simulation.runFor(Duration.ofMinutes(2));

        assertThat(run(client, "{'prefix':'health'}").output().utf8())
                .startsWith("HEALTH_ERR")
                .contains("Module 'balancer' has failed: ");
        assertThat(cluster.leader().daemon().health().checks()).containsKey("MGR_MODULE_ERROR");
        assertThat(cluster.monitors()).allSatisfy(monitor -> {
            assertThat(monitor.status().quorum()).hasSize(3);
            assertThat(monitor.status().electionEpoch()).isEqualTo(election);
        });
        assertThat(run(client, "{'prefix':'balancer status'}").status())
                .startsWith("Module 'balancer' has experienced an error");
        run(client, "{'prefix':'osd pool create','pool':'p'}").orThrow();
        assertThat(run(client, "{'prefix':'osd pool autoscale-status'}").code())
                .as("other modules go on")
                .isZero();
    }

    @Test
    void anExceptionThatNoTestHasAnnouncedFailsTheSimulation() {
        simulation.await(cluster.connect(cluster.operator()), PATIENCE);
        cluster.leader().managerConfig().set("mgr/balancer/sleep_interval", "planted");

        assertThatThrownBy(() -> simulation.runFor(Duration.ofMinutes(2)))
                .hasStackTraceContaining("the manager of mon.");
    }

    private CommandResult run(Rados client, String command) {
        return simulation.await(client.async().monCommand(command.replace('\'', '"')), PATIENCE);
    }
}
