package io.spirula.osd.store.disk;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A block file on a file system, or on a block device. It uses direct I/O, which avoids copies in the page cache. If
 * the file system does not support that, it uses buffered I/O.
 */
public final class DirectIoBlockFile implements BlockFile {
    // The file is sparse and grows in steps, because each write beyond its end costs the file system a change of the
    // file's size. A step is an eighth of the size, within these limits.
    private static final long MIN_STEP = 1L << 20;
    private static final long MAX_STEP = 64L << 20;

    private final Path path;
    private final FileChannel channel;
    private final boolean isDirect;
    private final boolean isWritable;
    private final long start;
    private volatile long length;

    /**
     * The handle for Linux system calls. The first call that may block opens it, because linking the native functions
     * takes as long as many reads.
     */
    private volatile @Nullable LinuxFile linux;

    private final AtomicBoolean isLinuxTried = new AtomicBoolean();

    /** The first sync error, which all later syncs throw again: Linux reports a writeback error to one fsync only. */
    private @Nullable IOException syncFailure;

    private DirectIoBlockFile(Path path, @Nullable FileChannel direct, Set<OpenOption> options, long start)
            throws IOException {
        this.path = path;
        channel = direct != null ? direct : FileChannel.open(path, options);
        isDirect = direct != null;
        isWritable = options.contains(StandardOpenOption.WRITE);
        this.start = start;
        length = channel.size() - start;
    }

    /** Opens a file that exists. */
    public static DirectIoBlockFile open(Path path, boolean isWritable) throws IOException {
        return open(path, isWritable, 0);
    }

    /**
     * Opens an existing file or device, without its first {@code start} bytes.
     *
     * @param start the number of bytes at the start of the file that are not part of the block file
     */
    public static DirectIoBlockFile open(Path path, boolean isWritable, long start) throws IOException {
        Set<OpenOption> options = isWritable
                ? Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE)
                : Set.of(StandardOpenOption.READ);
        if (isWritable && Files.isRegularFile(path) && Files.size(path) == 0) {
            LinuxFile.disableCopyOnWrite(path);
        }
        return new DirectIoBlockFile(path, openDirect(path, options), options, start);
    }

    /**
     * Opens the file with O_DIRECT. Returns null if direct I/O of single blocks is not possible: some file systems
     * refuse it, and on others the JDK demands their own block size, which is 128 KiB on ZFS.
     */
    private static @Nullable FileChannel openDirect(Path path, Set<OpenOption> options) throws IOException {
        Set<OpenOption> direct = new HashSet<>(options);
        direct.addAll(directOption());
        FileChannel channel = null;
        try {
            channel = FileChannel.open(path, direct);
            channel.read(BlockFile.buffer(BLOCK).limit(0), BLOCK); // This only checks the alignment.
            return channel;
        } catch (UnsupportedOperationException | IOException e) {
            if (channel != null) {
                channel.close();
            }
            return null; // Any other error occurs again without direct I/O.
        }
    }

    /**
     * Returns the JDK's option for direct I/O, or an empty set if the JDK has none. The option is not part of the
     * standard API, so it is looked up by its name.
     */
    private static Set<OpenOption> directOption() {
        try {
            Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            return Set.of((OpenOption) options.getField("DIRECT").get(null));
        } catch (ReflectiveOperationException e) {
            return Set.of();
        }
    }

    /** Returns the length in bytes. */
    public long length() {
        return length;
    }

    /** Returns the space in bytes that the file takes in its file system, or its length if that is not known. */
    long allocatedBytes() throws IOException {
        LinuxFile opened = linux();
        long bytes = opened == null ? -1 : opened.allocatedBytes();
        return bytes < 0 ? channel.size() : bytes;
    }

    @Override
    public void write(long position, ByteBuffer source) throws IOException {
        grow(position + source.remaining());
        for (long at = start + position; source.hasRemaining(); ) {
            at += channel.write(source, at);
        }
    }

    @Override
    public void writeAll(List<BufferAtPosition> transfers) throws IOException {
        for (BufferAtPosition one : transfers) {
            grow(one.position() + one.buffer().remaining());
        }
        BlockFile.super.writeAll(submitWithAio(true, transfers));
    }

    @Override
    public void readAll(List<BufferAtPosition> transfers) throws IOException {
        BlockFile.super.readAll(submitWithAio(false, transfers));
    }

    /**
     * Submits many transfers together with Linux AIO. Returns those that failed or were not submitted; the caller
     * repeats them one by one to get their errors.
     */
    private List<BufferAtPosition> submitWithAio(boolean writes, List<BufferAtPosition> transfers) {
        // A buffered write to a page could undo a direct write to another block of that page.
        LinuxFile opened = isDirect && transfers.size() > 1 ? linux() : null;
        return opened == null ? transfers : opened.transfer(writes, start, transfers);
    }

    @Override
    public synchronized void allocateBehind(long end) throws IOException {
        if (end > length) {
            addZeros(end);
        }
    }

    @Override
    public synchronized boolean growTowards(long wanted) throws IOException {
        if (length >= wanted) {
            return false;
        }
        addZeros(length + BLOCK - 1 & -BLOCK);
        return true;
    }

    private void addZeros(long position) throws IOException {
        ByteBuffer zeros = ZeroBufferHolder.STEP.duplicate();
        while (zeros.hasRemaining()) {
            channel.write(zeros, start + position + zeros.position());
        }
        length = position + MIN_STEP;
    }

    private static final class ZeroBufferHolder {
        static final ByteBuffer STEP = BlockFile.buffer((int) MIN_STEP);
    }

    private void grow(long end) throws IOException {
        if (end <= length) {
            return;
        }
        synchronized (this) {
            if (end > length) {
                long wanted = end + Math.clamp(end / 8, MIN_STEP, MAX_STEP) & -MIN_STEP;
                channel.write(ZeroBufferHolder.STEP.slice(0, BLOCK), start + wanted - BLOCK);
                length = wanted;
            }
        }
    }

    @Override
    public void read(long position, ByteBuffer target) throws IOException {
        for (long at = start + position; target.hasRemaining(); ) {
            int got = channel.read(target, at);
            at += Math.max(0, got);
            if (got < 0 || at % BLOCK != 0) {
                throw new EOFException(path + " ends before " + (at + target.remaining()));
            }
        }
    }

    @Override
    public boolean readCached(long position, ByteBuffer target, boolean wait) {
        LinuxFile opened = wait ? linux() : linux;
        return opened != null && opened.read(start + position, target, wait);
    }

    @Override
    public boolean awaitCached(PageCacheReadNotifier waits, long position, Runnable arrived) {
        LinuxFile opened = linux;
        return opened != null && waits.await(opened.descriptor(), start + position, arrived);
    }

    @Override
    public void discard(long position, long length) {
        LinuxFile opened = linux();
        if (opened != null) {
            opened.punchHole(start + position, length);
        }
    }

    private @Nullable LinuxFile linux() {
        if (isLinuxTried.compareAndSet(false, true)) {
            linux = LinuxFile.open(path, isWritable);
            isLinuxTried.set(linux != null); // A lack of file descriptors may be transient.
        }
        return linux;
    }

    @Override
    public void sync() throws IOException {
        synchronized (channel) {
            if (syncFailure != null) {
                throw new IOException(syncFailure.getMessage(), syncFailure);
            }
            try {
                channel.force(false);
            } catch (IOException e) {
                syncFailure = e;
                throw e;
            }
        }
    }

    @Override
    public void close() throws IOException {
        LinuxFile opened = linux;
        linux = null;
        if (opened != null) {
            opened.close();
        }
        channel.close();
    }
}
