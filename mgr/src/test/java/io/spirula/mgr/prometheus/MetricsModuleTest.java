package io.spirula.mgr.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.PgId;
import io.spirula.mgr.daemon.TestManager;
import io.spirula.mon.daemon.FakeConnection;
import io.spirula.mon.daemon.TestMonitor;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetricsModuleTest {
    private final TestManager mon = new TestManager();

    private String page() {
        mon.pass(Duration.ofSeconds(6)); // Health is determined every 5 seconds.
        return mon.mgr().prometheus().write(mon.metrics()).toString();
    }

    @AfterEach
    void close() {
        mon.mgr().prometheus().stop();
    }

    @Test
    void theLeaderShowsTheCluster() {
        FakeConnection osd = mon.bootOsd(0);
        mon.bootOsd(1);
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\",\"pg_num\":4}");
        PgStats stats = PgStats.EMPTY.with(b -> {
            b.reportedEpoch = 9;
            b.state = PgState.ACTIVE | PgState.UNDERSIZED;
        });
        int epoch = mon.daemon.osdmap().map().epoch();
        mon.toManager(
                osd,
                new PgStatsReport(
                        0,
                        TestMonitor.FSID,
                        OsdStat.ZERO,
                        new TreeMap<>(Map.of(new PgId(1, 0), stats)),
                        epoch,
                        Map.of()));
        assertThat(page())
                .contains(
                        "ceph_mon_num_sessions{ceph_daemon=\"mon.a\"} ",
                        "ceph_mon_quorum_status{ceph_daemon=\"mon.a\"} 1\n",
                        "ceph_osd_up{ceph_daemon=\"osd.1\"} 1\n",
                        "ceph_osd_weight{ceph_daemon=\"osd.1\"} 1.0\n",
                        "ceph_pool_metadata{pool_id=\"1\",name=\"p\",type=\"replicated\",description=\"replica:3\"",
                        "ceph_pg_total{pool_id=\"1\"} 4\n",
                        "ceph_pg_active{pool_id=\"1\"} 1\n",
                        "ceph_pg_undersized{pool_id=\"1\"} 1\n",
                        "ceph_pg_unknown{pool_id=\"1\"} 3\n",
                        "ceph_pg_clean{pool_id=\"1\"} 0\n");
    }

    @Test
    void aFailedHealthCheckStaysInThePageAfterItsEnd() {
        assertThat(page())
                .contains(
                        "ceph_health_status 1\n",
                        "ceph_health_detail{name=\"TOO_FEW_OSDS\",severity=\"HEALTH_WARN\"} 1\n");
        for (int osd = 0; osd < 3; osd++) {
            mon.bootOsd(osd);
        }
        assertThat(page())
                .contains(
                        "ceph_health_status 0\n",
                        "ceph_health_detail{name=\"TOO_FEW_OSDS\",severity=\"HEALTH_WARN\"} 0\n");
    }

    @Test
    void pagesAreServedWhileTheModuleIsEnabled() {
        mon.command("{\"prefix\":\"config set\",\"who\":\"mgr\",\"name\":\"mgr/prometheus/server_port\","
                + "\"value\":\"0\"}");
        mon.pass(Duration.ofSeconds(2));
        assertThat(mon.output("{\"prefix\":\"mgr services\"}")).isEqualTo("{}\n");
        assertThat(mon.command("{\"prefix\":\"healthcheck history ls\"}").text())
                .startsWith("Module 'prometheus' is not enabled");
        mon.command("{\"prefix\":\"mgr module enable\",\"module\":\"prometheus\"}");
        mon.pass(Duration.ofSeconds(2));
        assertThat(mon.output("{\"prefix\":\"mgr services\"}")).contains("\"prometheus\": \"http://127.0.0.1:");
        assertThat(mon.output("{\"prefix\":\"status\",\"format\":\"json\"}"))
                .as("Rook finds the page there")
                .contains("\"services\":{\"prometheus\":\"http://127.0.0.1:");
        mon.command("{\"prefix\":\"config set\",\"who\":\"mgr\",\"name\":\"mgr/prometheus/server_addr\","
                + "\"value\":\"no.such.host\"}");
        mon.pass(Duration.ofSeconds(2));
        assertThat(mon.output("{\"prefix\":\"mgr services\"}"))
                .as("an address that is none changes nothing")
                .contains("\"prometheus\": \"http://127.0.0.1:");
        mon.command("{\"prefix\":\"mgr module disable\",\"module\":\"prometheus\"}");
        mon.pass(Duration.ofSeconds(2));
        assertThat(mon.output("{\"prefix\":\"mgr services\"}")).isEqualTo("{}\n");
    }
}
