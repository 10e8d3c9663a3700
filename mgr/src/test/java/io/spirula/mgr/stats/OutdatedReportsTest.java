package io.spirula.mgr.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.mgr.DaemonHealthMetric;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.PgId;
import io.spirula.mgr.daemon.TestManager;
import io.spirula.mon.daemon.FakeConnection;
import io.spirula.mon.daemon.TestMonitor;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the manager keeps of an OSD that hangs or loses power, so that its connection stays open. */
class OutdatedReportsTest {
    private final TestManager mon = new TestManager();
    private final FakeConnection osd = mon.bootOsd(0);

    @BeforeEach
    void createPool() {
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\",\"pg_num\":1}");
        report(osd);
    }

    private OsdMap map() {
        return mon.daemon.osdmap().map();
    }

    /** Reports a clean placement group, many repairs, a slow operation and a configuration without options. */
    private void report(FakeConnection from) {
        PgStats clean = PgStats.EMPTY.with(b -> {
            b.reportedEpoch = 1;
            b.state = PgState.ACTIVE | PgState.CLEAN;
            b.mapping = new PgStats.UpActingMapping(List.of(0), 0, List.of(0), 0, 1);
        });
        var space = new StoreStatfs(100 << 20, 0, 0, 0, 0, 0, 0, 0, 0, 0);
        var stat = new OsdStat(space, 0, 0, List.of(), List.of(), 0, 0, 1, 1, 1, Map.of(), 99, 1, 0, 0, Map.of());
        mon.toManager(from, new PgStatsReport(0, TestMonitor.FSID, stat, Map.of(new PgId(1, 0), clean), 1, Map.of()));
        var slow = List.of(new DaemonHealthMetric(DaemonHealthMetric.SLOW_OPS, 1));
        Bytes config = new Encoder().u32(0).u32(0).toBytes();
        mon.toManager(
                from,
                new MgrReport("0", List.of(), Bytes.EMPTY, List.of(), "osd", null, slow, config, MgrReport.NO_METRICS));
    }

    private void mark(String state) {
        mon.command("{\"prefix\":\"osd " + state + "\",\"ids\":[\"0\"]}");
    }

    private String health() {
        return mon.output("{\"prefix\":\"health\",\"detail\":\"detail\"}");
    }

    private FakeConnection restart() {
        mark("down");
        FakeConnection next = mon.boot(0, map().osd(0).uuid());
        report(next);
        return next;
    }

    @Test
    void slowOperationsEndWhenTheOsdIsDown() {
        assertThat(health()).contains("SLOW_OPS");
        mark("down");
        assertThat(health()).doesNotContain("SLOW_OPS");
        report(osd);
        assertThat(health()).doesNotContain("SLOW_OPS");
    }

    @Test
    void repairsAndSpaceDoNotCountWhenTheOsdIsDownAndOut() {
        String capacity = "{\"prefix\":\"osd pool autoscale-status\"}";
        mark("down");
        assertThat(health()).contains("OSD_TOO_MANY_REPAIRS");
        assertThat(mon.output(capacity)).contains("100.0M");
        mark("out");
        assertThat(health()).doesNotContain("OSD_TOO_MANY_REPAIRS");
        report(osd);
        assertThat(mon.output(capacity)).doesNotContain("100.0M");
    }

    @Test
    void aLateReportLeavesThePgStale() {
        mark("down");
        report(osd);
        assertThat(mon.mgr().reports().pgMap().states()).containsOnlyKeys("stale+active+clean");
        restart();
        assertThat(mon.mgr().reports().pgMap().states()).containsOnlyKeys("active+clean");
    }

    @Test
    void ordersGoToTheNewInstance() {
        FakeConnection next = restart();
        next.sent.clear();
        assertThat(mon.command("{\"prefix\":\"pg repair\",\"pgid\":\"1.0\"}").result())
                .isZero();
        assertThat(next.sent).hasSize(1);
    }

    @Test
    void theEndOfTheOldConnectionKeepsTheConfigurationOfTheNewInstance() {
        FakeConnection next = restart();
        mon.manager().reset(osd);
        assertThat(mon.mgr().reports().configs().of("osd.0")).isNotNull();
        mon.manager().reset(next);
        assertThat(mon.mgr().reports().configs().of("osd.0")).isNull();
    }
}
