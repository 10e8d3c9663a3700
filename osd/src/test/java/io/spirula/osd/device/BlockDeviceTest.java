package io.spirula.osd.device;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Block devices with the directory structure of /sys. */
class BlockDeviceTest {
    @TempDir
    Path sys;

    @BeforeEach
    void layOut() throws IOException {
        disk("sda", "1");
        disk("nvme0n1", "0");
        disk("dm-0", "1");
        disk("dm-1", "0");
        Files.createDirectories(sys.resolve("sda/sda2"));
        Files.writeString(sys.resolve("sda/sda2/partition"), "2\n");
        below("dm-0", "sda/sda2");
        below("dm-0", "dm-1");
        below("dm-1", "nvme0n1");
    }

    private void disk(String name, String rotational) throws IOException {
        Files.createDirectories(sys.resolve(name).resolve("queue"));
        Files.createDirectories(sys.resolve(name).resolve("slaves"));
        Files.writeString(sys.resolve(name).resolve("queue/rotational"), rotational + "\n");
    }

    private void below(String volume, String device) throws IOException {
        Path target = sys.resolve(device);
        Files.createSymbolicLink(sys.resolve(volume).resolve("slaves").resolve(target.getFileName()), target);
    }

    private BlockDevice device(String name) throws IOException {
        return BlockDevice.of(sys.resolve(name));
    }

    @Test
    void theKernelSaysWhichDisksTurn() throws IOException {
        assertThat(device("sda").type()).isEqualTo("hdd");
        assertThat(device("nvme0n1").type()).isEqualTo("ssd");
    }

    @Test
    void aPartitionIsItsDisk() throws IOException {
        assertThat(device("sda/sda2")).isEqualTo(device("sda"));
    }

    @Test
    void aLogicalVolumeIsOnAllTheDisksBelowIt() throws IOException {
        assertThat(device("dm-0").disks()).containsExactly("nvme0n1", "sda");
        assertThat(device("dm-0").type()).isEqualTo("hdd");
        assertThat(device("dm-1").type()).isEqualTo("ssd");
    }

    @Test
    void aFileSystemWithoutADeviceCountsAsADiskThatTurns() throws IOException {
        assertThat(device("0:42")).isEqualTo(BlockDevice.UNKNOWN);
        assertThat(BlockDevice.UNKNOWN.type()).isEqualTo("hdd");
    }

    @Test
    void aDevicesNumbersAreUnpackedAsTheyArePacked() {
        assertThat(BlockDevice.major(0xfe00)).isEqualTo(254);
        assertThat(BlockDevice.minor(0xfe00)).isZero();
        assertThat(BlockDevice.major(0x493103e0L)).isEqualTo(259);
        assertThat(BlockDevice.minor(0x493103e0L)).isEqualTo(300_000);
    }

    @Test
    void aVolumeIsEncryptedOnlyIfAllDevicesBelowItAre() throws IOException {
        Path volume = sys.resolve("dm-9");
        Path crypt = Files.createDirectories(volume.resolve("slaves/dm-8/dm"));
        Files.writeString(crypt.resolve("uuid"), "CRYPT-LUKS2-5e0c-disk1\n");
        Files.writeString(crypt.resolve("name"), "disk1\n");
        assertThat(BlockDevice.cryptVolumes(volume)).containsExactly("disk1");

        Files.createDirectories(volume.resolve("slaves/sdz/slaves"));
        assertThat(BlockDevice.cryptVolumes(volume)).isEmpty();
    }

    @Test
    void theActivityIsThatOfAllDisks() throws IOException {
        Files.writeString(
                sys.resolve("sda/stat"),
                "     120        3     9000       50       17        2      400       30        0\n");
        Files.writeString(sys.resolve("nvme0n1/stat"), "1234567890 0 8 1 3 0 24 1 0\n");
        assertThat(DiskActivity.of(sys, device("dm-0").disks())).contains(new DiskActivity(1_234_568_010, 20));
        assertThat(DiskActivity.of(sys, List.of("sda", "gone"))).isEmpty();
        assertThat(DiskActivity.of(sys, List.of())).isEmpty();
    }
}
