package io.spirula.common.clusterstats;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.PoolLookup;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.stats.OsdStat;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.crush.CrushMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The space usage of one pool.
 *
 * @param storedData the bytes of data that clients have written, without redundancy and before compression
 * @param storedOmap the bytes of omaps, without redundancy
 * @param raw the space in all stores
 * @param percent the used share of the space that the pool can have, from 0 to 1
 * @param available the bytes of data that the pool can still store until its first OSD is full
 * @param rate the raw space for each byte of data
 */
public record PoolSpaceUsage(
        long storedData, long storedOmap, StoreStatfs raw, double percent, long available, double rate) {
    public long stored() {
        return storedData + storedOmap;
    }

    /** Returns the bytes of raw space. */
    public long used() {
        return raw.allocated() + raw.omapAllocated();
    }

    /**
     * Computes the usage. Source: PGMapDigest::dump_object_stat_sum.
     *
     * @param space the space that the pool uses in all stores; null if none has reported it
     * @param osds the statistics of all OSDs
     */
    public static PoolSpaceUsage of(
            OsdMap map, PgPool pool, ObjectStats stats, @Nullable StoreStatfs space, Map<Integer, OsdStat> osds) {
        double rate = map.rawUsedRate(pool);
        long estimate = Math.round(stats.get(ObjectStats.Counter.BYTES) * rate);
        StoreStatfs raw = space != null ? space : new StoreStatfs(0, 0, 0, estimate, estimate, 0, 0, 0, 0, 0);
        long used = raw.allocated() + raw.omapAllocated();
        long available = available(map, pool, osds);
        double percent = used + available * rate == 0 ? 0 : used / (used + available * rate);
        return new PoolSpaceUsage(
                withoutRedundancy(raw.dataStored(), rate),
                withoutRedundancy(raw.omapAllocated(), rate),
                raw,
                percent,
                available,
                rate);
    }

    private static long withoutRedundancy(long rawBytes, double rate) {
        return rate == 0 ? 0 : Math.round(rawBytes / rate);
    }

    /** Returns the space of a pool from the latest statistics, or zeros if the pool does not exist. */
    public static PoolSpaceUsage of(OsdMap map, PgMapDigest digest, long id) {
        PgPool pool = map.pool(id);
        return pool == null
                ? new PoolSpaceUsage(0, 0, StoreStatfs.ZERO, 0, 0, 0)
                : of(map, pool, digest.pool(id).stats(), digest.pool(id).space(), digest.osds());
    }

    /**
     * Returns the bytes of data that a pool can still store until its first OSD reaches the full ratio (MAX AVAIL).
     * Ceph: PGMap::get_rule_avail.
     */
    private static long available(OsdMap map, PgPool pool, Map<Integer, OsdStat> osds) {
        CrushMap crush = map.crushMap();
        Map<Integer, Double> weights = new TreeMap<>();
        double total = 0;
        for (int root : PoolLookup.roots(map, pool)) {
            for (int osd : crush.leaves(root)) {
                Integer weight = crush.itemWeight(osd);
                if (map.isIn(osd) && weight != null && weight > 0) {
                    double w = weight * (map.osd(osd).weight() / 65536.0);
                    weights.put(osd, w);
                    total += w;
                }
            }
        }
        double min = -1;
        for (Map.Entry<Integer, Double> e : weights.entrySet()) {
            OsdStat stat = osds.get(e.getKey());
            if (stat == null || stat.statfs().total() == 0) {
                continue;
            }
            double unusable = stat.statfs().total() * (1.0 - map.fullRatio());
            double free = Math.max(0, stat.statfs().available() - unusable);
            double projected = free / (e.getValue() / total);
            min = min < 0 ? projected : Math.min(min, projected);
        }
        return min < 0 ? 0 : (long) (min / map.rawUsedRate(pool));
    }
}
