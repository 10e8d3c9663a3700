package io.spirula.erasure;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Galois field loops that add (XOR) chunks and multiply them by 2, on 64 bits at a time. The JIT auto-vectorizes them,
 * provided that they are short, have no branch and no multiplication, and use the same index for all arrays. So there
 * is one loop for each number of sources.
 *
 * <p>All arrays are processed from the byte {@code from} to the byte {@code to}; the difference is a multiple of 8. The
 * target may also be a source.
 */
final class ScalarGaloisKernels {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** The index of the highest bit of a field element: w - 1. */
    private final int top;
    /** A mask with the highest bit of each field element that is packed into a long. */
    private final long tops;
    /** The field's polynomial without its highest term, in each word of a long. */
    private final long polynomials;

    /** Creates the loops for a field whose elements have 8, 16 or 32 bits. */
    ScalarGaloisKernels(GaloisField field) {
        long ones = Long.divideUnsigned(-1, (1L << field.bits()) - 1);
        this.top = field.bits() - 1;
        this.tops = ones << top;
        this.polynomials = ones * field.twice(1 << top);
    }

    static long get(byte[] bytes, int at) {
        return (long) LONGS.get(bytes, at);
    }

    static void set(byte[] bytes, int at, long words) {
        LONGS.set(bytes, at, words);
    }

    /**
     * Multiplies each field element that is packed into the long by 2. An element that overflows is reduced by the
     * field's polynomial, whose highest bit is never set.
     */
    private long twice(long words) {
        long overflows = words & tops;
        return ((words ^ overflows) << 1) ^ ((overflows - (overflows >>> top)) & polynomials);
    }

    /** Sets the target to a + b. */
    static void sum(byte[] target, byte[] a, byte[] b, int from, int to) {
        for (int i = from; i < to; i += Long.BYTES) {
            set(target, i, get(a, i) ^ get(b, i));
        }
    }

    /** Sets the target to a + b + c. */
    static void sum(byte[] target, byte[] a, byte[] b, byte[] c, int from, int to) {
        for (int i = from; i < to; i += Long.BYTES) {
            set(target, i, get(a, i) ^ get(b, i) ^ get(c, i));
        }
    }

    /** Sets the target to a + b + c + d. */
    static void sum(byte[] target, byte[] a, byte[] b, byte[] c, byte[] d, int from, int to) {
        for (int i = from; i < to; i += Long.BYTES) {
            set(target, i, get(a, i) ^ get(b, i) ^ get(c, i) ^ get(d, i));
        }
    }

    /** Sets the target to 2a. */
    void twicePlus(byte[] target, byte[] a, int from, int to) {
        for (int i = from; i < to; i += Long.BYTES) {
            set(target, i, twice(get(a, i)));
        }
    }

    /** Sets the target to 2a + b. */
    void twicePlus(byte[] target, byte[] a, byte[] b, int from, int to) {
        for (int i = from; i < to; i += Long.BYTES) {
            set(target, i, twice(get(a, i)) ^ get(b, i));
        }
    }

    /** Sets the target to 2a + b + c. */
    void twicePlus(byte[] target, byte[] a, byte[] b, byte[] c, int from, int to) {
        for (int i = from; i < to; i += Long.BYTES) {
            set(target, i, twice(get(a, i)) ^ get(b, i) ^ get(c, i));
        }
    }

    /** Sets the target to 2a + b + c + d. */
    void twicePlus(byte[] target, byte[] a, byte[] b, byte[] c, byte[] d, int from, int to) {
        for (int i = from; i < to; i += Long.BYTES) {
            set(target, i, twice(get(a, i)) ^ get(b, i) ^ get(c, i) ^ get(d, i));
        }
    }
}
