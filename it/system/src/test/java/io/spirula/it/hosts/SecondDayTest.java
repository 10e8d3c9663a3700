package io.spirula.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Await;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Grows a server on directories to a cluster, and takes that through the routine jobs of docs/operate/operations.md,
 * under a {@link CheckedLoad}. No host runs sshd, and the long jobs are interrupted and repeated.
 */
@SystemTest
@Tag(Tier.Nightly.HOSTS)
class SecondDayTest {
    private static final String CONF = "export CEPH_CONF=/mnt/a/ceph.conf\n";

    private final HostLab lab = HostLab.require();
    private final CheckedLoad load = new CheckedLoad(lab, CONF, "http://10.99.0.1:7480");

    SecondDayTest() throws IOException {}

    @AfterEach
    void destroy() throws IOException {
        load.close();
        lab.close();
    }

    @Test
    void noJobStopsAClientOrLosesAWrite() {
        String disk = lab.disk();
        String foreign = lab.disk();
        List.of(1, 2, 3, 4).parallelStream()
                .forEach(host -> install(host, host == 2 ? new String[] {disk, foreign} : new String[0]));
        startServer(1, "", "");
        load.start();

        load.event("three more hosts", this::grow);
        load.event("a working disk is replaced by a device", () -> workingDisk(disk, foreign));
        load.event("a dead disk is replaced", this::deadDisk);
        load.event("maintenance with a reboot", this::maintenance);
        load.event("a new address", this::newAddress);
        load.event("a lost host", this::lostHost);
        load.event("an upgrade", this::upgrade);
        load.event("a host is drained", this::drainedHost);

        load.check();
    }

    private void install(int host, String... disks) {
        lab.install(host, disks);
        lab.run(host, "systemctl disable --now ssh").ok();
    }

    private void startServer(int host, String options, String token) {
        lab.run(host, """
            set -e
            install -d -o ceph -g ceph /mnt/a /mnt/b
            printf '%%s\\n' 'SPIRULA_DISKS="/mnt/a /mnt/b"' 'SPIRULA_OPTIONS="%s"' %s > /etc/default/spirula
            systemctl enable --now spirula""".formatted(options, token.isEmpty() ? "" : "SPIRULA_JOIN_TOKEN=" + token))
                .ok();
        Await.that(
                "h" + host + " serves",
                CheckedLoad.PATIENCE,
                () -> lab.run(host, "journalctl -u spirula").out(),
                log -> log.contains("S3 endpoint"));
    }

    private String token() {
        return load.run("spirula token /mnt/a").strip();
    }

    private void grow() {
        startServer(2, "", token());
        startServer(3, "--process-per-disk", token());
        lab.run(4, "spirula add-host 10.99.0.4 --join " + token()).ok();
        load.run("spirula add-osd h4 /srv/a /srv/b");
        assertThat(load.run("ceph orch host ls")).contains("4 hosts in cluster");
        assertThat(load.run("ceph osd stat")).contains("8 up");
        assertThat(lab.run(3, "pgrep -c -u ceph -f runtime/bin/java").ok().out())
                .isEqualTo("3\n");
        Await.that(
                "three copies",
                CheckedLoad.PATIENCE,
                () -> load.run("ceph osd pool get data size"),
                "size: 3\n"::equals);
    }

    /** Interrupts a command once it has printed something, and runs it again. */
    private String interruptAndRepeat(String command) {
        load.run("rm -f /tmp/job; " + command
                + " > /tmp/job 2>&1 & until [ -s /tmp/job ]; do sleep 0.1; done; kill -9 $! || true");
        return load.run("cat /tmp/job; " + command);
    }

    private String firstOsdOf(String host) {
        return load.run("ceph osd ls-tree " + host).lines().findFirst().orElseThrow();
    }

    private void workingDisk(String disk, String foreign) {
        String osd = firstOsdOf("h2");
        String sum = "head -c 4M " + foreign + " | cksum";
        String before =
                lab.run(2, "mkfs.ext4 -q " + foreign + " && " + sum).ok().out();
        assertThat(load.refusal("spirula replace-osd " + osd + " " + foreign)).contains(foreign + " has data");
        assertThat(lab.run(2, sum).ok().out()).isEqualTo(before);

        interruptAndRepeat("spirula replace-osd " + osd + " " + disk);
        assertThat(load.run("ceph osd ls-tree h2").lines()).hasSize(2).doesNotContain(osd);
        assertThat(lab.run(2, "findmnt " + disk).ok().out()).contains("/var/lib/ceph");
    }

    private void deadDisk() {
        String osd = firstOsdOf("h4");
        load.run("ceph orch daemon stop osd." + osd);
        load.awaitHealth("OSD_DOWN");
        lab.run(4, "rm -r /srv/a").ok();
        assertThat(interruptAndRepeat("spirula replace-osd " + osd + " /srv/c")).contains("is being refilled");
    }

    private void maintenance() {
        load.run("spirula maintenance enter h3");
        assertThat(load.refusal("spirula maintenance enter h2")).contains("h2");
        lab.lab("kill", "3").ok();
        load.awaitWrites();
        lab.lab("start", "3").ok();
        load.run("spirula maintenance exit h3");
    }

    private void newAddress() {
        assertThat(load.refusal("spirula set-address h2 10.99.0.22")).contains("does not have the address");
        lab.run(2, "sysctl -q net.ipv4.conf.host0.promote_secondaries=1; ip address add 10.99.0.22/24 dev host0")
                .ok();
        interruptAndRepeat("spirula set-address h2 10.99.0.22");
        lab.run(2, "ip address del 10.99.0.2/24 dev host0").ok();
        assertThat(load.run("ceph mon dump; ceph osd dump"))
                .contains("10.99.0.22:")
                .doesNotContain("10.99.0.2:");
    }

    private void lostHost() {
        lab.lab("erase", "2").ok();
        load.awaitHealth("OSD_HOST_DOWN");
        interruptAndRepeat("spirula remove-host h2");
        assertThat(load.run("ceph mon dump; ceph osd tree; ceph orch host ls")).doesNotContain("h2");
        assertThat(load.run("ceph mon stat")).doesNotContain("10.99.0.22");
    }

    private void upgrade() {
        List.of(1, 3, 4).forEach(host -> lab.copyNextVersion(host, "999", "/root/next.deb"));
        List.of(1, 3, 4).parallelStream()
                .forEach(host -> lab.run(host, "dpkg --install /root/next.deb").ok());
        assertThat(interruptAndRepeat("spirula upgrade")).contains("all hosts have version 999");
    }

    private void drainedHost() {
        assertThat(load.refusal("spirula remove-host h4")).contains("cannot be removed");
        install(5);
        lab.copyNextVersion(5, "999", "/root/next.deb");
        lab.run(5, "dpkg --install /root/next.deb").ok();
        startServer(5, "", token());
        load.run("ceph orch host drain h4 && ceph mgr fail");
        interruptAndRepeat("spirula remove-host h4");
        assertThat(load.run("ceph mon dump; ceph osd tree; ceph orch host ls")).doesNotContain("h4");
        assertThat(lab.run(4, "ls /srv/b /srv/c").ok().out()).doesNotContain("keyring", "store");
    }
}
