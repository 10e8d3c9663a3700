package io.spirula.mgr.stats;

import io.spirula.common.pg.stats.StoreStatfs;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The raw space of each pool on all OSDs. Each report updates the sums, so that a query visits no OSD. */
final class PoolSpaceSums {
    /** The sum of the reports of a number of OSDs. */
    private record Sum(StoreStatfs space, int osds) {}

    private final Map<Integer, Map<Long, StoreStatfs>> byOsd = new HashMap<>();
    private final Map<Long, Sum> byPool = new HashMap<>();

    /** Replaces the report of an OSD. */
    void put(int osd, Map<Long, StoreStatfs> pools) {
        pools.forEach((pool, space) ->
                byPool.merge(pool, new Sum(space, 1), (sum, _) -> new Sum(sum.space.plus(space), sum.osds + 1)));
        subtract(byOsd.put(osd, pools));
    }

    void removeIf(IntPredicate test) {
        byOsd.keySet().stream().filter(test::test).toList().forEach(osd -> subtract(byOsd.remove(osd)));
    }

    private void subtract(@Nullable Map<Long, StoreStatfs> report) {
        if (report != null) {
            report.forEach((pool, space) -> byPool.computeIfPresent(
                    pool, (_, sum) -> sum.osds == 1 ? null : new Sum(sum.space.minus(space), sum.osds - 1)));
        }
    }

    void clear() {
        byOsd.clear();
        byPool.clear();
    }

    /** Returns the space of a pool, or null if no OSD reports it. */
    @Nullable
    StoreStatfs of(long pool) {
        Sum sum = byPool.get(pool);
        return sum == null ? null : sum.space;
    }
}
