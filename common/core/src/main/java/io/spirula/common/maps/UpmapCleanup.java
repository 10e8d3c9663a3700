package io.spirula.common.maps;

import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.types.PgId;
import io.spirula.crush.RulePlacementVerifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the upmaps ({@code pg_upmap} and {@code pg_upmap_items}) that violate an OSD map's pools, rules or weights, and
 * those that have no effect. The monitors remove an upmap in the same epoch that makes it invalid. Ceph:
 * OSDMap::check_pg_upmaps. Unlike Ceph, this class checks a PG's remaining items again after it has removed some,
 * because the remaining ones may violate the CRUSH rule. It also removes mappings to OSDs that no longer exist.
 *
 * @param dropped the placement groups whose upmaps are removed, each with the reason
 * @param simplified the remaining {@code pg_upmap_items} of the placement groups that lose only some
 */
public record UpmapCleanup(NavigableMap<PgId, String> dropped, NavigableMap<PgId, List<UpmapItem>> simplified) {
    /** Checks all upmaps of an OSD map. */
    public static UpmapCleanup of(OsdMap map) {
        return new UpmapValidator(map).run(pg -> true);
    }

    /** Checks only the upmaps that may have become invalid since {@code before}, whose upmaps must all be valid. */
    public static UpmapCleanup since(OsdMap before, OsdMap map) {
        if (!hasSameDevices(before, map)) {
            return of(map);
        }
        // The comparison is cheap, because a new map shares its unchanged upmaps with the previous one.
        if (before.pgUpmap.equals(map.pgUpmap)
                && before.pgUpmapItems.equals(map.pgUpmapItems)
                && before.pools().keySet().stream().allMatch(id -> isPlacedAlike(before.pool(id), map.pool(id)))) {
            return new UpmapCleanup(new TreeMap<>(), new TreeMap<>());
        }
        return new UpmapValidator(map)
                .run(pg -> !isPlacedAlike(before.pool(pg.pool()), map.pool(pg.pool()))
                        || !Objects.equals(before.pgUpmap.get(pg), map.pgUpmap.get(pg))
                        || !Objects.equals(before.pgUpmapItems.get(pg), map.pgUpmapItems.get(pg)));
    }

    private static boolean hasSameDevices(OsdMap a, OsdMap b) {
        return a.crush().equals(b.crush())
                && a.requireOsdRelease == b.requireOsdRelease
                && a.maxOsd() == b.maxOsd()
                && IntStream.range(0, a.maxOsd())
                        .allMatch(osd -> a.exists(osd) == b.exists(osd)
                                && a.osd(osd).weight() == b.osd(osd).weight());
    }

    private static boolean isPlacedAlike(@Nullable PgPool a, @Nullable PgPool b) {
        return a != null
                && b != null
                && a.crushRule() == b.crushRule()
                && a.size() == b.size()
                && a.pgNum() == b.pgNum()
                && a.pgNumPending() == b.pgNumPending()
                && a.pgpNum() == b.pgpNum()
                && a.has(PoolFlag.HASHPSPOOL) == b.has(PoolFlag.HASHPSPOOL);
    }

    /** Adds the removal of the invalid upmaps to the incremental that produces the checked OSD map. */
    public void addTo(OsdMapIncremental.Builder changes) {
        dropped.keySet().forEach(pg -> changes.removePgUpmap(pg).removePgUpmapItems(pg));
        simplified.forEach(changes::putPgUpmapItems);
    }

    private static final class UpmapValidator {
        private final OsdMap map;
        private final PgMapping mapping;
        private final Map<Long, Optional<RulePlacementVerifier>> constraints = new HashMap<>();
        private final TreeMap<PgId, String> dropped = new TreeMap<>();
        private final TreeMap<PgId, List<UpmapItem>> simplified = new TreeMap<>();

        UpmapValidator(OsdMap map) {
            this.map = map;
            mapping = new PgMapping(map);
        }

        UpmapCleanup run(Predicate<PgId> suspect) {
            Stream.concat(map.pgUpmap.keySet().stream(), map.pgUpmapItems.keySet().stream())
                    .filter(suspect)
                    .forEach(this::check);
            return new UpmapCleanup(dropped, simplified);
        }

        private void check(PgId pg) {
            PgPool pool = map.pool(pg.pool());
            if (pool == null || !lives(pool, pg.seed())) {
                dropped.put(pg, pool == null ? "its pool is gone" : "it merges");
                return;
            }
            List<Integer> raw = mapping.raw(pg);
            List<UpmapItem> before = map.pgUpmapItems.getOrDefault(pg, List.of());
            List<UpmapItem> items = before;
            List<UpmapItem> checked;
            do {
                checked = items;
                items = checked.stream()
                        .filter(item -> raw.contains(item.from()) && !mapping.isOut(item.to()))
                        .toList();
                String reason = reason(pg, pool, raw, checked);
                if (reason != null || items.isEmpty() && !before.isEmpty()) {
                    dropped.put(pg, reason == null ? "it changes nothing" : reason);
                    return;
                }
            } while (!items.equals(checked));
            if (!items.equals(before)) {
                simplified.put(pg, items);
            }
        }

        private static boolean lives(PgPool pool, int seed) {
            int pending = Math.min(pool.pgNum(), pool.pgNumPending());
            return Integer.compareUnsigned(seed, pending) < 0
                    && !PgSplitMerge.isMergeTarget(seed, pool.pgNum(), pending);
        }

        /** Returns the reason why the upmaps of a placement group must be removed, or null if they are valid. */
        private @Nullable String reason(PgId pg, PgPool pool, List<Integer> raw, List<UpmapItem> items) {
            RulePlacementVerifier rule = constraints
                    .computeIfAbsent(pg.pool(), id -> Optional.ofNullable(map.ruleConstraints(pool)))
                    .orElse(null);
            if (rule == null) {
                return "its pool has no rule";
            }
            List<Integer> mapped = mapping.upmapped(pg, raw, items);
            String violation = rule.violation(mapped);
            if (violation != null) {
                return violation;
            }
            for (int osd : mapped) {
                if (mapping.isOut(osd) || isGone(osd, rule)) {
                    return "osd." + osd + " is out, removed or without a CRUSH weight";
                }
            }
            List<Integer> whole = map.pgUpmap.get(pg);
            return whole == null ? null : reason(whole, pool, raw, rule);
        }

        /**
         * Returns the reason why a {@code pg_upmap} must be removed, or null if it is valid. An upmap that contains an
         * out OSD is valid: it is only suspended until the OSD is in again.
         */
        private @Nullable String reason(
                List<Integer> whole, PgPool pool, List<Integer> raw, RulePlacementVerifier rule) {
            if (whole.size() != pool.size()) {
                return "it names " + whole.size() + " OSDs for " + pool.size() + " replicas or shards";
            }
            for (int osd : whole) {
                if (isGone(osd, rule)) {
                    return "osd." + osd + " is removed or without a CRUSH weight";
                }
            }
            return whole.equals(raw) ? "it equals CRUSH's own choice" : null;
        }

        private boolean isGone(int osd, RulePlacementVerifier rule) {
            return osd != UpActing.NONE && (!map.exists(osd) || !rule.hasWeight(osd));
        }
    }
}
