package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * One gateway's share of a table's counters, stored in a shard's omap. Each gateway has a tally in each shard that it
 * writes, and a counter is the sum of all tallies. The tally is compared and set in the same RADOS operation as the
 * row, so a change counts exactly once, and gateways do not contend.
 *
 * @param weight the estimated size of the shard's entries: see {@link #weight}
 */
record ShardCounters(long weight, Map<String, Long> counters) {
    static final ShardCounters ZERO = new ShardCounters(0, Map.of());

    /**
     * The overhead in bytes that each entry adds to a shard's estimated size, because many small omap entries also slow
     * an OSD down.
     */
    private static final int ENTRY_WEIGHT = 512;

    private static final int NAME_BYTES = 8;

    /** Returns a random omap key for a new set of per-gateway counters in a shard. */
    static Bytes newKey(RandomGenerator random) {
        byte[] name = new byte[NAME_BYTES];
        random.nextBytes(name);
        return Bytes.concat(List.of(OmapKeys.TALLIES, Bytes.wrap(name)));
    }

    static long weight(Bytes key, Bytes value) {
        return (long) ENTRY_WEIGHT + key.size() + value.size();
    }

    ShardCounters plus(ShardCounters other) {
        return plus(other.weight, other.counters);
    }

    ShardCounters plus(long moreWeight, Map<String, Long> more) {
        Map<String, Long> sums = counters;
        if (!more.isEmpty()) {
            sums = new TreeMap<>(counters);
            for (Map.Entry<String, Long> e : more.entrySet()) {
                sums.merge(e.getKey(), e.getValue(), Long::sum);
            }
        }
        return new ShardCounters(weight + moreWeight, sums);
    }

    Bytes encode() {
        return new Encoder(64)
                .u64(weight)
                .map(counters, (name, out) -> out.string(name), (sum, out) -> out.u64(sum))
                .toBytes();
    }

    /**
     * Decodes a stored tally. An empty value stands for a missing key and yields {@link #ZERO}.
     *
     * @param value the stored value; empty if there is none
     */
    static ShardCounters decode(Bytes value) {
        if (value.isEmpty()) {
            return ZERO;
        }
        Decoder in = new Decoder(value);
        return new ShardCounters(in.u64(), in.map(Decoder::string, Decoder::u64));
    }
}
