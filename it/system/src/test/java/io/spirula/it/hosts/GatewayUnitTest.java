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

/** Runs the unit of a separate S3 gateway as the guide says, on a host with systemd. */
@SystemTest
@Tag(Tier.Nightly.HOSTS)
class GatewayUnitTest {
    private static final String PROCESS = "/proc/$(systemctl show --value -p MainPID ceph-radosgw@rgw.h1)";

    @Test
    void aNewGatewayHasItsOwnUserAndAnOlderOneKeepsWorking(@TempDir Path temp) throws IOException {
        String commands = new GuidePage("operate/operations.md", temp)
                .blocks("S3 gateway")
                .getFirst();
        try (HostLab lab = HostLab.require()) {
            lab.start(1);
            lab.run(1, "spirula bootstrap 10.99.0.1 && ceph config set global osd_pool_default_size 1")
                    .ok();
            lab.run(1, "spirula add-osd h1 /srv/osd").ok();
            lab.run(1, "set -e\n" + commands).ok();
            assertThat(userOfGateway(lab)).isEqualTo("ceph-rgw");
            assertThat(lab.run(1, "ls " + PROCESS + "/root/var/lib/ceph").ok().out())
                    .isEqualTo("crash\n");

            // A host of release 0.1 has no user ceph-rgw.
            lab.run(1, "systemctl stop ceph-radosgw@rgw.h1 && userdel ceph-rgw && chown ceph /etc/ceph/*.rgw.*")
                    .ok();
            lab.run(1, "dpkg --install /root/spirula.deb && systemctl start ceph-radosgw@rgw.h1")
                    .ok();
            assertThat(userOfGateway(lab)).isEqualTo("ceph");
            assertThat(lab.run(1, "spirula doctor").out())
                    .contains("runs as the user ceph")
                    .doesNotContain("ms_client_mode", "auth caps");

            // A host that went back from release 0.2 to 0.1 keeps the user ceph-rgw, and may have new gateways.
            lab.run(1, """
                set -e
                systemctl stop ceph-radosgw@rgw.h1
                rm -r /etc/systemd/system/ceph-radosgw@rgw.h1.service.d
                sh /var/lib/dpkg/info/spirula.postinst configure 0.1.0
                systemctl start ceph-radosgw@rgw.h1""").ok();
            assertThat(userOfGateway(lab)).isEqualTo("ceph");
        }
    }

    private static String userOfGateway(HostLab lab) {
        Await.that(
                "the gateway listens",
                Duration.ofMinutes(5),
                () -> lab.run(1, "ss -ltn").out(),
                ports -> ports.contains(":7480"));
        return lab.run(1, "stat -c %U " + PROCESS).ok().out().strip();
    }
}
