package io.spirula.common.maps;

import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.crush.hash.CrushHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Maps the placement groups of an OSD map to OSDs, in the steps of Ceph's OSDMap::_pg_to_up_acting_osds: CRUSH, upmaps,
 * removal of OSDs that are down, primary affinity, temporary mappings. Results are cached.
 */
public final class PgMapping {
    private static final int NONE = UpActing.NONE;
    /**
     * The largest pg_num for which a pool's mappings are cached. A corrupt map could otherwise cause a huge allocation.
     */
    private static final int MAX_KEPT = 1 << 18;

    /**
     * The number of consecutive PGs whose part of the cache is allocated at once. An OSD keeps dozens of maps, and maps
     * only its own PGs in each.
     */
    private static final int PAGE_PGS = 64;

    private final OsdMap map;
    private final int[] weights;
    private final Map<Long, AtomicReferenceArray<@Nullable AtomicReferenceArray<@Nullable UpActing>>> kept =
            new ConcurrentHashMap<>();

    PgMapping(OsdMap map) {
        this.map = map;
        this.weights = Arrays.stream(map.osds).mapToInt(OsdMapEntry::weight).toArray();
    }

    /** Returns the mapping of a placement group, or of a raw one whose seed is a whole hash. */
    UpActing of(PgId raw) {
        PgPool pool = map.pools.get(raw.pool());
        if (pool == null) {
            return UpActing.NOWHERE;
        }
        // A cached mapping is valid for all hashes of a placement group only if pgp_num is not greater than pg_num.
        if (pool.pgNum() > MAX_KEPT || pool.pgpNum() > pool.pgNum()) {
            return compute(pool, raw);
        }
        var ofPool = kept.computeIfAbsent(raw.pool(), id -> new AtomicReferenceArray<>(pool.pgNum() / PAGE_PGS + 1));
        int pg = pool.pgOf(raw.seed());
        var page = ofPool.get(pg / PAGE_PGS);
        if (page == null) {
            page = new AtomicReferenceArray<>(PAGE_PGS);
            ofPool.set(pg / PAGE_PGS, page);
        }
        UpActing result = page.get(pg % PAGE_PGS);
        if (result == null) {
            result = compute(pool, new PgId(raw.pool(), pg));
            page.set(pg % PAGE_PGS, result);
        }
        return result;
    }

    private UpActing compute(PgPool pool, PgId raw) {
        PgId pg = new PgId(raw.pool(), pool.pgOf(raw.seed()));
        int seed = pool.placementSeed(raw);
        List<Integer> up = up(pool, withUpmapPrimary(pg, upmapped(pg, raw(pool, raw.pool(), seed))));
        int upPrimary = withAffinity(pool, seed, up, firstOf(up));
        up = List.copyOf(up);
        List<Integer> temp = up(pool, map.pgTemp.getOrDefault(pg, List.of()));
        int tempPrimary = map.primaryTemp.getOrDefault(pg, firstOf(temp));
        return temp.isEmpty()
                ? new UpActing(up, upPrimary, up, tempPrimary == -1 ? upPrimary : tempPrimary)
                : new UpActing(up, upPrimary, inOrderOfShards(pool, temp), tempPrimary);
    }

    /**
     * Converts a {@code pg_temp} entry to an acting set in shard order. In an optimized erasure-coded pool, the entry
     * lists the shards that can be primary first. Ceph: pgtemp_undo_primaryfirst.
     */
    private static List<Integer> inOrderOfShards(PgPool pool, List<Integer> temp) {
        int[] shards = pool.shardsOfPgTemp(temp.size());
        List<Integer> acting = new ArrayList<>(temp);
        for (int i = 0; i < shards.length; i++) {
            acting.set(shards[i], temp.get(i));
        }
        return List.copyOf(acting);
    }

    /**
     * Returns a PG's OSDs with its {@code pg_upmap_primary} swapped to the front. Changes nothing if that OSD is out,
     * or if the PG's {@code pg_upmap} contains an OSD that is out.
     */
    private List<Integer> withUpmapPrimary(PgId pg, List<Integer> osds) {
        Integer primary = map.pgUpmapPrimaries.get(pg);
        if (primary == null
                || map.osd(primary).weight() == OsdMapEntry.OUT
                || map.pgUpmap.getOrDefault(pg, List.of()).stream().anyMatch(this::isOut)) {
            return osds;
        }
        List<Integer> swapped = new ArrayList<>(osds);
        if (swapped.contains(primary)) {
            Collections.swap(swapped, 0, swapped.indexOf(primary));
        }
        return swapped;
    }

