package io.spirula.rgw.store.rados.omap;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * One gateway's contribution to a table's counters, such as a bucket's object count, stored in an index shard's omap.
 * Such a record is called a tally. Each gateway has its own tally in each shard that it writes, so gateways do not
 * contend. A counter is the sum of all tallies.
 *
 * <p>A tally is compared and set in the same RADOS operation as the changed entries, so each change counts exactly
 * once.
 *
 * @param weight the estimated size of the shard's entries: see {@link #weight}
 */
public record ShardCounters(long weight, Map<String, Long> counters) {
    public static final ShardCounters ZERO = new ShardCounters(0, Map.of());

    /** The read of the first page of a shard's tallies. */
    public static final ShardOmapStore.PageRequest REQUEST =
            new ShardOmapStore.PageRequest(OmapKeys.TALLIES, OmapKeys.TALLIES, ShardOmapStore.MAX_ENTRIES);

    /**
     * The overhead in bytes that each entry adds to a shard's estimated size, because many small omap entries also slow
     * an OSD down.
     */
    private static final int ENTRY_WEIGHT = 512;

    private static final int NAME_BYTES = 8;

    /** Returns a random omap key for a new set of per-gateway counters in a shard. */
    public static Bytes newKey(RandomGenerator random) {
        byte[] name = new byte[NAME_BYTES];
        random.nextBytes(name);
        return Bytes.concat(List.of(OmapKeys.TALLIES, Bytes.wrap(name)));
    }

    public static long weight(Bytes key, Bytes value) {
        return (long) ENTRY_WEIGHT + key.size() + value.size();
    }

    public ShardCounters plus(ShardCounters other) {
        return plus(other.weight, other.counters);
    }

    public ShardCounters plus(long moreWeight, Map<String, Long> more) {
        Map<String, Long> sums = counters;
        if (!more.isEmpty()) {
            sums = new TreeMap<>(counters);
            for (Map.Entry<String, Long> e : more.entrySet()) {
                sums.merge(e.getKey(), e.getValue(), Long::sum);
            }
        }
        return new ShardCounters(weight + moreWeight, sums);
    }

    public Bytes encode() {
        return new Encoder(64)
                .u64(weight)
                .map(counters, (name, out) -> out.string(name), (sum, out) -> out.u64(sum))
                .toBytes();
    }

    /**
     * Decodes one gateway's counters from a shard's omap value. Returns {@link #ZERO} for an empty value.
     *
     * @param value the stored value; empty if the key is missing
     */
    public static ShardCounters decode(Bytes value) {
        if (value.isEmpty()) {
            return ZERO;
        }
        Decoder in = new Decoder(value);
        return new ShardCounters(in.u64(), in.map(Decoder::string, Decoder::u64));
    }

    /** Returns the sum of a page of tallies. */
    public static ShardCounters sum(ShardOmapStore.Page tallies) {
        return tallies.pairs().stream().map(pair -> decode(pair.getValue())).reduce(ZERO, ShardCounters::plus);
    }
}
