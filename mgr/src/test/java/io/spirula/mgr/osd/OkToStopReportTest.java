package io.spirula.mgr.osd;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.Racks;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.common.types.Uuid;
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OkToStopReportTest {
    private static final PgId PG = new PgId(1, 0);

    /** @param members a letter for each position, whose OSD has its number: complete, recovering, or none */
    private static PgStats stats(String members, boolean hasShards) {
        List<Integer> acting = new ArrayList<>();
        List<PgShard> complete = new ArrayList<>();
        boolean degraded = !members.matches("c+");
        for (int i = 0; i < members.length(); i++) {
            acting.add(members.charAt(i) == '-' ? UpActing.NONE : i);
            if (degraded && members.charAt(i) == 'c') {
                complete.add(new PgShard(i, hasShards ? i : ShardPgId.NO_SHARD));
            }
        }
        return PgStats.EMPTY.with(b -> {
            b.reportedSequence = 1;
            b.reportedEpoch = 10;
            b.state = PgState.ACTIVE | (degraded ? PgState.DEGRADED : PgState.CLEAN);
            b.mapping = new PgStats.UpActingMapping(acting, 0, acting, 0, 1);
            b.availNoMissing = complete;
        });
    }

    @ParameterizedTest
    @CsvSource({
        "plugin=isa k=4 m=2,     5, cccccc,   0,     true",
        "plugin=isa k=4 m=2,     5, cccccc,   0 1,   false",
        "plugin=isa k=4 m=2,     5, cccccr,   0,     false",
        "plugin=isa k=4 m=2,     5, cccccr,   5,     true",
        "plugin=isa k=4 m=2,     5, ccccrr,   5,     true",
        "plugin=isa k=4 m=2,     5, cccc-r,   5,     false",
        "plugin=isa k=4 m=2,     5, rrrrrr,   5,     false",
        "plugin=lrc k=4 m=2 l=3, 5, cccccccc, 0 4,   true",
        "plugin=lrc k=4 m=2 l=3, 4, cccccccc, 0 1 2 3, false",
        ",                       2, ccr,      2,     true",
        ",                       2, crr,      2,     true",
        ",                       2, rrr,      2,     true",
        ",                       2, ccr,      0,     false",
        ",                       2, cr,       1,     false"
    })
    void osdsMayStopIfTheOthersCanServe(
            @Nullable String profile, int minSize, String members, String stopped, boolean ok) {
        PgPool pool = PgPool.builder()
                .type(profile == null ? PgPool.REPLICATED : PgPool.ERASURE)
                .erasureCodeProfile("p")
                .pgNum(1)
                .pgpNum(1)
                .size(members.length())
                .minSize(minSize)
                .build();
        NavigableMap<String, String> settings = new TreeMap<>();
        for (String word : profile == null ? List.<String>of() : List.of(profile.split(" "))) {
            settings.put(word.substring(0, word.indexOf('=')), word.substring(word.indexOf('=') + 1));
        }
        OsdMap map = Racks.of(1, 8, 1).toBuilder()
                .pools(new TreeMap<>(Map.of(1L, pool)))
                .erasureCodeProfiles(new TreeMap<>(Map.of("p", settings)))
                .build();
        PgMap pgMap = new PgMap();
        pgMap.follow(map, Racks.NOW);
        TreeMap<PgId, PgStats> reported = new TreeMap<>(Map.of(PG, stats(members, profile != null)));
        pgMap.apply(0, new PgStatsReport(0, Uuid.ZERO, OsdStat.ZERO, reported, 10, Map.of()), map);
        TreeSet<Integer> osds = new TreeSet<>();
        List.of(stopped.split(" ")).forEach(osd -> osds.add(Integer.valueOf(osd)));

        OkToStopReport report = OkToStopReport.without(osds, map, pgMap);

        assertThat(report.groups().get(ok ? OkToStopReport.PgImpact.OK : OkToStopReport.PgImpact.BAD_BECOME_INACTIVE))
                .containsExactly(PG);
    }
}
