package io.spirula.mgr.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.InitialOsdMap;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapIncremental;
import io.spirula.common.maps.OsdState;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PgMapTest {
    private static final long CLEAN = PgState.ACTIVE | PgState.CLEAN;

    private final PgMap pgMap = new PgMap();
    private OsdMap map = at(50, 0, 1);

    private static OsdMap at(int epoch, Integer... up) {
        OsdMap plain = InitialOsdMap.withPool(InitialOsdMap.of(Uuid.ZERO, Instant.EPOCH, 2, "osd"), 1, 1);
        List<OsdMapEntry> rows = new ArrayList<>(plain.osds());
        for (int osd = 0; osd < rows.size(); osd++) {
            rows.set(osd, rows.get(osd).withState(OsdState.EXISTS | (List.of(up).contains(osd) ? OsdState.UP : 0)));
        }
        return plain.toBuilder().epoch(epoch).osds(rows).build();
    }

    @BeforeEach
    void follow() {
        pgMap.follow(map, Instant.EPOCH);
    }

    private void report(int osd, int epoch, long state, int... seeds) {
        long pool = map.pools().firstKey();
        TreeMap<PgId, PgStats> stats = new TreeMap<>();
        for (int seed : seeds) {
            stats.put(new PgId(pool, seed), PgStats.EMPTY.with(b -> {
                b.reportedSequence = epoch;
                b.reportedEpoch = epoch;
                b.lastEpochClean = 7;
                b.state = state;
            }));
        }
        pgMap.apply(osd, new PgStatsReport(0, Uuid.ZERO, OsdStat.ZERO, stats, epoch, Map.of()), map);
    }

    @Test
    void nobodyNeedsOlderMapsThanThoseInWhichAllWereClean() {
        report(0, 50, CLEAN, 0, 1, 2);
        assertThat(pgMap.minLastEpochClean()).isZero(); // The fourth placement group has no report yet.
        report(1, 48, CLEAN, 3);
        assertThat(pgMap.minLastEpochClean()).isEqualTo(48);
        report(1, 50, CLEAN, 3);
        assertThat(pgMap.minLastEpochClean()).isEqualTo(50);
        report(1, 50, PgState.ACTIVE, 3);
        assertThat(pgMap.minLastEpochClean()).isEqualTo(7);
    }

    @Test
    void pgsByOsdCountsActingSetsNotUpSets() {
        PgStats moving = PgStats.EMPTY.with(b -> {
            b.reportedSequence = 1;
            b.reportedEpoch = 50;
            b.mapping = new PgStats.UpActingMapping(List.of(1), 1, List.of(0), 0, 50);
        });
        PgId pg = new PgId(map.pools().firstKey(), 0);
        pgMap.apply(
                0, new PgStatsReport(0, Uuid.ZERO, OsdStat.ZERO, new TreeMap<>(Map.of(pg, moving)), 50, Map.of()), map);
        assertThat(pgMap.pgsByOsd()).containsExactly(Map.entry(0, 1));
    }

    @Test
    void theSpaceOfAPoolIsTheSumOfTheLastReportsOfOsdsThatAreUpOrIn() {
        reportSpace(0, Map.of(1L, space(100), 2L, space(5)));
        reportSpace(1, Map.of(1L, space(20)));
        assertThat(pgMap.poolSpace(1)).isEqualTo(space(120));

        reportSpace(0, Map.of(1L, space(300)));
        assertThat(pgMap.poolSpace(1)).isEqualTo(space(320));
        assertThat(pgMap.poolSpace(2)).isNull();

        map = at(51, 0);
        map = map.apply(
                OsdMapIncremental.after(map).putWeight(1, OsdMapEntry.OUT).build());
        follow();
        assertThat(pgMap.poolSpace(1)).isEqualTo(space(300));

        pgMap.clear();
        assertThat(pgMap.poolSpace(1)).isNull();
    }

    private static StoreStatfs space(long n) {
        return new StoreStatfs(n, 2 * n, 3 * n, 4 * n, 5 * n, 6 * n, 7 * n, 8 * n, 9 * n, 10 * n);
    }

    private void reportSpace(int osd, Map<Long, StoreStatfs> pools) {
        pgMap.apply(osd, new PgStatsReport(0, Uuid.ZERO, OsdStat.ZERO, Map.of(), map.epoch(), pools), map);
    }

    @Test
    void anOsdThatIsUpNeedsTheMapsAfterItsOwn() {
        report(0, 50, CLEAN, 0, 1, 2, 3);
        report(1, 30, CLEAN);
        assertThat(pgMap.minLastEpochClean()).isEqualTo(30);
        map = at(51, 0);
        follow();
        assertThat(pgMap.epochs()).containsOnlyKeys(0);
        assertThat(pgMap.minLastEpochClean()).isEqualTo(50);
    }
}
