package io.spirula.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.guide.GuidePage;
import io.spirula.it.interop.Await;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the unit {@code spirula} of the Debian package as the guide says, on a host with systemd. */
@SystemTest
@Tag(Tier.Nightly.HOSTS)
class ServerUnitTest {
    private static final String CONF = "export CEPH_CONF=/mnt/disk3/ceph.conf; ";

    @Test
    void theServerComesBackAfterItsHostWasKilled(@TempDir Path temp) throws IOException {
        String commands = new GuidePage("operate/server.md", temp)
                .blocks("As a service")
                .getFirst()
                .replace("...", "a-chosen-key");
        try (HostLab lab = HostLab.require()) {
            lab.start(1);
            lab.lab("run", "1", "bash", "-euc", "mkdir /mnt/disk{1..4}\n" + commands)
                    .ok();
            await(lab, "journalctl -u spirula", "access key   a-chosen-key");
            lab.run(1, CONF + "echo greeting | rados -p rbd put object -").ok();

            lab.lab("kill", "1").ok();
            lab.lab("start", "1").ok();

            await(lab, CONF + "timeout 60 rados -p rbd get object -", "greeting");
            assertThat(lab.run(1, "systemctl stop spirula && systemctl show -p Result spirula")
                            .ok()
                            .out())
                    .contains("success");
        }
    }

    private static void await(HostLab lab, String command, String text) {
        Await.that(text, Duration.ofMinutes(5), () -> lab.run(1, command).out(), out -> out.contains(text));
    }
}
