package io.spirula.osd.store.disk;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.Closeable;
import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A file that is accessed through Linux system calls which the JDK does not offer. These provide non-blocking reads of
 * the page cache, batched asynchronous I/O, preallocation and hole punching. Any thread may call the methods.
 */
public final class LinuxFile implements AutoCloseable {
    static final boolean AVAILABLE = System.getProperty("os.name").equals("Linux")
            && System.getProperty("os.arch").matches("amd64|aarch64")
            && LinuxFile.class.getModule().isNativeAccessEnabled()
            && Linker.nativeLinker().defaultLookup().find("statx").isPresent();

    private static final int O_RDWR = 2;
    private static final int O_EXCL = 0x80;
    private static final int O_CLOEXEC = 0x80000;
    private static final int AT_EMPTY_PATH = 0x1000;
    private static final int STATX_BLOCKS = 0x400;

    /** The size of a struct statx, and the offset of its field stx_blocks, which counts sectors of 512 bytes. */
    private static final int STATX_BYTES = 256;

    private static final int STX_BLOCKS = 48;

    private static final int FALLOC_FL_PUNCH_HOLE_KEEP_SIZE = 3;
    private static final int POSIX_FADV_RANDOM = 1;
    private static final int RWF_NOWAIT = 8;
    private static final long SYS_IOCTL = LinuxCalls.IS_ARM ? 29 : 16;
    private static final long FS_IOC_GETFLAGS = 0x80086601L;
    private static final long FS_IOC_SETFLAGS = 0x40086602L;
    private static final int FS_NOCOW_FL = 0x00800000;
    private static final int FS_COMPR_FL = 4;
    private static final int RUSAGE_THREAD = 1;

    /** The number of longs in a struct rusage, and the index of its field ru_inblock. */
    private static final int RUSAGE_LONGS = 18;

    private static final int RU_INBLOCK = 11;

