package io.spirula.mgr.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.mgr.daemon.TestManager;
import io.spirula.mon.daemon.FakeConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GatewayModuleTest {
    private TestManager mon = new TestManager();
    private final List<Gateway> running = new ArrayList<>();
    private int lastId = 6000;

    private record Gateway(FakeConnection connection, String host, Map<String, String> status) {}

    private Gateway start(String id, String host) {
        run("{'prefix':'auth get-or-create','entity':'client." + id + "','caps':['mon','profile rgw']}");
        var connection = new FakeConnection(
                EntityName.client(id), "", EntityAddrs.of(EntityAddr.msgr2("192.0.2.1", 0, ++lastId)));
        connection.globalId = lastId;
        running.add(new Gateway(connection, host, new HashMap<>(Map.of("endpoints", "http://*:80"))));
        return running.getLast();
    }

    private void kill(Gateway gateway) {
        running.remove(gateway);
        mon.manager().reset(gateway.connection);
    }

    private void pass(int seconds) {
        for (int passed = 0; passed < seconds; passed += 5) {
            for (Gateway gateway : running) {
                Map<String, String> metadata = Map.of("hostname", gateway.host, "zone_id", "z", "zone_name", "east");
                var service = new MgrOpen.Service(metadata, Map.copyOf(gateway.status));
                String name = Long.toString(gateway.connection.globalId);
                mon.toManager(gateway.connection, new MgrOpen(name, "rgw", service, Bytes.EMPTY, Bytes.EMPTY));
            }
            mon.pass(Duration.ofSeconds(5));
        }
    }

    private void restartManager() {
        Instant now = now();
        mon = new TestManager(mon.store, false);
        mon.pass(Duration.between(now(), now));
    }

    private Instant now() {
        return mon.reactor.clock().now();
    }

    private String run(String command) {
        return mon.output(command.replace('\'', '"'));
    }

    private String health() {
        return run("{'prefix':'health','detail':'detail'}");
    }

    private String list() {
        return run("{'prefix':'rgw gateway ls','format':'json'}").replace('"', '\'');
    }

    private String metrics() {
        PrometheusTextWriter page = new PrometheusTextWriter();
        Objects.requireNonNull(mon.metrics().cluster()).gateways().write(page);
        return page.toString();
    }

    @Test
    void aKilledGatewayIsDownUntilItReturns() {
        Gateway gateway = start("rgw.a", "one");
        pass(10);
        assertThat(list()).contains("'name':'rgw.a','host':'one','up':true", "['http://192.0.2.1:80'],'zone':'east'");
        assertThat(run("{'prefix':'status'}")).contains("rgw: 1 daemon active (1 hosts, 1 zones)");
        assertThat(metrics()).contains("ceph_rgw_up{ceph_daemon=\"rgw.a\",hostname=\"one\"} 1");

        kill(gateway);
        pass(20);
        assertThat(health()).contains("RGW_DOWN", "1/1 S3 gateways down, S3 is not served", "rgw.a on host one");
        assertThat(run("{'prefix':'status'}")).doesNotContain("daemon active");
        assertThat(run("{'prefix':'rgw gateway ls'}")).containsPattern("rgw.a +one +down");
        assertThat(metrics()).contains("hostname=\"one\"} 0");

        start("rgw.a", "one");
        pass(5);
        assertThat(health()).doesNotContain("RGW_DOWN");
    }

    @Test
    void aHungGatewayIsDownAfterTheBeaconGrace() {
        Gateway gateway = start("rgw.a", "one");
        pass(5);
        running.remove(gateway);
        pass(50);
        assertThat(health()).doesNotContain("RGW_DOWN");
        pass(15);
        assertThat(health()).contains("RGW_DOWN");
    }

    @Test
    void aNewManagerKnowsWhichGatewaysAreDownAndWaitsForTheOthers() {
        Gateway first = start("rgw.a", "one");
        start("rgw.b", "two");
        pass(10);
        kill(first);
        pass(20);
        running.clear();
        restartManager();
        pass(30);
        assertThat(health()).contains("1/2 S3 gateways down", "rgw.a").doesNotContain("rgw.b");
        pass(45);
        assertThat(health()).contains("2/2 S3 gateways down");
    }

    @Test
    void aGatewayThatCannotStartIsDownAndSaysWhy() {
        start("rgw.a", "one").status.put("start_failure", "port 80 is in use");
        pass(10);
        assertThat(health()).contains("RGW_DOWN", "it cannot serve: port 80 is in use");
        assertThat(run("{'prefix':'status'}")).doesNotContain("daemon active");
    }

    @Test
    void aBlocklistedGatewayIsDownAlthoughItReports() {
        Gateway gateway = start("rgw.a", "one");
        pass(5);
        run("{'prefix':'osd blocklist','blocklistop':'add','addr':'192.0.2.1:0/" + lastId + "'}");
        pass(10);
        assertThat(health()).contains("RGW_DOWN", "it is blocklisted");
        kill(gateway);
        start("rgw.a", "one");
        pass(5);
        assertThat(health()).doesNotContain("RGW_DOWN");
    }

    @Test
    void aSecondProcessThatCannotStartHidesNoGatewayThatServes() {
        start("rgw.a", "one");
        pass(5);
        start("rgw.a", "one").status.put("start_failure", "port 80 is in use");
        pass(10);
        assertThat(health()).doesNotContain("RGW_DOWN");
    }

    @Test
    void aGatewayThatIsRemovedRightAfterItsStopRaisesNothing() {
        Gateway first = start("rgw.a", "one");
        Gateway second = start("rgw.b", "two");
        pass(10);
        kill(first);
        kill(second);
        for (int i = 0; i < 2; i++) {
            assertThat(mon.command("{\"prefix\":\"rgw gateway rm\",\"name\":\"rgw.a\"}")
                            .result())
                    .isZero();
        }
        run("{'prefix':'auth rm','entity':'client.rgw.b'}");
        pass(80);
        assertThat(health()).doesNotContain("RGW_DOWN");
        assertThat(list().strip()).isEqualTo("[]");
        assertThat(run("{'prefix':'config-key ls'}")).doesNotContain("mgr/rgw");
    }

    @Test
    void containersWithNewNamesReplaceTheirPredecessorsOneForOne() {
        Gateway first = start("rgw", "pod-1");
        Gateway second = start("rgw", "pod-2");
        pass(400);
        Gateway third = start("rgw", "pod-3"); // A rolling update starts the successor first.
        pass(10);
        kill(first);
        pass(20);
        assertThat(health()).doesNotContain("RGW_DOWN");

        kill(second);
        pass(20);
        assertThat(health()).contains("1/2 S3 gateways down", "pod-2");
        start("rgw", "pod-4");
        pass(10);
        assertThat(health()).doesNotContain("RGW_DOWN");

        kill(third);
        pass(20);
        assertThat(health()).contains("1/2 S3 gateways down", "pod-3");
    }

    @Test
    void oneKeyCannotFillTheStoreOrCrowdOthersOut() {
        for (int i = 0; i < 2 * GatewayRoster.GATEWAYS_OF_A_KEY_MAX; i++) {
            start("evil", i + "\n" + "x".repeat(2000)).status.put("certificate_expires", "9".repeat(i));
        }
        start("rgw.a", "one");
        pass(5);
        List<Bytes> stored = new ArrayList<>();
        mon.mgr().store().scan("mgr/rgw/gateway/", (key, value) -> stored.add(value));
        assertThat(stored).hasSize(GatewayRoster.GATEWAYS_OF_A_KEY_MAX + 1).allMatch(value -> value.size() < 1000);
        assertThat(list()).contains("'name':'rgw.a'");
        assertThat(health()).doesNotContain("MGR_MODULE_ERROR");
    }

    private @Nullable String severity(String code) {
        HealthCheck check = mon.daemon.health().checks().get(code);
        return check == null ? null : check.severity();
    }

    @Test
    void aCertificateWarnsBeforeItsEndAndIsAnErrorAfterIt() {
        Gateway gateway = start("rgw.a", "one");
        Map<Integer, String> severities = Map.of(15, "none", 1, HealthCheck.WARN, -1, HealthCheck.ERR);
        for (int days : List.of(15, 1, -1, 15)) {
            long end = now().plus(Duration.ofDays(days)).getEpochSecond();
            gateway.status.put("certificate_expires", Long.toString(end));
            pass(10);
            assertThat(Objects.toString(severity("RGW_CERTIFICATE_EXPIRING"), "none"))
                    .isEqualTo(severities.get(days));
            assertThat(list()).contains("'certificate_expires':'" + Instant.ofEpochSecond(end));
        }
    }

    @Test
    void theFullestReportOfReplicatedBucketsRaisesTheCheck() {
        Gateway first = start("rgw.a", "one");
        Gateway second = start("rgw.b", "two");
        first.status.put("replication_stopped", "3\nbucket a is stopped\nbucket b is stopped");
        second.status.put("replication_stopped", "1\nbucket a is stopped");
        second.status.put("replication_failing", "no number");
        second.status.put("replication_behind", "1\nbucket d is behind");
        pass(10);
        assertThat(health())
                .contains("RGW_REPLICATION_STOPPED: the replication of 3 bucket(s)", "bucket b is", "shows 1 more")
                .containsOnlyOnce("bucket a is stopped")
                .contains("RGW_REPLICATION_BEHIND")
                .doesNotContain("RGW_REPLICATION_FAILING");
        kill(first);
        second.status.keySet().removeIf(key -> key.startsWith("replication"));
        pass(20);
        assertThat(health()).doesNotContain("RGW_REPLICATION");
    }

    private static String syncStatus(String problem, long behindSeconds) {
        return ("{'zone':'east','master_zone':'east','zones':[{'name':'west','problem':'" + problem
                        + "','counted_ms':1,'pending_changes':7,'behind_seconds':" + behindSeconds + "}]}")
                .replace('\'', '"');
    }

    @Test
    void aZoneThatIsBehindIsNamed() {
        Gateway gateway = start("rgw.a", "one");
        gateway.status.put("sync_status", syncStatus("", 200));
        pass(10);
        assertThat(health()).doesNotContain("RGW_ZONE_BEHIND");
        gateway.status.put("sync_status", syncStatus("", 420));
        pass(10);
        assertThat(health()).contains("RGW_ZONE_BEHIND", "zone west is 7m behind, and lacks 7 change(s) of zone east");
        assertThat(list()).contains("'behind_seconds':420");
        assertThat(metrics()).contains("ceph_rgw_zone_behind_seconds{dest_zone=\"west\"} 420");
    }

    @Test
    void theTimeForWhichAZoneIsUnreachableOutlastsTheManager() {
        Gateway gateway = start("rgw.a", "one");
        gateway.status.put("sync_status", syncStatus("connection refused", 0));
        pass(200);
        assertThat(health()).doesNotContain("RGW_ZONE_BEHIND");
        restartManager();
        pass(120);
        assertThat(health()).contains("zone west has been unreachable for 5m", "connection refused");
        gateway.status.put("sync_status", syncStatus("", 0));
        pass(10);
        gateway.status.put("sync_status", syncStatus("connection refused", 0));
        pass(10);
        assertThat(health()).doesNotContain("RGW_ZONE_BEHIND");
    }

    @Test
    void aSyncStatusThatNobodyUpdatesAndOldMetadataAreNamed() {
        Gateway gateway = start("rgw.a", "one");
        String old = Long.toString(now().minusSeconds(600).toEpochMilli());
        String status = "{\"zone\":\"east\",\"master_zone\":\"west\",\"zones\":[{}],\"%s\":%s}";
        gateway.status.put("sync_status", status.formatted("written_ms", old));
        pass(5);
        assertThat(health()).contains("no gateway of zone east has updated the sync status for 10m");
        gateway.status.put("sync_status", status.formatted("metadata_complete_ms", old));
        pass(5);
        assertThat(health()).contains("has not copied the users and buckets of the master zone west");
    }
}
