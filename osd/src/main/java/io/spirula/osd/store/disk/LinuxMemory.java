package io.spirula.osd.store.disk;

/** Linux's system calls for the memory of the process. */
public final class LinuxMemory {
    /** The advice that faults pages in without changing them. Linux has it since version 5.14. */
    private static final long MADV_POPULATE_WRITE = 23;

    private LinuxMemory() {}

    /** Faults in the pages of a mapped range without changing them. Returns false if Linux cannot do that. */
    public static boolean populate(long address, long lengthBytes) {
        if (!LinuxFile.AVAILABLE) {
            return false;
        }
        long madvise = LinuxCalls.IS_ARM ? 233 : 28;
        return LinuxCalls.syscall(madvise, address, lengthBytes, MADV_POPULATE_WRITE, 0) == 0;
    }
}
