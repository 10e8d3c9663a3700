package io.spirula.mgr.balancer;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.UpmapItem;
import io.spirula.common.maps.balance.OsdWeightShares;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.crush.RulePlacementVerifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds upmaps that distribute a pool's placement groups more evenly over its OSDs. Repeatedly moves a placement group
 * from the OSD with the greatest excess to the one with the greatest deficit. Stops when all OSDs are within the
 * allowed deviation or the maximum number of changes is reached. Where possible, a move removes an existing upmap
 * instead of adding a new one. Each change reduces the sum of the squared deviations, so the search ends. The same
 * input always yields the same changes.
 */
public final class UpmapOptimizer {
    private final OsdMap map;
    private final long poolId;
    private final PgPool pool;
    private final int maxDeviation;
    private final @Nullable RulePlacementVerifier rule;
    private final NavigableMap<Integer, Double> targets = new TreeMap<>();
    private final Map<PgId, List<Integer>> up = new HashMap<>();
    private final Map<Integer, TreeSet<PgId>> pgsByOsd = new HashMap<>();
    private final TreeMap<PgId, List<UpmapItem>> items = new TreeMap<>();
    private final TreeMap<PgId, List<UpmapItem>> changes = new TreeMap<>();

    private UpmapOptimizer(OsdMap map, long poolId, PgPool pool, int maxDeviation) {
        this.map = map;
        this.poolId = poolId;
        this.pool = pool;
        this.maxDeviation = Math.max(0, maxDeviation);
        rule = map.ruleConstraints(pool);
    }

    /**
     * Returns the new upmap items of each changed placement group. An empty list removes its upmaps.
     *
     * @param maxDeviation the number of placement groups by which an OSD may deviate from its share
     * @param maxChanges the maximum number of changed placement groups
     */
    public static NavigableMap<PgId, List<UpmapItem>> optimize(
            OsdMap map, long poolId, int maxDeviation, int maxChanges) {
        PgPool pool = map.pool(poolId);
        if (pool == null || maxChanges <= 0) {
            return Collections.emptyNavigableMap();
        }
        UpmapOptimizer optimizer = new UpmapOptimizer(map, poolId, pool, maxDeviation);
        optimizer.load();
        while (optimizer.changes.size() < maxChanges && optimizer.improve()) {}
        return Collections.unmodifiableNavigableMap(optimizer.changes);
    }

    private void load() {
        NavigableMap<Integer, Double> shares = OsdWeightShares.of(map, pool);
        double sum = shares.values().stream().mapToDouble(s -> s).sum();
        List<UpActing> mapping = map.poolToUpActing(poolId);
        for (int seed = 0; seed < mapping.size(); seed++) {
            PgId pg = new PgId(poolId, seed);
            List<Integer> members = mapping.get(seed).up();
            up.put(pg, members);
            members.forEach(
                    osd -> pgsByOsd.computeIfAbsent(osd, o -> new TreeSet<>()).add(pg));
        }
        double copies = (double) pool.size() * pool.pgNum();
        shares.forEach((osd, share) -> targets.put(osd, copies * share / sum));
        map.pgUpmapItems().forEach((pg, list) -> {
            if (pg.pool() == poolId) {
                items.put(pg, list);
            }
        });
    }

    private double deviation(int osd) {
        Double target = targets.get(osd);
        SortedSet<PgId> has = pgsByOsd.get(osd);
        return (has == null ? 0 : has.size()) - (target == null ? 0 : target);
    }

    /** Moves one PG replica so that the distribution becomes more even. Returns false if no move helps. */
    private boolean improve() {
        List<Integer> order = new ArrayList<>(targets.keySet());
        Map<Integer, Double> deviations = new HashMap<>();
        order.forEach(osd -> deviations.put(osd, deviation(osd)));
        order.sort(Comparator.comparingDouble((Integer osd) -> deviations.getOrDefault(osd, 0.0))
                .thenComparingInt(osd -> osd));
        List<Integer> underfull = order.stream()
                .filter(osd -> deviations.getOrDefault(osd, 0.0) < 0 && map.isUp(osd))
                .toList();
        List<Integer> overfull = order.reversed().stream()
                .filter(osd -> deviations.getOrDefault(osd, 0.0) > maxDeviation)
                .toList();
        boolean anyUnderfull = underfull.stream().anyMatch(osd -> deviations.getOrDefault(osd, 0.0) < -maxDeviation);
        if (overfull.isEmpty() && anyUnderfull) {
            overfull = order.reversed().stream()
                    .filter(osd -> deviations.getOrDefault(osd, 0.0) > 0)
                    .toList();
        }
        for (int from : overfull) {
            if (removeUpmapTo(from) || move(from, underfull)) {
                return true;
            }
        }
        return anyUnderfull && removeUpmapFrom(underfull);
    }

