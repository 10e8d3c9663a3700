package io.spirula.mgr.stats;

import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of PGs in the order of their ids, in one list for each pool. A tree of a million PGs would cost twenty
 * cache misses for each lookup. As a {@link Map}, the table is read-only.
 */
final class PgStatsTable extends AbstractMap<PgId, PgStats> {
    private final TreeMap<Long, List<PgStats>> byPool = new TreeMap<>();

    /** Returns the statistics of a pool's PGs by seed. */
    List<PgStats> ofPool(long pool) {
        return byPool.getOrDefault(pool, List.of());
    }

    List<Long> pools() {
        return List.copyOf(byPool.keySet());
    }

    void append(long pool, PgStats stats) {
        byPool.computeIfAbsent(pool, _ -> new ArrayList<>()).add(stats);
    }

    PgStats removeLast(long pool) {
        PgStats last = ofPool(pool).removeLast();
        byPool.remove(pool, List.of());
        return last;
    }

    /** Replaces the statistics of a PG of this table, which an iteration permits. Returns the former ones. */
    PgStats set(PgId pg, PgStats stats) {
        return ofPool(pg.pool()).set(pg.seed(), stats);
    }

    @Override
    public @Nullable PgStats get(Object key) {
        if (!(key instanceof PgId pg)) {
            return null;
        }
        List<PgStats> pool = ofPool(pg.pool());
        return pg.seed() >= 0 && pg.seed() < pool.size() ? pool.get(pg.seed()) : null;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public void forEach(BiConsumer<? super PgId, ? super PgStats> action) {
        byPool.forEach((pool, stats) -> {
            for (int seed = 0; seed < stats.size(); seed++) {
                action.accept(new PgId(pool, seed), stats.get(seed));
            }
        });
    }

    @Override
    public Set<Map.Entry<PgId, PgStats>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return byPool.values().stream().mapToInt(List::size).sum();
            }

            @Override
            public Iterator<Map.Entry<PgId, PgStats>> iterator() {
                return new EntryIterator();
            }
        };
    }

    private final class EntryIterator implements Iterator<Map.Entry<PgId, PgStats>> {
        private Map.@Nullable Entry<Long, List<PgStats>> pool = byPool.firstEntry();
        private int seed;

        @Override
        public boolean hasNext() {
            return pool != null;
        }

        @Override
        public Map.Entry<PgId, PgStats> next() {
            if (pool == null) {
                throw new NoSuchElementException();
            }
            var entry = Map.entry(new PgId(pool.getKey(), seed), pool.getValue().get(seed));
            if (++seed == pool.getValue().size()) {
                pool = byPool.higherEntry(pool.getKey());
                seed = 0;
            }
            return entry;
        }
    }
}
