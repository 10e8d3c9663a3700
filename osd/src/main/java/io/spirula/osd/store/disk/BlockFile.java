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
    record Transfer(long position, ByteBuffer buffer) {}

    /** Writes the remaining bytes of {@code source}. */
    void write(long position, ByteBuffer source) throws IOException;

    /**
     * Fills the remaining space of {@code target}. Bytes that were never written have undefined values.
     *
     * @throws EOFException after it has read the bytes up to the end, if the file ends before
     */
    void read(long position, ByteBuffer target) throws IOException;

    /** Writes ranges that do not overlap, in any order. The buffers' positions are undefined afterwards. */
    default void writeAll(List<Transfer> transfers) throws IOException {
        for (Transfer one : transfers) {
            write(one.position, one.buffer);
        }
    }

    /** Reads ranges in any order. The buffers' positions are undefined afterwards. */
    default void readAll(List<Transfer> transfers) throws IOException {
        for (Transfer one : transfers) {
            read(one.position, one.buffer);
        }
    }

    /**
     * Reads like {@link #read}, but through the operating system's cache, and without a change of the buffer's
     * position. Returns false if that is not possible. Bytes that were written at the time of an earlier read may be
     * outdated.
     *
     * @param wait whether to read bytes from the disk that the cache lacks
     */
    default boolean readCached(long position, ByteBuffer target, boolean wait) {
        return false;
    }

    /** Calls {@link PageCacheNotifier#await} for a page of this file. Returns false if that is not possible. */
    default boolean awaitCached(PageCacheNotifier waits, long position, Runnable arrived) {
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
     * Appends one step of zeros if the file is shorter than {@code length}. Returns false if it is long enough already.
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
