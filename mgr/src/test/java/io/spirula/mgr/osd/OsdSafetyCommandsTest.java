package io.spirula.mgr.osd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.command.CommandException;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.Racks;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.Errno;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import io.spirula.mgr.stats.PgMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which OSDs are safe to destroy. Expected values: mgr/DaemonServer.cc. */
class OsdSafetyCommandsTest {
    private final PgPool pool = PgPool.builder()
            .type(PgPool.REPLICATED)
            .pgNum(1)
            .pgpNum(1)
            .size(2)
            .minSize(1)
            .build();
    private final OsdMap map = Racks.of(1, 4, 1).toBuilder()
            .pools(new TreeMap<>(Map.of(1L, pool)))
            .pgTemp(new TreeMap<>(Map.of(new PgId(1, 0), List.of(0))))
            .build();
    private final PgMap pgMap = new PgMap();

    @BeforeEach
    void followMap() {
        pgMap.follow(map, Racks.NOW);
    }

    @Test
    void noOsdIsSafeWhileAPgIsUnknown() {
        report(2, Map.of());
        assertThatThrownBy(() -> verdict(2))
                .isInstanceOfSatisfying(
                        CommandException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EAGAIN));
    }

    @Test
    void anOsdWithoutAReportIsSafeOnlyIfAllPgsAreClean() {
        reportPg(1, PgState.ACTIVE | PgState.DEGRADED);
        report(2, Map.of());
        OsdSafetyCommands.SafeToDestroyReport degraded = verdict(0, 1, 2, 3);
        assertThat(degraded.active()).containsExactly(0, 1);
        assertThat(degraded.safe()).containsExactly(2);
        assertThat(degraded.missing()).containsExactly(3);
        assertThat(degraded.areAllSafe()).isFalse();

        reportPg(2, PgState.ACTIVE | PgState.CLEAN);
        assertThat(verdict(2, 3).areAllSafe()).isTrue();
        assertThat(verdict(1, 2).areAllSafe()).isFalse();
    }

    @Test
    void aScrubDoesNotKeepADeadOsdFromBeingSafe() {
        reportPg(1, PgState.ACTIVE | PgState.CLEAN | PgState.SCRUBBING | PgState.DEEP_SCRUB);
        assertThat(verdict(3).areAllSafe()).isTrue();

        reportPg(2, PgState.ACTIVE | PgState.CLEAN | PgState.INCONSISTENT);
        assertThat(verdict(3).areAllSafe()).isFalse();
    }

    /** Reports the only PG, which acts on OSD 0 and is moving to OSD 1. */
    private void reportPg(long sequence, long state) {
        report(0, Map.of(new PgId(1, 0), PgStats.EMPTY.with(b -> {
            b.reportedSequence = sequence;
            b.reportedEpoch = 10;
            b.state = state;
            b.mapping = new PgStats.UpActingMapping(List.of(1), 1, List.of(0), 0, 1);
        })));
    }

    private void report(int osd, Map<PgId, PgStats> pgs) {
        pgMap.apply(osd, new PgStatsReport(0, Uuid.ZERO, OsdStat.ZERO, new TreeMap<>(pgs), 10, Map.of()), map);
    }

    private OsdSafetyCommands.SafeToDestroyReport verdict(Integer... osds) {
        return OsdSafetyCommands.sorted(new TreeSet<>(List.of(osds)), map, pgMap, 0, "");
    }
}
