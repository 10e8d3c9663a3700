package io.spirula.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Moves the shards of an erasure-coded placement group with the commands that operators use. */
class ShardPlacementTest extends ErasureScenario {
    private static final int OBJECT_BYTES = 1 << 20;

    private final Bytes content = randomBytes(new Random(3), OBJECT_BYTES);

    private void create(int osds, String profile) {
        options.put("osd_min_pg_log_entries", "1");
        options.put("osd_max_pg_log_entries", "2");
        options.put("osd_pg_log_trim_min", "1");
        options.put("osd_target_pg_log_entries_per_osd", "0");
        start(osds, profile, true);
        command("{\"prefix\":\"osd set-require-min-compat-client\",\"version\":\"luminous\"}");
        for (int i = 0; i < 6; i++) { // The log is trimmed, so that a new member is backfilled.
            await(io.writeFull(OBJECT, content));
        }
    }

    private List<Integer> acting() {
        return cluster.osdMap().pgToUpActing(pg).acting();
    }

    private PgStats stats() {
        return Objects.requireNonNull(cluster.pgMap().pgStats().get(pg));
    }

    private void map(String prefix, List<Integer> osds) {
        String ids = osds.stream().map(osd -> "\"" + osd + "\"").collect(Collectors.joining(","));
        command("{\"prefix\":\"" + prefix + "\",\"pgid\":\"" + pg + "\",\"id\":[" + ids + "]}");
    }

    private void awaitCleanOn(List<Integer> osds) {
        await("it is clean on " + osds, () -> stats().mapping().acting().equals(osds) && cluster.isClean());
        assertThat(isWhole()).isTrue();
        assertThat(await(io.read(OBJECT, 0, OBJECT_BYTES))).isEqualTo(content);
    }

    /** Each of the four data shards has a quarter of the object. */
    @ParameterizedTest
    @CsvSource({"524288, true", "131072, false"})
    void aBackfillNeedsSpaceForOneShardOnly(long diskBytes, boolean fits) {
        create(6, "k=4 m=1");
        List<Integer> wanted = new ArrayList<>(acting());
        SimOsd spare = cluster.osds().stream()
                .filter(osd -> !wanted.contains(osd.id()))
                .findFirst()
                .orElseThrow();
        spare.contents().resize(diskBytes);
        wanted.set(2, spare.id());

        map("osd pg-upmap", wanted);

        if (fits) {
            awaitCleanOn(wanted);
        } else {
            await("the disk is too small", () -> (stats().state() & PgState.BACKFILL_TOOFULL) != 0);
        }
    }

    @Test
    void osdsExchangeTheirPositions() {
        create(3, "k=2 m=1");
        List<Integer> wanted = new ArrayList<>(acting());
        Collections.rotate(wanted, 1);

        map("osd pg-upmap", wanted);

        awaitCleanOn(wanted);
    }
}
