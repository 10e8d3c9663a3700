package io.spirula.common.encoding;

import java.lang.ref.Cleaner;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A pool's buffer outside the heap, which takes data from a disk to a socket without a copy. The buffer returns to its
 * pool when it has been sent, when its data has been copied to the heap, or when nothing refers to it any more. So
 * nobody has to release it. One thread at a time may use it.
 *
 * @see Bytes#lend
 */
public final class LentBuffer {
    private static final Cleaner CLEANER = Cleaner.create();

    private final Cleaner.Cleanable giveBack;
    private @Nullable ByteBuffer buffer;
    private byte @Nullable [] copy;

    LentBuffer(ByteBuffer buffer, Runnable giveBack) {
        this.buffer = buffer;
        this.giveBack = CLEANER.register(this, giveBack);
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
