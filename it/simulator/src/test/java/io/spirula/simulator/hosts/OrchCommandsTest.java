package io.spirula.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.deployment.JoinKeyNames;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdState;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.crush.CrushMap;
import io.spirula.it.support.Tier;
import io.spirula.librados.CommandResult;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.mgr.plan.HostReport;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the answers of {@code ceph orch}. The fields are those of Ceph's HostSpec, DaemonDescription, InventoryHost and
 * UpgradeStatusSpec, and of the class OSD in cephadm/services/osd.py.
 */
@Tag(Tier.CI)
class OrchCommandsTest {
    private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{6}Z";

    private final SimSite site = new SimSite(new Simulation(1), Map.of(), _ -> {});

    /** Starts hosts with one OSD each, and creates a pool with three copies. */
    private void grow(int hosts) {
        site.grow(hosts, 1);
        accept("osd pool create", "pool", "data", "pg_num", 8);
        site.simulation.runFor(Duration.ofSeconds(20));
        site.await("the pool is clean", site::isClean);
    }

    private CommandResult run(String prefix, Object... arguments) {
        return site.run(ClusterCommand.of(prefix, arguments));
    }

    private JsonNode ask(String prefix, Object... arguments) {
        return ClusterState.parse(run(prefix, arguments));
    }

    private String accept(String prefix, Object... arguments) {
        return run(prefix, arguments).orThrow().output().utf8();
    }

    /** Returns the text of a refusal, which must change no record. */
    private String refusal(int errno, String prefix, Object... arguments) {
        Map<String, String> before = site.state().records();
        CommandResult result = run(prefix, arguments);
        assertThat(result.code()).as(result.status()).isEqualTo(-errno);
        assertThat(site.state().records()).isEqualTo(before);
        return result.status();
    }

    private static void assertJson(JsonNode actual, String expected) {
        assertThat(actual).isEqualTo(ClusterState.parse(new CommandResult(0, "", Bytes.of(expected))));
    }

    private void pass(int seconds) {
        site.simulation.runFor(Duration.ofSeconds(seconds));
    }

    @Test
    void aClusterWithoutServersHasNoOrchestrator() {
        for (String prefix :
                List.of("orch host ls", "orch ps", "orch device ls", "orch osd rm status", "orch upgrade status")) {
            assertThat(refusal(Errno.ENOENT, prefix)).contains("No orchestrator configured");
        }
        assertThat(refusal(Errno.ENOENT, "orch host ok-to-stop", "hostname", "x"))
                .contains("has no host x");
    }

    @Test
    void hostsAreListedWithTheirStatusAndLabels() {
        grow(5);
        accept("orch host drain", "hostname", "d");
        site.await("d is drained", () -> site.state().disk(3).isEmpty());
        accept("orch host maintenance enter", "hostname", "d");
        site.servers.getLast().kill();
        pass(60);

        assertJson(ask("orch host ls", "host_pattern", "[ade]"), """
                [{"addr": "10.0.0.1", "hostname": "a", "labels": [], "status": ""},
                 {"addr": "10.0.0.4", "hostname": "d", "labels": ["_no_schedule"], "status": "maintenance"},
                 {"addr": "10.0.0.5", "hostname": "e", "labels": [], "status": "Offline"}]""");
        assertThat(ask("orch host ls", "label", "_no_schedule").findValuesAsText("hostname"))
                .containsExactly("d");
        assertThat(ask("orch host ls", "host_status", "Offline").findValuesAsText("hostname"))
                .containsExactly("e");
        assertThat(accept("orch host ls", "format", "plain")).startsWith("HOST").endsWith("5 hosts in cluster\n");
        for (String pattern : List.of("{a,b}", "*a*b*c*d", "[a", "[z-a]")) {
            assertThat(refusal(Errno.EINVAL, "orch host ls", "host_pattern", pattern))
                    .contains("host_pattern");
        }
        assertThat(refusal(Errno.EINVAL, "orch host ls", "format", "yaml")).contains("plain, json and json-pretty");
    }

