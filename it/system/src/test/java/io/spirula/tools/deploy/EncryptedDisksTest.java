package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.host.setup.NewOsd;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.testing.rados.RadosCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code add-osd --dmcrypt} and the guide's commands with real cryptsetup and real monitors. The host is a Linux
 * guest, with stand-ins for systemd and ceph-osd. The test is in this module because it needs the distribution.
 */
@SystemTest
@Tag(Tier.Nightly.KERNEL)
class EncryptedDisksTest {
    private static final int PATIENCE_MILLIS = 600_000;
    private static final String KERNELS = System.getenv()
            .getOrDefault("KERNEL_GUEST_CACHE", System.getProperty("user.home") + "/.cache/kernel-guest");
    private static final String POWER_OFF = """
    umount /var/lib/ceph-dmcrypt/*
    for volume in /dev/mapper/spirula-*; do cryptsetup close $volume; done""";
    private static final String BOOT = """
    for volume in $(sed -n 's/^Wants=spirula-unlock@\\(.*\\).service/\\1/p' /etc/systemd/system/ceph-osd@*/*); do
      /usr/libexec/spirula/unlock-disk.sh $volume
    done""";
    private static final String READ =
            "cd /var/lib/ceph/osd; cat ceph-1/store/data ceph-[12]/block.db/data; head -n 1 ceph-2/block";
    private static final String MARKERS = "marker 1\nmarker db 1\nmarker db 2\nmarker block 2";

    @TempDir
    Path temp;

