package io.spirula.mgr.autoscaler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.Racks;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.maps.pool.PoolOptions;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.crush.CrushEditor;
import io.spirula.mgr.stats.PgMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PgAutoscalerTest {
    private static final long TIB = 1L << 40;

    private final TreeMap<Long, PgPool> pools = new TreeMap<>();
    private final TreeMap<Long, Long> stored = new TreeMap<>();

    private OsdMap racks = Racks.of(2, 3, 2);

    private void pool(long id, int pgNum, long bytes, String option, double value, boolean bulk) {
        PoolOptions options = PoolOptions.NONE;
        if (!option.isEmpty()) {
            options = options.with(
                    option,
                    option.endsWith("ratio") || option.endsWith("bias") ? (Object) value : (Object) (long) value);
        }
        PgPool pool = PgPool.builder()
                .pgNum(pgNum)
                .pgNumTarget(pgNum)
                .size(3)
                .type(PgPool.REPLICATED)
                .options(options)
                .autoscaleMode(2)
                .flag(PoolFlag.BULK, bulk)
                .build();
        pools.put(id, pool);
        stored.put(id, bytes);
    }

    /**
     * Returns the recommendations for twelve OSDs of one tebibyte, which should store 1,200 replicas of placement
     * groups.
     */
    private List<PgAutoscaler.PgNumRecommendation> advise() {
        OsdMap map = racks.toBuilder().pools(pools).build();
        PgMap pgMap = new PgMap();
        StoreStatfs space = new StoreStatfs(TIB, TIB, 0, 0, 0, 0, 0, 0, 0, 0);
        OsdStat z = OsdStat.ZERO;
        OsdStat stat =
                new OsdStat(space, 0, 0, List.of(), List.of(), 0, 0, 0, 0, 0, Map.of(), 0, 0, 0, 0, z.pingTimes());
        for (int osd = 0; osd < 12; osd++) {
            pgMap.apply(osd, new PgStatsReport(0, map.fsid(), stat, new TreeMap<>(), 5, Map.of()), map);
        }
        return PgAutoscaler.advise(map, pgMap, id -> stored.getOrDefault(id, 0L), 100);
    }

    @ParameterizedTest
    @CsvSource({
        // placement groups now, stored TiB, option and its value, bulk, recommended number, whether it is changed
        "32,  0,   '',                0,     false, 32,  false",
        "8,   0,   '',                0,     false, 32,  true",
        // Half of the space corresponds to half of 400 placement groups.
        "32,  2,   '',                0,     false, 256, true",
        "128, 2,   '',                0,     false, 256, false", // The number differs by less than a factor of three.
        "32,  0,   target_size_ratio, 1,     false, 512, true",
        "32,  0,   '',                0,     true,  512, true",
        "512, 0,   '',                0,     false, 32,  true",
        "32,  0,   pg_num_min,        64,    false, 64,  false",
        "32,  4,   pg_num_max,        128,   false, 128, true",
        "32,  0.25, pg_autoscale_bias, 4,    false, 128, true",
    })
    void aPoolGetsPgsByItsShareOfTheSpace(
            int pgNum, double tib, String option, double value, boolean bulk, int expected, boolean changes) {
        pool(1, pgNum, (long) (tib * TIB), option, value, bulk);
        PgAutoscaler.PgNumRecommendation advice = advise().getFirst();
        assertThat(advice.finalPgNum()).isEqualTo(expected);
        assertThat(advice.wouldAdjust()).isEqualTo(changes);
        assertThat(advice.capacity()).isEqualTo(12 * TIB);
        assertThat(advice.rate()).isEqualTo(3.0);
    }

    @Test
    void poolsWhoseRulesOverlapShareThePgsOfTheCommonOsds() {
        CrushEditor crush = new CrushEditor(racks.crushMap());
        IntStream.range(0, 12).forEach(osd -> crush.setDeviceClass(osd, osd % 2 == 0 ? "ssd" : "hdd"));
        crush.rebuildShadowTrees();
        int rule = crush.addSimpleRule("fast", "default", "host", "ssd", "firstn", 1);
        racks = racks.toBuilder().crush(Bytes.wrap(crush.build().encode())).build();
        pool(1, 32, 0, "", 0, true);
        pool(2, 1, 0, "", 0, true);
        pools.computeIfPresent(2L, (_, pool) -> pool.toBuilder().crushRule(rule).build());

        assertThat(advise())
                .extracting(PgAutoscaler.PgNumRecommendation::ideal, advice -> advice.capacity() / TIB)
                .containsExactly(tuple(300, 12L), tuple(100, 6L));
    }

    @Test
    void largePoolsShareWhatTheOthersLeave() {
        pool(1, 32, TIB, "", 0, false);
        pool(2, 32, 0, "", 0, true);
        pool(3, 32, 0, "", 0, true);
        assertThat(advise())
                .extracting(PgAutoscaler.PgNumRecommendation::finalPgNum)
                .containsExactly(128, 128, 128);
        assertThat(advise()).extracting(PgAutoscaler.PgNumRecommendation::ideal).containsExactly(100, 150, 150);
    }

    @Test
    void aTargetInBytesCountsAsIfItWereStored() {
        pool(1, 32, 0, "target_size_bytes", 2.0 * TIB, false);
        PgAutoscaler.PgNumRecommendation advice = advise().getFirst();
        assertThat(advice.ratio()).isEqualTo(0.5);
        assertThat(advice.actualRatio()).isZero();
        assertThat(advice.finalPgNum()).isEqualTo(256);
    }
}
