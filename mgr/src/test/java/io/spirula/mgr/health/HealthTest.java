package io.spirula.mgr.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.Racks;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.message.mgr.DaemonHealthMetric;
import io.spirula.common.message.osd.PgStatsReport;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.PgId;
import io.spirula.mgr.stats.DaemonSlowOps;
import io.spirula.mgr.stats.PgMap;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthTest {
    private static final OsdMap MAP = Racks.of(2, 2, 2).toBuilder()
            .pools(new TreeMap<>(
                    Map.of(1L, PgPool.builder().pgNum(4).pgpNum(4).size(3).build())))
            .poolNames(new TreeMap<>(Map.of(1L, "p")))
            .build();

    private final PgMap pgMap = new PgMap();

    HealthTest() {
        pgMap.follow(MAP, Racks.NOW);
    }

    private HealthCheckInput input(long secondsLater, String... lines) {
        CephConf conf = CephConf.parse("[global]\n" + String.join("\n", lines) + "\n", "test");
        Config config = Config.of(new EntityName(EntityType.MGR, "x"), conf);
        return new HealthCheckInput(MAP, pgMap, config, Racks.NOW.plusSeconds(secondsLater));
    }

    private static Map<String, HealthCheck> collect(Consumer<Consumer<HealthCheck>> checks) {
        TreeMap<String, HealthCheck> found = new TreeMap<>();
        checks.accept(check -> found.put(check.code(), check));
        return found;
    }

    private void report(int seed, long state, Instant since) {
        PgStats.StateTimestamps stamps =
                new PgStats.StateTimestamps(since, since, since, since, since, since, since, since, since, since);
        PgStats.UpActingMapping mapping = new PgStats.UpActingMapping(List.of(0, 2, 4), 0, List.of(0, 2, 4), 0, 1);
        PgStats stats = PgStats.EMPTY.with(b -> {
            b.reportedSequence = 1;
            b.reportedEpoch = 5;
            b.state = state;
            b.created = 1;
            b.lastEpochClean = 5;
            b.mapping = mapping;
            b.stamps = stamps;
        });
        pgMap.apply(
                0,
                new PgStatsReport(
                        0, MAP.fsid(), OsdStat.ZERO, new TreeMap<>(Map.of(new PgId(1, seed), stats)), 5, Map.of()),
                MAP);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                // state bits, seconds in this state, health checks
                "2           | 1000 | ",
                "6           | 1000 | ",
                "4096        | 30   | ",
                "4096        | 61   | PG_AVAILABILITY: Reduced data availability: 1 pg inactive, 1 pg peering",
                "16          | 1    | PG_AVAILABILITY: Reduced data availability: 1 pg down",
                "131074      | 61   | PG_AVAILABILITY: Reduced data availability: 1 pg stale",
                "1026        | 1    | PG_DEGRADED: Degraded data redundancy: 1 pg degraded",
                "8389634     | 61   | PG_DEGRADED: Degraded data redundancy: 1 pg degraded, 1 pg undersized",
                "8389634     | 59   | PG_DEGRADED: Degraded data redundancy: 1 pg degraded",
                "2050        | 1    | PG_DAMAGED: Possible data damage: 1 pg inconsistent",
                "2097154     | 1    | PG_BACKFILL_FULL: Low space hindering backfill (add storage if this doesn't"
                        + " resolve itself): 1 pg backfill_toofull",
            })
    void aPgStateRaisesItsHealthCheckOnceItIsStuck(long bits, int seconds, String said) {
        for (int seed = 0; seed < 4; seed++) {
            report(seed, seed == 0 ? bits : PgState.ACTIVE | PgState.CLEAN, Racks.NOW);
        }
        Map<String, HealthCheck> checks = collect(c -> PgStateChecks.check(input(seconds), c));
        assertThat(checks.values().stream().map(c -> c.code() + ": " + c.summary()))
                .isEqualTo(said == null ? List.of() : List.of(said));
    }

    @Test
    void unreportedPgsRaiseACheckOnlyAfterAWhile() {
        assertThat(collect(c -> PgStateChecks.check(input(59), c))).isEmpty();
        HealthCheck check = collect(c -> PgStateChecks.check(input(61), c)).get("PG_AVAILABILITY");
        assertThat(check).isNotNull();
        assertThat(check.summary()).isEqualTo("Reduced data availability: 4 pgs inactive");
        assertThat(check.detail().getFirst())
                .isEqualTo("pg 1.0 is stuck inactive for 61s, current state unknown, last acting []");
    }

    @Test
    void theScrubsOfAnUnreportedPgAreNotOverdue() {
        assertThat(collect(c -> ScrubHealth.check(input(61), c))).isEmpty();
    }

    @Test
    void largeOmapObjectsAreCountedByPool() {
        PgStats stats = PgStats.EMPTY.with(b -> {
            b.reportedEpoch = 5;
            b.stats = ObjectStats.ZERO.with(ObjectStats.Counter.LARGE_OMAP_OBJECTS, 2);
        });
        TreeMap<PgId, PgStats> pgs = new TreeMap<>(Map.of(new PgId(1, 0), stats, new PgId(1, 1), stats));
        pgMap.apply(0, new PgStatsReport(0, MAP.fsid(), OsdStat.ZERO, pgs, 5, Map.of()), MAP);
        assertThat(collect(c -> ScrubHealth.check(input(0), c)).get("LARGE_OMAP_OBJECTS"))
                .isEqualTo(new HealthCheck(
                        "LARGE_OMAP_OBJECTS",
                        HealthCheck.WARN,
                        "4 large omap objects",
                        4,
                        List.of(
                                "4 large objects found in pool 'p'",
                                "Search the cluster log for 'Large omap object found' for more details.")));
    }

    @Test
    void longSnapTrimQueuesAreReported() {
        for (int seed = 0; seed < 3; seed++) {
            int queued = seed + 1;
            PgStats stats = PgStats.EMPTY.with(b -> {
                b.reportedEpoch = 5;
                b.snapTrimQueueLength = queued;
            });
            TreeMap<PgId, PgStats> pgs = new TreeMap<>(Map.of(new PgId(1, seed), stats));
            pgMap.apply(0, new PgStatsReport(0, MAP.fsid(), OsdStat.ZERO, pgs, 5, Map.of()), MAP);
        }
        assertThat(collect(c -> SnapTrimHealth.check(input(0), c))).isEmpty();
        HealthCheckInput input = input(0, "mon osd snap trim queue warn on = 2");
        HealthCheck check = collect(c -> SnapTrimHealth.check(input, c)).get("PG_SLOW_SNAP_TRIMMING");
        assertThat(check)
                .isEqualTo(new HealthCheck(
                        "PG_SLOW_SNAP_TRIMMING",
                        HealthCheck.WARN,
                        "snap trim queue for 2 pg(s) >= 2 (mon_osd_snap_trim_queue_warn_on)",
                        2,
                        List.of(
                                "snap trim queue for pg 1.1 at 2",
                                "snap trim queue for pg 1.2 at 3",
                                "longest queue on pg 1.2 at 3",
                                "try decreasing \"osd snap trim sleep\" and/or increasing"
                                        + " \"osd pg max concurrent snap trims\".")));
    }

    @Test
    void aPgWhosePrimaryIsDownIsStale() {
        report(0, PgState.ACTIVE | PgState.CLEAN, Racks.NOW);
        pgMap.follow(Racks.down(MAP, 2), Racks.NOW);
        assertThat(pgMap.states()).containsEntry("active+clean", 1);
        pgMap.follow(Racks.down(MAP, 0, 2), Racks.NOW);
        assertThat(pgMap.states()).containsEntry("stale+active+clean", 1);
    }

    @Test
    void slowHeartbeatsAreReportedByNetworkSlowestFirst() {
        OsdStat.NetworkPingTimes quick =
                new OsdStat.NetworkPingTimes(List.of(900_000, 0, 0), List.of(0, 0, 0), List.of(0, 0, 0), 0);
        OsdStat.NetworkPingTimes slow = new OsdStat.NetworkPingTimes(
                List.of(1_500_000, 2_000_500, 2_500_000), List.of(0, 0, 0), List.of(0, 0, 0), 0);
        int now = (int) Racks.NOW.getEpochSecond();
        Map<Integer, OsdStat.PingTimes> times =
                Map.of(2, new OsdStat.PingTimes(now, slow, quick), 4, new OsdStat.PingTimes(now - 1300, slow, slow));
        OsdStat z = OsdStat.ZERO;
        OsdStat stat = new OsdStat(z.statfs(), 0, 0, List.of(), List.of(), 0, 0, 0, 0, 0, Map.of(), 0, 0, 0, 0, times);
        pgMap.apply(0, new PgStatsReport(0, MAP.fsid(), stat, new TreeMap<>(), 5, Map.of()), MAP);
        Map<String, HealthCheck> checks = collect(c -> SlowHeartbeatChecks.check(input(0), c));
        assertThat(checks).containsOnlyKeys("OSD_SLOW_PING_TIME_BACK");
        HealthCheck back = checks.get("OSD_SLOW_PING_TIME_BACK");
        assertThat(back).isNotNull();
        assertThat(back.summary()).isEqualTo("Slow OSD heartbeats on back (longest 2500.000ms)");
        assertThat(back.detail())
                .containsExactly(
                        "Slow OSD heartbeats on back from osd.0 [r0] to osd.2 [r0] 2500.000 msec possibly improving");
        assertThat(collect(c -> SlowHeartbeatChecks.check(input(0, "mon warn on slow ping time = 3000"), c)))
                .isEmpty();
        assertThat(collect(c -> SlowHeartbeatChecks.check(input(0, "mon warn on slow ping time = 800"), c)))
                .containsOnlyKeys("OSD_SLOW_PING_TIME_BACK", "OSD_SLOW_PING_TIME_FRONT");
    }

    @Test
    void slowRequestsAreAddedUpOverTheDaemons() {
        DaemonSlowOps daemons = new DaemonSlowOps();
        daemons.apply(OsdIdParser.name(2), List.of(new DaemonHealthMetric(DaemonHealthMetric.SLOW_OPS, 3 | 40L << 32)));
        assertThat(collect(daemons::check).get("SLOW_OPS"))
                .extracting(HealthCheck::summary)
                .isEqualTo("3 slow ops, oldest one blocked for 40 sec, osd.2 has slow ops");
        daemons.apply(
                OsdIdParser.name(10), List.of(new DaemonHealthMetric(DaemonHealthMetric.SLOW_OPS, 1 | 31L << 32)));
        assertThat(collect(daemons::check).get("SLOW_OPS"))
                .extracting(HealthCheck::summary)
                .isEqualTo("4 slow ops, oldest one blocked for 40 sec, daemons [osd.2,osd.10] have slow ops.");
        daemons.apply(OsdIdParser.name(2), List.of(new DaemonHealthMetric(DaemonHealthMetric.SLOW_OPS, 0)));
        daemons.forgetIf(OsdIdParser.name(10)::equals);
        assertThat(collect(daemons::check)).isEmpty();
    }

    @Test
    void poolsNearTheirQuotasAreReportedByThreshold() {
        assertThat(collect(c -> PoolHealth.check(input(0), c))).isEmpty();
        assertThat(collect(c -> PoolHealth.check(input(0, "osd pool default size = 9"), c)))
                .containsOnlyKeys("TOO_FEW_OSDS");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                // latencies of osd.0, osd.1 and so on, seconds with them, idle seconds afterwards, detail
                "20 1600 30     | 30  | 0  | osd.1 takes 1600 ms for a commit; the median of its device class is 30 ms",
                "1 500 0 0 0    | 60  | 25 | osd.1 takes 500 ms for a commit; the median of its device class is 1 ms",
                "20 1600 30     | 25  | 10 | ",
                "20 1600 30     | 60  | 30 | ",
                "1 499 1        | 60  | 0  | ",
                "1 900/1/1 1    | 60  | 0  | ",
                "900 1600 700   | 60  | 0  | ",
                "900 900 0 0 0  | 60  | 0  | ",
            })
    void aDiskThatStaysFarSlowerThanTheOthersIsNamed(String latencies, int busy, int idle, String said) {
        SlowDiskCheck disks = new SlowDiskCheck();
        String[] words = latencies.split(" ", -1);
        Map<String, HealthCheck> checks = Map.of();
        for (int second = 0; second <= busy + idle; second += 5) {
            for (int osd = 0; osd < words.length; osd++) {
                String[] inTurn = words[osd].split("/", -1);
                int ms = second <= busy ? Integer.parseInt(inTurn[second / 5 % inTurn.length]) : 0;
                OsdStat stat = new OsdStat(
                        OsdStat.ZERO.statfs(),
                        0,
                        0,
                        List.of(),
                        List.of(),
                        ms,
                        ms,
                        0,
                        0,
                        0,
                        Map.of(),
                        0,
                        0,
                        0,
                        0,
                        Map.of());
                pgMap.apply(osd, new PgStatsReport(0, MAP.fsid(), stat, new TreeMap<>(), 5, Map.of()), MAP);
            }
            HealthCheckInput input = input(second);
            checks = collect(c -> disks.check(input, c));
        }
        assertThat(checks.values().stream().flatMap(check -> check.detail().stream()))
                .isEqualTo(said == null ? List.of() : List.of(said));
    }
}
