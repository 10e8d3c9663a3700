package io.spirula.osd.peering;

import io.spirula.common.maps.PgSplitMerge;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgHistory;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import java.util.function.Predicate;

/**
 * Splits a placement group into several PGs on one OSD. Each child gets the objects with its hashes, their entries in
 * the log and in the missing set, and the parent's history. The numbers of objects in parent and children are estimates
 * until the PGs count them. Ceph: PG::split_into, PeeringState::split_into, start_split_stats.
 */
final class PgSplit {
    private final PgPeeringData parent;
    private final PgOsdMapView before;
    private final ObjectStats share;
    private final Transaction transaction;

    /**
     * Prepares the split of a PG.
     *
     * @param parent the PG to split, which has advanced to the OSD map with the larger pg_num
     * @param before the previous OSD map
     * @param children the number of child PGs
     */
    PgSplit(PgPeeringData parent, PgOsdMapView before, int children, Transaction transaction) {
        this.parent = parent;
        this.before = before;
        this.share = parent.info.stats().stats().share(children + 1);
        this.transaction = transaction;
    }

    private ShardPgId id(int seed) {
        return new ShardPgId(new PgId(parent.pg.pg().pool(), seed), parent.pg.shard());
    }

    /**
     * Moves the child with this seed out of the parent and returns it. Must be called in the order of the seeds,
     * because some children are split from other children.
     */
    PgPeeringData child(int seed, PgOsdMapView map) {
        PgStats stats = parent.info.stats();
        parent.info(PgInfoUpdates.withStats(
                parent.info, estimate(stats, stats.stats().minus(share))));
        if (parent.info.isIncomplete()) {
            // Backfill copies an incomplete PG from the first object on, whatever is stored here.
            parent.info(PgInfoUpdates.withBackfill(parent.info, ObjectId.MIN));
        }
        PgPeeringData child = new PgPeeringData(parent.self, info(id(seed), map), parent.past, map, parent.env);
        CollectionId collection = child.meta.collection();
        transaction.add(new Transaction.SplitCollection(CollectionId.of(id(PgSplitMerge.origin(seed))), collection));
        transaction.add(collection, new ObjectChange.Touch(child.meta.object()));

        int mask = (int) ((1L << PgSplitMerge.bits(seed, map.pgNum())) - 1);
        Predicate<ObjectId> moves = object -> (object.hash() & mask) == seed;
        parent.log.splitInto(child.log, moves);
        child.log.storeAsLists();
        parent.missing.splitInto(child.missing, moves);
        if (parent.info.isIncomplete()) {
            parent.missing.clear();
            child.missing.clear();
        }
        child.lease.inherit(parent.lease);
        child.updateInfoFromLog(parent.info.lastUserVersion());
        child.persist(transaction);
        return child;
    }

    /** Adds the parent PG's remaining log and info to the transaction, after its last child was split off. */
    void end() {
        parent.log.storeAsLists();
        parent.updateInfoFromLog();
        parent.persist(transaction);
    }

    private PgInfo info(ShardPgId id, PgOsdMapView map) {
        PgHistory h = parent.info.history();
        int epoch = map.epoch();
        boolean sameUp = before.up().equals(map.up());
        boolean samePrimary = before.primary().equals(map.primary());
        PgHistory history = h.with(b -> {
            b.epochCreated = epoch;
            b.lastEpochSplit = epoch;
            b.sameUpSince = sameUp ? h.sameUpSince() : epoch;
            b.samePrimarySince = samePrimary ? h.samePrimarySince() : epoch;
        });
        return parent.info.toBuilder()
                .pg(id)
                .stats(estimate(parent.info.stats(), share))
                .history(history)
                .build();
    }

    private static PgStats estimate(PgStats stats, ObjectStats sums) {
        return stats.withStats(sums, true);
    }
}
