package io.spirula.common.stream;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import java.lang.reflect.Method;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/**
 * Concatenates the chunks of a stream in one buffer. Its memory use depends on the number of bytes, not on the number
 * of chunks.
 */
public final class ByteAccumulator {
    private static final Method SEGMENT_OF = segmentOf();

    private Bytes buffer;
    private int size;

    /**
     * Creates an empty accumulator.
     *
     * @param capacity the expected number of bytes. If more arrive, the buffer grows to a power of two.
     */
    public ByteAccumulator(int capacity) {
        this(capacity, DataBufferPool.NONE);
    }

    /** Creates an empty accumulator with a buffer of a pool, if that has one. The caller must {@link #release} it. */
    public ByteAccumulator(int capacity, DataBufferPool pool) {
        Bytes pooled = pool.acquire(capacity);
        buffer = pooled != null ? pooled : Bytes.zeros(capacity);
        PooledBuffer.retain(buffer);
    }

    /** Gives up the buffer, which returns to its pool unless others have retained it. May be called more than once. */
    public void release() {
        PooledBuffer.release(buffer);
        buffer = Bytes.EMPTY;
        size = 0;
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
                    PooledBuffer.discard(piece);
                    return !piece.isEmpty();
                }))
                .thenApply(x -> all.toBytes());
    }

    public int size() {
        return size;
    }

    /** Returns the free part of the buffer, for {@link ByteSource#nextInto}. */
    public ByteBuffer space() {
        return PooledBuffer.view(buffer).slice(size, buffer.size() - size);
    }

    /** Appends a piece, which stays the caller's. One that was put into the {@link #space} is not copied. */
    public void add(Bytes piece) {
        if (piece.isEmpty()) {
            return;
        }
        int end = size + piece.size();
        if (!isInSpace(piece)) {
            if (end > buffer.size()) {
                Bytes larger = Bytes.zeros(Integer.highestOneBit(2 * end - 1));
                PooledBuffer.view(larger).put(PooledBuffer.view(toBytes()));
                PooledBuffer.release(buffer);
                buffer = larger;
            }
            ScatteredBytes.gather(piece, space());
        }
        size = end;
        PooledBuffer.filled(buffer, size);
    }

    private boolean isInSpace(Bytes piece) {
        ByteBuffer space = space();
        ByteBuffer view = piece.isOnHeap() ? PooledBuffer.view(piece) : PooledBuffer.directView(piece);
        try { // Memory segments are equal if their starts are.
            return view != null
                    && piece.size() <= space.remaining()
                    && SEGMENT_OF.invoke(null, view).equals(SEGMENT_OF.invoke(null, space));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Finds a method of which JDK 21 has only a preview, so that the compiler refuses to call it. */
    private static Method segmentOf() {
        try {
            return Class.forName("java.lang.foreign.MemorySegment").getMethod("ofBuffer", Buffer.class);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the bytes so far, without a copy. Once a pooled buffer has been read, no more bytes may be added. */
    public Bytes toBytes() {
        return buffer.slice(0, size);
    }
}
