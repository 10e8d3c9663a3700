package io.spirula.mgr.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.mon.MonGetPurgedSnaps;
import io.spirula.common.message.mon.MonGetPurgedSnapsReply;
import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.PgId;
import io.spirula.mgr.daemon.TestManager;
import io.spirula.mon.daemon.SnapshotsFixture;
import io.spirula.mon.daemon.TestMonitor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that removed snapshots stay queued until the PGs report to the manager that they are purged. */
class PurgedSnapshotsTest extends SnapshotsFixture<TestManager> {
    private static final long CLEAN = PgState.ACTIVE | PgState.CLEAN;
    private static final Duration TICK = Duration.ofSeconds(6);

    private long sequence;

    PurgedSnapshotsTest() {
        super(new TestManager());
    }

    private void report(int seed, long state, IntervalSet purged) {
        report(new PgId(POOL, seed), state, purged);
    }

    private void report(PgId pg, long state, IntervalSet purged) {
        PgStats stats = PgStats.EMPTY.with(b -> {
            b.reportedSequence = ++sequence;
            b.reportedEpoch = map().epoch();
            b.state = state;
            b.created = 1;
            b.purgedSnaps = purged;
            b.mapping = new PgStats.UpActingMapping(List.of(0), 0, List.of(0), 0, 1);
        });
        TreeMap<PgId, PgStats> pgs = new TreeMap<>(Map.of(pg, stats));
        mon.toManager(osd, new PgStatsReport(0, TestMonitor.FSID, OsdStat.ZERO, pgs, map().epoch(), Map.of()));
        mon.reactor.settle();
    }

    private IntervalSet queue() {
        mon.pass(TICK);
        return map().removedSnapsQueue().getOrDefault((long) POOL, IntervalSet.EMPTY);
    }

    @Test
    void snapshotsThatAreRemovedInOneEpochAreAllQueued() {
        for (int i = 0; i < 3; i++) {
            create();
        }
        int before = map().epoch();
        for (long snap = 2; snap <= 4; snap++) {
            mon.monitor.dispatch(
                    mon.admin,
                    new PoolOp(snap, 0, TestMonitor.FSID, POOL, PoolOp.DELETE_UNMANAGED_SNAP, 0, snap, "", 0));
        }
        mon.reactor.settle();
        assertThat(map().epoch()).isEqualTo(before + 1);
        assertThat(queue()).isEqualTo(IntervalSet.of(2, 3));
    }

    @Test
    void aRemovedSnapshotIsQueuedUntilAllPgsHavePurgedIt() {
        IntervalSet removed = IntervalSet.of(create(), 1);
        remove(2);
        report(0, CLEAN, removed);
        assertThat(queue()).as("the second PG has not reported").isEqualTo(removed);
        report(1, CLEAN, IntervalSet.EMPTY);
        assertThat(queue()).isEqualTo(removed);
        report(1, PgState.PEERED, removed);
        assertThat(queue()).isEqualTo(removed);
        assertThat(mon.output("{\"prefix\":\"report\",\"format\":\"json\"}"))
                .contains("\"purged_snaps\":[{\"pool\":1,\"purged_snaps\":{}}]");
        report(1, CLEAN, removed.plus(7, 2));
        assertThat(mon.output("{\"prefix\":\"report\",\"format\":\"json\"}"))
                .contains("\"purged_snaps\":[{\"pool\":1,\"purged_snaps\":"
                        + "{\"interval\":{\"start\":\"2\",\"length\":\"1\"}}}]");
        int before = map().epoch();
        assertThat(queue()).isEqualTo(IntervalSet.EMPTY);
        assertThat(map().epoch()).isEqualTo(before + 1);
        assertThat(map().newPurgedSnaps()).isEqualTo(Map.of((long) POOL, removed));
        mon.pass(TICK);
        assertThat(map().epoch()).as("the PGs' old reports change nothing").isEqualTo(before + 1);
        assertThat(remove(2)).isZero();
        assertThat(queue()).isEqualTo(IntervalSet.EMPTY);
    }

    @Test
    void anEpochPurgesAHundredSnapshotsAtMost() {
        for (int i = 0; i < 150; i++) {
            remove(create());
        }
        IntervalSet removed = map().removedSnapsQueue().getOrDefault((long) POOL, IntervalSet.EMPTY);
        assertThat(removed.size()).isEqualTo(150);
        report(0, CLEAN, removed);
        report(1, CLEAN, removed);
        assertThat(queue().size()).isEqualTo(50);
        assertThat(queue().size()).isZero();
    }

    @Test
    void osdsLearnWhatWasPurgedWhileTheyWereAway() {
        int start = map().epoch();
        IntervalSet removed = IntervalSet.of(create(), 1);
        remove(2);
        report(0, CLEAN, removed);
        report(1, CLEAN, removed);
        assertThat(queue()).isEqualTo(IntervalSet.EMPTY);
        int purged = map().epoch();
        assertThat(purgedAfter(start, purged)).isEqualTo(Map.of(purged, Map.of((long) POOL, removed)));
        assertThat(purgedAfter(start, purged - 1)).isEmpty();
        assertThat(purgedAfter(purged, purged + 9)).isEmpty();
    }

    private Map<Integer, Map<Long, IntervalSet>> purgedAfter(int start, int last) {
        mon.monitor.dispatch(osd, new MonGetPurgedSnaps(0, start, last));
        mon.reactor.settle();
        MonGetPurgedSnapsReply reply = osd.last(MonGetPurgedSnapsReply.class);
        assertThat(reply.last()).isEqualTo(last);
        return reply.snaps();
    }

    @Test
    void theSnapshotsOfOnePoolDoNotKeepThoseOfTheNextInTheQueue() {
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"q\",\"pg_num\":1}");
        IntervalSet many = IntervalSet.of(2, 1000);
        IntervalSet few = IntervalSet.of(2, 10);
        mon.daemon.osdmap().change(inc -> {
            inc.putRemovedSnaps(POOL, many);
            inc.putRemovedSnaps(POOL + 1, few);
        });
        mon.reactor.settle();
        report(0, CLEAN, many);
        report(1, CLEAN, many);
        report(new PgId(POOL + 1, 0), CLEAN, few);
        assertThat(queue().size()).isEqualTo(910);
        assertThat(map().removedSnapsQueue()).containsOnlyKeys((long) POOL);
    }
}
