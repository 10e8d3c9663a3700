package io.spirula.it.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the clients for CephFS and rbd of Debian's kernel against Spirula, in a guest of {@code it/system/kernel-guest}.
 */
@SystemTest
@Tag(Tier.Nightly.KERNEL)
class KernelClientsTest {
    private static final String CEPH = VstartCluster.BIN.resolve("ceph").toString();
    private static final String SCRIPT = "src/test/resources/interop/kernel_clients.sh";
    private static final String KERNELS = System.getenv()
            .getOrDefault("KERNEL_GUEST_CACHE", System.getProperty("user.home") + "/.cache/kernel-guest");

    @Test
    void theKernelMountsAFileSystemAndMapsAnImageWithoutAWarning() throws IOException {
        Prerequisites.installed(
                "qemu-system-x86 kmod xz-utils attr ceph-common && it/system/kernel-guest --prepare",
                "/usr/bin/qemu-system-x86_64",
                "/usr/bin/rbd",
                "/usr/bin/setfattr",
                KERNELS + "/linux-image-amd64/initrd");
        try (VstartCluster cluster = VstartCluster.start("--osds", "1", "--mds", "3", "--objectstore", "memory")) {
            Shell shell = cluster.shell();
            shell.run(CEPH, "fs", "volume", "create", "a").ok();
            shell.run(CEPH, "fs", "set", "a", "max_mds", "2").ok();
            String key = shell.run(CEPH, "fs", "authorize", "a", "client.reader", "/", "r", "/many", "rw")
                    .ok()
                    .out();
            Path keyring = cluster.directory().resolve("keyring");
            Files.writeString(keyring, key, StandardOpenOption.APPEND);
            shell.run(CEPH, "osd", "pool", "create", "images", "8").ok();
            shell.run(VstartCluster.BIN.resolve("rbd").toString(), "create", "--size", "8M", "images/disk")
                    .ok();

            Shell.Result guest = shell.run(
                    List.of("./kernel-guest", "--timeout", "960", cluster.conf().toString(), SCRIPT, CEPH),
                    Duration.ofMinutes(17));

            assertThat(guest.ok().out()).endsWith("passed\n");
            String image = shell.run("rbd", "export", "--no-progress", "images/disk", "-")
                    .ok()
                    .out();
            assertThat(image.indexOf("written")).isEqualTo(1500 * 4096);
            assertThat(image.indexOf("later")).isEqualTo(1501 * 4096);
            String snapshot =
                    shell.run("rbd", "export", "images/disk@mapped", "-").ok().out();
            assertThat(snapshot.replace("\0", "")).isEqualTo("written\n");
        }
    }
}
