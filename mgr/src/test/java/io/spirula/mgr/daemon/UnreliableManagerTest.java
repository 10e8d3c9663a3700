package io.spirula.mgr.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.mon.daemon.FakeConnection;
import io.spirula.mon.daemon.TestMonitor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a manager that is slow, deposed or broken neither ends the monitor nor acts on outdated knowledge. */
class UnreliableManagerTest {
    private static final String PURGE = "{'prefix':'osd purge','id':1}";

    /** The most calls of the manager that may wait for the monitor's reactor. */
    private static final int OFFERED_MAX = 10_000;

    private final TestManager mon = new TestManager();
    private final FakeConnection osd = mon.bootOsd(0);

    /** Creates a clean, empty pool that does not need osd.1, which is down. */
    @BeforeEach
    void createCluster() {
        mon.bootOsd(1);
        run("{'prefix':'osd down','ids':['1']}");
        run("{'prefix':'osd pool create','pool':'p','pg_num':1}");
        reportClean();
    }

    private void reportClean() {
        int epoch = mon.daemon.osdmap().map().epoch();
        PgStats clean = PgStats.EMPTY.with(b -> {
            b.reportedEpoch = epoch;
            b.state = PgState.ACTIVE | PgState.CLEAN;
            b.mapping = new PgStats.UpActingMapping(List.of(0), 0, List.of(0), 0, 1);
        });
        var pgs = new TreeMap<>(Map.of(new PgId(1, 0), clean));
        mon.toManager(osd, new PgStatsReport(0, TestMonitor.FSID, OsdStat.ZERO, pgs, epoch, Map.of()));
    }

    private MonCommandAck run(String command) {
        return mon.command(command.replace('\'', '"'));
    }

    private void tell(String prefix) {
        List<String> words = List.of("{\"prefix\":\"" + prefix + "\"}");
        mon.daemon
                .adminCommands()
                .run(CommandInvocation.parse(words, Bytes.EMPTY, CommandInvocation.Caller.NOBODY), reply -> {});
        mon.pass(Duration.ofSeconds(1));
    }

    @Test
    void aChangeThatTheManagerDecidedOnBeforeAnElectionIsRefused() {
        mon.stallManager();
        run(PURGE);
        mon.monitor.reset(mon.admin); // Otherwise the monitor would run the command again after the election.
        tell("quorum exit");
        tell("quorum enter");
        mon.resumeManager();

        assertThat(mon.daemon.osdmap().map().exists(1)).isTrue();
    }

    @Test
    void aCommandThatAnElectionInterruptsGetsTheAnswerOfItsRepetition() {
        mon.stallManager();
        run(PURGE);
        tell("quorum exit");
        tell("quorum enter");
        mon.resumeManager();

        assertThat(mon.admin.last(MonCommandAck.class).text()).isEqualTo("purged osd.1");
    }

    @Test
    void aManagerDropsItsStatisticsWhenItLearnsThatAnotherWasActiveMeanwhile() {
        mon.showManagerMap(MonitorStateSnapshot.ManagerRole.PAUSED, b -> {
            b.activeAddrs = EntityAddrs.of(EntityAddr.msgr2("127.0.0.2", 6800, 1));
            b.activeChange = b.activeChange.plusSeconds(60);
        });

        assertThat(run(PURGE).text()).contains("1 pgs have unknown state");
    }

    @Test
    void theLastReportOfAStalledManagerDoesNotProveThatAMetadataPoolIsEmpty() {
        String create = "{'prefix':'fs new','fs_name':'f','metadata':'p','data':'d'}";
        run("{'prefix':'osd pool create','pool':'d','pg_num':1}");
        assertThat(run(create).result()).isZero();
        mon.stallManager();
        mon.pass(Duration.ofSeconds(10));
        run("{'prefix':'fs fail','fs_name':'f','yes_i_really_mean_it':true}");
        run("{'prefix':'fs rm','fs_name':'f','yes_i_really_mean_it':true}");

        assertThat(run(create).text()).contains("may hold the metadata of an earlier file system");
    }

    @Test
    void anExceptionOutsideOfAllModulesRestartsTheManagerWithoutItsStatistics() {
        mon.mgr().store().monitor().readMonStatus(status -> {
            throw new IllegalStateException("planted");
        });
        mon.reactor.settle();

        assertThat(run("{'prefix':'health'}").output().utf8()).contains("the manager has failed", "planted");
        assertThat(run(PURGE).result()).isEqualTo(-Errno.EAGAIN);

        mon.pass(Duration.ofSeconds(6));
        assertThat(run("{'prefix':'health'}").output().utf8()).doesNotContain("planted");
        assertThat(run(PURGE).text()).contains("1 pgs have unknown state");
        reportClean();
        assertThat(run(PURGE).text()).isEqualTo("purged osd.1");
    }

    @Test
    @SuppressWarnings("NullAway") // The missing cluster id stands for a bug in the handling of a message.
    void anExceptionWhileTheManagerHandlesAMessageDoesNotReachTheReactor() {
        var pgs = new TreeMap<PgId, PgStats>();
        mon.toManager(osd, new PgStatsReport(0, null, OsdStat.ZERO, pgs, 1, Map.of()));

        assertThat(run("{'prefix':'health'}").output().utf8()).contains("the manager has failed");
    }

    @Test
    void aCommandThatWaitsForAHungManagerFailsOnceAndMayStillTakeEffect() {
        mon.stallManager();
        run(PURGE);
        int answers = mon.admin.sent(MonCommandAck.class).size();
        mon.pass(Duration.ofSeconds(110));
        assertThat(mon.admin.sent(MonCommandAck.class)).hasSize(answers);

        mon.pass(Duration.ofSeconds(30));
        MonCommandAck answer = mon.admin.last(MonCommandAck.class);
        assertThat(answer.result()).isEqualTo(-Errno.ETIMEDOUT);
        assertThat(answer.text()).contains("the manager does not answer", "may still take effect");

        mon.resumeManager();
        assertThat(mon.daemon.osdmap().map().exists(1)).isFalse();
        assertThat(mon.admin.sent(MonCommandAck.class)).hasSize(answers + 1);
    }

    @Test
    void aManagerThatIsKnownToHangGetsNoFurtherCommandsUntilItAnswers() {
        mon.stallManager();
        mon.pass(Duration.ofSeconds(140));
        assertThat(run(PURGE).text()).contains("the manager does not answer", "was not run");

        mon.resumeManager();
        assertThat(mon.daemon.osdmap().map().exists(1)).isTrue();
        assertThat(run("{'prefix':'crash ls'}").result()).isZero();
    }

    @Test
    void aManagerCannotQueueCallsForTheMonitorWithoutLimit() {
        AtomicInteger answers = new AtomicInteger();
        Runnable read = () -> mon.mgr()
                .store()
                .monitor()
                .readLog("audit", LogEntry.Level.DEBUG, 1, entries -> answers.incrementAndGet());
        for (int i = 0; i < OFFERED_MAX + 3; i++) {
            read.run();
        }
        mon.pass(Duration.ofSeconds(6));
        assertThat(answers).hasValue(OFFERED_MAX);
        assertThat(run("{'prefix':'log last'}").output().utf8()).contains("has dropped 3 of the manager's calls");

        read.run();
        mon.reactor.settle();
        assertThat(answers).hasValue(OFFERED_MAX + 1);
    }
}
