package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.deployment.HostMaintenance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RollingUpgradeTest {
    private static final DebianPackage OLD = FakeDeployment.release("1", "1", 2, 3);
    private static final DebianPackage NEW = FakeDeployment.release("2", "1", 3, 4);
    private static final List<String> ALL =
            List.of("install on 10.0.0.1", "install on 10.0.0.2", "install on 10.0.0.3");

    private final FakeDeployment fake = new FakeDeployment();

    private void upgrade(DebianPackage release) {
        new RollingUpgrade(fake.deployment, Duration.ofSeconds(3), false).run(release);
    }

    private List<String> steps() {
        return fake.changes.stream().filter(change -> change.contains(" on ")).toList();
    }

    @Test
    void eachHostIsUpgradedAloneAndItsDataIsNotMoved() {
        upgrade(NEW);
        assertThat(fake.changes)
                .containsExactly(
                        "osd set-group",
                        "install on 10.0.0.1",
                        "osd unset-group",
                        "osd set-group",
                        "install on 10.0.0.2",
                        "osd unset-group",
                        "osd set-group",
                        "install on 10.0.0.3",
                        "osd unset-group");
        assertThat(fake.deployment.unfinished()).isEmpty();
    }

    @Test
    void aSecondRunUpgradesOnlyTheRestAndRepeatsAnInterruptedInstallation() {
        fake.installations.put("10.0.0.1", "2 installed 1");
        fake.installations.put("10.0.0.2", "2 unpacked");
        upgrade(NEW);
        assertThat(steps()).containsExactly("install on 10.0.0.2", "install on 10.0.0.3");
    }

    @Test
    void theStoreOfARemovedOsdIsNoObstacle() {
        fake.installations.put("10.0.0.1", "1 installed\n0 3");
        fake.installations.put("10.0.0.2", "1 installed\n1 4\n7 1"); // osd.7 was removed
        upgrade(NEW);
        assertThat(steps()).isEqualTo(ALL);
    }

    @Test
    void aHostKeepsItsPackageWhileNoStandbyCouldReplaceItsMetadataServer() {
        fake.answers.put("auth ls", "{\"auth_dump\": [{\"entity\": \"mds.h2\"}]}");
        fake.answers.put("mds ok-to-stop", "no standby");
        assertThatThrownBy(() -> upgrade(NEW))
                .hasMessageContaining("no standby")
                .hasMessageContaining("--interrupt-clients");
        assertThat(steps()).containsExactly("install on 10.0.0.1");
    }

    @Test
    void theNextHostWaitsUntilTheFileSystemHasRecovered() {
        String recovering = "{\"fsmap\": {\"by_rank\": [{\"name\": \"h2\", \"status\": \"up:replay\"}]}, ";
        fake.afterInstallation = () -> fake.answers.put("status", recovering + FakeDeployment.HEALTHY.substring(1));
        assertThatThrownBy(() -> upgrade(NEW)).hasMessageContaining("mds.h2 is up:replay");
        assertThat(steps()).containsExactly("install on 10.0.0.1");
    }

    @Test
    void aPackageThatCannotOpenAStoreIsRefusedBeforeAnyChange() {
        fake.installations.put("10.0.0.1", "2 installed 1\n0 3");
        fake.installations.put("10.0.0.3", "2 installed 1\n2 4");
        assertThatThrownBy(() -> upgrade(OLD)).hasMessageContaining("can't open the store of osd.2 on h3");
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void aHostWhoseDaemonsFailWithTheNewPackageGetsTheOldOneBack() {
        fake.installations.put("10.0.0.1", "2 installed 1");
        fake.afterInstallation = () -> fake.answers.put("status", FakeDeployment.DEGRADED);
        assertThatThrownBy(() -> upgrade(NEW)).hasMessageContaining("after h2 was upgraded");
        assertThat(fake.changes).containsExactly("osd set-group", "install on 10.0.0.2", "osd unset-group");

        fake.changes.clear();
        fake.installations.put("10.0.0.2", "2 installed 1");
        fake.afterInstallation = () -> fake.answers.put("status", FakeDeployment.HEALTHY);
        upgrade(OLD);
        assertThat(steps()).containsExactly("install on 10.0.0.2", "install on 10.0.0.1");
    }

    @Test
    void aClusterThatLacksCopiesIsLeftAlone() {
        fake.answers.put("status", FakeDeployment.DEGRADED);
        fake.answers.put("osd dump", "{\"osds\": [{\"up\": 0, \"in\": 1}], \"flags_set\": [\"norecover\"]}");
        assertThatThrownBy(() -> upgrade(NEW))
                .hasMessageContaining("1 OSDs are down")
                .hasMessageContaining("8 placement groups are active+undersized+degraded")
                .hasMessageContaining("ceph osd unset norecover");
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void noOsdIsStoppedThatCouldNotReturn() {
        fake.answers.put("osd dump", "{\"flags_set\": [\"noup\"]}");
        assertThatThrownBy(() -> upgrade(NEW)).hasMessageContaining("ceph osd unset noup");
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void scrubsAndADeadDiskWhoseDataIsElsewhereAreNoObstacle() {
        fake.answers.put("status", FakeDeployment.HEALTHY.replace("active+clean", "active+clean+scrubbing+deep"));
        fake.answers.put("osd dump", "{\"osds\": [{\"up\": 0, \"in\": 0}], \"flags_set\": [\"norebalance\"]}");
        upgrade(NEW);
        assertThat(steps()).isEqualTo(ALL);
    }

    @Test
    void theOperatorsFlagStaysAndThatOfAnInterruptedRunGoes() {
        fake.answers.put("osd dump", """
    {"crush_node_flags": {"h2": ["noout"], "h3": ["noout"]}, "osds": [{"osd": 2, "up": 1, "in": 1}]}""");
        fake.installations.put("10.0.0.1", "2 installed 1");
        fake.installations.put("10.0.0.3", "2 installed 1");
        fake.deployment.begin("h3", "noout");
        upgrade(NEW);
        assertThat(fake.changes).containsExactly("osd set-group", "osd unset-group", "install on 10.0.0.2");
    }

    @Test
    void aPackageWithWhichNoOsdRunsIsNotAcceptedOnceTheirDataIsElsewhere() {
        fake.answers.put("osd dump", "{\"osds\": [{\"osd\": 2, \"up\": 0, \"in\": 0}]}");
        fake.installations.put("10.0.0.3", "2 installed 1\n2 3");
        fake.deployment.begin("h3", "");
        assertThatThrownBy(() -> upgrade(NEW)).hasMessageContaining("all its OSDs are down");
        assertThat(steps()).isEmpty();
    }

    @Test
    void aLostHostStopsTheUpgradeBeforeAnyChange() {
        fake.lost.add("10.0.0.3");
        assertThatThrownBy(() -> upgrade(NEW))
                .hasMessageContaining("h3 does not answer")
                .hasMessageContaining("spirula remove-host h3");
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void aHostThatCannotInstallThePackageStopsTheUpgradeBeforeAnyChange() {
        fake.errors.put(Map.entry(HostScript.CHECK_PACKAGE_FITS, "10.0.0.3"), "no space");
        Map<String, String> keys = Map.copyOf(fake.keys);
        assertThatThrownBy(() -> upgrade(NEW)).hasMessageContainingAll("h3 can't install version 2", "no space");
        assertThat(fake.changes).isEmpty();
        assertThat(fake.keys).isEqualTo(keys);

        fake.installations.put("10.0.0.3", "2 installed 1");
        upgrade(NEW);
        assertThat(steps()).hasSize(2);
    }

    @Test
    void aHostInMaintenanceIsNamed() {
        fake.keys.put(HostMaintenance.KEYS + "h3", "{}");
        assertThatThrownBy(() -> upgrade(NEW)).hasMessageContaining("spirula maintenance exit h3");
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void theHealthIsCheckedAfterTheWaitForDpkg() {
        fake.errors.put(Map.entry(HostScript.PROBE_DPKG, "10.0.0.1"), "locked");
        fake.atPause = () -> {
            fake.errors.clear();
            fake.answers.put("status", FakeDeployment.DEGRADED);
        };
        assertThatThrownBy(() -> upgrade(NEW)).hasMessageContaining("healthy before h1");
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void aGatewayThatDoesNotReturnStopsTheUpgradeAlsoInTheNextRun() {
        fake.answers.put("osd dump", "{\"osds\": [{\"osd\": 0, \"up\": 1, \"in\": 1}]}");
        fake.errors.put(Map.entry(HostScript.PROBE_ENABLED_GATEWAYS, "10.0.0.1"), "unknown option");
        fake.afterInstallation = () -> fake.installations.put("10.0.0.1", "2 installed 1");
        for (int run = 0; run < 2; run++) {
            assertThatThrownBy(() -> upgrade(NEW)).hasMessageContaining("gateways of h1 serve: unknown option");
        }
        assertThat(steps()).containsExactly("install on 10.0.0.1");

        fake.errors.clear();
        upgrade(NEW);
        assertThat(steps()).isEqualTo(ALL);
    }

    @Test
    void aSecondUpgradeEndsTheFirstOneWhichLeavesItTheRecordAndTheFlag() {
        fake.afterInstallation = fake.deployment::takeOverUpgrade;
        assertThatThrownBy(() -> upgrade(NEW)).hasMessageContaining("another 'spirula upgrade'");
        assertThat(fake.changes).containsExactly("osd set-group", "install on 10.0.0.1");
        assertThat(fake.deployment.unfinished()).containsExactly(Map.entry("h1", "noout"));
    }

    @Test
    void anUpgradeThatIsTakenOverWhileItWaitsStopsNoHost() {
        fake.answers.put("status", FakeDeployment.DEGRADED);
        fake.atPause = () -> {
            fake.deployment.takeOverUpgrade();
            fake.answers.put("status", FakeDeployment.HEALTHY);
        };
        assertThatThrownBy(() -> upgrade(NEW)).hasMessageContaining("another 'spirula upgrade'");
        assertThat(fake.changes).isEmpty();
        assertThat(fake.deployment.unfinished()).isEmpty();
    }

    @Test
    void theInstallationOfAnEarlierCommandEndsBeforeItsHostIsJudged() {
        fake.installations.put("10.0.0.1", "2 installed 1");
        fake.deployment.begin("h2", "");
        fake.errors.put(Map.entry(HostScript.PROBE_DPKG, "10.0.0.2"), "locked");
        fake.atPause = () -> {
            fake.errors.clear();
            fake.installations.put("10.0.0.2", "2 installed 1");
        };
        upgrade(OLD);
        assertThat(steps()).containsExactly("install on 10.0.0.2", "install on 10.0.0.1");
    }

    @Test
    void allHostsLearnOfADowngradeBeforeTheFirstOneLosesTheNewerProgram() {
        List.of(1, 2, 3).forEach(host -> fake.installations.put("10.0.0." + host, "2 installed 1"));
        upgrade(OLD);
        assertThat(fake.changes).startsWith("admit 1 at 10.0.0.1", "admit 1 at 10.0.0.2", "admit 1 at 10.0.0.3");
    }

    @Test
    void dataBecomesUnavailableOnlyIfTheOperatorAgrees() {
        fake.answers.put("osd ok-to-stop", "unsafe to stop");
        assertThatThrownBy(() -> upgrade(NEW))
                .hasMessageContaining("unsafe to stop")
                .hasMessageContaining("--interrupt-clients");
        assertThat(fake.changes).isEmpty();
        new RollingUpgrade(fake.deployment, Duration.ofSeconds(3), true).run(NEW);
        assertThat(steps()).isEqualTo(ALL);
    }
}
