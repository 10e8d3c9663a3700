package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.mon.MonGetPurgedSnaps;
import io.spirula.common.message.mon.MonGetPurgedSnapsReply;
import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.message.mon.PoolOpReply;
import io.spirula.common.message.osd.OsdBeacon;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.Errno;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.PgId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests snapshots in the OSD map: their ids, and how long removed ones stay queued. The ids are those of upstream Ceph.
 */
class SnapshotsTest {
    private static final int POOL = 1;
    private static final long CLEAN = PgState.ACTIVE | PgState.CLEAN;
    private static final Duration TICK = Duration.ofSeconds(6);

    private final TestMonitor mon = new TestMonitor();
    private final FakeConnection osd = mon.bootOsd(0);
    private long sequence;

    @BeforeEach
    void createPool() {
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"p\",\"pg_num\":2}");
        assertThat(map().poolId("p")).isEqualTo(POOL);
    }

    private OsdMap map() {
        return mon.daemon.osdmap().map();
    }

    private PoolOpReply request(int op, long snap, String name) {
        mon.monitor.dispatch(mon.admin, new PoolOp(1, 0, TestMonitor.FSID, POOL, op, 0, snap, name, 0));
        mon.reactor.settle();
        return mon.admin.last(PoolOpReply.class);
    }

    private long create() {
        PoolOpReply reply = request(PoolOp.CREATE_UNMANAGED_SNAP, 0, "");
        assertThat(reply.result()).isZero();
        return new Decoder(Objects.requireNonNull(reply.response())).u64();
    }

    private int remove(long snap) {
        return request(PoolOp.DELETE_UNMANAGED_SNAP, snap, "").result();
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
    void selfManagedSnapshotsHaveTheIdsOfUpstreamCeph() {
        assertThat(remove(1)).isEqualTo(-Errno.EOPNOTSUPP);
        assertThat(create()).isEqualTo(2);
        assertThat(create()).isEqualTo(3);
        assertThat(remove(2)).isZero();
        assertThat(remove(2)).isZero();
        assertThat(remove(99)).isEqualTo(-Errno.ENOENT);
        assertThat(remove(0)).isZero();
        assertThat(remove(1)).isZero();
        assertThat(remove(4)).as("the id that the first removal took").isZero();
        assertThat(create()).isEqualTo(7);
        assertThat(map().removedSnapsQueue()).isEqualTo(Map.of((long) POOL, IntervalSet.of(0, 3)));
        assertThat(request(PoolOp.CREATE_SNAP, 0, "a").result()).isEqualTo(-Errno.EINVAL);
        assertThat(request(PoolOp.DELETE_SNAP, 0, "a").result()).isEqualTo(-Errno.EINVAL);
    }

    @Test
    void aPoolWithItsOwnSnapshotsHasNoOthers() {
        assertThat(request(PoolOp.CREATE_SNAP, 0, "a").result()).isZero();
        assertThat(request(PoolOp.CREATE_SNAP, 0, "a").result()).isZero();
        assertThat(Objects.requireNonNull(map().pool(POOL)).snaps()).containsOnlyKeys(1L);
        assertThat(request(PoolOp.DELETE_SNAP, 0, "a").result()).isZero();
        assertThat(request(PoolOp.DELETE_SNAP, 0, "a").result()).isZero();
        assertThat(Objects.requireNonNull(map().pool(POOL)).snapSeq()).isEqualTo(2);
        assertThat(request(PoolOp.CREATE_UNMANAGED_SNAP, 0, "").result()).isEqualTo(-Errno.EINVAL);
        assertThat(remove(1)).isEqualTo(-Errno.EINVAL);
    }

    @Test
    void poolSnapshotsAreLimitedInTheirNamesAndInTheirNumberOverAllPools() {
        assertThat(request(PoolOp.CREATE_SNAP, 0, "n".repeat(256)).result()).isEqualTo(-Errno.ENAMETOOLONG);
        mon.command("{\"prefix\":\"osd pool create\",\"pool\":\"q\",\"pg_num\":2}");
        mon.command("{\"prefix\":\"osd pool mksnap\",\"pool\":\"q\",\"snap\":\"s\"}");
        for (int i = 1; i < 2000; i++) {
            assertThat(request(PoolOp.CREATE_SNAP, 0, "s" + i).result()).isZero();
        }
        assertThat(request(PoolOp.CREATE_SNAP, 0, "more").result()).isEqualTo(-Errno.EMLINK);
        assertThat(request(PoolOp.DELETE_SNAP, 0, "s1").result()).isZero();
        assertThat(request(PoolOp.CREATE_SNAP, 0, "n".repeat(255)).result()).isZero();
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

    @Test
    void theMapHasTheTimeOfAnOsdsLastCheckForPurgedSnapshots() {
        Instant time = Instant.parse("2026-01-02T03:04:05Z");
        for (Instant scrubbed : List.of(time, time.minusSeconds(1), time)) {
            mon.monitor.dispatch(osd, new OsdBeacon(map().epoch(), List.of(), 0, scrubbed, 300));
            mon.reactor.settle();
        }
        assertThat(map().osd(0).xinfo().lastPurgedSnapsScrub()).isEqualTo(time);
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