    @Test
    void daemonsAreRunningStoppedFailedOrUnknown() {
        grow(4);
        accept("orch daemon", "action", "stop", "name", "osd.1");
        pass(5);
        SimDisk dead = site.servers.get(2).disks.firstEntry().getValue();
        dead.isDead = true;
        dead.kill();
        site.servers.getLast().kill();
        pass(60);

        JsonNode osds = ask("orch ps", "daemon_type", "osd");
        assertThat(osds.findValuesAsText("status")).containsExactly("1", "0", "-1", "-2");
        assertThat(osds.findValuesAsText("status_desc")).containsExactly("running", "stopped", "error", "unknown");
        assertThat(osds.at("/2/events/0").asText()).matches(TIME + " daemon:osd.2 \\[ERROR] \"its disk is missing\"");
        assertThat(osds.get(3).has("last_refresh")).isFalse();
        String refreshed = osds.at("/0/last_refresh").asText();
        assertThat(refreshed).matches(TIME);
        assertJson(osds.get(0), """
                {"daemon_id": "0", "daemon_name": "osd.0", "daemon_type": "osd", "hostname": "a", "is_active": false,
                 "last_refresh": "%s", "ports": [], "service_name": "osd", "status": 1, "status_desc": "running",
                 "version": "1.1"}""".formatted(refreshed));
        assertThat(ask("orch ps", "hostname", "b").findValuesAsText("daemon_name"))
                .containsExactly("mon.b", "osd.1");
        assertThat(ask("orch ps", "daemon_id", "c").findValuesAsText("daemon_name"))
                .containsExactly("mon.c");
        assertThat(accept("orch ps", "hostname", "x", "format", "plain")).isEqualTo("No daemons reported\n");
        refusal(Errno.EINVAL, "orch ps", "format", "xml");
    }

    @Test
    void devicesAreListedWithTheReasonsWhyTheyAreNotAvailable() {
        site.grow(3, 0);
        SimServer server = site.servers.get(1);
        server.devices = List.of(
                new HostReport.Device("sdb", 1L << 40, "Big Disk", "S1", true, HostReport.Device.FREE, "", true),
                new HostReport.Device("sdc", 1L << 30, "", "", false, "has partitions", "", true),
                new HostReport.Device("sr0", 0, "", "", false, HostReport.Device.FREE, "", false));
        pass(5);

        assertThat(ask("orch device ls").findValuesAsText("name")).containsExactly("a", "b", "c");
        assertJson(ask("orch device ls", "hostname", List.of("b")), """
                [{"addr": "10.0.0.2", "labels": [], "name": "b", "devices": [
                  {"available": true, "device_id": "Big_Disk_S1", "human_readable_type": "hdd", "lsm_data": {},
                   "lvs": [], "path": "/dev/sdb", "rejected_reasons": [],
                   "sys_api": {"human_readable_size": "1 TiB", "model": "Big Disk", "path": "/dev/sdb",
                               "rotational": "1", "size": 1099511627776}},
                  {"available": false, "device_id": "", "human_readable_type": "ssd", "lsm_data": {},
                   "lvs": [], "path": "/dev/sdc", "rejected_reasons": ["has partitions"],
                   "sys_api": {"human_readable_size": "1 GiB", "model": "", "path": "/dev/sdc",
                               "rotational": "0", "size": 1073741824}}]}]""");
        refusal(Errno.EINVAL, "orch device ls", "format", "yaml");

        server.devices = List.of();
        server.process.stall(Duration.ofSeconds(5));
        assertThat(ask("orch device ls", "refresh", true).findValues("path")).isEmpty();
        server.kill();
        assertThat(run("orch device ls", "refresh", true).orThrow().status()).endsWith("devices again: b");
    }

    @Test
    void aRemovalIsListedUntilItIsCancelled() {
        grow(4);
        assertThat(accept("orch osd rm status", "format", "plain"))
                .isEqualTo("No OSD remove/replace operations reported\n");
        accept("orch osd rm", "osd_id", List.of("3"), "replace", true);

        assertJson(ask("orch osd rm status"), """
                [{"drain_done_at": null, "drain_started_at": null, "drain_stopped_at": null, "draining": true,
                  "force": false, "hostname": "d", "original_weight": 1, "osd_id": 3, "process_started_at": null,
                  "replace": true, "started": true, "stopped": false, "zap": false}]""");
        assertThat(refusal(Errno.EBUSY, "orch osd rm", "osd_id", List.of("2"))).contains("Add a disk or a host first");
        refusal(Errno.ENOENT, "orch osd rm", "osd_id", List.of("9"));
        refusal(Errno.EINVAL, "orch osd rm status", "format", "xml");
        accept("orch osd rm stop", "osd_id", List.of("3"));
        assertThat(ask("orch osd rm status")).isEmpty();
        assertThat(site.state().weightOf(3)).isEqualTo(0x10000);
    }

