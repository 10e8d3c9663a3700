package io.spirula.simulator.check;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.peering.PgOsdMapView;
import io.spirula.osd.pglog.PgMetaObject;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimulationFailure;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks that all members of every placement group have the same objects, byte for byte, or shards from which any
 * sufficient number of members restores the same bytes.
 */
public final class ReplicaComparison {
    private ReplicaComparison() {}

    /**
     * Compares the replicas or shards of all PGs.
     *
     * @throws SimulationFailure with the first difference
     */
    public static void compare(SimCluster cluster) {
        for (Map.Entry<PgId, PgStats> pg : cluster.pgMap().pgStats().entrySet()) {
            PgOsdMapView members = PgOsdMapView.of(cluster.osdMap(), pg.getKey());
            if (members.redundancy() instanceof StripeLayout layout) {
                new ShardComparison(cluster, pg.getKey(), layout, members.acting()).compare();
                continue;
            }
            ShardPgId id = ShardPgId.replica(pg.getKey());
            List<Integer> acting = pg.getValue().mapping().acting();
            int first = acting.getFirst();
            var expected = contents(cluster.osds().get(first).store(), id);
            for (int osd : acting.subList(1, acting.size())) {
                SortedMap<ObjectId, String> contents =
                        contents(cluster.osds().get(osd).store(), id);
                if (!contents.equals(expected)) {
                    throw new SimulationFailure("pg " + id + " differs. osd." + first + " has "
                            + without(expected, contents) + "\nosd." + osd + " has " + without(contents, expected));
                }
            }
        }
    }

    private static SortedMap<ObjectId, String> without(
            SortedMap<ObjectId, String> all, SortedMap<ObjectId, String> others) {
        SortedMap<ObjectId, String> left = new TreeMap<>(all);
        left.entrySet().removeAll(others.entrySet());
        return left;
    }

    private static SortedMap<ObjectId, String> contents(MemoryStore store, ShardPgId id) {
        CollectionId collection = CollectionId.of(id);
        SortedMap<ObjectId, String> contents = new TreeMap<>();
        for (ObjectId object : store.list(collection, ObjectId.MIN, ObjectId.MAX, Integer.MAX_VALUE)) {
            if (!object.equals(PgMetaObject.objectOf(id))) {
                contents.put(object, describe(store, collection, object));
            }
        }
        return contents;
    }

    private static String describe(MemoryStore store, CollectionId collection, ObjectId object) {
        StringBuilder out = new StringBuilder();
        Bytes data = store.data(collection, object);
        out.append(data == null ? "not there" : data.hex());
        store.attributes(collection, object)
                .forEach((name, value) ->
                        out.append(' ').append(name.utf8()).append('=').append(value.hex()));
        store.omap(collection, object, null, Integer.MAX_VALUE)
                .forEach((key, value) ->
                        out.append(' ').append(key.hex()).append(':').append(value.hex()));
        return out.toString();
    }
}
