package io.spirula.common.encoding;

import java.lang.ref.Cleaner;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A pool's buffer outside the heap, which takes data from a disk to a socket without a copy. The buffer returns to its
 * pool when it has been sent, when its data has been copied to the heap, or when nothing refers to it any more. So
 * nobody has to release it. One thread at a time may use it.
 */
public final class LentBuffer {
    private static final Cleaner CLEANER = Cleaner.create();

    private final Cleaner.Cleanable giveBack;
    private @Nullable ByteBuffer buffer;
    private byte @Nullable [] copy;

    private LentBuffer(ByteBuffer buffer, Runnable giveBack) {
        this.buffer = buffer;
        this.giveBack = CLEANER.register(this, giveBack);
    }

    /**
     * Wraps a buffer outside the heap, for data that is read only to be sent to a client. Any use of the bytes other
     * than their size and checksums copies them to the heap. Unless that has happened, they cannot be used after they
     * were sent. Only one thread at a time may use them.
     *
     * @param sums as for {@link Bytes#wrap(byte[], int[])}
     * @param giveBack runs once, on any thread, when the buffer is no longer used
     */
    public static Bytes wrap(ByteBuffer buffer, int[] sums, Runnable giveBack) {
        return new Bytes(new LentBuffer(buffer, giveBack), buffer.remaining(), sums);
    }

    boolean hasBuffer() {
        return buffer != null;
    }

    /** Returns the data in the heap. Throws IllegalStateException if it has been sent. */
    byte[] toHeap() {
        if (copy == null) {
            ByteBuffer data = take();
            copy = new byte[data.remaining()];
            data.get(copy);
            release();
        }
        return copy;
    }

    /** Returns the buffer for its last use, which {@link #release} ends. The caller keeps this object until then. */
    public ByteBuffer take() {
        ByteBuffer data = buffer;
        if (data == null) {
            throw new IllegalStateException("lent data is used after it has been sent");
        }
        buffer = null;
        return data;
    }

    /** Returns the buffer that was {@linkplain #take taken} to its pool. */
    public void release() {
        giveBack.clean();
    }
}
