package io.spirula.mgr.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.message.osd.OsdFull;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.PgId;
import io.spirula.mgr.daemon.TestManager;
import io.spirula.mon.daemon.FakeConnection;
import io.spirula.mon.daemon.MonitorFixture;
import io.spirula.mon.daemon.TestMonitor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests pools that are full because of their quotas or their OSDs. */
class FullPoolsTest extends MonitorFixture<TestManager> {
    FullPoolsTest() {
        super(new TestManager());
    }

    private PgPool pool() {
        return Objects.requireNonNull(map().pool(1));
    }

    private void report(FakeConnection osd, long bytes, long objects) {
        ObjectStats sum =
                ObjectStats.ZERO.with(ObjectStats.Counter.BYTES, bytes).with(ObjectStats.Counter.OBJECTS, objects);
        PgStats stats = PgStats.EMPTY.with(b -> {
            b.reportedSequence = 1;
            b.reportedEpoch = map().epoch();
            b.state = 2;
            b.created = 1;
            b.lastEpochClean = 1;
            b.stats = sum;
            b.mapping = new PgStats.UpActingMapping(List.of(0), 0, List.of(0), 0, 1);
        });
        TreeMap<PgId, PgStats> pgs = new TreeMap<>(Map.of(new PgId(1, 0), stats));
        mon.toManager(osd, new PgStatsReport(0, TestMonitor.FSID, OsdStat.ZERO, pgs, map().epoch(), Map.of()));
    }

    @Test
    void aPoolThatReachesItsQuotaIsFullUntilItIsBelow() {
        FakeConnection osd = mon.bootOsd(0);
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\",\"pg_num\":1}");
        mon.command("{\"prefix\":\"osd pool set-quota\",\"pool\":\"p\",\"field\":\"max_objects\",\"val\":\"10\"}");
        report(osd, 100, 9);
        mon.pass(Duration.ofSeconds(10));
        assertThat(pool().has(PoolFlag.FULL)).isFalse();
        report(osd, 100, 10);
        mon.pass(Duration.ofSeconds(10));
        assertThat(pool().has(PoolFlag.FULL_QUOTA)).isTrue();
        assertThat(pool().has(PoolFlag.FULL)).isTrue();
        assertThat(mon.output("{\"prefix\":\"health\",\"detail\":\"detail\"}"))
                .contains("POOL_FULL: 1 pool(s) full")
                .contains("pool 'p' is full (running out of quota)");
        report(osd, 100, 5);
        mon.pass(Duration.ofSeconds(10));
        assertThat(pool().flags() & (PoolFlag.FULL.mask() | PoolFlag.FULL_QUOTA.mask()))
                .isZero();
    }

    @Test
    void aPoolStaysFullWhileANewLeaderHasNoStatisticsUnlessItsQuotaIsRemoved() {
        FakeConnection osd = mon.bootOsd(0);
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\",\"pg_num\":1}");
        String quota = "{\"prefix\":\"osd pool set-quota\",\"pool\":\"p\",\"field\":\"max_objects\",\"val\":";
        mon.command(quota + "\"10\"}");
        report(osd, 100, 10);
        mon.pass(Duration.ofSeconds(10));

        TestManager next = new TestManager(mon.store, false);
        next.pass(Duration.ofSeconds(10));
        assertThat(next.daemon.osdmap().map().pools().values()).allMatch(pool -> pool.has(PoolFlag.FULL_QUOTA));

        next.command(quota + "\"0\"}");
        next.pass(Duration.ofSeconds(10));
        assertThat(next.daemon.osdmap().map().pools().values()).noneMatch(pool -> pool.has(PoolFlag.FULL_QUOTA));
    }

    @Test
    void aFullOsdFillsItsPools() {
        FakeConnection osd = mon.bootOsd(0);
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\",\"pg_num\":1}");
        mon.monitor.dispatch(osd, new OsdFull(map().epoch(), map().epoch(), OsdState.FULL));
        mon.reactor.settle();
        assertThat(map().osd(0).has(OsdState.FULL)).isTrue();
        assertThat(pool().has(PoolFlag.FULL)).isTrue();
        assertThat(mon.output("{\"prefix\":\"health\",\"detail\":\"detail\"}"))
                .startsWith("HEALTH_ERR")
                .contains("osd.0 is full")
                .contains("pool 'p' is full (no space)");
        mon.monitor.dispatch(osd, new OsdFull(map().epoch(), map().epoch(), OsdState.NEARFULL));
        mon.reactor.settle();
        assertThat(pool().has(PoolFlag.FULL)).isFalse();
        assertThat(pool().has(PoolFlag.NEARFULL)).isTrue();
    }
}
