package io.spirula.mon.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.mon.PoolOp;
import io.spirula.common.message.osd.OsdBeacon;
import io.spirula.common.types.Errno;
import io.spirula.common.types.IntervalSet;
import io.spirula.it.support.Tier;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests snapshots in the OSD map: their ids, which are those of upstream Ceph, and their limits. */
class SnapshotsTest extends SnapshotsFixture<TestMonitor> {
    SnapshotsTest() {
        super(new TestMonitor());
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
    @Tag(Tier.Nightly.LIMITS)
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
    void theMapHasTheTimeOfAnOsdsLastCheckForPurgedSnapshots() {
        Instant time = Instant.parse("2026-01-02T03:04:05Z");
        for (Instant scrubbed : List.of(time, time.minusSeconds(1), time)) {
            mon.monitor.dispatch(osd, new OsdBeacon(map().epoch(), List.of(), 0, scrubbed, 300, List.of()));
            mon.reactor.settle();
        }
        assertThat(map().osd(0).xinfo().lastPurgedSnapsScrub()).isEqualTo(time);
    }
}
