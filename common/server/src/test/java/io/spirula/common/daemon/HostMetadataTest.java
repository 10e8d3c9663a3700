package io.spirula.common.daemon;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.HostName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostMetadataTest {
    @Test
    void theFactsAreThoseOfTheRunningKernel() throws IOException {
        assertThat(HostMetadata.collect())
                .containsEntry("os", uname("-s"))
                .containsEntry("kernel_version", uname("-r"))
                .containsEntry("kernel_description", uname("-v"))
                .containsEntry("arch", uname("-m"));
    }

    @Test
    void metadataHaveTheWholeNameAndTheCrushTreeTheShortOne() {
        assertThat(HostMetadata.collect()).containsEntry("hostname", HostName.full());
        assertThat(HostName.brief("box7.lab.example")).isEqualTo("box7");
        assertThat(HostName.brief("box7")).isEqualTo("box7");
    }

    private static String uname(String option) throws IOException {
        Process process = new ProcessBuilder("uname", option).start();
        return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    }

    @Test
    void processorDistributionAndMemoryAreReadFromTheHostsFiles(@TempDir Path root) throws IOException {
        write(root, "etc/os-release", """
                PRETTY_NAME="Debian GNU/Linux 12 (bookworm)"
                VERSION_ID="12"
                ID=debian
                """);
        write(root, "proc/cpuinfo", "processor\t: 0\nmodel name\t: Some Processor 9\n");
        write(root, "proc/meminfo", "MemTotal:       16384000 kB\nSwapTotal:             0 kB\n");
        assertThat(HostMetadata.collect(root))
                .containsEntry("distro", "debian")
                .containsEntry("distro_description", "Debian GNU/Linux 12 (bookworm)")
                .containsEntry("distro_version", "12")
                .containsEntry("cpu", "Some Processor 9")
                .containsEntry("mem_total_kb", "16384000")
                .containsEntry("mem_swap_kb", "0");
    }

    @Test
    void whatTheHostDoesNotTellIsLeftOut(@TempDir Path root) throws IOException {
        write(root, "etc/os-release", "ID=debian\n");
        write(root, "proc/cpuinfo", "processor\t: 0\nCPU implementer\t: 0x41\n");
        assertThat(HostMetadata.collect(root))
                .containsEntry("distro", "debian")
                .doesNotContainKeys("cpu", "distro_version", "distro_description", "mem_total_kb", "mem_swap_kb");
    }

    private static void write(Path root, String file, String text) throws IOException {
        Path path = root.resolve(file);
        Files.createDirectories(path.resolveSibling("."));
        Files.writeString(path, text);
    }

    @ParameterizedTest
    @CsvSource({
        "0::/system.slice/system-ceph.slice/ceph-osd@3.service, , , systemd, ceph-osd@3",
        "1:name=systemd:/system.slice/spirula.service, , , systemd, spirula",
        "0::/system.slice/storage.service, SYSTEMD_EXEC_PID, 42, systemd, storage",
        "0::/system.slice/ssh.service, SYSTEMD_EXEC_PID, 7, other, ",
        "0::/system.slice/spirula.service, SPIRULA_VSTART_DIR, /tmp/c, vstart, ",
        "0::/, , , other, ",
    })
    void aDaemonNamesOnlyTheUnitThatHasStartedIt(
            String cgroup, String variable, String value, String kind, String unit, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("cgroup"), cgroup + "\n");
        Map<String, String> facts =
                HostMetadata.deployment(file, variable == null ? Map.of() : Map.of(variable, value), 42);
        assertThat(facts).containsEntry("deployment", kind);
        assertThat(facts.get("deployment_unit")).isEqualTo(unit);
    }
}
