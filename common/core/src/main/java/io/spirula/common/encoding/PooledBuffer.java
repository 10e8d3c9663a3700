package io.spirula.common.encoding;

import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A reference-counted off-heap buffer from a pool, which moves large data from a socket or a disk to other sockets and
 * disks without a copy. Callers see the buffer as ordinary {@link Bytes}. The first access to the contents copies the
 * buffer to the heap; only the size, the checksums and a {@link #view} need no copy.
 *
 * <p>The buffer returns to its pool when the last reference is {@linkplain #release released}, when it has been copied
 * and is not retained, or when it is garbage collected. So a missing release costs only speed, but for long: an OSD's
 * collections of the young generation find no such buffer. Messengers and stores retain the bytes while they send or
 * write them. A caller that still needs the bytes afterwards must {@linkplain #retain retain} them first; otherwise an
 * access throws IllegalStateException.
 */
public final class PooledBuffer extends OffHeapOrScatteredBytes {
    private static final int PAGE = Bytes.CRC_BLOCK_BYTES;
    private static final Cleaner CLEANER = Cleaner.create();

    private final Cleaner.Cleanable giveBack;
    private @Nullable ByteBuffer buffer;
    private byte @Nullable [] copy;
    private int users;

    /** The CRC32C of the first {@link #summedPages} pages, with seed -1; null until it is first needed. */
    private int @Nullable [] pageSums;

    private int summedPages;

    private PooledBuffer(ByteBuffer buffer, Runnable giveBack) {
        this.buffer = buffer;
        this.giveBack = CLEANER.register(this, giveBack);
    }

    /**
     * Wraps the remaining bytes of a buffer outside the heap.
     *
     * @param sums as for {@link Bytes#wrap(byte[], int[])}; null if they are not known
     * @param giveBack runs once, on any thread, when the buffer is no longer used
     */
    public static Bytes wrap(ByteBuffer buffer, int @Nullable [] sums, Runnable giveBack) {
        return new Bytes(new PooledBuffer(buffer.slice(), giveBack), 0, buffer.remaining(), sums);
    }

    /**
     * Increments the reference count of the pooled buffers that back {@code bytes}, if any, until {@link #release} is
     * called.
     */
    public static void retain(Bytes bytes) {
        OffHeapOrScatteredBytes indirect = bytes.indirect();
        if (indirect != null) {
            indirect.addUsers(1);
        }
    }

    /** Decrements the reference count that {@link #retain} incremented. A buffer returns to its pool at zero. */
    public static void release(Bytes bytes) {
        OffHeapOrScatteredBytes indirect = bytes.indirect();
        if (indirect != null) {
            indirect.addUsers(-1);
        }
    }

    /**
     * Returns the same bytes for another daemon of this process, as if it had received them from a socket. They have a
     * reference count of their own, are read-only, and retain the lender's buffers until they are released or
     * collected. So no mistake or failure of one daemon frees memory that the other still uses. Small parts of large
     * memory are copied.
     */
    public static Bytes lend(Bytes bytes) {
        boolean isSmall = bytes.size() <= DataBufferPool.LARGEST_COPIED;
        if (!isSmall || bytes.isOnHeap() && bytes.backingArray().length <= 2 * bytes.size() + PAGE) {
            return share(bytes);
        }
        ByteBuffer copy = ByteBuffer.allocate(bytes.size());
        ScatteredBytes.gather(bytes, copy);
        int[] sums = bytes.knownSums();
        return sums == null ? Bytes.wrap(copy.array()) : Bytes.wrap(copy.array(), sums);
    }

    /** Lends bytes of any size without a copy. */
    static Bytes share(Bytes bytes) {
        OffHeapOrScatteredBytes indirect = bytes.indirect();
        return indirect == null ? bytes : indirect.share(bytes.backingOffset(), bytes.size(), bytes.knownSums());
    }

    @Override
    synchronized Bytes share(int from, int length, int @Nullable [] sums) {
        ByteBuffer part = slice(from, length);
        if (part == null) {
            return new Bytes(this, from, length, sums).onHeap();
        }
        users++;
        PooledBuffer loan = new PooledBuffer(part.asReadOnlyBuffer(), () -> addUsers(-1));
        int pages = length / PAGE;
        if (sums != null) {
            loan.pageSums = sums;
            loan.summedPages = pages;
        } else if (pageSums != null && from % PAGE == 0 && from / PAGE + pages <= summedPages) {
            loan.pageSums = Arrays.copyOfRange(pageSums, from / PAGE, from / PAGE + pages);
            loan.summedPages = pages;
        }
        return new Bytes(loan, 0, length, sums);
    }

    /** Returns the buffers behind unwanted {@code bytes} to their pool, unless they are retained. */
    public static void discard(Bytes bytes) {
        retain(bytes);
        release(bytes);
    }

    /**
     * Copies pooled or scattered bytes to the heap, so that they stay valid without being retained. Returns
     * {@code bytes}.
     */
    public static Bytes keep(Bytes bytes) {
        OffHeapOrScatteredBytes indirect = bytes.indirect();
        if (indirect != null) {
            indirect.toArray();
        }
        return bytes;
    }

    /**
     * Returns a ByteBuffer over {@code bytes}, which the caller must not modify. It is valid while the bytes are
     * retained, and otherwise until they are next accessed.
     */
    public static ByteBuffer view(Bytes bytes) {
        ByteBuffer lent = directView(bytes);
        if (lent != null) {
            return lent;
        }
        Bytes source = ScatteredBytes.inSource(bytes);
        Bytes plain = source.isOnHeap() ? source : bytes;
        return ByteBuffer.wrap(plain.backingArray(), plain.backingOffset(), plain.size())
                .slice();
    }

    /** Returns whether two sequences are the same bytes in memory, and not only equal ones. Copies neither. */
    public static boolean areSame(Bytes one, Bytes other) {
        return one.size() == other.size()
                && one.backingOffset() == other.backingOffset()
                && one.indirect() == other.indirect()
                && (one.indirect() != null || one.backingArray() == other.backingArray());
    }

    /** Returns a {@link #view}, or null unless the bytes are contiguous in one pooled buffer. Never copies them. */
    public static @Nullable ByteBuffer directView(Bytes bytes) {
        Bytes source = ScatteredBytes.inSource(bytes);
        return source.indirect() instanceof PooledBuffer lent
                ? lent.slice(source.backingOffset(), source.size())
                : null;
    }

    /**
     * Computes and caches the checksums of a pooled buffer's first {@code length} bytes, which must not change
     * afterwards. Call it right after writing these bytes, because checksums are three times as fast while the data is
     * in the CPU cache.
     */
    public static void filled(Bytes bytes, int length) {
        if (bytes.indirect() instanceof PooledBuffer lent) {
            lent.pageSums(bytes.backingOffset() + length);
        }
    }

    /**
     * Computes the {@link Bytes#sums} of contiguous bytes. The checksums of whole pages are cached, so data that was
     * checked on arrival need not be read again when it is forwarded.
     */
    static int[] sums(Bytes bytes) {
        int at = bytes.backingOffset();
        int size = bytes.size();
        int[] pages = bytes.indirect() instanceof PooledBuffer lent && at % PAGE == 0 && size >= PAGE
                ? lent.pageSums(at + size)
                : null;
        int[] sums = new int[Math.ceilDiv(size, PAGE)];
        ByteBuffer view = view(bytes);
        try {
            for (int i = 0; i < sums.length; i++) {
                int length = Math.min(PAGE, size - i * PAGE);
                sums[i] = pages != null && length == PAGE ? pages[at / PAGE + i] : crc32c(view, i * PAGE, length);
            }
        } finally {
            Reference.reachabilityFence(bytes);
        }
        return sums;
    }

    private static int crc32c(ByteBuffer view, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(view.limit(from + length).position(from));
        return ~(int) crc.getValue();
    }

    /**
     * Returns the CRC32Cs of at least the pages in the first {@code length} bytes, or null if the buffer was released
     * before they were computed.
     */
    private synchronized int @Nullable [] pageSums(int length) {
        if (summedPages < length / PAGE && buffer != null) {
            ByteBuffer view = buffer.duplicate();
            int[] sums = pageSums != null ? pageSums : new int[view.remaining() / PAGE];
            for (; summedPages < length / PAGE; summedPages++) {
                sums[summedPages] = crc32c(view, summedPages * PAGE, PAGE);
            }
            pageSums = sums;
        }
        return summedPages < length / PAGE ? null : pageSums;
    }

    private synchronized @Nullable ByteBuffer slice(int from, int length) {
        return buffer == null || copy != null ? null : buffer.slice(from, length);
    }

    @Override
    synchronized byte[] toArray() {
        byte[] all = copy;
        if (all == null) {
            if (buffer == null) {
                throw new IllegalStateException("a pooled buffer is used after its last release");
            }
            all = new byte[buffer.remaining()];
            buffer.get(0, all);
            copy = all;
            addUsers(0);
        }
        return all;
    }

    @Override
    synchronized void addUsers(int count) {
        users += count;
        if (users == 0) {
            buffer = null;
            giveBack.clean();
        }
    }

    /** Returns whether all of {@code bytes} are in pooled buffers, and none in the heap. */
    public static boolean isPooled(Bytes bytes) {
        ScatteredBytes list = ScatteredBytes.listOf(bytes);
        return list != null ? list.isPooled() : directView(bytes) != null;
    }
}