    @Test
    void anUpgradeShowsItsFailureAndEndsWithAFurtherPackage() {
        grow(3);
        String idle = """
                {"target_image": null, "in_progress": false, "which": "<unknown>", "services_complete": [],
                 "progress": null, "message": "", "is_paused": false}""";
        assertJson(ask("orch upgrade status"), idle);
        refusal(Errno.EINVAL, "orch upgrade resume", "wait", 0);

        accept("orch upgrade resume", "wait", 60);
        site.servers.forEach(server -> server.installed = new SimRelease(2, SimRelease.Flaw.OSDS));
        site.await("the upgrade has failed", () -> site.state().upgrade().isPaused());
        assertJson(ask("orch upgrade status"), """
                {"target_image": "1.2", "in_progress": true, "which": "Upgrading all daemon types on all hosts",
                 "services_complete": [], "progress": "0/3 hosts upgraded",
                 "message": "Error: osd.1 of b have not returned", "is_paused": true}""");
        site.await("the health tells it", () -> ask("health").path("checks").has("UPGRADE_STOPPED"));

        site.servers.forEach(server -> server.installed = new SimRelease(3, SimRelease.Flaw.NONE));
        accept("orch upgrade resume");
        site.await("all hosts have it", () -> site.servers.stream().allMatch(server -> server.running.number() == 3));
        pass(60);
        assertJson(ask("orch upgrade status"), idle);
    }

    @Test
    void aFurtherPackageRepairsTheHostsThatHaveRebootedIntoABadRelease() {
        grow(3);
        accept("orch upgrade pause");
        for (SimServer server : site.servers) {
            server.installed = new SimRelease(2, SimRelease.Flaw.OSDS);
            server.kill();
            server.start();
            pass(15);
        }
        site.servers.forEach(server -> server.installed = new SimRelease(3, SimRelease.Flaw.NONE));
        accept("orch upgrade resume");

        site.await("all OSDs run", () -> site.disks().allMatch(SimDisk::serves));
    }

    @Test
    void aHostIsRemovedAlthoughAnEarlierRemovalKeepsTheIdOfItsOsd() {
        grow(4);
        accept("orch osd rm", "osd_id", List.of("3"), "replace", true);
        accept("orch host rm", "hostname", "d", "force", true);

        site.await("d is gone", () -> site.state().host("d").state() == HostRecord.State.GONE);
        assertThat(site.state().map().exists(3)).isFalse();
    }

    @Test
    void aHostMayStopOnlyWhileTheMonitorsAndPoolsCanDoWithoutIt() {
        grow(3);
        assertThat(accept("orch host ok-to-stop", "hostname", "b")).isEqualTo("It is presumed safe to stop host b\n");
        assertThat(refusal(Errno.ENOENT, "orch host ok-to-stop", "hostname", "x"))
                .endsWith("it has a, b, c");

        site.servers.getLast().process.stall(Duration.ofSeconds(10)); // The order counts before the server follows it.
        accept("orch daemon", "action", "stop", "name", "osd.2");
        assertThat(refusal(Errno.EBUSY, "orch host ok-to-stop", "hostname", "b"))
                .matches("It is NOT safe to stop host b: \\d+ PGs are or would become offline");
        accept("orch host maintenance enter", "hostname", "c");
        assertThat(refusal(Errno.EBUSY, "orch host ok-to-stop", "hostname", "b"))
                .contains("only 1 of 3 monitors");
    }

    private boolean hasKey(EntityName name) {
        return run("auth get-key", "entity", name.toString()).code() == 0;
    }

    @Test
    void theSharedKeyStaysOnlyForATokenOrAnAbsentServer() {
        grow(3);
        site.servers.getLast().kill();
        pass(40);
        site.run(SimSite.keyFor(HostReport.SHARED_KEY, EntityAuth.ADMIN_CAPS)).orThrow();
        pass(60);
        assertThat(hasKey(HostReport.SHARED_KEY)).isTrue();

        EntityName token =
                JoinKeyNames.until(site.servers.getFirst().process.now().plusSeconds(120));
        site.run(SimSite.keyFor(token, Map.of("mon", "allow r"))).orThrow();
        site.servers.getLast().start();
        pass(90);
        assertThat(hasKey(HostReport.SHARED_KEY)).isTrue();
        pass(60);
        assertThat(hasKey(HostReport.SHARED_KEY)).isFalse();
    }

