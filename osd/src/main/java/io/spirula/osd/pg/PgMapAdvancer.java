package io.spirula.osd.pg;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.PgSplitMerge;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Advances all PGs of an OSD by one OSD map, and splits or merges them where the map changes a pool's pg_num. Each
 * advance, split or merge is one transaction, so after a crash it is either complete or is repeated. Ceph:
 * OSD::advance_pg, split_pgs and the merge waiters.
 */
final class PgMapAdvancer {
    /** A pending merge of the PGs {@code sources} into {@code target}, in a pool whose pg_num was {@code before}. */
    private record Merge(ShardPgId target, int before, List<PlacementGroup> sources) {}

    private final PgFactory factory;
    private final OsdMap map;
    private final SortedMap<ShardPgId, PlacementGroup> pgs;
    private final TreeMap<ShardPgId, Merge> merges = new TreeMap<>();
    private final List<PlacementGroup> created = new ArrayList<>();

    PgMapAdvancer(OsdMap map, SortedMap<ShardPgId, PlacementGroup> pgs, PgFactory factory) {
        this.factory = factory;
        this.map = map;
        this.pgs = pgs;
    }

    /** Advances a PG whose pool exists. If the PG takes part in a merge, {@link #merge} advances it. */
    void advance(PlacementGroup pg) {
        ShardPgId id = pg.id();
        int seed = id.pg().seed();
        int before = pg.map().pgNum();
        int after = pool(id).pgNum();
        if (PgSplitMerge.splits(seed, before, after)) {
            List<ShardPgId> children = PgSplitMerge.children(seed, before, after).stream()
                    .map(child -> sibling(id, child))
                    .toList();
            created.addAll(pg.split(map, children));
        } else if (PgSplitMerge.isMergeSource(seed, before, after)) {
            into(sibling(id, PgSplitMerge.parent(seed, after)), before).sources.add(pg);
        } else if (PgSplitMerge.isMergeTarget(seed, before, after)) {
            into(id, before);
        } else {
            pg.advance(map);
        }
    }

    private PgPool pool(ShardPgId id) {
        return Objects.requireNonNull(map.pool(id.pg().pool()));
    }

    private static ShardPgId sibling(ShardPgId id, int seed) {
        return new ShardPgId(new PgId(id.pg().pool(), seed), id.shard());
    }

    private Merge into(ShardPgId target, int before) {
        return merges.computeIfAbsent(target, t -> new Merge(t, before, new ArrayList<>()));
    }

    /**
     * Carries out the collected PG merges, after all other PGs have advanced. Returns the ids of the source PGs, which
     * no longer exist.
     */
    List<ShardPgId> merge() {
        List<ShardPgId> ended = new ArrayList<>();
        for (Merge merge : merges.values()) {
            ShardPgId id = merge.target;
            PlacementGroup target = pgs.get(id);
            if (target == null) {
                target = factory.placeholder(id, merge.sources.getFirst());
                created.add(target);
            }
            PgPool pool = pool(id);
            int expected = PgSplitMerge.children(id.pg().seed(), pool.pgNum(), merge.before)
                    .size();
            target.merge(map, merge.sources, merge.sources.size() == expected, pool.lastPgMergeMeta());
            merge.sources.forEach(source -> ended.add(source.id()));
        }
        return ended;
    }

    /** Returns the PGs that this OSD map has created: children of splits, and placeholder merge targets. */
    List<PlacementGroup> created() {
        return created;
    }
}
