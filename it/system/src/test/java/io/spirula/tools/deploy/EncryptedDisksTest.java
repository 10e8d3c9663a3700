package io.spirula.tools.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.testing.rados.RadosCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the helper's requests for raw and encrypted disks, and the guide's commands, with real cryptsetup and real
 * monitors. The host is a Linux guest without systemd.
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
    private static final String KEY = "c2VjcmV0IGtleSBvZiB0aGUgdGVzdCdzIGRpc2tzLi4=";
    private static final String OSD = "11111111-1111-4111-8111-111111111111";
    private static final String BLOCK = "22222222-2222-4222-8222-222222222222";
    private static final String DATABASE = "33333333-3333-4333-8333-333333333333";
    private static final List<String> VOLUMES = List.of("osd-" + OSD, "block-" + BLOCK, "db-" + DATABASE);
    private static final String READ = "cat /var/lib/ceph-dmcrypt/*/data; head -n 1 /dev/mapper/spirula-block-*";
    private static final String MARKERS = "marker\nmarker\nmarker";

    @TempDir
    Path temp;

    /** The guest, which connects for each script. */
    private record Guest(ServerSocket port) {
        String ok(String script) throws IOException {
            try (Socket socket = port.accept()) {
                socket.setSoTimeout(PATIENCE_MILLIS);
                socket.getOutputStream().write(("set -e\n" + script).getBytes(StandardCharsets.UTF_8));
                socket.shutdownOutput();
                String[] parts =
                        new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("\0", -1);
                assertThat(parts[0]).as(parts[2]).isEqualTo("0");
                return parts[1];
            }
        }

        String ask(String request) throws IOException {
            return ok("printf '%s\\n' " + request + " | /usr/libexec/spirula/helper.sh");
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
                Guest guest = new Guest(port);
                for (String uuid : List.of(OSD, BLOCK, DATABASE)) {
                    client.run("config-key set", Map.of("key", "dm-crypt/osd/" + uuid + "/luks", "val", KEY));
                }
                encrypt(guest);
                unlockAgain(guest);
                giveUp(guest);
                guest.ok("head -c 32 /dev/urandom > /media/usb/spirula.key\n" + guide("A server on LUKS")
                        + "echo marker > /mnt/disk1/file; umount /mnt/disk1; ! grep -q marker $SHARED/disk3");
            } finally {
                machine.destroy();
            }
        }
    }

    private static void encrypt(Guest guest) throws IOException {
        guest.ok("mkdir /run/osd; touch /run/osd/done; mkfs.ext4 -q -L spirula-osd -U " + OSD
                + " -d /run/osd /dev/loop4");
        assertThat(guest.ask("check /dev/loop4 osd")).isEqualTo(OSD + "\nused\nok");
        guest.ok("mkfs.ext4 -q -F -L other /dev/loop4");
        assertThat(guest.ask("encrypt /dev/loop4 osd " + OSD + " " + KEY)).contains("/dev/loop4 has data");
        assertThat(guest.ask("check /dev/loop0 luks-osd")).isEqualTo("ok");
        guest.ok("printf '#!/bin/sh\\nexit 1\\n' > /run/bin/dd; chmod +x /run/bin/dd");
        assertThat(guest.ask("encrypt /dev/loop0 osd " + OSD + " " + KEY))
                .as("interrupted")
                .doesNotEndWith("ok");
        guest.ok("rm /run/bin/dd");
        assertThat(guest.ask("check /dev/loop0 luks-osd")).isEqualTo(OSD + "\nok");
        for (int round = 0; round < 2; round++) {
            assertThat(guest.ask("encrypt /dev/loop0 osd " + OSD + " " + KEY))
                    .isEqualTo("/var/lib/ceph-dmcrypt/osd-" + OSD + "\nok");
        }
        assertThat(guest.ask("encrypt /dev/loop1 block " + BLOCK + " " + KEY))
                .isEqualTo("/dev/mapper/spirula-block-" + BLOCK + "\nok");
        assertThat(guest.ask("encrypt /dev/loop2 db " + DATABASE + " " + KEY)).endsWith("\nok");
        guest.ok("""
                runuser -u ceph -- sh -ec 'for place in /var/lib/ceph-dmcrypt/*; do echo marker > $place/data; done
                    echo marker 1<> /dev/mapper/spirula-block-%s'""".formatted(BLOCK));
        assertThat(guest.ask("check /dev/loop0 luks-osd")).isEqualTo(OSD + "\nused\nok");
        assertThat(guest.ask("check /dev/loop0 osd")).contains("has data");
        assertThat(guest.ask("prepare /dev/mapper/spirula-block-" + BLOCK + " osd"))
                .contains("belongs to the user ceph");
        assertThat(guest.ask("find"))
                .contains("luks-osd " + OSD + " /dev/loop0", "luks-block " + BLOCK + " /dev/loop1");
    }

    private void unlockAgain(Guest guest) throws IOException {
        guest.ok(POWER_OFF);
        assertThat(guest.ok("outside grep -lF -e marker -e other -e " + KEY + " $SHARED/disk?"))
                .hasLineCount(1)
                .endsWith("disk4");
        assertThat(guest.ask("unlock osd-" + OSD + " " + KEY.replace('c', 'd'))).doesNotEndWith("ok");
        assertThat(guest.ask("unlock osd-" + BLOCK + " " + KEY)).contains("has not been prepared as such a volume");
        for (String volume : VOLUMES) {
            assertThat(guest.ask("unlock " + volume + " " + KEY)).isEqualTo("ok");
        }
        assertThat(guest.ok(READ)).isEqualTo(MARKERS);

        guest.ok("ceph-monstore-tool " + temp + "/cluster.backup backup\n" + POWER_OFF);
        guest.ok(guide("After losing all monitors"));
        assertThat(guest.ok(READ)).isEqualTo(MARKERS);
    }

    private static void giveUp(Guest guest) throws IOException {
        assertThat(guest.ask("release " + OSD + " keep")).isEqualTo("ok");
        assertThat(guest.ok("ls /dev/mapper /etc/ceph/dmcrypt"))
                .contains("db-", "block-")
                .doesNotContain("osd-");
        assertThat(guest.ask("check /dev/loop0 osd")).contains("has data");
        assertThat(guest.ask("release " + BLOCK + " zap")).isEqualTo("ok");
        assertThat(guest.ask("check /dev/loop1 osd")).isEqualTo("ok");
        assertThat(guest.ask("leave h")).isEqualTo("ok");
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
