package io.spirula.common.encoding;

import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A scatter-gather list: bytes that consist of ranges of other bytes, such as an object's data in its shards. Slices,
 * checksums and writes to sockets and disks do not concatenate the ranges. Any other access concatenates them once.
 */
public final class ScatteredBytes extends OffHeapOrScatteredBytes {
    /**
     * Receives one range of a scatter-gather list as a part of a {@linkplain PooledBuffer#view view}. The visitor may
     * change the view's position and limit.
     */
    public interface BufferRangeVisitor {
        void visit(ByteBuffer view, int from, int length);
    }

    /** Receives the location of each range of a scatter-gather list. */
    public interface RangeConsumer {
        /**
         * Receives the offset and length of one range.
         *
         * @param source the index of the source bytes that contain the range
         */
        void at(int source, int from, int length);
    }

    /** Enumerates the ranges of a scatter-gather list in order. */
    public interface RangeEnumerator {
        void forEachRange(RangeConsumer consumer);
    }

    /** The ranges of a list in three arrays, so that a range needs no object and can be found by binary search. */
    private static final class Ranges implements RangeConsumer {
        private int count;
        private int[] sources = new int[4];
        private int[] offsets = new int[4];

        /** The position of each range in the list, followed by the size of the list. */
        private int[] starts = new int[5];

        @Override
        public void at(int source, int from, int length) {
            if (length == 0) {
                return;
            }
            if (count == sources.length) {
                sources = Arrays.copyOf(sources, 4 * count);
                offsets = Arrays.copyOf(offsets, 4 * count);
                starts = Arrays.copyOf(starts, 4 * count + 1);
            }
            sources[count] = source;
            offsets[count] = from;
            starts[count + 1] = Math.addExact(starts[count], length);
            count++;
        }

        int size() {
            return starts[count];
        }

        int indexOf(int position) {
            int found = Arrays.binarySearch(starts, 0, count, position);
            return found >= 0 ? found : -found - 2;
        }

        /** Enumerates the ranges of a slice of the list. */
        void forEach(int position, int length, RangeConsumer consumer) {
            int end = position + length;
            for (int i = indexOf(position), at = position; at < end; at = starts[++i]) {
                consumer.at(sources[i], offsets[i] + at - starts[i], Math.min(end, starts[i + 1]) - at);
            }
        }
    }

    private static final int BLOCK = Bytes.CRC_BLOCK_BYTES;

    private final List<Bytes> sources;
    private final Ranges ranges;

    /** Whether only this list refers to the sources, so that they are not needed once it has been concatenated. */
    private final boolean isLoan;

    private volatile byte @Nullable [] joined;

    private ScatteredBytes(List<Bytes> sources, Ranges ranges, boolean isLoan) {
        this.isLoan = isLoan;
        this.sources = sources;
        this.ranges = ranges;
    }

    /**
     * Returns a scatter-gather view of ranges of {@code sources}, which may be scattered themselves.
     *
     * @throws IllegalArgumentException if the lengths of the ranges do not add up to {@code size}
     */
    public static Bytes of(int size, List<Bytes> sources, RangeEnumerator pieces) {
        Ranges ranges = new Ranges();
        pieces.forEachRange(ranges);
        if (ranges.size() != size) {
            throw new IllegalArgumentException("the ranges have " + ranges.size() + " bytes instead of " + size);
        }
        return new ScatteredBytes(sources, ranges, false).toBytes();
    }

    private Bytes toBytes() {
        return ranges.size() == 0 ? Bytes.EMPTY : new Bytes(this, 0, ranges.size(), null);
    }

    /** Returns the concatenation of {@code parts} as a scatter-gather list, without a copy. */
    public static Bytes join(List<Bytes> parts) {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        Ranges ranges = new Ranges();
        for (int i = 0; i < parts.size(); i++) {
            ranges.at(i, 0, parts.get(i).size());
        }
        return new ScatteredBytes(List.copyOf(parts), ranges, false).toBytes();
    }

    /** Returns the list behind {@code bytes}, or null if they are not scattered or have been concatenated. */
    static @Nullable ScatteredBytes listOf(Bytes bytes) {
        return bytes.indirect() instanceof ScatteredBytes list && list.joined == null ? list : null;
    }

    boolean isPooled() {
        return sources.stream().allMatch(PooledBuffer::isPooled);
    }

