package io.spirula.simulator.check;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.backend.ShardPositionAttribute;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimulationFailure;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Checks the shards of one erasure-coded placement group: all members have the same objects with the same attributes,
 * each shard has the size that follows from the object's, and every sufficient set of shards decodes to the same bytes.
 */
record ShardComparison(SimCluster cluster, PgId pg, StripeLayout layout, List<Integer> acting) {
    private MemoryStore store(int shard) {
        return cluster.osds().get(acting.get(shard)).store();
    }

    private CollectionId collection(int shard) {
        return CollectionId.of(new ShardPgId(pg, shard));
    }

    private List<ObjectId> objects(int shard) {
        return cluster.osds().get(acting.get(shard)).objects(collection(shard));
    }

    /**
     * Compares the shards of all objects of the PG.
     *
     * @throws SimulationFailure with the first difference
     */
    void compare() {
        List<ObjectId> objects = objects(0);
        for (int shard = 1; shard < acting.size(); shard++) {
            if (!objects(shard).equals(objects)) {
                throw new SimulationFailure("pg " + pg + " differs. osd." + acting.get(0) + " has " + objects + "\nosd."
                        + acting.get(shard) + " has " + objects(shard));
            }
        }
        objects.forEach(this::compare);
    }

    private void compare(ObjectId object) {
        SortedMap<Bytes, Bytes> attributes = ShardPositionAttribute.without(store(0).attributes(collection(0), object));
        long size = ObjectInfo.CODEC
                .fromBytes(Objects.requireNonNull(attributes.get(ObjectInfo.ATTRIBUTE)))
                .size();
        byte[][] chunks = new byte[acting.size()][];
        int length = 0;
        for (int shard = 0; shard < chunks.length; shard++) {
            SortedMap<Bytes, Bytes> theirs = store(shard).attributes(collection(shard), object);
            if (!ShardPositionAttribute.without(theirs).equals(attributes)
                    || !ShardPositionAttribute.isRight(theirs, shard)) {
                throw new SimulationFailure("pg " + pg + " differs in the attributes of " + object + " on osd."
                        + acting.get(0) + " and osd." + acting.get(shard));
            }
            chunks[shard] = Objects.requireNonNull(store(shard).data(collection(shard), object))
                    .toArray();
            long expected = layout.storedBytes(new PgShard(0, shard), size);
            if (chunks[shard].length != expected) {
                throw new SimulationFailure("pg " + pg + ": shard " + shard + " of " + object + " has "
                        + chunks[shard].length + " bytes and not " + expected);
            }
            length = Math.max(length, chunks[shard].length);
        }
        for (int shard = 0; shard < chunks.length; shard++) {
            chunks[shard] = Arrays.copyOf(chunks[shard], length);
        }
        if (length > 0) {
            everySetDecodes(object, chunks, length);
        }
    }

    private void everySetDecodes(ObjectId object, byte[][] chunks, int length) {
        List<Integer> all = IntStream.range(0, chunks.length).boxed().toList();
        Set<Integer> wanted = new TreeSet<>(all);
        for (int set = 1; set < 1 << chunks.length; set++) {
            int members = set;
            Set<Integer> available = new TreeSet<>(all);
            available.removeIf(shard -> (members >> shard & 1) == 0);
            List<PgShard> having =
                    available.stream().map(shard -> new PgShard(0, shard)).toList();
            if (!layout.isRecoverable(having)) {
                continue;
            }
            byte[][] restored = new byte[chunks.length][];
            for (int shard : all) {
                restored[shard] = available.contains(shard) ? chunks[shard] : new byte[length];
            }
            layout.decode(restored, wanted, available, length);
            for (int shard : all) {
                if (!Arrays.equals(restored[shard], chunks[shard])) {
                    throw new SimulationFailure("pg " + pg + ": shard " + shard + " of " + object
                            + " is not what the shards " + available + " restore");
                }
            }
        }
    }
}
