package io.spirula.mgr.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.PgId;
import io.spirula.mon.daemon.FakeConnection;
import io.spirula.mon.daemon.TestMonitor;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the commands of the manager that change maps and options through commands of the monitor. */
class ManagerChangeApplierTest {
    private final TestManager mon = new TestManager();

    private MonCommandAck run(String command) {
        MonCommandAck reply = mon.command(command.replace('\'', '"'));
        assertThat(reply.result()).as(reply.text()).isZero();
        return reply;
    }

    private OsdMap map() {
        return mon.daemon.osdmap().map();
    }

    /** Creates four OSDs and a pool, and reports its PGs as clean. */
    private void createCleanPool() {
        List<FakeConnection> osds = IntStream.range(0, 4).mapToObj(mon::bootOsd).toList();
        run("{'prefix':'osd pool create','pool':'p','pg_num':64,'size':2}");
        TreeMap<PgId, PgStats> pgs = new TreeMap<>();
        for (int seed = 0; seed < 64; seed++) {
            pgs.put(new PgId(1, seed), PgStats.EMPTY.with(b -> {
                b.reportedEpoch = map().epoch();
                b.state = PgState.ACTIVE | PgState.CLEAN;
            }));
        }
        mon.toManager(
                osds.getFirst(), new PgStatsReport(0, TestMonitor.FSID, OsdStat.ZERO, pgs, map().epoch(), Map.of()));
    }

    @Test
    void theUpmapsOfTheBalancerAreCommittedInOneEpoch() {
        run("{'prefix':'balancer off'}");
        run("{'prefix':'osd set-require-min-compat-client','version':'luminous','yes_i_really_mean_it':true}");
        run("{'prefix':'config set','who':'mgr','name':'mgr/balancer/upmap_max_deviation','value':'1'}");
        createCleanPool();
        run("{'prefix':'balancer optimize','plan':'even'}");
        int before = map().epoch();

        run("{'prefix':'balancer execute','plan':'even'}");

        assertThat(map().epoch()).isEqualTo(before + 1);
        assertThat(map().pgUpmapItems()).hasSizeGreaterThan(1);
    }

    @Test
    void aReplyComesAfterTheManagerSeesItsOwnChange() {
        createCleanPool();
        run("{'prefix':'osd pool unset noautoscale'}");
        run("{'prefix':'osd pool set noautoscale'}");
        assertThat(run("{'prefix':'osd pool get noautoscale'}").text()).isEqualTo("noautoscale is on");
        run("{'prefix':'osd pool unset noautoscale'}");
        assertThat(map().pools().values())
                .extracting(PgPool::autoscaleMode)
                .containsExactly(PgPool.AUTOSCALE_MODES.indexOf("on"));
    }

    @Test
    void anOsdIsPurgedByTheMonitor() {
        mon.bootOsd(0);
        run("{'prefix':'osd down','ids':['0']}");
        assertThat(run("{'prefix':'osd purge','id':0,'force':true}").text()).isEqualTo("purged osd.0");
        assertThat(map().exists(0)).isFalse();
    }
}
