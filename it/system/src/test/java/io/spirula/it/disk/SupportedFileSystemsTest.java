package io.spirula.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.FileBackedDataDevice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what a store assumes about its file system. Requires root to mount one. */
@Tag(Tier.CI)
class SupportedFileSystemsTest {
    private static final int MIB = 1 << 20;

    @ParameterizedTest
    @CsvSource({"e2fsprogs, mkfs.ext4", "xfsprogs, mkfs.xfs", "btrfs-progs, mkfs.btrfs"})
    void overwritesTakeNoSpace(String tools, String mkfs, @TempDir Path temp) throws IOException {
        Path store = Files.createDirectories(temp.resolve("store"));
        try (SmallDisk _ = SmallDisk.mount(temp, store, 512, tools, List.of(mkfs));
                var data = new FileBackedDataDevice(store, FileBackedDataDevice.FILE_BYTES, true)) {
            long free = freeAfterWriting(data, store, MIB);

            assertThat(freeAfterWriting(data, store, MIB / 2)).isGreaterThan(free - 4 * MIB);
        }
    }

    /** Writes the start of each of 64 mebibytes, and returns the free bytes of the file system. */
    private static long freeAfterWriting(BlockFile data, Path store, int length) throws IOException {
        for (long position = 0; position < 64 * MIB; position += MIB) {
            data.write(position, BlockFile.buffer(length));
        }
        data.sync();
        new Shell(Map.of()).run("sync", "--file-system", store.toString()).ok();
        return Files.getFileStore(store).getUsableSpace();
    }
}
