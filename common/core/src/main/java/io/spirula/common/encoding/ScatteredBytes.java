package io.spirula.common.encoding;

import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Bytes that consist of many pieces of other bytes, such as an object's data in its shards. Their checksums are
 * computed, and they are sent to a socket, without joining the pieces. Any other use joins them once.
 */
public final class ScatteredBytes extends IndirectBytes {
    /** Receives a piece of a {@linkplain LentBuffer#view view}. It may change the view's position and limit. */
    public interface Visitor {
        void visit(ByteBuffer view, int from, int length);
    }

    /** Receives the place of a piece. */
    public interface Place {
        /** @param source the index of the bytes that have the piece */
        void at(int source, int from, int length);
    }

    /** Tells the same places at each call, in the order of the pieces. Any thread may call it. */
    public interface Pieces {
        void tellAll(Place place);
    }

    private final int size;
    private final List<Bytes> sources;
    private final Pieces pieces;

    /** The bytes that {@link #join} has concatenated; empty for other pieces. */
    final List<Bytes> parts;

    private volatile byte @Nullable [] joined;

    private ScatteredBytes(int size, List<Bytes> sources, Pieces pieces, List<Bytes> parts) {
        this.parts = parts;
        this.size = size;
        this.sources = sources;
        this.pieces = pieces;
    }

    /** Returns the bytes of pieces whose lengths add up to {@code size}. */
    public static Bytes of(int size, List<Bytes> sources, Pieces pieces) {
        return new ScatteredBytes(size, sources, pieces, List.of()).toBytes();
    }

    private Bytes toBytes() {
        return size == 0 ? Bytes.EMPTY : new Bytes(this, 0, size, null);
    }

    /** Returns the concatenation of any bytes, without a copy. */
    public static Bytes join(List<Bytes> parts) {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        List<Bytes> sources = new ArrayList<>();
        List<Pieces> all = new ArrayList<>();
        int size = 0;
        for (Bytes part : parts) {
            int first = sources.size();
            if (part.indirect() instanceof ScatteredBytes scattered) {
                sources.addAll(scattered.sources);
                all.add(place ->
                        scattered.pieces.tellAll((source, from, length) -> place.at(first + source, from, length)));
            } else {
                sources.add(part);
                all.add(place -> place.at(first, 0, part.size()));
            }
            size = Math.addExact(size, part.size());
        }
        return new ScatteredBytes(
                        size, sources, place -> all.forEach(pieces -> pieces.tellAll(place)), List.copyOf(parts))
                .toBytes();
    }

    /** Passes any bytes to a visitor: in their pieces if they are scattered, and otherwise as one piece. */
    public static void visit(Bytes bytes, Visitor visitor) {
        if (bytes.indirect() instanceof ScatteredBytes scattered && scattered.joined == null) {
            scattered.visitPieces(visitor);
        } else {
            try {
                visitor.visit(LentBuffer.view(bytes), 0, bytes.size());
            } finally {
                Reference.reachabilityFence(bytes);
            }
        }
    }

    /**
     * Returns the same bytes in one buffer of a pool if they are scattered and the pool has one, and otherwise as they
     * are.
     */
    public static Bytes gather(Bytes bytes, DataBuffers pool) {
        Bytes gathered = bytes.indirect() instanceof ScatteredBytes ? pool.lend(bytes.size()) : null;
        if (gathered == null) {
            return bytes;
        }
        ByteBuffer target = LentBuffer.view(gathered);
        visit(
                bytes,
                (view, from, length) -> target.put(view.limit(from + length).position(from)));
        return new Bytes(Objects.requireNonNull(gathered.indirect()), 0, bytes.size(), bytes.sums());
    }

    private void visitPieces(Visitor visitor) {
        visitSources((source, view, from, length) -> visitor.visit(view, from, length));
    }

    private interface SourceVisitor {
        void visit(Bytes source, ByteBuffer view, int from, int length);
    }

    private void visitSources(SourceVisitor visitor) {
        ByteBuffer[] views = new ByteBuffer[sources.size()];
        Arrays.setAll(views, i -> LentBuffer.view(sources.get(i)));
        try {
            pieces.tellAll((source, from, length) -> {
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

    /** Returns whether the checksum can be computed from those of the {@link #parts}, which often are known. */
    boolean isConcatenation() {
        return joined == null && !parts.isEmpty();
    }

    @Override
    void addUsers(int count) {
        for (Bytes source : sources) {
            IndirectBytes indirect = source.indirect();
            if (indirect != null) {
                indirect.addUsers(count);
            }
        }
    }

    /** Returns the checksums of any bytes, as {@link Bytes#sums} does. */
    static int[] sums(Bytes bytes) {
        ScatteredBytes all = bytes.indirect() instanceof ScatteredBytes scattered && scattered.joined == null
                ? scattered
                : new ScatteredBytes(bytes.size(), List.of(bytes), place -> place.at(0, 0, bytes.size()), List.of());
        int[] sums = new int[Math.ceilDiv(bytes.size(), Bytes.SUMMED)];
        int[] at = {0};
        all.visitSources((source, view, from, length) -> {
            for (int done = 0; done < length; ) {
                int inSum = at[0] % Bytes.SUMMED;
                int count = Math.min(length - done, Bytes.SUMMED - inSum);
                int crc = LentBuffer.crc32c(source, view, from + done, count);
                int index = at[0] / Bytes.SUMMED;
                sums[index] = inSum == 0 ? crc : Crc32c.zeros(sums[index] ^ -1, count) ^ crc;
                at[0] += count;
                done += count;
            }
        });
        return sums;
    }
}
