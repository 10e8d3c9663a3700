package io.spirula.common.encoding;

import java.lang.ref.Cleaner;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A pool's buffer outside the heap, which takes large data from a socket or a disk to other sockets and disks without a
 * copy. Its {@link Bytes} and their slices are used like any others: all uses but their size, their checksums and a
 * {@link #view} copy the buffer to the heap once.
 *
 * <p>The buffer returns to its pool when the last user has {@linkplain #release released} it, when it has been copied
 * and has no users, or when nothing refers to it any more. So a missing release costs only speed. Messengers and stores
 * are users while they send or write the bytes. Whoever needs the bytes after passing them to one of these must
 * {@linkplain #retain retain} them first; otherwise their use throws IllegalStateException.
 */
public final class LentBuffer extends IndirectBytes {
    /** The usual stripe unit of erasure-coded pools in bytes. */
    private static final int PAGE = 4096;

    private static final Cleaner CLEANER = Cleaner.create();

    private final Cleaner.Cleanable giveBack;
    private @Nullable ByteBuffer buffer;
    private byte @Nullable [] copy;
    private int users;

    /** The CRC32C of the first {@link #summedPages} pages, with seed -1; null until it is first needed. */
    private int @Nullable [] pageSums;

    private int summedPages;

    private LentBuffer(ByteBuffer buffer, Runnable giveBack) {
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
        return new Bytes(new LentBuffer(buffer.slice(), giveBack), 0, buffer.remaining(), sums);
    }

    /** Keeps the lent buffers of any bytes from their pools until {@link #release} is called. */
    public static void retain(Bytes bytes) {
        IndirectBytes indirect = bytes.indirect();
        if (indirect != null) {
            indirect.addUsers(1);
        }
    }

    /** Ends a use that {@link #retain} has begun. */
    public static void release(Bytes bytes) {
        IndirectBytes indirect = bytes.indirect();
        if (indirect != null) {
            indirect.addUsers(-1);
        }
    }

    /** Returns the same bytes, which stay usable from now on without being retained. */
    public static Bytes keep(Bytes bytes) {
        IndirectBytes indirect = bytes.indirect();
        if (indirect != null) {
            indirect.toArray();
        }
        return bytes;
    }

    /**
     * Returns a buffer with any bytes, which the caller must only read. It is valid while the bytes are retained, and
     * otherwise until their next use.
     */
    public static ByteBuffer view(Bytes bytes) {
        ByteBuffer lent = adjacent(List.of(bytes));
        return lent != null
                ? lent
                : ByteBuffer.wrap(bytes.backingArray(), bytes.backingOffset(), bytes.size())
                        .slice();
    }

    /** Returns whether two sequences are the same bytes in memory, and not only equal ones. Copies neither. */
    public static boolean areSame(Bytes one, Bytes other) {
        return one.size() == other.size()
                && one.backingOffset() == other.backingOffset()
                && one.indirect() == other.indirect()
                && (one.indirect() != null || one.backingArray() == other.backingArray());
    }

    /** Returns one {@link #view} of all parts, or null unless they follow each other in one lent buffer. */
    public static @Nullable ByteBuffer adjacent(List<Bytes> parts) {
        if (!(parts.get(0).indirect() instanceof LentBuffer lent)) {
            return null;
        }
        int start = parts.get(0).backingOffset();
        int end = start;
        for (Bytes part : parts) {
            if (part.indirect() != lent || part.backingOffset() != end) {
                return null;
            }
            end += part.size();
        }
        return lent.slice(start, end - start);
    }

    /**
     * Computes the checksums of the first {@code length} bytes, which have been written into their {@link #view} and do
     * not change any more. That is three times as fast while the processor still has them in a cache.
     */
    public static void filled(Bytes bytes, int length) {
        if (bytes.indirect() instanceof LentBuffer lent) {
            lent.pageSums(bytes.backingOffset() + length);
        }
    }

    /**
     * Returns the CRC32C of a range from seed -1. The checksums of whole pages are remembered, so data that is checked
     * when it arrives is not read again when its pages are sent in another order.
     *
     * @param view a view of {@code bytes}, whose position and limit may be changed
     */
    static int crc32c(Bytes bytes, ByteBuffer view, int from, int length) {
        int at = bytes.backingOffset() + from;
        int[] pages = bytes.indirect() instanceof LentBuffer lent && (at | length) % PAGE == 0
                ? lent.pageSums(at + length)
                : null;
        if (pages == null) {
            return crc32c(view, from, length);
        }
        int crc = -1;
        for (int page = at / PAGE; page < (at + length) / PAGE; page++) {
            crc = Crc32c.zeros(crc ^ -1, PAGE) ^ pages[page];
        }
        return crc;
    }

    private static int crc32c(ByteBuffer view, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(view.limit(from + length).position(from));
        return ~(int) crc.getValue();
    }

    /** Returns the checksums of at least the pages in the first {@code length} bytes, or null if these are gone. */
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
                throw new IllegalStateException("lent data is used after its last user has released it");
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
}
