package io.spirula.osd.cls.cas;

import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.ObjectId;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A chunk's references in compact form: only their counts, by hash, by pool or in total. Ceph: chunk_refs_by_hash_t,
 * chunk_refs_by_pool_t, chunk_refs_count_t.
 */
final class ChunkRefCounts implements ChunkReferences {
    /** The key by which a chunk's references are counted. */
    enum Grouping {
        /** References are counted by pool and by the low bits of the referring object's hash. */
        HASH(2),
        POOL(4),
        /** All references share one counter. */
        ALL(5);

        private final int code;

        Grouping(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }
    }

    private record CounterKey(long pool, int hash) implements Comparable<CounterKey> {
        @Override
        public int compareTo(CounterKey other) {
            int byPool = Long.compare(pool, other.pool);
            return byPool != 0 ? byPool : Integer.compareUnsigned(hash, other.hash);
        }
    }

    private static final CounterKey EVERYTHING = new CounterKey(0, 0);

    private final Grouping grouping;
    private final int hashBits;
    private final SortedMap<CounterKey, Long> counts = new TreeMap<>();
    private long total;

    private ChunkRefCounts(Grouping grouping, int hashBits, long total) {
        this.grouping = grouping;
        this.hashBits = hashBits;
        this.total = total;
    }

    Grouping grouping() {
        return grouping;
    }

    void encode(Encoder out) {
        out.struct(1, 1, o -> {
            if (grouping == Grouping.ALL) {
                o.u64(total);
                return;
            }
            varint(total, o);
            if (grouping == Grouping.HASH) {
                varint(hashBits, o);
            }
            varint(counts.size(), o);
            counts.forEach((group, count) -> {
                varint(group.pool < 0 ? -group.pool << 1 | 1 : group.pool << 1, o);
                for (int bit = 0; grouping == Grouping.HASH && bit < hashBits; bit += Byte.SIZE) {
                    o.u8(group.hash >>> bit);
                }
                varint(count, o);
            });
        });
    }

    static ChunkRefCounts decode(Grouping grouping, Decoder in) {
        return in.struct(1, (body, version) -> {
            if (grouping == Grouping.ALL) {
                ChunkRefCounts all = new ChunkRefCounts(grouping, 0, body.u64());
                all.counts.put(EVERYTHING, all.total);
                return all;
            }
            long total = varint(body);
            long hashBits = grouping == Grouping.HASH ? varint(body) : 0;
            if (hashBits < 0 || hashBits > Integer.SIZE) {
                throw new MalformedInput("a hash of " + hashBits + " bits");
            }
            ChunkRefCounts references = new ChunkRefCounts(grouping, (int) hashBits, total);
            for (long left = varint(body); left != 0; left--) {
                long pool = varint(body);
                int hash = 0;
                for (int bit = 0; bit < hashBits; bit += Byte.SIZE) {
                    hash |= body.u8() << bit;
                }
                references.counts.put(new CounterKey((pool & 1) != 0 ? -(pool >>> 1) : pool >>> 1, hash), varint(body));
            }
            return references;
        });
    }

    /** Writes a number in groups of seven bits, the lowest first. Ceph: denc_varint. */
    private static void varint(long value, Encoder out) {
        long rest = value;
        while (rest >>> 7 != 0) {
            out.u8((int) rest & 0x7f | 0x80);
            rest >>>= 7;
        }
        out.u8((int) rest);
    }

    private static long varint(Decoder in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = in.u8();
            value |= (next & 0x7fL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new MalformedInput("a number of more than 64 bits");
    }

    private CounterKey group(ObjectId source) {
        return switch (grouping) {
            case HASH -> new CounterKey(source.pool(), (int) (source.hash() & (1L << hashBits) - 1));
            case POOL -> new CounterKey(source.pool(), 0);
            case ALL -> EVERYTHING;
        };
    }

    @Override
    public void add(ObjectId source) {
        counts.merge(group(source), 1L, Long::sum);
        total++;
    }

    @Override
    public boolean remove(ObjectId source) {
        CounterKey group = group(source);
        long count = counts.getOrDefault(group, 0L);
        if (count == 0) {
            return false;
        }
        counts.compute(group, (_, _) -> count == 1 ? null : count - 1);
        total--;
        return true;
    }

    @Override
    public boolean isEmpty() {
        return total == 0 || counts.isEmpty();
    }
}
