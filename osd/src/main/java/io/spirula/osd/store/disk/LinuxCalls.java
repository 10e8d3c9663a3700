package io.spirula.osd.store.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/** The functions of Linux's C library that the JDK does not offer. They are linked when the first one is called. */
final class LinuxCalls {
    /** Some constants and numbers of system calls differ between AArch64 and x86-64. */
    static final boolean IS_ARM = System.getProperty("os.arch").equals("aarch64");

    private static final int PROT_READ_WRITE = 3;
    private static final int MAP_SHARED = 1;
    private static final int MAP_PRIVATE_ANONYMOUS = 0x22;

    /** The descriptor with which {@link #map} allocates memory. */
    static final int NO_FILE = -1;

    static final MethodHandle OPEN = function("open", JAVA_INT, ADDRESS, JAVA_INT);
    static final MethodHandle FADVISE = function("posix_fadvise", JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
    static final MethodHandle FALLOCATE = function("fallocate", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG);
    static final MethodHandle STATX = function("statx", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS);
    static final MethodHandle GETRUSAGE = function("getrusage", JAVA_INT, JAVA_INT, ADDRESS);
    static final MethodHandle PREADV2 =
            function("preadv2", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT, JAVA_LONG, JAVA_INT);
    private static final MethodHandle SYSCALL = function(
            "syscall",
            FunctionDescriptor.of(
                    JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
            Linker.Option.firstVariadicArg(1));
    private static final MethodHandle MMAP =
            function("mmap", ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG);
    private static final MethodHandle MUNMAP = function("munmap", JAVA_INT, ADDRESS, JAVA_LONG);
    private static final MethodHandle CLOSE = function("close", JAVA_INT, JAVA_INT);

    private LinuxCalls() {}

    private static MethodHandle function(String name, MemoryLayout result, MemoryLayout... parameters) {
        return function(name, FunctionDescriptor.of(result, parameters));
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, FunctionDescriptor type, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }

    /** Makes a Linux system call with up to four arguments, and returns its result, or -1 if it fails. */
    static long syscall(long number, long first, long second, long third, long fourth) {
        try {
            return (long) SYSCALL.invokeExact(number, first, second, third, fourth, 0L, 0L);
        } catch (Throwable e) {
            throw impossible(e);
        }
    }

    /** Maps a range of a file into memory. Returns null if that fails. */
    @SuppressWarnings("restricted")
    static @Nullable MemorySegment map(int descriptor, long offset, long length) {
        try {
            int flags = descriptor == NO_FILE ? MAP_PRIVATE_ANONYMOUS : MAP_SHARED;
            MemorySegment start = (MemorySegment)
                    MMAP.invokeExact(MemorySegment.NULL, length, PROT_READ_WRITE, flags, descriptor, offset);
            return start.address() == -1 ? null : start.reinterpret(length);
        } catch (Throwable e) {
            throw impossible(e);
        }
    }

    static void unmap(MemorySegment mapped) {
        try {
            int _ = (int) MUNMAP.invokeExact(mapped, mapped.byteSize());
        } catch (Throwable e) {
            throw impossible(e);
        }
    }

    static void close(int descriptor) {
        try {
            int _ = (int) CLOSE.invokeExact(descriptor);
        } catch (Throwable e) {
            throw impossible(e);
        }
    }

    static AssertionError impossible(Throwable e) {
        return new AssertionError("a native function throws no exception", e);
    }
}
