package io.spirula.tools.deploy;

import static io.spirula.tools.deploy.ModelCluster.completedAfterAnyInterruption;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.deployment.HostMaintenance;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MaintenanceTest {
    private final ModelCluster cluster = new ModelCluster(false);
    private final Maintenance h2 = of(cluster.deployment);

    private static Maintenance of(Deployment deployment) {
        return new Maintenance(deployment, "h2", Duration.ofSeconds(3));
    }

    private static ModelCluster inMaintenance(boolean hasServers) {
        ModelCluster cluster = new ModelCluster(hasServers);
        of(cluster.deployment).enter(false);
        return cluster;
    }

    private void assertRefused(boolean interruptsClients, String reason) {
        String before = cluster.state();
        assertThatThrownBy(() -> h2.enter(interruptsClients)).hasMessageContaining(reason);
        assertThat(cluster.state()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHostEntersAndLeaves(boolean hasServers) {
        ModelCluster entered = completedAfterAnyInterruption(
                () -> new ModelCluster(hasServers), deployment -> of(deployment).enter(false));
        assertThat(entered.noout).containsExactly("h2");
        assertThat(entered.stopped).containsExactly("h2");

        ModelCluster left = completedAfterAnyInterruption(
                () -> inMaintenance(hasServers), deployment -> of(deployment).exit(false));
        assertThat(left.state()).isEqualTo(new ModelCluster(hasServers).state());
    }

    @Test
    void aHostThatIsStillBeingCheckedCountsAsStopped() {
        var other = new HostMaintenance(HostMaintenance.Phase.REQUESTED, true, List.of("mon.h1"));
        cluster.keys.put(HostMaintenance.KEYS + "h1", other.encode());
        assertRefused(true, "beside h1, because the monitors would lose their quorum");
    }

    @Test
    void theOsdsOfAServerCountInTheCrushHostOfAnother() {
        ModelCluster servers = new ModelCluster(true);
        servers.osd(2).host = "h1";
        servers.osd(3).host = "h1";
        servers.refusals.put("osd ok-to-stop", "8 PGs would become offline");

        assertThatThrownBy(() -> of(servers.deployment).enter(false)).hasMessageContaining("8 PGs");
    }

    @Test
    void aMonitorWithAnotherNameThanItsHostCounts() {
        cluster.monitors.remove("h1");
        cluster.monitors.put("a", "h2");
        assertRefused(true, "would lose their quorum");
    }

    @Test
    void clientsAreBlockedOnlyOnRequest() {
        cluster.gateways.add("h2");
        assertRefused(false, "no other host runs an S3 gateway");

        cluster.gateways.add("h1");
        cluster.refusals.put("osd ok-to-stop", "8 PGs would become offline");
        assertRefused(false, "8 PGs would become offline");

        h2.enter(true);
        assertThat(cluster.stopped).containsExactly("h2");
    }

    @Test
    void theOperatorsOwnFlagStays() {
        cluster.noout.add("h2");
        h2.enter(false);
        h2.exit(false);
        assertThat(cluster.noout).containsExactly("h2");
    }

    @Test
    void aDiskThatDiesMeanwhileIsNamedAndCanBeMarkedOut() {
        cluster.withDead(2);
        h2.enter(false);
        cluster.withDead(3);

        assertThatThrownBy(() -> h2.exit(false)).hasMessageContaining("still down: osd.3\n");
        assertThat(cluster.noout).isEmpty();
        assertThat(cluster.keys).doesNotContainKey(HostMaintenance.KEYS + "h2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHostThatDoesNotReturnStaysInMaintenanceUntilItIsGivenUp(boolean hasServers) {
        ModelCluster entered = inMaintenance(hasServers);
        entered.lost.add("h2");

        assertThatThrownBy(() -> of(entered.deployment).exit(false)).hasMessageContaining("--offline");
        assertThat(entered.noout).containsExactly("h2");

        of(entered.deployment).exit(true);
        assertThat(entered.noout).isEmpty();
    }

    @Test
    void aRemovedHostLeavesNeitherItsFlagNorItsRecord() {
        h2.enter(false);
        cluster.osd(2).pgs = 0;
        cluster.osd(3).pgs = 0;

        new HostCommands(cluster.deployment).remove("h2");

        assertThat(cluster.stopped).isEmpty();
        assertThat(cluster.noout).isEmpty();
        assertThat(cluster.keys).doesNotContainKey(HostMaintenance.KEYS + "h2");
    }

    @Test
    void dryRunsChangeNothing() {
        String before = cluster.state();
        of(cluster.deployment.dryRun()).enter(false);
        assertThat(cluster.state()).isEqualTo(before);

        h2.enter(false);
        before = cluster.state();
        of(cluster.deployment.dryRun()).exit(false);
        assertThat(cluster.state()).isEqualTo(before);
    }
}