    private static boolean helps(double from, double to) {
        return from - to > 1 + 1e-9;
    }

    /** Removes one upmap item that moved a PG to the given overfull OSD. Returns false if no removal helps. */
    private boolean removeUpmapTo(int osd) {
        for (PgId pg : List.copyOf(pgsByOsd.getOrDefault(osd, new TreeSet<>()))) {
            UpmapItem item = find(pg, i -> i.to() == osd);
            if (item != null && mayReturn(pg, item) && helps(deviation(osd), deviation(item.from()))) {
                change(pg, without(pg, item), osd, item.from());
                return true;
            }
        }
        return false;
    }

    /** Removes one upmap item that moved a PG away from an underfull OSD. Returns false if no removal helps. */
    private boolean removeUpmapFrom(List<Integer> underfull) {
        for (int osd : underfull) {
            if (deviation(osd) >= -maxDeviation) {
                return false;
            }
            for (PgId pg : List.copyOf(items.keySet())) {
                UpmapItem item = find(pg, i -> i.from() == osd);
                if (item != null && mayReturn(pg, item) && helps(deviation(item.to()), deviation(osd))) {
                    change(pg, without(pg, item), item.to(), osd);
                    return true;
                }
            }
        }
        return false;
    }

    private boolean mayReturn(PgId pg, UpmapItem item) {
        List<Integer> members = up.getOrDefault(pg, List.of());
        return map.isUp(item.from())
                && map.isIn(item.from())
                && members.contains(item.to())
                && mayReplace(members, item.to(), item.from());
    }

    /**
     * Returns whether the CRUSH rule allows a placement group to use one OSD instead of another. The monitors check
     * upmaps by the same constraints.
     */
    private boolean mayReplace(List<Integer> members, int from, int to) {
        if (rule == null || members.contains(to) || !rule.hasWeight(to)) {
            return false;
        }
        List<Integer> changed = new ArrayList<>(members);
        Collections.replaceAll(changed, from, to);
        return rule.violation(changed) == null;
    }

    private boolean move(int from, List<Integer> underfull) {
        for (PgId pg : List.copyOf(pgsByOsd.getOrDefault(from, new TreeSet<>()))) {
            List<UpmapItem> known = items.getOrDefault(pg, List.of());
            List<Integer> members = up.getOrDefault(pg, List.of());
            // Placement groups with a pg_upmap of the operator, and degraded ones, are not changed.
            if (map.pgUpmap().containsKey(pg)
                    || known.size() >= pool.size()
                    || members.size() != pool.size()
                    || find(pg, i -> i.from() == from || i.to() == from) != null) {
                continue;
            }
            for (int to : underfull) {
                if (!helps(deviation(from), deviation(to))) {
                    break; // The following OSDs have smaller deficits.
                }
                if (find(pg, i -> i.from() == to || i.to() == to) == null && mayReplace(members, from, to)) {
                    List<UpmapItem> longer = new ArrayList<>(known);
                    longer.add(new UpmapItem(from, to));
                    change(pg, longer, from, to);
                    return true;
                }
            }
        }
        return false;
    }

    private @Nullable UpmapItem find(PgId pg, java.util.function.Predicate<UpmapItem> which) {
        for (UpmapItem item : items.getOrDefault(pg, List.of())) {
            if (which.test(item)) {
                return item;
            }
        }
        return null;
    }

    private List<UpmapItem> without(PgId pg, UpmapItem item) {
        return items.getOrDefault(pg, List.of()).stream()
                .filter(i -> !i.equals(item))
                .toList();
    }

    private void change(PgId pg, List<UpmapItem> newItems, int from, int to) {
        changes.put(pg, List.copyOf(newItems));
        if (newItems.isEmpty()) {
            items.remove(pg);
        } else {
            items.put(pg, List.copyOf(newItems));
        }
        List<Integer> members = new ArrayList<>(up.getOrDefault(pg, List.of()));
        Collections.replaceAll(members, from, to);
        up.put(pg, members);
        pgsByOsd.computeIfAbsent(from, o -> new TreeSet<>()).remove(pg);
        pgsByOsd.computeIfAbsent(to, o -> new TreeSet<>()).add(pg);
    }
}
