package io.spirula.common.encoding;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sequence of bytes: a message's segment, an object's data, or a name that need not be text.
 *
 * <p>A slice shares the array of the bytes that it is a part of. Data therefore moves from the socket to the store
 * without a copy, and no memory has to be released. Only in daemons, large data may be in a {@link PooledBuffer}, which
 * must be retained for as long as it is needed. A small slice that outlives its message should be
 * {@linkplain #compact() compacted}; otherwise it keeps the whole message in memory. Order and equality are those of
 * unsigned bytes, which is how Ceph sorts names.
 */
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

    /**
     * The size in bytes of the blocks whose CRC32Cs are cached. It equals the checksum block size of the OSD's store.
     */
    public static final int CRC_BLOCK_BYTES = 4096;

    /** The size in bytes up to which recomputing a CRC32C is cheaper than caching it. */
    private static final int SHORT = CRC_BLOCK_BYTES - 1;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    /** The array that contains the bytes; null if they are {@link #indirect}. */
    private final byte @Nullable [] array;

    private final @Nullable OffHeapOrScatteredBytes indirect;
    private final int offset;
    private final int size;
    private int hash;
    /** The CRC32C of each block of {@link #CRC_BLOCK_BYTES} bytes, with seed -1; null until it is first needed. */
    private int @Nullable [] sums;

    private Bytes(byte[] array, int offset, int size) {
        this.array = array;
        this.offset = offset;
        this.size = size;
        indirect = null;
    }

    Bytes(OffHeapOrScatteredBytes indirect, int offset, int size, int @Nullable [] sums) {
        this.indirect = indirect;
        this.offset = offset;
        this.size = size;
        this.sums = sums;
        array = null;
    }

    @Nullable
    OffHeapOrScatteredBytes indirect() {
        return indirect;
    }

    int @Nullable [] knownSums() {
        return sums;
    }

    private byte[] array() {
        return array != null
                ? array
                : java.util.Objects.requireNonNull(indirect).toArray();
    }

    /**
     * Wraps an array whose checksums are known.
     *
     * @param sums the CRC32C, from seed -1, of each block of {@link #CRC_BLOCK_BYTES} bytes; the last block may be
     *     shorter
     */
    public static Bytes wrap(byte[] array, int[] sums) {
        Bytes bytes = wrap(array);
        if (bytes != EMPTY) {
            bytes.sums = sums;
        }
        return bytes;
    }

    /** Wraps {@code array} without a copy. The caller must not write to the array afterwards. */
    public static Bytes wrap(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array, 0, array.length);
    }

    /** Wraps a part of {@code array} without a copy. The caller must not write to the array afterwards. */
    public static Bytes wrap(byte[] array, int offset, int size) {
        java.util.Objects.checkFromIndexSize(offset, size, array.length);
        return size == 0 ? EMPTY : new Bytes(array, offset, size);
    }

    public static Bytes copyOf(byte[] array) {
        return wrap(array.clone());
    }

    /** Returns the UTF-8 encoding of a text. */
    public static Bytes of(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    public static Bytes ofHex(String hex) {
        return wrap(HexFormat.of().parseHex(hex));
    }

    public static Bytes zeros(int size) {
        return wrap(new byte[size]);
    }

    /** Joins several sequences into one. Copies them only if more than one is not empty. */
    public static Bytes concat(Iterable<Bytes> parts) {
        long total = 0;
        Bytes only = EMPTY;
        int nonEmpty = 0;
        for (Bytes part : parts) {
            total += part.size;
            if (part.size > 0) {
                only = part;
                nonEmpty++;
            }
        }
        if (nonEmpty <= 1) {
            return only;
        }
        byte[] joined = new byte[Math.toIntExact(total)];
        int at = 0;
        for (Bytes part : parts) {
            System.arraycopy(part.array(), part.offset, joined, at, part.size);
            at += part.size;
        }
        return wrap(joined);
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public byte get(int index) {
        java.util.Objects.checkIndex(index, size);
        return array()[offset + index];
    }

    /** Returns a part of these bytes, which shares their array. */
    public Bytes slice(int from, int length) {
        java.util.Objects.checkFromIndexSize(from, /* size= */ length, /* length= */ size);
        if (length == size || length == 0) {
            return length == 0 ? EMPTY : this;
        }
        Bytes slice = indirect != null
                ? new Bytes(indirect, offset + from, length, null)
                : new Bytes(array(), offset + from, length);
        int[] known = sums;
        if (known != null && from % CRC_BLOCK_BYTES == 0 && (length % CRC_BLOCK_BYTES == 0 || from + length == size)) {
            slice.sums = Arrays.copyOfRange(
                    known, from / CRC_BLOCK_BYTES, (from + length + CRC_BLOCK_BYTES - 1) / CRC_BLOCK_BYTES);
        }
        return slice;
    }

    /** Returns whether the bytes are in one array, rather than in a {@link PooledBuffer} or in several parts. */
    public boolean isOnHeap() {
        return array != null;
    }

    /** Returns the same bytes backed directly by a heap array, which is cheaper if many small slices are taken. */
    Bytes onHeap() {
        if (array != null) {
            return this;
        }
        Bytes direct = new Bytes(array(), offset, size);
        direct.sums = sums;
        return direct;
    }

    /** Returns the same bytes in an array of exactly their size. */
    public Bytes compact() {
        return size == array().length ? onHeap() : wrap(toArray());
    }

    public byte[] toArray() {
        return Arrays.copyOfRange(array(), offset, offset + size);
    }

    /** Returns the bytes as an array that may be shared. Callers must only read it. */
    public byte[] toReadOnlyArray() {
        return size == array().length ? array() : toArray();
    }

    /** Returns the array that contains these bytes, for code that only reads it (checksums, system calls, ciphers). */
    public byte[] backingArray() {
        return array();
    }

    /** Returns the position in {@link #backingArray()} at which these bytes begin. */
    public int backingOffset() {
        return offset;
    }

    /** Returns the position of these bytes within {@code whole} if they are a slice of it, and otherwise -1. */
    public int positionIn(Bytes whole) {
        int at = offset - whole.offset;
        return array != null && array == whole.array && at >= 0 && size <= whole.size - at ? at : -1;
    }

    public ByteBuffer asReadOnlyBuffer() {
        return ByteBuffer.wrap(array(), offset, size).slice().asReadOnlyBuffer();
    }

    public void copyTo(byte[] target, int at) {
        System.arraycopy(array(), offset, target, at, size);
    }

    /** XORs these bytes into {@code target}, starting at index {@code at}. */
    public void xorInto(byte[] target, int at) {
        byte[] source = array();
        int i = 0;
        for (; i <= size - Long.BYTES; i += Long.BYTES) {
            LONGS.set(target, at + i, (long) LONGS.get(target, at + i) ^ (long) LONGS.get(source, offset + i));
        }
        for (; i < size; i++) {
            target[at + i] ^= source[offset + i];
        }
    }

    /** Returns Ceph's CRC32C with a seed, see {@link Crc32c}. Repeated calls do not read the bytes again. */
    public int crc32c(int seed) {
        ScatteredBytes list = sums == null ? ScatteredBytes.listOf(this) : null;
        if (list != null) {
            return list.crc32c(seed, offset, size);
        }
        return size <= SHORT && sums == null && array != null
                ? Crc32c.of(seed, array, offset, size)
                : Crc32c.join(seed, sums(), size);
    }

    /**
     * Returns the CRC32C, from seed -1, of each block of {@link #CRC_BLOCK_BYTES} bytes; the last block may be shorter.
     * Callers must not modify the array.
     */
    public int[] sums() {
        int[] known = sums;
        if (known == null) {
            known = array == null ? ScatteredBytes.sums(this) : sumsOf(array);
            VarHandle.releaseFence(); // a thread that sees the array sees its elements
            sums = known;
        }
        return known;
    }

    private int[] sumsOf(byte[] source) {
        int[] all = new int[Math.ceilDiv(size, CRC_BLOCK_BYTES)];
        for (int i = 0, at = 0; i < all.length; i++, at += CRC_BLOCK_BYTES) {
            all[i] = Crc32c.of(-1, source, offset + at, Math.min(CRC_BLOCK_BYTES, size - at));
        }
        return all;
    }

    /**
     * Returns the bytes as UTF-8 text. Invalid sequences become replacement characters, so the text is for people and
     * never for keys.
     */
    public String utf8() {
        return new String(array(), offset, size, StandardCharsets.UTF_8);
    }

    public String hex() {
        return HexFormat.of().formatHex(array(), offset, offset + size);
    }

    public boolean startsWith(Bytes prefix) {
        return size >= prefix.size
                && Arrays.equals(
                        array(),
                        offset,
                        offset + prefix.size,
                        prefix.array(),
                        prefix.offset,
                        prefix.offset + prefix.size);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(
                array(), offset, offset + size, other.array(), other.offset, other.offset + other.size);
    }

    @Override
    public boolean equals(Object o) {
        return o == this
                || o instanceof Bytes b
                        && Arrays.equals(array(), offset, offset + size, b.array(), b.offset, b.offset + b.size);
    }

    @Override
    public int hashCode() {
        int h = hash;
        if (h == 0) {
            h = 1;
            byte[] all = array();
            for (int i = offset; i < offset + size; i++) {
                h = 31 * h + all[i];
            }
            hash = h;
        }
        return h;
    }

    /** Returns up to 256 bytes as UTF-8 text, and only the length of a longer sequence. */
    @Override
    public String toString() {
        return size <= 256 ? utf8() : "(" + size + " bytes)";
    }
}
