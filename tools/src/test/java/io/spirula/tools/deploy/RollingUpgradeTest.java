package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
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