    /** Per-thread native memory for the structs that are passed to system calls. */
    private static final ThreadLocal<MemorySegment> SCRATCH =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(JAVA_LONG, RUSAGE_LONGS));

    /** The fallback for {@link #diskReads} on systems without a per-thread count. It changes with every call. */
    private static final AtomicLong UNKNOWN_READS = new AtomicLong();

    private final int descriptor;

    /** A descriptor for direct I/O, or -1 if the file system does not support that. */
    private final int direct;

    private LinuxFile(int descriptor, int direct) {
        this.descriptor = descriptor;
        this.direct = direct;
    }

    /** Opens a file. Returns null if that fails, or if this system or JVM does not allow the system calls. */
    public static @Nullable LinuxFile open(Path path, boolean isWritable) {
        if (!AVAILABLE) {
            return null;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(path.toString());
            int flags = O_CLOEXEC | (isWritable ? O_RDWR : 0);
            int descriptor = (int) LinuxCalls.OPEN.invokeExact(name, flags);
            if (descriptor < 0) {
                return null;
            }
            int _ = (int) LinuxCalls.FADVISE.invokeExact(descriptor, 0L, 0L, POSIX_FADV_RANDOM);
            int oDirect = LinuxCalls.IS_ARM ? 0x10000 : 0x4000;
            return new LinuxFile(descriptor, (int) LinuxCalls.OPEN.invokeExact(name, flags | oDirect));
        } catch (Throwable e) {
            throw LinuxCalls.impossible(e);
        }
    }

    /**
     * Opens a block device with O_EXCL, so that no other program can mount, format or claim it until the result is
     * closed. Has no effect on regular files. Returns null if the device is claimed already, or cannot be opened.
     */
    public static @Nullable Closeable claim(Path device) {
        if (!AVAILABLE) {
            return () -> {};
        }
        try (Arena arena = Arena.ofConfined()) {
            int descriptor =
                    (int) LinuxCalls.OPEN.invokeExact(arena.allocateFrom(device.toString()), O_CLOEXEC | O_EXCL);
            return descriptor < 0 ? null : () -> LinuxCalls.close(descriptor);
        } catch (Throwable e) {
            throw LinuxCalls.impossible(e);
        }
    }

    /**
     * Makes btrfs overwrite an empty file in place, as {@code chattr +C} does. Otherwise it would keep each old extent
     * until all of it is overwritten. Other file systems have no such attribute.
     */
    public static void disableCopyOnWrite(Path file) {
        try (LinuxFile opened = open(file, true);
                Arena arena = Arena.ofConfined()) {
            MemorySegment flags = arena.allocate(JAVA_LONG);
            if (opened != null
                    && LinuxCalls.syscall(SYS_IOCTL, opened.descriptor, FS_IOC_GETFLAGS, flags.address(), 0) == 0) {
                flags.set(JAVA_INT, 0, flags.get(JAVA_INT, 0) & ~FS_COMPR_FL | FS_NOCOW_FL);
                long _ = LinuxCalls.syscall(SYS_IOCTL, opened.descriptor, FS_IOC_SETFLAGS, flags.address(), 0);
            }
        }
    }

    int descriptor() {
        return descriptor;
    }

    /**
     * Submits several direct reads or writes of this file together, and waits for them. Returns those that failed or
     * were not tried; see {@link LinuxAio#transfer}.
     */
    List<BlockFile.BufferAtPosition> transfer(boolean writes, long start, List<BlockFile.BufferAtPosition> transfers) {
        return direct < 0 ? transfers : LinuxAio.transfer(direct, writes, start, transfers);
    }

    /** Returns the space in bytes that the file takes in its file system, or -1 if that is not known. */
    public long allocatedBytes() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment status = arena.allocate(STATX_BYTES, Long.BYTES);
            int failed = (int) LinuxCalls.STATX.invokeExact(
                    descriptor, arena.allocateFrom(""), AT_EMPTY_PATH, STATX_BLOCKS, status);
            return failed == 0 ? status.get(JAVA_LONG, STX_BLOCKS) * 512 : -1;
        } catch (Throwable e) {
            throw LinuxCalls.impossible(e);
        }
    }

    /** Allocates the first {@code length} bytes of the file with fallocate. Returns false if that fails. */
    public boolean allocate(long length) {
        try {
            return (int) LinuxCalls.FALLOCATE.invokeExact(descriptor, 0, 0L, length) == 0;
        } catch (Throwable e) {
            throw LinuxCalls.impossible(e);
        }
    }

    /**
     * Reads through the page cache into a direct buffer, without changing its position. Returns false after any error,
     * and on a cache miss if {@code wait} is false.
     */
    boolean read(long position, ByteBuffer target, boolean wait) {
        MemorySegment vector = SCRATCH.get();
        vector.setAtIndex(JAVA_LONG, 0, MemorySegment.ofBuffer(target).address());
        vector.setAtIndex(JAVA_LONG, 1, target.remaining());
        try {
            long count = (long) LinuxCalls.PREADV2.invokeExact(descriptor, vector, 1, position, wait ? 0 : RWF_NOWAIT);
            return count == target.remaining();
        } catch (Throwable e) {
            throw LinuxCalls.impossible(e);
        }
    }

    /** Returns a range's blocks to the file system, if it supports that. */
    void punchHole(long position, long length) {
        try {
            int _ = (int)
                    LinuxCalls.FALLOCATE.invokeExact(descriptor, FALLOC_FL_PUNCH_HOLE_KEEP_SIZE, position, length);
        } catch (Throwable e) {
            throw LinuxCalls.impossible(e);
        }
    }

    /**
     * Returns a counter of the calling thread that changes whenever the thread reads from a disk. If the system has
     * none, the result changes with every call.
     */
    public static long diskReads() {
        if (!AVAILABLE) {
            return UNKNOWN_READS.incrementAndGet();
        }
        MemorySegment usage = SCRATCH.get();
        try {
            int failed = (int) LinuxCalls.GETRUSAGE.invokeExact(RUSAGE_THREAD, usage);
            return failed == 0 ? usage.getAtIndex(JAVA_LONG, RU_INBLOCK) : UNKNOWN_READS.incrementAndGet();
        } catch (Throwable e) {
            throw LinuxCalls.impossible(e);
        }
    }

    @Override
    public void close() {
        LinuxCalls.close(descriptor);
        if (direct >= 0) {
            LinuxCalls.close(direct);
        }
    }
}
