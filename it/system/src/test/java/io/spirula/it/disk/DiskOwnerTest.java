package io.spirula.it.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.host.disk.DiskDirectory;
import io.spirula.it.interop.Shell;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks whose disks a server takes. */
@Tag(Tier.CI)
class DiskOwnerTest {
    private static final Shell SHELL = new Shell(Map.of());
    private final Path directory;
    private final Path label;

    DiskOwnerTest(@TempDir Path directory) {
        Prerequisites.root();
        this.directory = directory;
        label = directory.resolve("spirula.label");
    }

    @Test
    void theDiskOfAnotherUserIsRefusedAndUnchanged() throws IOException {
        SHELL.run("chown", "nobody", Files.createFile(label).toString()).ok();
        assertThatThrownBy(new DiskDirectory(directory)::lock).hasMessageContaining("belongs to the user nobody");
        assertThat(directory.toFile().list()).containsExactly("spirula.label");
    }

    @Test
    void aFileSystemMayGiveAllFilesToAnotherUser() throws IOException {
        Prerequisites.installed("bindfs", "bindfs");
        Shell.Result mount = SHELL.run("bindfs", "--force-user=nobody", directory.toString(), directory.toString());
        Prerequisites.check(
                mount.code() == 0, "cannot mount with FUSE: " + mount.err().strip());
        try {
            assertThat(Files.getOwner(Files.createFile(label)).getName()).isEqualTo("nobody");
            DiskDirectory disk = new DiskDirectory(directory);
            disk.lock();
            disk.unlock();
        } finally {
            SHELL.run("umount", "-l", directory.toString()).ok();
        }
    }
}