    /** Returns the OSDs that CRUSH chooses, without those that do not exist. */
    List<Integer> raw(PgId raw) {
        PgPool pool = map.pools.get(raw.pool());
        return pool == null ? List.of() : raw(pool, raw.pool(), pool.placementSeed(raw));
    }

    private List<Integer> raw(PgPool pool, long poolId, int seed) {
        int rule = map.ruleOf(pool);
        if (rule < 0) {
            return new ArrayList<>();
        }
        int[] result = new int[pool.size()];
        int count = map.crush.map(rule, seed, pool.size(), result, weights, poolId);
        List<Integer> osds = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            keepIf(map.exists(result[i]), result[i], pool, osds);
        }
        return osds;
    }

    private static void keepIf(boolean kept, int osd, PgPool pool, List<Integer> osds) {
        if (kept) {
            osds.add(osd);
        } else if (!pool.canShiftOsds()) {
            osds.add(NONE);
        }
    }

    /** Returns whether an OSD is out. Upmaps to such an OSD have no effect. */
    boolean isOut(int osd) {
        return osd >= 0 && osd < weights.length && weights[osd] == OsdMapEntry.OUT;
    }

    List<Integer> upmapped(PgId pg, List<Integer> raw) {
        return upmapped(pg, raw, map.pgUpmapItems.getOrDefault(pg, List.of()));
    }

    /**
     * Returns the OSDs of a placement group after applying its {@code pg_upmap} and the given {@code pg_upmap_items} to
     * CRUSH's choice.
     */
    List<Integer> upmapped(PgId pg, List<Integer> raw, List<UpmapItem> items) {
        List<Integer> whole = map.pgUpmap.get(pg);
        if (whole == null ? items.isEmpty() : whole.stream().anyMatch(this::isOut)) {
            return raw;
        }
        List<Integer> mapped = new ArrayList<>(whole == null ? raw : whole);
        for (UpmapItem item : items) {
            int at = mapped.indexOf(item.from());
            if (at >= 0 && !mapped.contains(item.to()) && !isOut(item.to())) {
                mapped.set(at, item.to());
            }
        }
        return mapped;
    }

    private List<Integer> up(PgPool pool, List<Integer> raw) {
        List<Integer> up = new ArrayList<>(raw.size());
        for (int osd : raw) {
            keepIf(map.isUp(osd), osd, pool, up);
        }
        return up;
    }

    private static int firstOf(List<Integer> osds) {
        for (int osd : osds) {
            if (osd != NONE) {
                return osd;
            }
        }
        return -1;
    }

    /**
     * Chooses the primary according to the OSDs' primary affinities. In replicated pools, also moves it to the front of
     * the list.
     */
    private int withAffinity(PgPool pool, int seed, List<Integer> up, int primary) {
        if (!map.primaryAffinitySet
                || up.stream()
                        .allMatch(o -> o == NONE || map.osd(o).primaryAffinity() == OsdMapEntry.DEFAULT_AFFINITY)) {
            return primary;
        }
        int at = -1;
        for (int i = 0; i < up.size(); i++) {
            int osd = up.get(i);
            if (osd == NONE) {
                continue;
            }
            int affinity = map.osd(osd).primaryAffinity();
            boolean declines = Integer.compareUnsigned(affinity, OsdMapEntry.DEFAULT_AFFINITY) < 0
                    && CrushHash.hash(seed, osd) >>> 16 >= affinity;
            if (!declines) {
                at = i;
                break;
            }
            at = at < 0 ? i : at; // Use the first OSD that declined if no OSD accepts.
        }
        if (at < 0) {
            return primary;
        }
        int chosen = up.get(at);
        if (pool.canShiftOsds() && at > 0) {
            Collections.rotate(up.subList(0, at + 1), 1);
        }
        return chosen;
    }
}
