package io.spirula.common.encoding;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A pool of {@linkplain PooledBuffer buffers} for large data, such as the data segments that a messenger receives. They
 * are aligned for direct I/O, and allocated when they are first needed. Any thread may use the pool.
 */
public final class DataBufferPool {
    /** An empty pool, for messengers that receive all data into the heap. */
    public static final DataBufferPool NONE = new DataBufferPool(List.of());

    /** The pool of all daemons in this process. Sharing affects only their speed, because nobody waits for a buffer. */
    public static final DataBufferPool SHARED = of(Runtime.getRuntime().maxMemory() / 12);

    /**
     * The size in bytes up to which data is copied instead of pooled, because a copy is cheaper than a separate system
     * call.
     */
    static final int LARGEST_COPIED = 32 << 10;

    private static final int ALIGNMENT = 4096;

    /** The size in bytes of one allocation. It is large enough for huge pages, which make direct I/O cheaper. */
    private static final int SLAB_BYTES = 8 << 20;

    private final List<SizeClass> sizes;

    private DataBufferPool(List<SizeClass> sizes) {
        this.sizes = sizes;
    }

    /**
     * Returns a new pool for data of up to 4 MiB.
     *
     * @param limitBytes the memory of all buffers; each of the four sizes gets at least 8 MiB
     */
    public static DataBufferPool of(long limitBytes) {
        return new DataBufferPool(List.of(
                new SizeClass(64 << 10, limitBytes / 16),
                new SizeClass(256 << 10, limitBytes / 8),
                new SizeClass(1 << 20, limitBytes * 5 / 16),
                new SizeClass(4 << 20, limitBytes / 2)));
    }

    /** Leaves the memory of each size that has been unused since the last call to the garbage collector. */
    public void trim() {
        sizes.forEach(SizeClass::trim);
    }

    /**
     * Takes a buffer from the pool, which the caller fills through its {@linkplain PooledBuffer#view view}. Returns
     * null if the length is too small or too large for the pool, or if no buffer is free.
     */
    public @Nullable Bytes acquire(int length) {
        for (SizeClass size : sizes) {
            if (length > LARGEST_COPIED && length <= size.bytes) {
                ByteBuffer buffer = size.take();
                return buffer == null
                        ? null
                        : PooledBuffer.wrap(buffer.slice(0, length), null, () -> size.giveBack(buffer));
            }
        }
        return null;
    }

    /** The free list of one buffer size. It is LIFO, because the buffer used last may still be in the CPU cache. */
    private static final class SizeClass {
        private final int bytes;
        private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
        private final long limitBytes;
        private long allocatedBytes;
        private boolean wasTaken;

        SizeClass(int bytes, long limitBytes) {
            this.bytes = bytes;
            this.limitBytes = limitBytes;
        }

        synchronized @Nullable ByteBuffer take() {
            wasTaken = true;
            if (!free.isEmpty() || allocatedBytes >= limitBytes) {
                return free.pollFirst();
            }
            ByteBuffer slab = ByteBuffer.allocateDirect(SLAB_BYTES + ALIGNMENT).alignedSlice(ALIGNMENT);
            allocatedBytes += SLAB_BYTES;
            for (int at = 0; at < SLAB_BYTES; at += bytes) {
                free.add(slab.slice(at, bytes));
            }
            return free.pollFirst();
        }

        synchronized void trim() {
            if (!wasTaken && (long) free.size() * bytes == allocatedBytes) {
                free.clear();
                allocatedBytes = 0;
            }
            wasTaken = false;
        }

        synchronized void giveBack(ByteBuffer buffer) {
            free.addFirst(buffer);
        }
    }
}
