package io.spirula.mgr.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.message.osd.OsdFailure;
import io.spirula.common.message.osd.OsdMarkMeDown;
import io.spirula.common.types.EntityName;
import io.spirula.mgr.gateway.GatewayReport;
import io.spirula.mgr.gateway.KnownGateway;
import io.spirula.mon.daemon.TestMonitor;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ProblemsTest {
    private final TroubledCluster cluster = new TroubledCluster();

    private void report(int reporter, int osd, int flags) {
        var map = cluster.map();
        cluster.monitor.monitor.dispatch(
                cluster.osds.get(reporter),
                new OsdFailure(
                        1,
                        TestMonitor.FSID,
                        osd,
                        map.osd(osd).client(),
                        map.epoch(),
                        OsdFailure.FLAG_FAILED | flags,
                        30));
        cluster.monitor.reactor.settle();
    }

    private void kill(int osd) {
        report(0, osd, OsdFailure.FLAG_IMMEDIATE);
    }

    private Problem only() {
        List<Problem> problems = cluster.problems();
        assertThat(problems).hasSize(1);
        return problems.getFirst();
    }

    private static List<String> commands(Problem problem) {
        return problem.steps().stream()
                .filter(step -> !step.command().isEmpty())
                .map(step -> step.host() + ": " + step.command())
                .toList();
    }

    @Test
    void aKilledOsdIsNamedWithItsHostDiskTimeAndReason() {
        cluster.deployment = TroubledCluster.HOME;
        assertThat(cluster.problems()).isEmpty();
        Instant killed = cluster.monitor.reactor.clock().now();
        kill(1);
        Problem problem = only();
        assertThat(problem.title()).isEqualTo("osd.1 is down");
        assertThat(problem.since()).isBetween(killed.minusSeconds(1), killed.plusSeconds(2));
        assertThat(problem.facts())
                .extracting(Problem.Fact::value)
                .containsExactly("osd.1", "node1", "/dev/sdb", "/var/lib/ceph/osd/ceph-1");
        assertThat(problem.reasons()).singleElement().asString().contains("osd.0 found its port closed");
        assertThat(commands(problem))
                .containsExactly(
                        "node1: systemctl restart spirula",
                        "node1: journalctl -n 30 -u spirula",
                        "node0: spirula replace-osd 1 /dev/NEW_DISK");
    }

    @Test
    void theCommandsAreThoseOfTheInstallation() {
        kill(1);
        assertThat(commands(only()))
                .containsExactly("node1: systemctl restart ceph-osd@1", "node1: journalctl -n 30 -u ceph-osd@1");
        cluster.hosts = List.of("node0", "node0", "node0");
        cluster.deployment = TroubledCluster.VSTART;
        assertThat(commands(only())).startsWith("node0: /opt/s/bin/vstart restart --dir '/tmp/my c' osd.1");
        cluster.deployment = TroubledCluster.SERVER;
        assertThat(commands(only()))
                .containsExactly(
                        "node0: ls -lL /mnt/d1",
                        "node0: ceph -c /mnt/d0/ceph.conf orch daemon restart osd.1",
                        "node0: spirula replace-disk /mnt/d1");
        cluster.deployment = Map.of();
        assertThat(commands(only()))
                .as("release 0.1.0 does not say how it was started")
                .isEmpty();
        cluster.deployment = Map.of("deployment_dir", "x'; reboot\n");
        assertThat(commands(only())).startsWith("node0: vstart restart --dir 'x'\\''; reboot?' osd.1");
    }

    @Test
    void theCommandsOfAServerAvoidTheFailedDisk() {
        cluster.hosts = List.of("node0", "node0", "node0");
        cluster.deployment = TroubledCluster.SERVER;
        report(1, 0, OsdFailure.FLAG_IMMEDIATE);
        cluster.run("{'prefix':'osd set','key':'pause'}");
        assertThat(commands(cluster.problems().getFirst()))
                .containsExactly("node0: ceph -c /mnt/d1/ceph.conf osd unset pause");
    }

    @Test
    void anAttachedOsdHasNoCephConfAndIsReplacedByItsNumber() {
        cluster.hosts = List.of("node0", "node0", "node0");
        cluster.deployment = TroubledCluster.SERVER;
        cluster.attached = Set.of(0, 1);
        kill(1);
        assertThat(commands(only()))
                .containsExactly(
                        "node0: ls -lL /var/lib/ceph/osd/ceph-1",
                        "node0: ceph -c /mnt/d2/ceph.conf orch daemon restart osd.1",
                        "node0: spirula replace-osd 1 /dev/NEW_DISK -c /mnt/d2/ceph.conf");
    }

    @Test
    void aHomeWhoseMonitorRunsRestartsItsOnlyOsdAndItsGateway() {
        cluster.deployment = TroubledCluster.HOME;
        report(1, 0, OsdFailure.FLAG_IMMEDIATE);
        var gateway = new GatewayReport("client.rgw.node0", "node0", "", "systemd", "", List.of(), null, "");
        cluster.gateways.add(new KnownGateway("rgw.node0", false, Instant.EPOCH, null, gateway));
        assertThat(cluster.problems())
                .flatMap(ProblemsTest::commands)
                .contains(
                        "node0: ceph orch daemon restart osd.0",
                        "node0: journalctl -n 30 -u spirula",
                        "node0: ceph orch daemon restart rgw.node0",
                        "node0: journalctl -n 30 -u ceph-radosgw@rgw.node0");
    }

    @Test
    void aFailingDirectoryStaysUntilItsSuccessorIsFilled() {
        cluster.deployment = TroubledCluster.SERVER;
        cluster.raise("DEVICE_HEALTH", "osd.2 on node2:sdb (Model, serial number S1): 8 pending sectors");
        assertThat(commands(only()))
                .containsExactly("node0: spirula replace-osd 2 /mnt/NEW_DIRECTORY -c /mnt/d0/ceph.conf");
    }

    @Test
    void aSilentOsdNamesItsReportersAndAStoppedOneItself() {
        report(0, 2, 0);
        report(1, 2, 0);
        var map = cluster.map();
        cluster.monitor.monitor.dispatch(
                cluster.osds.get(1),
                new OsdMarkMeDown(1, TestMonitor.FSID, 1, map.osd(1).client(), map.epoch(), true, true));
        List<Problem> problems = cluster.problems();
        assertThat(problems.get(0).reasons().getFirst()).contains("marked itself down");
        assertThat(problems.get(1).reasons().getFirst()).contains("reported failed by osd.0, osd.1,");
        cluster.hosts = List.of("node0", "node0", "node0");
        cluster.deployment = TroubledCluster.SERVER;
        assertThat(cluster.problems().getFirst().reasons().getFirst()).contains("its disk has failed");
    }

    @Test
    void anOsdThatReportsItselfHasAHangingDisk() {
        report(2, 2, 0);
        assertThat(cluster.problems().getFirst().reasons().getFirst()).contains("disk has stopped answering");
    }

    @Test
    void aDiskErrorLeadsToTheReplacementFirst() {
        cluster.deployment = TroubledCluster.HOME;
        kill(1);
        LogEntry last = cluster.evidence().log().getLast();
        cluster.moreLog.add(new LogEntry(
                EntityName.parse("osd.1"),
                last.rank(),
                last.addrs(),
                last.stamp(),
                1,
                LogEntry.Level.ERROR,
                "stopping: Input/output error",
                LogEntry.CLUSTER));
        assertThat(only().reasons()).containsExactly("It has stopped after an error: Input/output error");
        assertThat(commands(only()).getFirst()).contains("replace-osd 1");
    }

    @Test
    void aCrashExplainsOnlyTheOutageThatItHasCaused() {
        String crash = "{\"crash_id\":\"c\",\"timestamp\":\"%s\",\"entity_name\":\"osd.1\",\"assert_msg\":\"heap\"}"
                .formatted(cluster.monitor.reactor.clock().now());
        cluster.monitor.command(cluster.monitor.admin, "{\"prefix\":\"crash post\"}", Bytes.of(crash));
        kill(1);
        assertThat(cluster.problems().getFirst().reasons()).containsExactly("It has crashed: heap");
        cluster.monitor.boot(1, cluster.map().osd(1).uuid(), cluster.map().epoch());
        cluster.monitor.pass(Duration.ofMinutes(3));
        kill(1);
        assertThat(cluster.problems().getFirst().reasons().getFirst()).contains("port closed");
        cluster.press(cluster.problems().getLast());
        assertThat(cluster.titles()).containsExactly("osd.1 is down");
    }

    @Test
    void anUnreachableOsdGetsNoAdviceToRestart() {
        kill(1);
        String detail = "osd.1 on node1 is down, inbound: osd.0 on node0 cannot reach it at 10.0.0.2:6801 (public)";
        cluster.raise("OSD_UNREACHABLE", detail);
        assertThat(only().title()).isEqualTo("osd.1 is unreachable");
        assertThat(only().reasons()).containsExactly(detail);
        assertThat(commands(only())).containsExactly("node1: nft list ruleset");
    }

    @Test
    void theDaemonsOfALostHostAreOneProblemUnlessItIsInMaintenance() {
        cluster.hosts = List.of("node0", "node1.example.org", "node1.example.org");
        kill(1);
        kill(2);
        cluster.gateways.add(gateway("node1", false));
        assertThat(only().title()).isEqualTo("All daemons of node1 are down");
        assertThat(commands(only()))
                .startsWith("node1.example.org: systemctl restart ceph-osd@1 ceph-osd@2 ceph-radosgw@rgw.a");
        cluster.deployment = TroubledCluster.HOME;
        assertThat(commands(only()))
                .startsWith("node1.example.org: systemctl restart spirula ceph-radosgw@rgw.a")
                .endsWith("node0: spirula remove-host node1");
        cluster.raise("HOST_IN_MAINTENANCE", "host node1 is in maintenance, with osd.1, osd.2; it ends with a command");
        assertThat(commands(only())).containsExactly("node0: spirula maintenance exit node1");
    }

    private static KnownGateway gateway(String host, boolean isUp) {
        var report = new GatewayReport(
                "client.rgw.a", host, "beast ssl_certificate=/etc/s3.pem", "systemd", "", List.of(), null, "");
        return new KnownGateway("rgw.a", isUp, Instant.EPOCH, null, report);
    }

    @Test
    void aGatewayIsStartedByItsUnitAndItsCertificateIsNamed() {
        cluster.gateways.add(gateway("node2", false));
        assertThat(only().reasons()).contains("No gateway is up, so S3 is not served.");
        assertThat(commands(only())).startsWith("node2: systemctl restart ceph-radosgw@rgw.a");
        cluster.gateways.set(0, gateway("node2", true));
        cluster.raise("RGW_CERTIFICATE_EXPIRING", "the certificate of gateway rgw.a on host node2 expires in 2d");
        assertThat(only().facts()).extracting(Problem.Fact::value).containsExactly("node2", "/etc/s3.pem");
    }

    @Test
    void aMetadataServerThatTheMapHasForgottenIsFoundByItsKey() {
        cluster.run("{'prefix':'auth get-or-create','entity':'mds.node2','caps':['mon','allow profile mds']}");
        assertThat(cluster.problems()).isEmpty();
        cluster.run("{'prefix':'osd pool create','pool':'meta'}");
        cluster.run("{'prefix':'osd pool create','pool':'data'}");
        cluster.run("{'prefix':'fs new','fs_name':'shared','metadata':'meta','data':'data'}");
        assertThat(commands(only())).startsWith("node2: systemctl restart ceph-mds@node2");
        assertThat(PoolDependents.of(
                        cluster.map(),
                        cluster.evidence().state().fsMap(),
                        cluster.map().poolId("meta")))
                .singleElement()
                .asString()
                .contains("directories of the file system shared");
    }

    @Test
    void eachButtonEndsItsProblem() {
        cluster.run("{'prefix':'osd pool create','pool':'wide','size':5}");
        cluster.run("{'prefix':'osd pool create','pool':'small'}");
        cluster.run("{'prefix':'osd pool set-quota','pool':'small','field':'max_objects','val':'10'}");
        cluster.run("{'prefix':'osd set','key':'noout'}");
        cluster.run("{'prefix':'osd set','key':'pause'}");
        cluster.run("{'prefix':'osd set-group','flags':'noout,noin','who':['here']}");
        cluster.run("{'prefix':'osd out','ids':['2']}");
        assertThat(cluster.titles())
                .containsExactly(
                        "The flag pause is set",
                        "The flag noout is set",
                        "The flag noin,noout is set for here",
                        "The cluster cannot hold the layout of the pool wide",
                        "osd.2 runs, but is out");
        cluster.problems().forEach(cluster::press);
        assertThat(cluster.problems()).isEmpty();

        long small = cluster.map().poolId("small");
        cluster.pools.put(small, new Evidence.PoolUse(0, 12));
        cluster.raise("POOL_FULL", "pool 'small' has 12 objects (max 10)");
        cluster.press(only());
        assertThat(cluster.map().pool(small))
                .extracting(pool -> pool.quotaMaxObjects())
                .isEqualTo(24L);
    }

    @Test
    void aDeadOsdStaysAProblemAfterTheMonitorsHaveMarkedItOut() {
        cluster.run("{'prefix':'config set','who':'mon','name':'mon_osd_down_out_interval','value':'10'}");
        cluster.run("{'prefix':'config set','who':'mon','name':'mon_osd_min_in_ratio','value':'0'}");
        kill(1);
        cluster.monitor.pass(Duration.ofSeconds(30));
        assertThat(only().title()).isEqualTo("osd.1 is down and out");
        assertThat(only().severity()).isEqualTo("HEALTH_WARN");
        cluster.run("{'prefix':'osd destroy-actual','id':1,'yes_i_really_mean_it':true}");
        assertThat(cluster.problems()).as("it was removed on purpose").isEmpty();
    }

    @Test
    void aFailingDiskAndAnUnknownCheckKeepTheirDetails() {
        cluster.raise("DEVICE_HEALTH", "osd.2 on node2:sdb (Model, serial number S1): 8 pending sectors");
        cluster.raise("SOMETHING_NEW", "a detail");
        assertThat(cluster.titles())
                .containsExactly("The disk of osd.2 is failing, damaged or worn", "something is wrong");
        assertThat(cluster.problems().getFirst().reasons().getFirst()).contains("pending sectors");
        assertThat(cluster.problems().getLast().reasons()).containsExactly("a detail");
    }

    @Test
    void onlyLayoutsThatFitAreOffered() {
        cluster.run("{'prefix':'osd crush rule create-replicated','name':'hosts','root':'default','type':'host'}");
        cluster.run("{'prefix':'osd erasure-code-profile set','name':'big',"
                + "'profile':['k=4','m=2','crush-failure-domain=osd']}");
        assertThat(offers()).containsExactly("1/3 replicated_rule", "1/2 replicated_rule", "2/3 ec-2-1-by-osd");
        cluster.run("{'prefix':'osd crush move','name':'osd.2','args':['root=default','host=there']}");
        cluster.run("{'prefix':'osd out','ids':['0']}");
        assertThat(offers()).containsExactly("1/2 replicated_rule", "1/2 hosts");
    }

    private List<String> offers() {
        return new PoolLayouts(cluster.map(), false)
                .offers(3, -1).stream()
                        .map(layout -> layout.dataShards() + "/" + layout.size() + " " + layout.name())
                        .toList();
    }
}