    /** The guest, which connects for each script. The prelude runs before the script. */
    private record Guest(ServerSocket port, String prelude) implements Host {
        @Override
        public ScriptResult run(String script) {
            try (Socket socket = port.accept()) {
                socket.setSoTimeout(PATIENCE_MILLIS);
                socket.getOutputStream().write((prelude + script).getBytes(StandardCharsets.UTF_8));
                socket.shutdownOutput();
                String[] parts =
                        new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("\0", -1);
                return new ScriptResult(Integer.parseInt(parts[0]), parts[1], parts[2]);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public ScriptResult copy(Path file, String target) {
            throw new UnsupportedOperationException();
        }

        String ok(String script) {
            ScriptResult result = run("set -e\n" + script);
            assertThat(result.code()).as(result.error()).isZero();
            return result.out();
        }
    }

    @Test
    void disksAreEncryptedUnlockedAndGivenUp() throws IOException {
        Prerequisites.root();
        Prerequisites.installed(
                "qemu-system-x86 cryptsetup-bin && it/system/kernel-guest --prepare",
                "/usr/bin/qemu-system-x86_64",
                "cryptsetup",
                KERNELS + "/linux-image-amd64/initrd");
        try (RadosCluster cluster =
                        RadosCluster.builder(MgrDaemon::factory).osds(1).boot();
                ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port.setSoTimeout(PATIENCE_MILLIS);
            Path conf = cluster.writeConf(temp);
            Process machine = new ProcessBuilder(
                            "./kernel-guest",
                            "--timeout",
                            "1500",
                            conf.toString(),
                            "src/test/resources/interop/dmcrypt_guest.sh",
                            Integer.toString(port.getLocalPort()),
                            VstartCluster.BIN.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(Path.of("target/dmcrypt-guest.log").toFile())
                    .start();
            try (RadosCommandClient client = new RadosCommandClient(conf)) {
                Guest guest = new Guest(port, "");
                Deployment deployment =
                        new Deployment(client, _ -> guest, new PrintStream(OutputStream.nullOutputStream()), () -> {});
                createOsds(deployment, guest);
                unlockAgain(deployment, guest);
                giveUp(deployment, guest);
                guest.ok("head -c 32 /dev/urandom > /media/usb/spirula.key\n" + guide("A server on LUKS")
                        + "echo marker > /mnt/disk1/file; umount /mnt/disk1; ! grep -q marker $SHARED/disk3");
            } finally {
                machine.destroy();
            }
        }
    }

    private static int add(Deployment deployment, Guest guest, OsdLayout disks) {
        OsdLayout layout = new EncryptedDisks(deployment, guest, "h").open(disks);
        String uuid = guest.ok(layout.prepareScript()).lines().findFirst().orElseThrow();
        NewOsd osd = NewOsd.register(deployment.cluster(), uuid, NewOsd.ANY_ID);
        guest.ok(layout.startScript(Integer.toString(osd.id()), uuid, osd.keyring()));
        return osd.id();
    }

    private static void createOsds(Deployment deployment, Guest guest) {
        guest.ok("mkfs.ext4 -q -L marker /dev/loop4");
        assertThatThrownBy(() -> add(deployment, guest, new OsdLayout("/dev/loop0", false, "/dev/loop4")))
                .hasMessageContaining("/dev/loop4 has data");
        assertThat(guest.ok("wipefs /dev/loop0")).isEmpty();

        OsdLayout files = new OsdLayout("/dev/loop0", false, "/dev/loop2");
        for (String step : List.of("dd", "mv")) {
            Guest failing = new Guest(guest.port, step + "() { echo interrupted >&2; exit 1; }\n");
            assertThatThrownBy(() -> add(deployment, failing, files)).hasMessageContaining("interrupted");
        }
        assertThat(add(deployment, guest, files)).isEqualTo(1);
        OsdLayout raw = new OsdLayout("/dev/loop1", true, "/dev/loop2");
        assertThat(add(deployment, guest, raw)).isEqualTo(2);
        assertThat(add(deployment, guest, raw)).isEqualTo(2);
        assertThat(guest.run(new OsdLayout("/dev/loop0", false, null).prepareScript())
                        .error())
                .contains("has data");
        assertThat(guest.ok("cat /sys/block/dm-*/dm/uuid").lines())
                .hasSize(3)
                .allMatch(line -> line.startsWith("CRYPT-LUKS2"));
    }

    private void unlockAgain(Deployment deployment, Guest guest) throws IOException {
        guest.ok(POWER_OFF);
        List<String> secrets = new ArrayList<>(deployment.values("dm-crypt/").values());
        assertThat(secrets).hasSize(3);
        secrets.addAll(deployment.cluster().run("auth ls").findValuesAsText("key"));
        assertThat(guest.ok("outside grep -lF -e marker -e " + String.join(" -e ", secrets) + " $SHARED/disk?"))
                .hasLineCount(1)
                .endsWith("disk4");

        Host.ScriptResult away =
                guest.run("mkdir /run/away; ln -s /bin/false /run/away/ceph; PATH=/run/away:$PATH\n" + BOOT);
        assertThat(away.error()).contains("the monitors have not given its key");
        guest.ok(BOOT);
        assertThat(guest.ok(READ)).isEqualTo(MARKERS);

        guest.ok("ceph-monstore-tool " + temp + "/cluster.backup backup\n" + POWER_OFF);
        guest.ok(guide("After losing all monitors"));
        assertThat(guest.ok(READ)).isEqualTo(MARKERS);
    }

    private static void giveUp(Deployment deployment, Guest guest) {
        deployment.cluster().run("osd destroy", Map.of("id", 1, "yes_i_really_mean_it", true));
        guest.ok(HostScript.CLOSE_VOLUMES.with("1"));
        assertThat(guest.ok("ls /dev/mapper /etc/ceph/dmcrypt"))
                .contains("db-", "block-")
                .doesNotContain("osd-");
        assertThatThrownBy(() -> add(deployment, guest, new OsdLayout("/dev/loop0", false, null)))
                .hasMessageContaining("a key that the monitors do not have");

        guest.ok(HostScript.CLOSE_VOLUMES.with("all"));
        assertThat(guest.ok("ls /dev/mapper /etc/ceph/dmcrypt")).doesNotContain("-");
    }

    private String guide(String heading) throws IOException {
        String page = Files.readString(Path.of("../../docs/operate/encrypted-disks.md"));
        int start = page.indexOf("```sh\n", page.indexOf("## " + heading)) + "```sh\n".length();
        return page.substring(start, page.indexOf("```", start))
                .replace("/root", temp.toString())
                .replace("/dev/sdb", "/dev/loop3");
    }
}
