package io.spirula.tools.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterComparisonTest {
    private final FakeDeployment fake = new FakeDeployment();

    ClusterComparisonTest() {
        fake.monitors("h1=10.0.0.1", "h2=10.0.0.2", "h3=10.0.0.3");
    }

    private String report(int code) {
        assertThat(ClusterComparison.print(fake.deployment)).isEqualTo(code);
        return fake.printed.toString(UTF_8).strip();
    }

    private void osdAt(String address) {
        fake.answers.put("osd dump", """
                {"osds": [{"osd": 1, "up": 1,
                  "public_addrs": {"addrvec": [{"addr": "%s:6800"}]}}]}""".formatted(address));
    }

    @Test
    void aClusterAsItShouldBeGetsOneLine() {
        osdAt("10.0.0.2");
        assertThat(report(0)).isEqualTo("monitors, weights and addresses are as they should be");
    }

    @Test
    void twoMonitorsOnThreeHostsAreDangerous() {
        fake.monitors("h1=10.0.0.1", "h3=10.0.0.3");
        assertThat(report(1)).hasLineCount(1).contains("2 monitors", "'spirula add-host 10.0.0.2 --monitor'");
    }

    @Test
    void aMonitorOutsideTheQuorumIsNamed() {
        fake.monitors("h1=10.0.0.1", "h2=10.0.0.2", "-h3=10.0.0.3");
        assertThat(report(1)).hasLineCount(1).contains("mon.h3 is not in the quorum", "spirula remove-host h3");
    }

    @Test
    void addressesThatDifferFromTheHostsAreNamed() {
        fake.monitors("h1=10.0.0.1", "h2=10.0.0.2", "h3=10.0.7.3");
        osdAt("10.0.0.100");
        assertThat(report(0))
                .hasLineCount(2)
                .contains("'spirula set-address h3 10.0.7.3'", "osd.1 listens at 10.0.0.100");
    }

    @Test
    void sshMayUseAnotherNetworkThanAnOsdAndAnAddressAnotherSpelling() {
        fake.keys.put("spirula/host/h1", "fd00:0:0:0:0:0:0:1");
        fake.keys.put("spirula/host/h2", "192.168.0.2");
        fake.monitors("h1=[fd00::1]", "h3=10.0.0.3", "other=10.0.0.4");
        osdAt("10.0.0.2");
        assertThat(report(0)).contains("as they should be");
    }

    @Test
    void aWeightIsComparedWithTheDisksSize() {
        fake.answers.put("osd df", """
                {"nodes": [{"name": "osd.0", "crush_weight": 0.97, "kb": 1073741824},
                  {"name": "osd.1", "crush_weight": 1.0, "kb": 2147483648},
                  {"name": "osd.2", "crush_weight": 1.0, "kb": 0}]}""");
        assertThat(report(0)).hasLineCount(1).contains("'ceph osd crush reweight osd.1 2.0000'");
    }
}
