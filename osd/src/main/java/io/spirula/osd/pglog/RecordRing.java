package io.spirula.osd.pglog;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A queue of encoded records, which can be searched by key and by version. Each record has its key, a versioned
 * structure, at a fixed offset, and its version right behind the key. Ceph's log entries and dups have this shape.
 *
 * <p>An OSD has hundreds of thousands of such records, and each outlives several garbage collections. As objects, they
 * would cause the longest pauses of the OSD. So they stay encoded, in pages that are reused.
 *
 * @param <T> the type of a decoded record, which must not share the array that it was decoded from
 */
final class RecordRing<T> {
    private static final int PAGE_RECORDS = 64;
    private static final int MAX_SPARE_PAGES = 2;
    private static final int MAX_SPARE_PAGE_BYTES = 32 << 10;
    private static final long[] NO_BUCKETS = {};
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private static final class Page {
        byte[] bytes;
        /** The offset of each record, and of the end of the last one. */
        final int[] starts = new int[PAGE_RECORDS + 1];
        /** For each indexed record, the distance to the next older one in its bucket. */
        final int[] older = new int[PAGE_RECORDS];

        Page(int expectedBytes) {
            bytes = new byte[expectedBytes];
        }
    }

    private final Codec<T> codec;
    private final int keyOffset;
    private final List<Page> pages = new ArrayList<>(0);
    private final ArrayDeque<Page> spare = new ArrayDeque<>(MAX_SPARE_PAGES);

    // Records have consecutive numbers. An index counts from the oldest record.
    private long first;
    private long end;
    private long bytes;

    /** The hash table: for each bucket, the number that follows its newest record. Searches bring it up to date. */
    private long[] buckets = NO_BUCKETS;

    private long indexedEnd;

    /** The seed of the hash. It affects no result, so it need not be deterministic. */
    private final long seed = System.identityHashCode(this) * MULTIPLIER;

    RecordRing(Codec<T> codec, int keyOffset) {
        this.codec = codec;
        this.keyOffset = keyOffset;
    }

    int size() {
        return (int) (end - first);
    }

    /** Returns the total length of the records in bytes. */
    long bytes() {
        return bytes;
    }

    void add(Bytes record) {
        if (slot(end) == 0) {
            int expected = pages.isEmpty() ? record.size() : pages.getLast().starts[PAGE_RECORDS] + record.size();
            pages.add(spare.isEmpty() ? new Page(expected) : spare.pop());
        }
        Page page = pages.getLast();
        int start = page.starts[slot(end)];
        if (record.size() > page.bytes.length - start) {
            int full = (start + record.size()) / (slot(end) + 1) * PAGE_RECORDS;
            page.bytes =
                    Arrays.copyOf(page.bytes, Math.clamp(full, start + record.size(), 2 * (start + record.size())));
        }
        record.copyTo(page.bytes, start);
        page.starts[slot(end++) + 1] = start + record.size();
        bytes += record.size();
    }

    /** Removes the {@code count} oldest records. */
    void removeFirst(int count) {
        for (int i = 0; i < count; i++) {
            Page page = pages.getFirst();
            bytes -= page.starts[slot(first) + 1] - page.starts[slot(first)];
            if (slot(++first) == 0) {
                pages.removeFirst();
                if (spare.size() < MAX_SPARE_PAGES && page.bytes.length <= MAX_SPARE_PAGE_BYTES) {
                    spare.push(page);
                }
            }
        }
    }

    /** Replaces the key of a record by another one of the same length. Searches find it under neither key. */
    void hide(int index, Bytes key) {
        key.copyTo(page(first + index).bytes, record(first + index).backingOffset() + keyOffset);
    }

    T get(int index) {
        return codec.fromBytes(record(first + index));
    }

    /** Returns an encoded record, which is valid until the ring changes. */
    Bytes encoded(int index) {
        return record(first + index);
    }

    /** Decodes the records from the index {@code from} (inclusive) to {@code to} (exclusive), as they are needed. */
    Stream<T> stream(int from, int to) {
        return IntStream.range(from, to).mapToObj(this::get);
    }

    /** Returns the {@code count} oldest records as an encoded list. */
    Bytes encodeList(int count) {
        Encoder out = new Encoder(Integer.BYTES + (int) (bytes * count / Math.max(1, size()))).u32(count);
        for (int i = 0; i < count; i++) {
            out.raw(encoded(i));
        }
        return out.toBytes();
    }

    EVersion version(int index) {
        Decoder in = new Decoder(encoded(index)).skip(keyOffset);
        in.structBytes();
        return in.get(EVersion.CODEC);
    }

    /**
     * Returns the index of the first record from {@code from} on that is newer than {@code version}, or the size if
     * there is none. The versions of these records must be in ascending order.
     */
    int firstAfter(EVersion version, int from) {
        int low = from;
        for (int high = size(); low < high; ) {
            int middle = low + high >>> 1;
            if (version(middle).compareTo(version) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /**
     * Passes the indexes of the records with an encoded key to {@code accepts}, the newest first, until it returns
     * true. Returns that index, or -1 if there is none.
     */
    int find(Bytes key, IntPredicate accepts) {
        updateIndex();
        for (long at = buckets[bucket(key)] - 1; at >= first; at -= page(at).older[slot(at)]) {
            if (key(at).equals(key) && accepts.test((int) (at - first))) {
                return (int) (at - first);
            }
        }
        return -1;
    }

    /** Adds the new records to the hash table. So a replica, which does not search, spends nothing on it. */
    private void updateIndex() {
        if (size() >= buckets.length || buckets.length > 16 * (size() + PAGE_RECORDS)) {
            buckets = new long[Integer.highestOneBit(size() + 1) * 4];
            indexedEnd = first;
        }
        for (indexedEnd = Math.max(indexedEnd, first); indexedEnd < end; indexedEnd++) {
            int bucket = bucket(key(indexedEnd));
            page(indexedEnd).older[slot(indexedEnd)] = (int) Math.min(indexedEnd + 1 - buckets[bucket], 1 << 30);
            buckets[bucket] = indexedEnd + 1;
        }
    }

    /** Returns a key's bucket. Clients choose the keys, so the hash is seeded; CRCs collide under any seed. */
    private int bucket(Bytes key) {
        long hash = seed;
        for (Decoder in = new Decoder(key); in.hasRemaining(); ) {
            long word = hash ^ (in.remaining() >= Long.BYTES ? in.u64() : in.u8());
            hash = word * MULTIPLIER ^ Math.unsignedMultiplyHigh(word, MULTIPLIER);
        }
        return (int) hash & buckets.length - 1;
    }

    private Bytes key(long number) {
        return new Decoder(record(number)).skip(keyOffset).structBytes();
    }

    private Bytes record(long number) {
        Page page = page(number);
        int start = page.starts[slot(number)];
        return Bytes.wrap(page.bytes, start, page.starts[slot(number) + 1] - start);
    }

    private Page page(long number) {
        return pages.get((int) (number / PAGE_RECORDS - first / PAGE_RECORDS));
    }

    private static int slot(long number) {
        return (int) (number % PAGE_RECORDS);
    }
}
