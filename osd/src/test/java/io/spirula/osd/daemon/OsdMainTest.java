package io.spirula.osd.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.osd.device.BlockDevice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OsdMainTest {
    @TempDir
    Path temporary;

    private int mkfs() {
        String cluster = "--fsid=d477199e-4e1a-4087-9961-e4c629dd681b";
        String data = "--osd-data=" + temporary.resolve("osd");
        return OsdMain.run(List.of("--mkfs", "-i", "0", "-c", "/dev/null", cluster, data), DaemonLogControl.NONE);
    }

    @Test
    void noDatabaseIsCreatedInThePlaceOfADiskThatIsNotMounted() throws IOException {
        Path database = Files.createDirectory(temporary.resolve("mnt")).resolve("osd.0");
        Path directory = Files.createDirectory(temporary.resolve("osd"));
        Files.createSymbolicLink(directory.resolve("block.db"), database);

        assertThat(mkfs()).isEqualTo(1);
        assertThat(database).doesNotExist();
        Files.createDirectory(database);
        assertThat(mkfs()).isZero();
        assertThat(database.resolve("db")).isNotEmptyDirectory();
    }

    @Test
    void theMetadataNamesTheDisksOfTheDatabase() throws IOException {
        Path directory = Files.createDirectory(temporary.resolve("osd"));
        Path database = Files.createDirectory(temporary.resolve("fast"));
        assertThat(OsdStoreMetadataReport.read(directory, BlockDevice.UNKNOWN)).doesNotContainKey("bluefs_db_devices");
        Files.createSymbolicLink(directory.resolve("block.db"), database);

        assertThat(mkfs()).isZero();
        assertThat(OsdStoreMetadataReport.read(directory, BlockDevice.UNKNOWN))
                .containsEntry(
                        "bluefs_db_devices",
                        String.join(",", BlockDevice.under(database).disks()));
    }
}
