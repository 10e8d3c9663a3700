package io.spirula.mgr.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.types.Uuid;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class KnownDiskTest {
    private static KnownDisk disk(int osd, String host, String device) {
        return new KnownDisk(osd, Uuid.random(new SplittableRandom(osd)), host, device, "/mnt/disk" + osd);
    }

    @Test
    void aVolumeOnSeveralDrivesFailsWithEachOfThem() {
        var disks = List.of(
                disk(0, "one", "sdb"),
                disk(1, "one", "sda"),
                disk(2, "one", "sda+sdb"),
                disk(3, "one", "sdc"),
                disk(4, "two", "sda"));

        assertThat(KnownDisk.devices(disks))
                .isEqualTo(Map.of(0, "one sda", 1, "one sda", 2, "one sda", 3, "one sdc", 4, "two sda"));
    }
}
