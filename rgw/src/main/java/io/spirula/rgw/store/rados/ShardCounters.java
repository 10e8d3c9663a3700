package io.spirula.rgw.store.rados;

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
     * Decodes one gateway's counters from a shard's omap value. Returns {@link #ZERO} for an empty value.
     *
     * @param value the stored value; empty if the key is missing
     */
    static ShardCounters decode(Bytes value) {
        if (value.isEmpty()) {
            return ZERO;
        }
        Decoder in = new Decoder(value);
        return new ShardCounters(in.u64(), in.map(Decoder::string, Decoder::u64));
    }
}
