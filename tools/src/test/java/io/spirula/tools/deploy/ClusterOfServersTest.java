package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that the commands that work by ssh do not pass over the hosts that run {@code spirula server}. */
class ClusterOfServersTest {
    private final ModelCluster cluster = new ModelCluster(true);
    private final Deployment deployment = cluster.deployment;

    private void upgrade() {
        new RollingUpgrade(deployment, Duration.ofSeconds(3), false).run(FakeDeployment.release("2", "1", 3, 4));
    }

    @Test
    void theUpgradeAndTheStatusAreRefusedWithWhatToDoInstead() {
        Map<String, String> before = Map.copyOf(cluster.keys);
        assertThatThrownBy(this::upgrade).hasMessageContainingAll("h1, h2, h3", "docs/operate/upgrade.md");

        assertThatThrownBy(new StatusAndDoctorCommands(deployment, deployment.out())::status)
                .hasMessageContainingAll("h1, h2, h3", "'ceph status'");
        assertThat(cluster.keys).isEqualTo(before);
    }

    @Test
    void aClusterWithoutAnyKnownHostIsNotUpgraded() {
        cluster.keys.clear();
        assertThatThrownBy(this::upgrade).hasMessageContaining("no host");
    }
}
