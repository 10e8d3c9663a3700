package io.spirula.osd.client;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.pgcore.PgMembership;
import io.spirula.osd.pgcore.PgStorage;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.StoreException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Measures the stored bytes that a write removes or replaces, in the units of {@link OpExecution#storedBytes}. The
 * result errs on the low side, and is negative if partly overwriting compressed data may take space.
 */
final class FreedSpaceEstimator {
    private static final int BLOCK_BYTES = 4096;
    private static final int PAIR_BYTES = 2 * Integer.BYTES;

    /** The maximum bytes of old omap values that are read to measure the space that a write frees. */
    private static final long VALUES_BYTES_MAX = 8 << 20;

    private static final int RANGE_PAIRS_MAX = 1024;

    /**
     * The maximum number of an object's extents that are examined. Building their interval set takes quadratic time.
     */
    private static final int EXTENTS_MAX = 1024;

    private final PgMembership pg;
    private final PgStorage storage;
    private final OpExecution write;
    private final ObjectId object;
    private final boolean mayBeCompressed;
    private final Set<Bytes> keys = new TreeSet<>();
    private final Set<Bytes> attributes = new HashSet<>();
    private final Map<Bytes, Integer> pairs = new TreeMap<>();
    private int rangePairs;
    private boolean replacesHeader;

    private FreedSpaceEstimator(PgMembership pg, PgStorage storage, OpExecution write) {
        this.pg = pg;
        this.storage = storage;
        this.write = write;
        object = write.context().id();
        mayBeCompressed = storage.store()
                        .poolUsage()
                        .getOrDefault(object.pool(), PoolUsage.NONE)
                        .compressed()
                > 0;
    }

    /**
     * Returns the bytes that a write frees, or 0 if the store cannot read the object. Must be called within
     * {@link ObjectStore#lookUp}, because it may need disk reads.
     */
    static long of(PgMembership pg, PgStorage storage, OpExecution write) {
        return write.context().exists()
                ? StoreException.unlessFailed(new FreedSpaceEstimator(pg, storage, write)::measure)
                        .orElse(0L)
                : 0;
    }

    private long measure() {
        IntervalSet own = ownData();
        if (write.stats().objects < 0) {
            return own.size();
        }
        long bytes = mayBeCompressed ? -WriteSpaceEstimator.of(pg.pool(), write).cutBytes() : 0;
        for (ObjectChange change : write.changes()) {
            switch (change) {
                case ObjectChange.Write o -> bytes += replaced(o, own);
                case ObjectChange.OmapSet o -> {
                    keys.addAll(o.pairs().keys());
                    bytes += Integer.BYTES; // the count of the pairs, which is not stored
                }
                case ObjectChange.OmapRemove o -> keys.addAll(o.keys());
                case ObjectChange.OmapRemoveRange o -> visit(o.first(), o.last());
                case ObjectChange.OmapSetHeader _ -> replacesHeader = true;
                case ObjectChange.SetAttributes o ->
                    attributes.addAll(o.attributes().keySet());
                case ObjectChange.RemoveAttribute o -> attributes.add(o.name());
                default -> {}
            }
        }
        return bytes + oldPairs() + oldRecord();
    }

    /**
     * Returns the object's extents whose space an overwrite frees. Returns none if they may be compressed or shared
     * with clones.
     */
    private IntervalSet ownData() {
        IntervalSet own = IntervalSet.EMPTY;
        if (!write.context().snapSet().hasClones() && !write.clones() && !mayBeCompressed) {
            List<ObjectStore.Extent> extents = storage.store().extents(storage.collection(), object);
            for (ObjectStore.Extent extent : extents.subList(0, Math.min(extents.size(), EXTENTS_MAX))) {
                own = own.plus(extent.offset(), extent.length());
            }
        }
        return own;
    }

    private long replaced(ObjectChange.Write change, IntervalSet own) {
        long length = change.data().size();
        if (own.contains(change.offset(), length)) {
            return Math.max(BLOCK_BYTES, length);
        }
        if (pg.dataShards() > 1
                && change.offset() == 0
                && length == write.context().size() + write.stats().bytes) {
            // The write replaces the whole object, of which this OSD stores only one shard.
            return Math.min(length, own.size() * pg.dataShards());
        }
        // Appends share their blocks.
        boolean appends = change.offset() > 0 && own.contains(change.offset() - 1, 1);
        return appends ? Math.max(0, BLOCK_BYTES - length) : 0;
    }

    private void visit(Bytes first, Bytes end) {
        storage.store().visitOmap(storage.collection(), object, first, (key, value) -> {
            boolean counts = key.compareTo(end) < 0 && rangePairs++ < RANGE_PAIRS_MAX;
            if (counts) {
                pairs.put(key.compact(), value.size());
            }
            return counts;
        });
    }

    private long oldPairs() {
        if (!keys.isEmpty()) {
            storage.store()
                    .omapValues(storage.collection(), object, keys, VALUES_BYTES_MAX)
                    .forEach((key, value) -> pairs.put(key, value.size()));
        }
        return pairs.entrySet().stream()
                .mapToLong(pair -> (long) PAIR_BYTES + pair.getKey().size() + pair.getValue())
                .sum();
    }

    private long oldRecord() {
        SortedMap<Bytes, Bytes> old = new TreeMap<>();
        if (!attributes.isEmpty()) {
            old.putAll(storage.store().attributes(storage.collection(), object));
            old.keySet().retainAll(attributes);
        }
        return ObjectStore.weight(old)
                + (replacesHeader
                        ? storage.store()
                                .omapHeader(storage.collection(), object)
                                .size()
                        : 0);
    }
}
