package io.spirula.osd.store.disk;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Allocates memory in transparent huge pages. A direct read or write of such memory needs one segment for 2 MiB instead
 * of 512, so the kernel pins fewer pages, and sends the disk fewer and larger requests.
 */
public final class HugePages {
    private static final int HUGE_PAGE_BYTES = 2 << 20;
    private static final int MADV_HUGEPAGE = 14;

    private HugePages() {}

    /** Returns aligned memory that the garbage collector frees, or nothing if this system or JVM cannot map it. */
    @SuppressWarnings("restricted")
    public static Optional<ByteBuffer> allocate(int bytes) {
        MemorySegment mapped =
                LinuxFile.AVAILABLE ? LinuxCalls.map(LinuxCalls.NO_FILE, 0, (long) bytes + HUGE_PAGE_BYTES) : null;
        if (mapped == null) {
            return Optional.empty();
        }
        MemorySegment aligned = mapped.reinterpret(Arena.ofAuto(), LinuxCalls::unmap)
                .asSlice(-mapped.address() & (HUGE_PAGE_BYTES - 1), bytes);
        long madvise = LinuxCalls.IS_ARM ? 233 : 28;
        LinuxCalls.syscall(
                madvise, aligned.address(), bytes, MADV_HUGEPAGE, 0); // After a failure, the pages are small.
        return Optional.of(aligned.asByteBuffer());
    }
}
