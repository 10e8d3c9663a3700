package io.spirula.osd.device;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;

/** The numbers of reads and writes that some disks have completed, for all their users. */
public record DiskActivity(long reads, long writes) {
    /** The positions in a disk's file {@code stat}. Linux: Documentation/block/stat.rst. */
    private static final int READS = 0;

    private static final int WRITES = 4;

    /** Returns the activity of a device's disks, or nothing if the kernel does not tell it. No disk is accessed. */
    public static Optional<DiskActivity> of(BlockDevice device) {
        return of(Path.of("/sys/block"), device.disks());
    }

    static Optional<DiskActivity> of(Path directory, Collection<String> disks) {
        long reads = 0;
        long writes = 0;
        for (String disk : disks) {
            try {
                String[] fields = Files.readString(directory.resolve(disk).resolve("stat"))
                        .strip()
                        .split(" +", -1);
                reads += Long.parseLong(fields[READS]);
                writes += Long.parseLong(fields[WRITES]);
            } catch (IOException e) {
                return Optional.empty();
            }
        }
        // A queue without statistics counts nothing.
        return writes == 0 ? Optional.empty() : Optional.of(new DiskActivity(reads, writes));
    }
}
