package io.spirula.common.encoding;

import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A scatter-gather list: bytes that consist of ranges of other bytes, such as an object's data in its shards. Checksums
 * and socket writes do not concatenate the ranges. Any other access concatenates them once.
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

    /**
     * Enumerates the ranges of a scatter-gather list in order. Every call must yield the same ranges, on any thread.
     */
    public interface RangeEnumerator {
        void forEachRange(RangeConsumer consumer);
    }

    private final int size;
    private final List<Bytes> sources;
    private final RangeEnumerator pieces;

    /** The parts that {@link #join} concatenated; empty if this list was not created by a join. */
    final List<Bytes> parts;

    private volatile byte @Nullable [] joined;

    private ScatteredBytes(int size, List<Bytes> sources, RangeEnumerator pieces, List<Bytes> parts) {
        this.parts = parts;
        this.size = size;
        this.sources = sources;
        this.pieces = pieces;
    }

    /**
     * Returns a scatter-gather view of ranges of {@code sources}. The lengths of the ranges must add up to
     * {@code size}.
     */
    public static Bytes of(int size, List<Bytes> sources, RangeEnumerator pieces) {
        return new ScatteredBytes(size, sources, pieces, List.of()).toBytes();
    }

    private Bytes toBytes() {
        return size == 0 ? Bytes.EMPTY : new Bytes(this, 0, size, null);
    }

    /** Returns the concatenation of {@code parts} as a scatter-gather list, without a copy. */
    public static Bytes join(List<Bytes> parts) {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        List<Bytes> sources = new ArrayList<>();
        List<RangeEnumerator> all = new ArrayList<>();
        int size = 0;
        for (Bytes part : parts) {
            int first = sources.size();
            if (part.indirect() instanceof ScatteredBytes scattered) {
                sources.addAll(scattered.sources);
                all.add(consumer -> scattered.pieces.forEachRange(
                        (source, from, length) -> consumer.at(first + source, from, length)));
            } else {
                sources.add(part);
                all.add(consumer -> consumer.at(first, 0, part.size()));
            }
            size = Math.addExact(size, part.size());
        }
        return new ScatteredBytes(
                        size,
                        sources,
                        consumer -> all.forEach(pieces -> pieces.forEachRange(consumer)),
                        List.copyOf(parts))
                .toBytes();
    }

    /** Passes {@code bytes} to a visitor: range by range if they are scattered, and otherwise as one range. */
    public static void visit(Bytes bytes, BufferRangeVisitor visitor) {
        if (bytes.indirect() instanceof ScatteredBytes scattered && scattered.joined == null) {
            scattered.visitPieces(visitor);
        } else {
            try {
                visitor.visit(PooledBuffer.view(bytes), 0, bytes.size());
            } finally {
                Reference.reachabilityFence(bytes);
            }
        }
    }

    /**
     * Copies scattered bytes into one buffer from {@code pool}. Returns {@code bytes} unchanged if they are not
     * scattered or the pool has no buffer.
     */
    public static Bytes gather(Bytes bytes, DataBufferPool pool) {
        Bytes gathered = bytes.indirect() instanceof ScatteredBytes ? pool.acquire(bytes.size()) : null;
        if (gathered == null) {
            return bytes;
        }
        ByteBuffer target = PooledBuffer.view(gathered);
        visit(
                bytes,
                (view, from, length) -> target.put(view.limit(from + length).position(from)));
        return new Bytes(Objects.requireNonNull(gathered.indirect()), 0, bytes.size(), bytes.sums());
    }

    private void visitPieces(BufferRangeVisitor visitor) {
        visitSources((source, view, from, length) -> visitor.visit(view, from, length));
    }

    private interface SourceRangeVisitor {
        void visit(Bytes source, ByteBuffer view, int from, int length);
    }

    private void visitSources(SourceRangeVisitor visitor) {
        ByteBuffer[] views = new ByteBuffer[sources.size()];
        Arrays.setAll(views, i -> PooledBuffer.view(sources.get(i)));
        try {
            pieces.forEachRange((source, from, length) -> {
                Objects.checkFromIndexSize(from, length, views[source].capacity());
                visitor.visit(sources.get(source), views[source].clear(), from, length);
            });
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    byte[] toArray() {
        byte[] known = joined;
        if (known != null) {
            return known;
        }
        byte[] all = new byte[size];
        int[] at = {0};
        visitPieces((view, from, length) -> {
            view.get(from, all, at[0], length);
            at[0] += length;
        });
        joined = all;
        return all;
    }

    /** Returns whether the CRC32C can be combined from the CRCs of the {@link #parts}, which are often cached. */
    boolean isConcatenation() {
        return joined == null && !parts.isEmpty();
    }

    @Override
    Bytes share(int from, int length, int @Nullable [] sums) {
        if (joined != null) {
            return new Bytes(this, from, length, sums).onHeap();
        }
        if (!parts.isEmpty()) {
            return join(parts.stream().map(PooledBuffer::share).toList());
        }
        List<Bytes> loans = sources.stream().map(PooledBuffer::share).toList();
        return new Bytes(new ScatteredBytes(size, loans, pieces, List.of()), from, length, sums);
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

    /** Computes the per-block CRC32Cs for {@link Bytes#sums}, without concatenating scattered bytes. */
    static int[] sums(Bytes bytes) {
        ScatteredBytes all = bytes.indirect() instanceof ScatteredBytes scattered && scattered.joined == null
                ? scattered
                : new ScatteredBytes(
                        bytes.size(), List.of(bytes), consumer -> consumer.at(0, 0, bytes.size()), List.of());
        int[] sums = new int[Math.ceilDiv(bytes.size(), Bytes.CRC_BLOCK_BYTES)];
        int[] at = {0};
        all.visitSources((source, view, from, length) -> {
            for (int done = 0; done < length; ) {
                int inSum = at[0] % Bytes.CRC_BLOCK_BYTES;
                int count = Math.min(length - done, Bytes.CRC_BLOCK_BYTES - inSum);
                int crc = PooledBuffer.crc32c(source, view, from + done, count);
                int index = at[0] / Bytes.CRC_BLOCK_BYTES;
                sums[index] = inSum == 0 ? crc : Crc32c.zeros(sums[index] ^ -1, count) ^ crc;
                at[0] += count;
                done += count;
            }
        });
        return sums;
    }
}
