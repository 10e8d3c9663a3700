package io.spirula.osd.peering;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgShard;
import io.spirula.erasure.ErasureCode;
import io.spirula.osd.layout.RedundancyScheme;
import io.spirula.osd.layout.StripeLayout;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PriorSetTest {
    private static final RedundancyScheme TWO_OF_FOUR = new StripeLayout(
            ErasureCode.of(
                    new TreeMap<>(Map.of("plugin", "jerasure", "technique", "reed_sol_van", "k", "2", "m", "2"))),
            4096);

    /** Returns the prior set of a PG whose last active interval had the OSDs 0 to 3, some of which are down now. */
    private static PriorSet prior(RedundancyScheme redundancy, int... down) {
        SimulatedMap plain = SimulatedMap.first(4, 4, 3);
        for (int osd : down) {
            plain = plain.withUp(osd, false);
        }
        PgOsdMapView map = plain.view(redundancy);
        TreeSet<PgShard> acting = map.shards(List.of(0, 1, 2, 3));
        return PriorSet.of(map, new PastIntervals(1, 1, acting, List.of(new PastIntervals.Interval(1, 1, acting))), 1);
    }

    @Test
    void oneCopyOfAPastIntervalIsEnough() {
        assertThat(prior(RedundancyScheme.REPLICATED, 1, 2, 3).pgDown()).isFalse();
    }

    @Test
    void anErasureCodedPgWaitsForEnoughShardsOfAPastInterval() {
        assertThat(prior(TWO_OF_FOUR, 2, 3).pgDown()).isFalse();
        PriorSet blocked = prior(TWO_OF_FOUR, 1, 2, 3);
        assertThat(blocked.pgDown()).isTrue();
        assertThat(blocked.blockedBy()).containsOnlyKeys(1, 2, 3);
    }
}
