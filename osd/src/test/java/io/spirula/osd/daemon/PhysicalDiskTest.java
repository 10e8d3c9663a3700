package io.spirula.osd.daemon;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.osd.device.PhysicalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PhysicalDiskTest {
    @TempDir
    Path root;

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).resolveSibling("."));
        Files.writeString(root.resolve(name), text, ISO_8859_1);
    }

    @Test
    void udevKnowsTheWholeModelAndTheSlot() throws IOException {
        write("sys/block/sda/dev", "8:0\n");
        write("sys/block/sda/size", "3907029168\n");
        write("sys/block/sda/device/model", "WDC WD20EFRX-68E\n");
        write("run/udev/data/b8:0", """
            E:ID_BUS=ata
            E:ID_MODEL=WDC_WD20EFRX-68EUZN0
            E:ID_SERIAL_SHORT=WD-A1
            E:ID_PATH=pci-0000:00:17.0-ata-1
            """);
        assertThat(OsdStoreMetadataReport.names(
                        List.of(PhysicalDisk.read(root, "sda"), PhysicalDisk.read(root, "vdb"))))
                .containsEntry("devices", "sda,vdb")
                .containsEntry("device_ids", "sda=WDC_WD20EFRX-68EUZN0_WD-A1")
                .containsEntry("device_paths", "sda=/dev/disk/by-path/pci-0000:00:17.0-ata-1")
                .containsEntry("device_sizes", "sda=2000398934016,vdb=0")
                .containsEntry("device_serials", "sda=WD-A1");
    }

    @Test
    void aSasDiskIsNamedByTheNumberOnItsLabel() throws IOException {
        write("sys/block/sdb/dev", "8:16\n");
        write("run/udev/data/b8:16", """
            E:ID_BUS=scsi
            E:ID_VENDOR=SEAGATE
            E:ID_MODEL=ST4000NM0043
            E:ID_SERIAL_SHORT=5000c50000000001
            E:ID_SCSI_SERIAL=Z1
            """);
        assertThat(PhysicalDisk.read(root, "sdb").id()).isEqualTo("SEAGATE_ST4000NM0043_Z1");
    }

    @Test
    void withoutUdevTheKernelsNamesServe() throws IOException {
        write("sys/block/nvme0n1/device/model", "Samsung SSD 970 EVO   \n");
        write("sys/block/nvme0n1/device/serial", "S4,=1  \n");
        write("sys/block/sda/device/model", "ST16000NM001G\n");
        write("sys/block/sda/device/vpd_pg80", "\0\200\0$   ZL2\0");
        assertThat(PhysicalDisk.read(root, "nvme0n1").id()).isEqualTo("Samsung_SSD_970_EVO_S4_1");
        assertThat(PhysicalDisk.read(root, "sda").id()).isEqualTo("ST16000NM001G_ZL2");
    }

    @Test
    void aModelAloneIsNoId() throws IOException {
        write("sys/block/sda/device/model", "Virtual disk\n");
        assertThat(PhysicalDisk.read(root, "sda").key()).isEqualTo("sda");
    }
}
