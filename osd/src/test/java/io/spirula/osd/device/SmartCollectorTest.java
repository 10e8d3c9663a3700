package io.spirula.osd.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.device.SmartReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SmartCollectorTest {
    private static final List<PhysicalDisk> DISKS = List.of(new PhysicalDisk("sda", "M_1", "M", "1", "", "7", 0));

    @TempDir
    Path root;

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).resolveSibling("."));
        Files.writeString(root.resolve(name), text);
        Files.setPosixFilePermissions(root.resolve(name), PosixFilePermissions.fromString("rwx------"));
    }

    private SmartCollector collector() {
        return new SmartCollector(root, DISKS, Duration.ofMinutes(1));
    }

    private static String collect(SmartCollector collector) throws InterruptedException {
        collector.collect(true);
        return collector.reports().getOrDefault("M_1", "");
    }

    @Test
    void theTimersFileIsReadUnlessItIsOfAnEarlierDiskWithThatName() throws Exception {
        write("run/spirula-smart/sda-6.json", "earlier");
        assertThat(collect(collector())).contains(SmartReport.NOT_INSTALLED);
        write("run/spirula-smart/sda-7.json", "x".repeat(100_000));
        assertThat(collect(collector())).startsWith("xxx").hasSize(SmartReport.CHARS_MAX + 1);
    }

    @Test
    void smartctlRunsOnlyIfTheDiskMayBeOpened() throws Exception {
        write("usr/sbin/smartctl", "#!/bin/sh\necho \"$@\"; exit 8\n");
        assertThat(collect(collector())).contains("spirula-smart.timer");
        write("dev/sda", "");
        assertThat(collect(collector())).contains("--nocheck=standby").endsWith("/dev/sda\n");
    }

    @Test
    void aSleepingDiskKeepsItsLastReport() throws Exception {
        write("dev/sda", "");
        write(
                "usr/sbin/smartctl",
                "#!/bin/sh\n[ -e $0.ran ] && echo asleep && exit 3; touch $0.ran; echo '\"smart_status\"'\n");
        SmartCollector collector = collector();
        assertThat(collect(collector)).contains("smart_status");
        assertThat(collect(collector)).contains("smart_status");
        assertThat(collect(collector())).isEqualTo("asleep\n");
    }

    @Test
    void aSmartctlThatNeverEndsIsGivenUp() throws Exception {
        write("dev/sda", "");
        write("usr/sbin/smartctl", "#!/bin/sh\nexec yes\n");
        assertThat(collect(new SmartCollector(root, DISKS, Duration.ofMillis(50))))
                .contains("did not end");
    }
}
