package io.spirula.osd.store.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.spirula.common.env.Reactor;
import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A file with the system calls of Linux that the JDK does not offer: reads of the page cache that fail instead of
 * waiting for the disk, so that a reactor can try them, and the punching of holes. Any thread may call the methods.
 */
public final class LinuxFile implements AutoCloseable {
    private static final boolean AVAILABLE = System.getProperty("os.name").equals("Linux")
            && ADDRESS.byteSize() == Long.BYTES
            && LinuxFile.class.getModule().isNativeAccessEnabled()
            && Linker.nativeLinker().defaultLookup().find("preadv2").isPresent();

    private static final int O_RDWR_CLOEXEC = 0x80002;
    private static final int FALLOC_FL_PUNCH_HOLE_KEEP_SIZE = 3;
    private static final int POSIX_FADV_RANDOM = 1;
    private static final int RWF_NOWAIT = 8;
    private static final int RUSAGE_THREAD = 1;

    /** The number of longs in a struct rusage, and the index of its field ru_inblock. */
    private static final int RUSAGE_LONGS = 18;

    private static final int RU_INBLOCK = 11;

    /** Memory for the structures that a thread passes to a function. */
    private static final ThreadLocal<MemorySegment> SCRATCH =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(JAVA_LONG, RUSAGE_LONGS));

    /** The counter of reads for systems that have none. */
    private static final AtomicLong UNKNOWN_READS = new AtomicLong();

    private final int descriptor;

    private LinuxFile(int descriptor) {
        this.descriptor = descriptor;
    }

    /** Opens a file. Returns null if that fails, or if this system or JVM does not allow the system calls. */
    static @Nullable LinuxFile open(Path path) {
        if (!AVAILABLE) {
            return null;
        }
        try (Arena arena = Arena.ofConfined()) {
            int descriptor = (int) LinuxCalls.OPEN.invokeExact(arena.allocateFrom(path.toString()), O_RDWR_CLOEXEC);
            if (descriptor < 0) {
                return null;
            }
            int _ = (int) LinuxCalls.FADVISE.invokeExact(descriptor, 0L, 0L, POSIX_FADV_RANDOM);
            return new LinuxFile(descriptor);
        } catch (Throwable e) {
            throw LinuxCalls.impossible(e);
        }
    }

    /**
     * Fills the remaining space of a buffer outside the heap, without a change of its position. Returns false after any
     * error, and if the cache lacks some bytes and {@code wait} is false.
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

    @Nullable
    PageWaits openWaits(Reactor reactor) {
        return PageWaits.open(descriptor, reactor);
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
    }
}
