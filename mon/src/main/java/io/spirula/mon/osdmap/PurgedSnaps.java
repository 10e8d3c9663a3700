package io.spirula.mon.osdmap;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.IntervalSet;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The record of all removed snapshots whose data the OSDs have deleted. It is stored as ranges by pool, and as a list
 * by epoch. Keys and values are Ceph's: OSDMonitor::make_purged_snap_key_value.
 */
record PurgedSnaps(KeyValueStore store) {
    private static final String PREFIX = "osd_snap";
    private static final String BY_EPOCH = "purged_epoch_";
    private static final int MAX_LISTED_SNAPS = 50_000;
    private static final Codec<Map<Long, IntervalSet>> POOLS = Codec.of(
            (pools, out) -> out.map(pools, (pool, o) -> o.u64(pool), (snaps, o) -> o.put(IntervalSet.CODEC, snaps)),
            in -> in.map(Decoder::u64, d -> d.get(IntervalSet.CODEC)));

    /**
     * A range of purged snapshot ids, from {@code begin} to {@code end} (exclusive). Its store key contains the range's
     * last id, so a forward scan from any id in the range finds it.
     */
    private record Range(long begin, long end) {
        static Range of(Bytes value) {
            Decoder in = new Decoder(value);
            return new Range(in.u64(), in.u64());
        }

        String key(long pool) {
            return PurgedSnaps.key(pool, end - 1);
        }
    }

    private static String key(long pool, long snap) {
        return "purged_snap_%d_%016x".formatted(pool, snap);
    }

    private @Nullable Range find(long pool, long snap) {
        Range[] found = new Range[1];
        String samePool = "purged_snap_" + pool + "_";
        store.scan(PREFIX, key(pool, snap), (key, value) -> {
            found[0] = key.startsWith(samePool) ? Range.of(value) : null;
            return false;
        });
        Range range = found[0];
        return range != null && Long.compareUnsigned(range.begin, snap) <= 0 ? range : null;
    }

    boolean contains(long pool, long snap) {
        return find(pool, snap) != null;
    }

    /** Adds snapshots, and joins their ranges with adjacent ones. */
    void add(StoreTransaction transaction, long pool, IntervalSet snaps, int epoch) {
        IntervalSet joined = snaps;
        for (Map.Entry<Long, Long> e : snaps.ranges().entrySet()) {
            for (long neighbour : new long[] {e.getKey() - 1, e.getKey() + e.getValue()}) {
                Range range = find(pool, neighbour);
                if (range != null) {
                    transaction.erase(PREFIX, range.key(pool));
                    joined = joined.plus(range.begin, range.end - range.begin);
                }
            }
        }
        joined.ranges().forEach((begin, length) -> {
            Range range = new Range(begin, begin + length);
            Encoder value = new Encoder(20).u64(range.begin).u64(range.end).u32(epoch);
            transaction.put(PREFIX, range.key(pool), value.toBytes());
        });
    }

    /** Records the snapshots of an epoch's {@code new_purged_snaps} for {@link #list}. */
    void addEpoch(StoreTransaction transaction, int epoch, NavigableMap<Long, IntervalSet> snaps) {
        if (!snaps.isEmpty()) {
            transaction.put(PREFIX, BY_EPOCH + "%08x".formatted(epoch), POOLS.toBytes(snaps));
        }
    }

    /** A page of purged snapshots by epoch and pool, with the last epoch that it covers. */
    record PurgedSnapsPage(int last, Map<Integer, Map<Long, IntervalSet>> snaps) {}

    /**
     * Lists the snapshots purged in the epochs after {@code start} up to {@code last}. Stops early if there are too
     * many.
     */
    PurgedSnapsPage list(int start, int last) {
        Map<Integer, Map<Long, IntervalSet>> byEpoch = new TreeMap<>();
        int[] reached = {last};
        int[] count = {0};
        store.scan(PREFIX, BY_EPOCH + "%08x".formatted(start + 1), (key, value) -> {
            int epoch = key.startsWith(BY_EPOCH) ? Integer.parseUnsignedInt(key.substring(BY_EPOCH.length()), 16) : -1;
            if (Integer.compareUnsigned(epoch, last) > 0) {
                return false;
            }
            Map<Long, IntervalSet> pools = POOLS.fromBytes(value);
            byEpoch.put(epoch, pools);
            count[0] += pools.values().stream().mapToInt(s -> s.ranges().size()).sum();
            if (count[0] > MAX_LISTED_SNAPS) {
                reached[0] = epoch;
                return false;
            }
            return true;
        });
        return new PurgedSnapsPage(reached[0], byEpoch);
    }
}
