package io.spirula.rgw.stream;

import io.spirula.common.encoding.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/**
 * Concatenates the chunks of a stream in one array. Its memory use depends on the number of bytes, not on the number of
 * chunks.
 */
public final class ByteAccumulator {
    private byte[] array;
    private int size;

    /**
     * Creates an empty accumulator.
     *
     * @param capacity the expected number of bytes. If more arrive, the array grows to a power of two.
     */
    public ByteAccumulator(int capacity) {
        array = new byte[capacity];
    }

    /**
     * Reads a stream to its end.
     *
     * @param check gets the number of bytes so far before they are kept, and throws to refuse them
     */
    public static CompletableFuture<Bytes> all(ByteSource source, IntConsumer check) {
        ByteAccumulator all = new ByteAccumulator(0);
        return AsyncLoop.whileTrue(() -> source.next().thenApply(piece -> {
                    check.accept(all.size + piece.size());
                    all.add(piece);
                    return !piece.isEmpty();
                }))
                .thenApply(x -> all.toBytes());
    }

    public int size() {
        return size;
    }

    /** Returns the free part of the array, for {@link ByteSource#nextInto}. */
    public ByteBuffer space() {
        return ByteBuffer.wrap(array, size, array.length - size);
    }

    /** Appends a piece. One that was put into the {@link #space} is not copied. */
    public void add(Bytes piece) {
        int end = size + piece.size();
        if (end > array.length) {
            array = Arrays.copyOf(array, Integer.highestOneBit(2 * end - 1));
        }
        if (piece.backingArray() != array) {
            piece.copyTo(array, size);
        }
        size = end;
    }

    /** Returns the bytes so far, without a copy. */
    public Bytes toBytes() {
        return Bytes.wrap(array, 0, size);
    }
}
