package io.spirula.mgr.pg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.clusterstats.StatsReportFilter;
import io.spirula.common.command.CommandException;
import io.spirula.common.env.ManualReactor;
import io.spirula.common.maps.InitialOsdMap;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.Racks;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.common.types.Uuid;
import io.spirula.crush.CrushMap;
import io.spirula.mgr.progress.ProgressTracker;
import io.spirula.mgr.stats.PgMap;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that the manager's work stays bounded with 65,536 PGs. */
class ManyPgsTest {
    private static final long CLEAN = PgState.ACTIVE | PgState.CLEAN;
    private static final PgId PG = new PgId(1, 0);

    private final ManualReactor time = new ManualReactor();
    private final OsdMap map = InitialOsdMap.withPool(Racks.of(1, 16, 16), 8, 8);
    private final PgMap pgMap = new PgMap();

    private PgStats stats(long state, Integer... osds) {
        return PgStats.EMPTY.with(b -> {
            b.reportedEpoch = map.epoch();
            b.state = state;
            b.mapping = new PgStats.UpActingMapping(List.of(osds), osds[0], List.of(osds), osds[0], 1);
        });
    }

    private void reportAll(OsdMap followed) {
        pgMap.follow(followed, Instant.EPOCH);
        Map<PgId, PgStats> all = new HashMap<>(pgMap.pgStats());
        PgStats clean = stats(CLEAN, 0, 1, 2);
        all.replaceAll((_, _) -> clean);
        pgMap.apply(0, new PgStatsReport(0, Uuid.ZERO, OsdStat.ZERO, all, map.epoch(), Map.of()), followed);
    }

    @Test
    void eachTickMapsOnlyAPartOfTheSilentPgs() {
        reportAll(map.toBuilder().crush(CrushMap.empty()).build());
        for (int tick = 1; tick <= 4; tick++) {
            pgMap.markUnmappedStale(time.clock().now());
            assertThat(pgMap.count(state -> (state & PgState.STALE) != 0)).isEqualTo(tick * 16_384);
        }
    }

    @Test
    void aListingThatWouldFillTheHeapIsRefused() {
        pgMap.follow(map, Instant.EPOCH);
        assertThatThrownBy(() -> PgJson.dump(pgMap, map, List.of("pgs")))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("pgs_brief");
    }

    @Test
    void progressTakesThePgsOfAnOsdFromReportsInsteadOfCrush() {
        var progress = new ProgressTracker(time.clock(), new Random(1), () -> true);
        progress.follow(Racks.with(map, 7, osd -> osd.withWeight(OsdMapEntry.OUT)), true);
        progress.follow(map, true);
        for (long state : List.of(CLEAN, PgState.ACTIVE, PgState.ACTIVE, CLEAN)) {
            assertThat(progress.events())
                    .extracting(ProgressTracker.TrackedProgressEvent::osd)
                    .containsExactly(7);
            time.pass(Duration.ofSeconds(12));
            progress.tick(map, Map.of(PG, stats(state, 7, 8), new PgId(1, 1), stats(PgState.ACTIVE, 8, 9)));
        }
        assertThat(progress.events()).isEmpty();
    }

    @Test
    void anOsdReportsOnlyChangedPgsUntilAFullReportIsDue() {
        var filter = new StatsReportFilter();
        Map<PgId, PgStats> all = new HashMap<>(Map.of(PG, stats(CLEAN, 0, 1), new PgId(1, 1), stats(CLEAN, 0, 1)));
        assertThat(filter.select(all, map, 0)).hasSize(2);
        assertThat(filter.select(all, map, 1)).isNull();
        for (PgStats changed : List.of(stats(CLEAN, 0, 2), stats(PgState.ACTIVE, 0, 2))) {
            all.put(PG, changed);
            assertThat(filter.select(all, map, 2)).containsOnlyKeys(PG);
        }
        assertThat(filter.select(all, map, 400_000_000)).hasSize(2);
        filter.reset();
        assertThat(filter.select(all, map, 400_000_001)).hasSize(2);
    }

    @Test
    void anOsdReportsAtOnceThatADegradedPgHasFewerCompleteCopies() {
        var filter = new StatsReportFilter();
        List<PgShard> complete = List.of(new PgShard(0, ShardPgId.NO_SHARD), new PgShard(1, ShardPgId.NO_SHARD));
        PgStats before = stats(PgState.ACTIVE | PgState.DEGRADED, 0, 1, 2).with(b -> b.availNoMissing = complete);
        PgStats after = before.with(b -> b.availNoMissing = complete.subList(0, 1));
        filter.select(Map.of(PG, before), map, 0);

        assertThat(filter.select(Map.of(PG, after), map, 1)).containsEntry(PG, after);
    }

    @Test
    void anOsdReportsThePingTimesOfItsSlowestPeers() {
        Map<Integer, OsdStat.PingTimes> all = new HashMap<>();
        for (int peer = 0; peer < 500; peer++) {
            var times = new OsdStat.NetworkPingTimes(List.of(0, peer, 0), List.of(), List.of(), 0);
            all.put(peer, new OsdStat.PingTimes(0, times, times));
        }
        assertThat(StatsReportFilter.slowest(all).keySet()).hasSize(10).allMatch(peer -> peer >= 490);
    }
}
