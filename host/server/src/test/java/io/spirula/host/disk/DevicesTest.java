package io.spirula.host.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads a sysfs with the disks sda and sdb, two namespaces of one NVMe drive, and volumes on them. */
class DevicesTest {
    @TempDir
    Path sys;

    @BeforeEach
    void createDevices() throws IOException {
        for (String partition : List.of("sda/sda1", "sdb/sdb1", "sdb/sdb2", "nvme0n2/nvme0n2p1")) {
            Files.createFile(Files.createDirectories(block(partition)).resolve("partition"));
        }
        Files.createDirectories(block("nvme0n1"));
        link(block("dm-0/slaves"), "sda/sda1", "sdb/sdb1");
        link(block("dm-1/slaves"), "dm-0");
        Files.writeString(Files.createDirectories(block("dm-1/dm")).resolve("name"), "secret\n");
        link(sys.resolve("fs/btrfs/first/devices"), "sdb/sdb2", "nvme0n1");
        link(sys.resolve("fs/btrfs/second/devices"), "dm-1");
        Files.createDirectories(sys.resolve("fs/btrfs/features"));
    }

    private Path block(String path) {
        return sys.resolve("devices", path);
    }

    private void link(Path directory, String... blocks) throws IOException {
        for (String one : blocks) {
            Files.createSymbolicLink(
                    Files.createDirectories(directory).resolve(Path.of(one).getFileName()), block(one));
        }
    }

    @ParameterizedTest
    @CsvSource({"sdb/sdb2, sdb", "dm-0, sda+sdb", "dm-1, sda+sdb", "nvme0n1, nvme0", "nvme0n2/nvme0n2p1, nvme0"})
    void aBlockDeviceIsNamedAfterItsDrives(String block, String drives) throws IOException {
        assertThat(new Devices(sys).underBlocks(List.of(block(block)))).isEqualTo(drives);
    }

    @ParameterizedTest
    @CsvSource({"/absent/sdb2, nvme0+sdb", "/absent/mapper/secret, sda+sdb", "/absent/a b, /absent/a_b"})
    void subvolumesShareTheirDrivesEvenWithoutADeviceFile(String source, String drives) throws IOException {
        assertThat(new Devices(sys).underBtrfs(source)).isEqualTo(drives);
    }
}