    @Test
    void aRemovedServerLosesItsKeyAlthoughItKeepsRunning() {
        grow(4);
        accept("orch host rm", "hostname", "d", "force", true);
        site.await("d is gone", () -> site.state().host("d").state() == HostRecord.State.GONE);
        assertThat(hasKey(HostReport.keyOf("d"))).isTrue();
        pass(330);
        assertThat(hasKey(HostReport.keyOf("d"))).isFalse();
    }

    @Test
    void aRepeatedRemovalTakesFurtherOptions() {
        grow(4);
        accept("orch osd rm", "osd_id", List.of("3"));
        accept("orch osd rm", "osd_id", List.of("3"), "replace", true);

        site.await("it has ended", () -> site.state().removals().isEmpty());
        assertThat(site.state().isDestroyed(3)).isTrue();
        assertThat(ask("orch ps", "daemon_id", "3").findValuesAsText("status_desc"))
                .containsExactly("stopped");
    }

    @Test
    void aSecondDiskReplacesAnOsdAfterAFailedOneAndGetsTheClassThatARuleSelects() {
        grow(3);
        accept("osd crush rm-device-class", "ids", List.of("all"));
        accept("osd crush set-device-class", "class", "nvme", "ids", List.of("0", "1", "2"));
        accept("osd crush rule create-replicated", "name", "fast", "root", "default", "type", "host", "class", "nvme");
        accept("osd pool set", "pool", "data", "var", "crush_rule", "val", "fast");
        accept("orch osd replace", "id", 2, "uuid", "11111111-1111-4111-8111-111111111111");

        accept(
                "orch device add",
                "hostname",
                "c",
                "replaces",
                2,
                "paths",
                List.of(site.servers.getLast().newPath()));

        site.await("osd.2 is removed", () -> !site.state().map().exists(2));
        assertThat(site.state().map().crushMap().itemClass(3)).isEqualTo("nvme");
        assertThat(site.state().records()).doesNotContainKey("successor/11111111-1111-4111-8111-111111111111");
    }

    @Test
    void theNewDiskOfAStoppedOsdTellsItsOwnClassIfNoRuleSelectsTheOldOne() {
        grow(3);
        accept("osd crush rm-device-class", "ids", List.of("2"));
        accept("osd crush set-device-class", "class", "tape", "ids", List.of("2"));
        accept("orch daemon", "action", "stop", "name", "osd.2");
        pass(30);

        accept(
                "orch device add",
                "hostname",
                "c",
                "replaces",
                2,
                "paths",
                List.of(site.servers.getLast().newPath()));

        site.await("osd.2 is back", () -> site.state().map().isUp(2));
        CrushMap crush = site.state().map().crushMap();
        assertThat(crush.itemClass(2)).isEqualTo(crush.itemClass(0));
    }

    @Test
    void aHostThatIsBackWithoutADiskCanLetTheClusterRecoverAtOnce() {
        grow(4);
        accept("orch host maintenance enter", "hostname", "d", "yes_i_really_mean_it", true);
        pass(20);
        site.servers.getLast().disks.firstEntry().getValue().isDead = true;
        accept("orch host maintenance exit", "hostname", "d");
        pass(20);
        assertThat(site.state().map().osd(3).has(OsdState.NOOUT)).isTrue();

        accept("orch host maintenance exit", "hostname", "d", "offline", true, "force", true);
        assertThat(site.state().map().osd(3).has(OsdState.NOOUT)).isFalse();
    }

    @Test
    void aLostHostIsRemovedAlthoughCrushFindsTooFewPlacesForCompletePgs() {
        grow(4);
        site.servers.getLast().kill();
        pass(60);
        accept("osd out", "ids", List.of("3"));
        pass(20);
        site.await("the copies are back", site::isClean);
        accept("osd crush reweight", "name", "osd.2", "weight", 0.0);
        pass(30);
        assertThat(ask("pg stat").toString()).contains("active+clean+remapped");

        accept("orch host rm", "hostname", "d", "offline", true);
        site.await("d is gone", () -> site.state().host("d").state() == HostRecord.State.GONE);
    }

    @Test
    void aHostThatWasAwayAtItsTurnGetsAMonitorAsSoonAsItIsBack() {
        grow(3);
        site.servers.getLast().kill();
        pass(60);
        accept("mon rm", "name", "c");
        pass(30);
        site.servers.getLast().start();
        pass(120);

        assertThat(site.state().quorum()).contains("c");
    }
}
