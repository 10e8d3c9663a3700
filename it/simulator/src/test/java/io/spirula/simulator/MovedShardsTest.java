package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.PgId;
import io.spirula.it.support.Tier;
import io.spirula.osd.peering.PgOsdMapView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** CRUSH may give an OSD another shard of a PG than it has, when other OSDs are marked out. */
class MovedShardsTest extends ErasureScenario {
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aPgRecoversFromTheFormerShardOfAMember(int moved) {
        start(5, "k=2 m=2 stripe_unit=32", true);
        List<Integer> before = cluster.osdMap().pgToUpActing(pg).acting();
        int spare = IntStream.range(0, 5)
                .filter(osd -> !before.contains(osd))
                .findFirst()
                .orElseThrow();
        crash(before.get(0));
        Bytes data = randomBytes(new Random(1), 200);
        await(io.writeFull(OBJECT, data));
        crash(before.get(3));

        Integer[] after = {before.get(moved), before.get(1), before.get(2), spare};
        after[moved] = before.get(0);
        command("{\"prefix\":\"osd set-require-min-compat-client\",\"version\":\"luminous\"}");
        command("{\"prefix\":\"osd pg-upmap\",\"pgid\":\"%s\",\"id\":[\"%d\",\"%d\",\"%d\",\"%d\"]}"
                .formatted(pg, after[0], after[1], after[2], after[3]));

        assertThat(await(io.read(OBJECT, 0, 0))).isEqualTo(data);
        await(io.write(OBJECT, 40, data));
    }

    /** With a long log, a new member needs no backfill, and takes its new position at once. */
    @ParameterizedTest
    @CsvSource({"2, 4", "1000, 2"})
    @Tag(Tier.CI)
    void shardsDoNotGatherOnOneOsdWhenTooFewAreIn(String entries, int fewestMembers) {
        options.putAll(Map.of(
                "osd min pg log entries", entries, "osd max pg log entries", entries, "osd pg log trim min", "1"));
        start(4, "k=2 m=2 stripe_unit=32", true);
        command("{\"prefix\":\"osd pool set\",\"pool\":\"e\",\"var\":\"pg_num\",\"val\":\"16\"}");
        simulation.runFor(Duration.ofSeconds(60));
        Bytes data = randomBytes(new Random(1), 200);
        for (int out = 0; out < 2; out++) {
            for (int i = 0; i < 200; i++) {
                await(io.writeFull(Bytes.of("o" + i), data));
            }
            command("{\"prefix\":\"osd out\",\"ids\":[\"" + out + "\"]}");
            simulation.runFor(Duration.ofSeconds(30));
            for (int seed = 0; seed < 16; seed++) {
                assertThat(cluster.osdMap()
                                .pgToUpActing(new PgId(pg.pool(), seed))
                                .acting())
                        .filteredOn(osd -> osd != PgOsdMapView.NONE)
                        .doesNotHaveDuplicates()
                        .hasSizeGreaterThanOrEqualTo(fewestMembers);
            }
        }
        command("{\"prefix\":\"osd in\",\"ids\":[\"0\",\"1\"]}");
        await("it is clean", cluster::isClean);
        assertThat(await(io.read(Bytes.of("o0"), 0, 0))).isEqualTo(data);
    }

    private void crash(int osd) {
        cluster.osds().get(osd).crash();
        await("it is down", () -> !cluster.osdMap().isUp(osd));
        simulation.runFor(Duration.ofSeconds(10));
    }
}
