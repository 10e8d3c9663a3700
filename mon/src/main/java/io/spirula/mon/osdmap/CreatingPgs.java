package io.spirula.mon.osdmap;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.types.PgId;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The placement groups that are being created: no OSD has reported them as created yet. Immutable. Ceph:
 * creating_pgs_t.
 */
public record CreatingPgs(SortedMap<PgId, PgCreateInfo> pgs) {
    public static final CreatingPgs NONE = new CreatingPgs(new TreeMap<>());
    public static final Codec<CreatingPgs> CODEC = Codec.struct(1, 1, CreatingPgs::encode, CreatingPgs::decode);

    /**
     * A PG that is being created.
     *
     * @param createdEpoch the epoch in which the pool was created or the PG was added to it
     * @param primary the OSD that creates it, or -1 if there is none
     * @param sinceEpoch the epoch since which this OSD is the primary
     */
    public record PgCreateInfo(int createdEpoch, Instant stamp, int primary, int sinceEpoch) {}

    public CreatingPgs {
        pgs = Collections.unmodifiableSortedMap(pgs);
    }

    private void encode(Encoder out) {
        out.map(
                pgs,
                (pg, o) -> o.put(PgId.CODEC, pg),
                (c, o) -> o.u32(c.createdEpoch).time(c.stamp));
    }

    private static CreatingPgs decode(Decoder in) {
        return new CreatingPgs(
                new TreeMap<>(in.map(d -> d.get(PgId.CODEC), d -> new PgCreateInfo(d.i32(), d.time(), -1, 0))));
    }

    boolean isEmpty() {
        return pgs.isEmpty();
    }

    CreatingPgs with(long pool, int from, int to, int epoch, Instant stamp) {
        TreeMap<PgId, PgCreateInfo> more = new TreeMap<>(pgs);
        for (int seed = from; seed < to; seed++) {
            more.put(new PgId(pool, seed), new PgCreateInfo(epoch, stamp, -1, 0));
        }
        return new CreatingPgs(more);
    }

    CreatingPgs withoutPool(long pool) {
        TreeMap<PgId, PgCreateInfo> less = new TreeMap<>(pgs);
        return less.keySet().removeIf(pg -> pg.pool() == pool) ? new CreatingPgs(less) : this;
    }

    CreatingPgs without(Set<PgId> some) {
        if (some.isEmpty()) {
            return this;
        }
        TreeMap<PgId, PgCreateInfo> less = new TreeMap<>(pgs);
        less.keySet().removeAll(some);
        return new CreatingPgs(less);
    }

    /** Returns the number of placement groups by pool. */
    Map<Long, Integer> countByPool() {
        TreeMap<Long, Integer> counts = new TreeMap<>();
        pgs.keySet().forEach(pg -> counts.merge(pg.pool(), 1, Integer::sum));
        return counts;
    }

    /** Returns the placement groups that each OSD has to create. */
    Map<Integer, SortedMap<PgId, PgCreateInfo>> byPrimary() {
        Map<Integer, SortedMap<PgId, PgCreateInfo>> byOsd = new TreeMap<>();
        pgs.forEach((pg, c) ->
                byOsd.computeIfAbsent(c.primary, p -> new TreeMap<>()).put(pg, c));
        return byOsd;
    }

    /**
     * Returns a copy in which each PG has its primary according to {@code map}. A PG whose primary is the same as in
     * {@code before} keeps its {@code sinceEpoch}. PGs of deleted pools are dropped.
     */
    CreatingPgs mapped(OsdMap map, CreatingPgs before) {
        if (isEmpty()) {
            return this;
        }
        TreeMap<PgId, PgCreateInfo> mapped = new TreeMap<>();
        for (Map.Entry<PgId, PgCreateInfo> e : pgs.entrySet()) {
            PgCreateInfo c = e.getValue();
            if (map.pool(e.getKey().pool()) == null) {
                continue;
            }
            UpActing upActing = map.pgToUpActing(e.getKey());
            PgCreateInfo known = before.pgs.get(e.getKey());
            int primary = upActing.actingPrimary();
            int since = known != null && known.primary == primary ? known.sinceEpoch : map.epoch();
            mapped.put(e.getKey(), new PgCreateInfo(c.createdEpoch, c.stamp, primary, since));
        }
        return new CreatingPgs(mapped);
    }
}