    /** Returns the slice of a source that has all of {@code bytes}, or else {@code bytes}. */
    static Bytes inSource(Bytes bytes) {
        ScatteredBytes list = listOf(bytes);
        if (list == null) {
            return bytes;
        }
        Ranges ranges = list.ranges;
        int at = bytes.backingOffset();
        int i = ranges.indexOf(at);
        return at + bytes.size() > ranges.starts[i + 1]
                ? bytes
                : inSource(list.sources
                        .get(ranges.sources[i])
                        .slice(ranges.offsets[i] + at - ranges.starts[i], bytes.size()));
    }

    /** Passes {@code bytes} to a visitor: range by range if they are scattered, and otherwise as one range. */
    public static void visit(Bytes bytes, BufferRangeVisitor visitor) {
        ScatteredBytes list = listOf(bytes);
        try {
            if (list == null) {
                visitor.visit(PooledBuffer.view(bytes), 0, bytes.size());
            } else {
                list.visitRanges(bytes.backingOffset(), bytes.size(), visitor);
            }
        } finally {
            Reference.reachabilityFence(bytes);
        }
    }

    private void visitRanges(int position, int size, BufferRangeVisitor visitor) {
        ByteBuffer[] views = new ByteBuffer[sources.size()];
        ranges.forEach(position, size, (index, from, length) -> {
            if (views[index] == null) {
                Bytes source = inSource(sources.get(index));
                if (listOf(source) != null) {
                    visit(source.slice(from, length), visitor);
                    return;
                }
                views[index] = PooledBuffer.view(source);
            }
            Objects.checkFromIndexSize(from, length, views[index].capacity());
            visitor.visit(views[index].clear(), from, length);
        });
    }

    /**
     * Copies bytes of any kind to the position of {@code target}, and advances it. Unlike {@link Bytes#copyTo}, this
     * moves nothing to the heap, and returns no buffer to its pool.
     */
    public static void gather(Bytes bytes, ByteBuffer target) {
        visit(bytes, (view, from, length) -> {
            int at = target.position();
            target.put(at, view, from, length).position(at + length);
        });
    }

    @Override
    synchronized byte[] toArray() {
        byte[] all = joined;
        if (all == null) {
            all = new byte[ranges.size()];
            gather(toBytes(), ByteBuffer.wrap(all));
            joined = all;
            if (isLoan) {
                addUsers(0);
            }
        }
        return all;
    }

    @Override
    Bytes share(int from, int length, int @Nullable [] sums) {
        if (joined != null) {
            return new Bytes(this, from, length, sums).onHeap();
        }
        List<Bytes> loans = sources.stream().map(PooledBuffer::share).toList();
        return new Bytes(new ScatteredBytes(loans, ranges, true), from, length, sums);
    }

    @Override
    void addUsers(int count) {
        for (Bytes source : sources) {
            OffHeapOrScatteredBytes indirect = source.indirect();
            if (indirect != null) {
                indirect.addUsers(count);
            }
        }
    }

    /** Returns the CRC32C of a slice of this list. Reads only the bytes for which the sources have no checksums. */
    int crc32c(int seed, int position, int size) {
        int[] crc = {seed};
        ranges.forEach(
                position,
                size,
                (index, from, length) ->
                        crc[0] = Crc32c.zeros(crc[0] ^ -1, length) ^ crcOfRange(sources.get(index), from, length));
        return crc[0];
    }

    private static int crcOfRange(Bytes source, int from, int length) {
        return length == BLOCK && from % BLOCK == 0 && length <= source.size() - from
                ? source.sums()[from / BLOCK]
                : source.slice(from, length).crc32c(-1);
    }

    /** Computes the per-block CRC32Cs for {@link Bytes#sums}, without a copy to the heap. */
    static int[] sums(Bytes bytes) {
        ScatteredBytes list = listOf(bytes);
        if (list == null) {
            return PooledBuffer.sums(bytes);
        }
        int[] sums = new int[Math.ceilDiv(bytes.size(), BLOCK)];
        int[] at = {0};
        list.ranges.forEach(bytes.backingOffset(), bytes.size(), (source, from, length) -> {
            for (int done = 0; done < length; ) {
                int inSum = at[0] % BLOCK;
                int count = Math.min(length - done, BLOCK - inSum);
                int crc = crcOfRange(list.sources.get(source), from + done, count);
                int index = at[0] / BLOCK;
                sums[index] = inSum == 0 ? crc : Crc32c.zeros(sums[index] ^ -1, count) ^ crc;
                at[0] += count;
                done += count;
            }
        });
        return sums;
    }
}
