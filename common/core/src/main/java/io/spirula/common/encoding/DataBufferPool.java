package io.spirula.common.encoding;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A pool of {@linkplain PooledBuffer buffers} for large data, such as the data segments that a messenger receives. They
 * are aligned for direct I/O, and allocated when they are first needed. Any thread may use the pool.
 */
public final class DataBufferPool {
    /** An empty pool, for messengers that receive all data into the heap. */
    public static final DataBufferPool NONE = of(0);

    /** The pool of all daemons in this process. Sharing affects only their speed, because nobody waits for a buffer. */
    public static final DataBufferPool SHARED =
            of(Math.max(32 << 20, Runtime.getRuntime().maxMemory() / 10));

    /**
     * The size in bytes up to which data is copied instead of pooled, because a copy is cheaper than a separate system
     * call.
     */
    static final int LARGEST_COPIED = 32 << 10;

    private static final int ALIGNMENT = 4096;

    /** The size in bytes of which a buffer takes a multiple. */
    private static final int UNIT_BYTES = 64 << 10;

    /** The size in bytes of one allocation. Two objects of 4 MiB fit, each with attributes. */
    private static final int SLAB_BYTES = (8 << 20) + 2 * UNIT_BYTES;

    /** The slabs, which all sizes share. The first fit is taken, so that the last ones become unused. */
    private final List<Slab> slabs;

    private IntFunction<Optional<ByteBuffer>> allocator = bytes -> Optional.empty();

    private DataBufferPool(long limitBytes) {
        slabs = Stream.generate(Slab::new)
                .limit(Math.ceilDiv(limitBytes, SLAB_BYTES))
                .toList();
    }

    /**
     * Returns a new pool for data of up to 8 MiB.
     *
     * @param limitBytes the memory of all buffers, which is rounded up to slabs of about 8 MiB
     */
    public static DataBufferPool of(long limitBytes) {
        return new DataBufferPool(limitBytes);
    }

    /**
     * Sets a better source for further slabs than the JDK's direct buffers.
     *
     * @param preferred returns that many bytes of page-aligned memory, which the garbage collector frees, if it can
     */
    public synchronized void allocateWith(IntFunction<Optional<ByteBuffer>> preferred) {
        allocator = preferred;
    }

    /** Leaves each slab that has been unused since the last call to the garbage collector. */
    public synchronized void trim() {
        slabs.forEach(Slab::trim);
    }

    /** Returns the bytes that the pool keeps from the garbage collector. */
    synchronized long heldBytes() {
        return slabs.stream().filter(slab -> slab.held != null).count() * SLAB_BYTES;
    }

    /** Returns the bytes of the buffers that have not come back. */
    public synchronized long usedBytes() {
        return slabs.stream().mapToLong(slab -> slab.used.cardinality()).sum() * UNIT_BYTES;
    }

    /**
     * Takes a buffer from the pool, which the caller fills through its {@linkplain PooledBuffer#view view}. Returns
     * null if the length is too small or too large for the pool, or if no buffer is free.
     */
    public @Nullable Bytes acquire(int length) {
        Loan loan = borrow(length);
        return loan == null ? null : PooledBuffer.wrap(loan.buffer, null, loan.giveBack);
    }

    /** Memory of a pool, with old contents. The borrower must run {@code giveBack} exactly once. */
    public record Loan(ByteBuffer buffer, Runnable giveBack) {}

    /** Takes memory like {@link #acquire}, but without a reference count. */
    public @Nullable Loan borrow(int length) {
        return length <= LARGEST_COPIED || length > SLAB_BYTES ? null : firstFit(length);
    }

    private synchronized @Nullable Loan firstFit(int length) {
        int units = Math.ceilDiv(length, UNIT_BYTES);
        for (Slab slab : slabs) {
            int first = slab.findFree(units);
            if (first >= 0) {
                ByteBuffer buffer = slab.memory().slice(first * UNIT_BYTES, length);
                slab.used.set(first, first + units);
                return new Loan(buffer, () -> giveBack(slab, first, units));
            }
        }
        return null;
    }

    private synchronized void giveBack(Slab slab, int first, int units) {
        slab.used.clear(first, first + units);
    }

    private final class Slab {
        private final BitSet used = new BitSet();
        private @Nullable ByteBuffer held;

        /** The memory until it is collected. A pool that is needed again before that must not allocate it twice. */
        private WeakReference<@Nullable ByteBuffer> uncollected = new WeakReference<>(null);

        private boolean wasTaken;

        /** Returns the first of that many adjacent free units, or -1. */
        int findFree(int units) {
            for (int first = used.nextClearBit(0); first + units <= SLAB_BYTES / UNIT_BYTES; ) {
                int next = used.nextSetBit(first);
                if (next < 0 || next - first >= units) {
                    return first;
                }
                first = used.nextClearBit(next);
            }
            return -1;
        }

        ByteBuffer memory() {
            ByteBuffer memory = uncollected.get();
            if (memory == null) {
                memory = allocator
                        .apply(SLAB_BYTES)
                        .orElseGet(() -> ByteBuffer.allocateDirect(SLAB_BYTES + ALIGNMENT)
                                .alignedSlice(ALIGNMENT));
                uncollected = new WeakReference<>(memory);
            }
            held = memory;
            wasTaken = true;
            return memory;
        }

        void trim() {
            if (!wasTaken && used.isEmpty()) {
                held = null;
            }
            wasTaken = false;
        }
    }
}
