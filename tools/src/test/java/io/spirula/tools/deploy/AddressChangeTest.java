package io.spirula.tools.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.deployment.HostMaintenance;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Uuid;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AddressChangeTest {
    private final ScriptedHosts hosts = new ScriptedHosts();
    private final FakeDeployment fake = hosts.fake;

    /** The monitor maps in the monitors' stores. */
    private final Map<String, MonMap> stores = new TreeMap<>();

    AddressChangeTest() {
        List<MonInfo> members = IntStream.rangeClosed(1, 3)
                .mapToObj(n -> MonInfo.of("h" + n, EntityAddrs.of(EntityAddr.msgr2("10.0.0." + n, 3300, 0))))
                .toList();
        members.forEach(
                one -> stores.put(one.name(), MonMap.of(Uuid.parse(ScriptedHosts.FSID), 3, Instant.EPOCH, members)));
        hosts.answers.put(
                HostScript.EXTRACT_MONMAP,
                (name, _) -> Base64.getEncoder()
                        .encodeToString(
                                requireNonNull(stores.get(name)).encoded().toArray()));
        hosts.answers.put(HostScript.INJECT_MONMAP, (name, arguments) -> {
            stores.put(
                    name, MonMap.CODEC.fromBytes(Bytes.wrap(Base64.getDecoder().decode(arguments.getLast()))));
            return "";
        });
    }

    private void setAddress(Deployment deployment, String line) {
        new AddressChange(deployment, false, List.of()).run(AddressChange.parse(List.of(line.split(" "))));
    }

    private List<String> addressesIn(String monitor) {
        return requireNonNull(stores.get(monitor)).members().stream()
                .map(one -> one.addrs().front().host())
                .toList();
    }

    @Test
    void aMonitorThatHasLostItsAddressLearnsTheNewOneAndASecondRunRestartsNothing() {
        hosts.renumber("10.0.0.1", "10.0.0.9");
        hosts.monitors("-h1=10.0.0.1", "h2=10.0.0.2", "h3=10.0.0.3");
        fake.atPause = () -> hosts.monitors("h1=10.0.0.9", "h2=10.0.0.2", "h3=10.0.0.3");

        setAddress(hosts.deployment, "h1 10.0.0.9");

        assertThat(fake.changes).containsExactly("mon set-addrs");
        assertThat(addressesIn("h1")).containsExactly("10.0.0.9", "10.0.0.2", "10.0.0.3");
        assertThat(hosts.deployment.inventory()).containsEntry("h1", "10.0.0.9");
        assertThat(hosts.changes)
                .contains("h1 RESTART_DAEMONS [10.0.0.1, 10.0.0.9]")
                .filteredOn(line -> !line.startsWith("h1"))
                .isNotEmpty()
                .allMatch(line -> line.contains("WRITE_CONF"));

        hosts.changes.clear();
        setAddress(hosts.deployment, "h1 10.0.0.9");
        assertThat(hosts.changes).allMatch(line -> line.contains("WRITE_CONF"));
    }

    @Test
    void aHostInMaintenanceMovesAlthoughItsMonitorCannotStart() {
        hosts.renumber("10.0.0.1", "10.0.0.9");
        hosts.monitors("-h1=10.0.0.1", "h2=10.0.0.2", "h3=10.0.0.3");
        fake.keys.put(HostMaintenance.KEYS + "h1", "");

        setAddress(hosts.deployment, "h1 10.0.0.9");

        assertThat(addressesIn("h1")).startsWith("10.0.0.9");
        assertThat(hosts.deployment.inventory()).containsEntry("h1", "10.0.0.9");
    }

    /** The scenario of canonical/microceph, issue 570: a rack has moved, and all hosts have other addresses. */
    @Test
    void withoutAQuorumTheNewAddressesOfAMajorityAreNeeded() {
        IntStream.rangeClosed(1, 3).forEach(n -> hosts.renumber("10.0.0." + n, "10.7.0." + n));
        hosts.hasQuorum = false;
        fake.atPause = () -> hosts.hasQuorum = true;

        assertThatThrownBy(() -> setAddress(hosts.deployment, "h1 10.7.0.1")).hasMessageContaining("monitors h2, h3");
        assertThat(hosts.changes).containsExactly("h1 EXTRACT_MONMAP [h1]", "h1 RESUME_MONITOR [h1]");

        setAddress(hosts.deployment, "h1 10.7.0.1 h2 10.7.0.2 h3 10.7.0.3");

        assertThat(stores.keySet())
                .allSatisfy(name -> assertThat(addressesIn(name)).containsExactly("10.7.0.1", "10.7.0.2", "10.7.0.3"));
        assertThat(hosts.deployment.inventory().values()).containsExactly("10.7.0.1", "10.7.0.2", "10.7.0.3");
    }

    @Test
    void aMonitorThatTheQuorumNeedsStartsBeforeTheClusterIsAskedAgain() {
        hosts.names.put("10.0.0.9", "h1");
        hosts.monitors("h1=10.0.0.1", "h2=10.0.0.2", "-h3=10.0.0.3");
        hosts.answers.put(HostScript.INJECT_MONMAP, (_, _) -> {
            hosts.hasQuorum = false;
            return "";
        });
        fake.atPause = () -> hosts.hasQuorum = hosts.changes.contains("h1 RESUME_MONITOR [h1]");

        new AddressChange(hosts.deployment, true, List.of()).run(Map.of("h1", "10.0.0.9"));

        assertThat(hosts.deployment.inventory()).containsEntry("h1", "10.0.0.9");
    }

    @Test
    void aMonitorWhoseMapCannotBeReadIsStartedAgain() {
        hosts.hasQuorum = false;
        hosts.answers.put(HostScript.EXTRACT_MONMAP, (_, _) -> "!no wrapping key");

        assertThatThrownBy(() -> setAddress(hosts.deployment, "h1 10.0.0.1")).hasMessageContaining("no wrapping key");

        assertThat(hosts.changes).containsExactly("h1 EXTRACT_MONMAP [h1]", "h1 RESUME_MONITOR [h1]");
    }

    @Test
    void withoutAQuorumTheMonitorsOfAnotherClusterKeepTheirMaps() {
        hosts.names.putAll(Map.of("10.7.0.1", "h1", "10.7.0.9", "here"));
        hosts.hasQuorum = false;
        hosts.answers.put(HostScript.PRINT_FSID, (_, _) -> ScriptedHosts.FSID.replace('5', '6'));
        var change = new AddressChange(
                hosts.deployment, false, List.of(hosts.deployment.hosts().apply("10.7.0.9")));

        assertThatThrownBy(() -> change.run(Map.of("h1", "10.7.0.1"))).hasMessageContaining("another cluster");

        assertThat(hosts.changes).containsExactly("h1 EXTRACT_MONMAP [h1]", "h1 RESUME_MONITOR [h1]");
    }

    @Test
    void aDryRunWithoutAQuorumStopsNoMonitor() {
        hosts.renumber("10.0.0.1", "10.7.0.1");
        hosts.hasQuorum = false;
        setAddress(hosts.deployment.dryRun(), "h1 10.7.0.1");
        assertThat(hosts.changes).isEmpty();
    }

    @Test
    void whatWouldStopClientsOrDaemonsIsRefusedBeforeAnyChange() {
        hosts.names.put("10.0.1.2", "h2");
        assertThatThrownBy(() -> setAddress(hosts.deployment, "h1 10.0.1.2")).hasMessageContaining("is the host h2");
        assertThatThrownBy(() -> setAddress(hosts.deployment, "h1 10.0.1.2 h2 10.0.1.2"))
                .hasMessageContaining("of its own");

        fake.answers.put("mon ok-to-stop", "no quorum would be left");
        assertThatThrownBy(() -> setAddress(hosts.deployment, "h2 10.0.1.2"))
                .hasMessageContaining("--interrupt-clients");

        fake.answers.put("config dump", """
                [{"section": "global", "name": "public_network", "value": "10.0.0.0/24"}]""");
        assertThatThrownBy(() -> setAddress(hosts.deployment, "h2 10.0.1.2"))
                .hasMessageContaining("outside of public_network");
        fake.answers.put("config dump", """
                [{"section": "global", "name": "public_network", "value": "10.0.1.0/24, 10.0.0.5"}]""");
        assertThatThrownBy(() -> setAddress(hosts.deployment, "h2 10.0.1.2"))
                .hasMessageStartingWith("public_network: '10.0.0.5' is not a network");
        assertThat(hosts.changes).isEmpty();
        assertThat(fake.changes).isEmpty();
    }

    @Test
    void addHostFollowsAKnownHostButNoNamesake() {
        hosts.renumber("10.0.0.3", "10.0.0.9");
        hosts.monitors("h1=10.0.0.1", "h2=10.0.0.2", "h3=10.0.0.9");
        hosts.answers.put(HostScript.PRINT_FSID, (_, _) -> "");
        assertThatThrownBy(() -> new HostCommands(hosts.deployment).add("10.0.0.9", false))
                .hasMessageContaining("'spirula set-address h3 10.0.0.9'");

        hosts.answers.put(HostScript.PRINT_FSID, (_, _) -> ScriptedHosts.FSID);
        new HostCommands(hosts.deployment).add("10.0.0.9", false);
        assertThat(hosts.deployment.inventory()).containsEntry("h3", "10.0.0.9");
    }
}
