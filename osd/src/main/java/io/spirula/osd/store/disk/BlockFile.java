package io.spirula.osd.store.disk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A file or device that is read and written in whole blocks: the data device of a store, or a file of its journal.
 * Positions and lengths are in bytes, and are multiples of {@link #BLOCK}. Any number of threads may call the methods
 * at the same time. A write is durable after a {@link #sync} that began after the write had returned. A power failure
 * may keep any sectors of the other writes.
 */
public interface BlockFile extends AutoCloseable {
    /** The size of a block in bytes: the alignment that direct I/O needs on all common disks. */
    int BLOCK = 4096;

    /** The remaining bytes of a buffer, and their position in the file. */
    record BufferAtPosition(long position, ByteBuffer buffer) {}

    /** Writes the remaining bytes of {@code source}. */
    void write(long position, ByteBuffer source) throws IOException;

    /**
     * Fills the remaining space of {@code target}. Bytes that were never written have undefined values.
     *
     * @throws EOFException after it has read the bytes up to the end, if the file ends before
     */
    void read(long position, ByteBuffer target) throws IOException;

    /** Writes ranges that do not overlap, in any order. The buffers' positions are undefined afterwards. */
    default void writeAll(List<BufferAtPosition> transfers) throws IOException {
        for (BufferAtPosition one : transfers) {
            write(one.position, one.buffer);
        }
    }

    /** Reads ranges in any order. The buffers' positions are undefined afterwards. */
    default void readAll(List<BufferAtPosition> transfers) throws IOException {
        for (BufferAtPosition one : transfers) {
            read(one.position, one.buffer);
        }
    }

    /**
     * Reads like {@link #read}, but through the page cache, and without changing the buffer's position. Returns false
     * if that is not possible. The cache may hold stale bytes if an earlier cached read raced with a write.
     *
     * @param wait whether to wait for the disk on a cache miss
     */
    default boolean readCached(long position, ByteBuffer target, boolean wait) {
        return false;
    }

    /**
     * Starts loading the page at {@code position} into the page cache, and runs {@code arrived} when the disk has
     * answered; see {@link PageCacheReadNotifier#await}. Returns false if that is not possible.
     */
    default boolean awaitCached(PageCacheReadNotifier waits, long position, Runnable arrived) {
        return false;
    }

    /**
     * Releases a range's space to the file system (punches a hole), if possible. Its contents are undefined afterwards.
     */
    default void discard(long position, long length) {}

    /**
     * Preallocates a sequentially written file before a write up to {@code end}. The file may write zeros past that
     * offset, so that the syncs of later writes need not update file system metadata.
     */
    default void allocateBehind(long end) throws IOException {}

    /**
     * Preallocates the file towards {@code length} bytes by appending a limited amount of zeros. Returns false if there
     * is nothing to append.
     */
    default boolean growTowards(long length) throws IOException {
        return false;
    }

    void sync() throws IOException;

    @Override
    void close() throws IOException;

    /** Returns a buffer outside the heap with the alignment that direct I/O needs. */
    static ByteBuffer buffer(int size) {
        return ByteBuffer.allocateDirect(size + BLOCK).alignedSlice(BLOCK).slice(0, size);
    }

    static int aligned(int length) {
        return length + BLOCK - 1 & -BLOCK;
    }
}
