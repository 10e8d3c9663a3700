package io.spirula.simulator.check;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.peering.PgOsdMapView;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectStore;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.SimulationFailure;
import java.util.List;
import java.util.Map;

/** Checks the stores and the manager's statistics after all faults are over. */
public final class FinalStateChecker {
    private FinalStateChecker() {}

    /**
     * Checks that no OSD still stores a stray PG.
     *
     * @throws SimulationFailure if an OSD has a PG but is not in its acting set
     */
    public static void hasNoLeftovers(SimCluster cluster) {
        OsdMap map = cluster.osdMap();
        for (SimOsd osd : cluster.osds()) {
            for (CollectionId collection : osd.contents().collections()) {
                ShardPgId id = collection.pg();
                if (id != null && !belongs(map, id, osd.id())) {
                    throw new SimulationFailure("osd." + osd.id() + " still has the stray " + collection);
                }
            }
        }
    }

    private static boolean belongs(OsdMap map, ShardPgId id, int osd) {
        PgPool pool = map.pool(id.pg().pool());
        PgOsdMapView members = PgOsdMapView.of(map, id.pg());
        return pool != null
                && Integer.compareUnsigned(id.pg().seed(), pool.pgNum()) < 0
                && members.shards(members.acting()).contains(new PgShard(osd, id.shard()));
    }

    /**
     * Returns whether no OSD has a clone of an object, or a whiteout, and the OSD map's queue of removed snapshots is
     * empty.
     */
    public static boolean hasNoClones(SimCluster cluster) {
        return cluster.osdMap().removedSnapsQueue().isEmpty()
                && cluster.osds().stream().allMatch(FinalStateChecker::hasNoClones);
    }

    private static boolean hasNoClones(SimOsd osd) {
        ObjectStore store = osd.store();
        return store.collections().stream()
                .filter(collection -> collection.pg() != null)
                .allMatch(collection -> osd.objects(collection).stream()
                        .allMatch(object -> object.snap() == ObjectId.HEAD && !isWhiteout(store, collection, object)));
    }

    private static boolean isWhiteout(ObjectStore store, CollectionId collection, ObjectId object) {
        ObjectInfo info = ObjectInfo.read(store.attribute(collection, object, ObjectInfo.ATTRIBUTE));
        return info != null && info.hasFlag(ObjectInfo.FLAG_WHITEOUT);
    }

    /**
     * Returns the logical size of an object. In an erasure-coded pool, that differs from the size of the shard in this
     * store.
     */
    private static long size(ObjectStore store, CollectionId collection, ObjectId object) {
        ObjectInfo info = ObjectInfo.read(store.attribute(collection, object, ObjectInfo.ATTRIBUTE));
        return info == null ? 0 : info.size();
    }

    /**
     * Checks the object and byte counts in the manager's PG stats against the primaries' stores.
     *
     * @throws SimulationFailure if they differ
     */
    public static void isCountedRight(SimCluster cluster) {
        for (Map.Entry<PgId, PgStats> pg : cluster.pgMap().pgStats().entrySet()) {
            ShardPgId id = cluster.osdMap().primaryShard(pg.getKey());
            int primary = pg.getValue().mapping().actingPrimary();
            ObjectStore store = cluster.osds().get(primary).store();
            CollectionId collection = CollectionId.of(id);
            List<ObjectId> objects = cluster.osds().get(primary).objects(collection);
            long bytes = objects.stream()
                    .mapToLong(object -> size(store, collection, object))
                    .sum();
            ObjectStats counted = pg.getValue().stats();
            boolean right = counted.get(ObjectStats.Counter.OBJECTS) == objects.size()
                    && counted.get(ObjectStats.Counter.BYTES) == bytes;
            // As in Ceph, a PG that was split or merged reports that its numbers are estimates until it is scrubbed.
            if (!right
                    && !pg.getValue().invalid().stats()
                    && !cluster.excused().pgs(cluster.osdMap()).contains(pg.getKey())) {
                throw new SimulationFailure("pg " + id + " has " + objects.size() + " objects of " + bytes
                        + " bytes and the manager counts " + counted.get(ObjectStats.Counter.OBJECTS) + " of "
                        + counted.get(ObjectStats.Counter.BYTES));
            }
        }
    }
}
