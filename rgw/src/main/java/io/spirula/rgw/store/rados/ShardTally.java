package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A part of a table's counters. Each gateway has a tally in each shard that it changes, and a counter is the sum of all
 * tallies. A change adds to the gateway's tally in the same operation as it changes the row. The operation compares the
 * old tally and sets the new one, so a change counts once or not at all, and gateways do not disturb each other.
 *
 * @param weight the estimated size of the shard's entries: see {@link #weight}
 */
record ShardTally(long weight, Map<String, Long> counters) {
    static final ShardTally ZERO = new ShardTally(0, Map.of());

    /** The weight of each entry beside its bytes, because an OSD is also slow with many small entries. */
    private static final int ENTRY_WEIGHT = 512;

    private static final int NAME_BYTES = 8;

    /** Returns the key of a new tally in a shard's omap. */
    static Bytes newKey(RandomGenerator random) {
        byte[] name = new byte[NAME_BYTES];
        random.nextBytes(name);
        return Bytes.concat(List.of(OmapKeys.TALLIES, Bytes.wrap(name)));
    }

    static long weight(Bytes key, Bytes value) {
        return (long) ENTRY_WEIGHT + key.size() + value.size();
    }

    ShardTally plus(ShardTally other) {
        return plus(other.weight, other.counters);
    }

    ShardTally plus(long moreWeight, Map<String, Long> more) {
        Map<String, Long> sums = counters;
        if (!more.isEmpty()) {
            sums = new TreeMap<>(counters);
            for (Map.Entry<String, Long> e : more.entrySet()) {
                sums.merge(e.getKey(), e.getValue(), Long::sum);
            }
        }
        return new ShardTally(weight + moreWeight, sums);
    }

    Bytes encode() {
        return new Encoder(64)
                .u64(weight)
                .map(counters, (name, out) -> out.string(name), (sum, out) -> out.u64(sum))
                .toBytes();
    }

    /** @param value the stored value; empty if there is none */
    static ShardTally decode(Bytes value) {
        if (value.isEmpty()) {
            return ZERO;
        }
        Decoder in = new Decoder(value);
        return new ShardTally(in.u64(), in.map(Decoder::string, Decoder::u64));
    }
}
