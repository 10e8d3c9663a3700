package io.spirula.it.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Await;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Builds a cluster of whole hosts over ssh, as docs/operate/server.md says, and takes it through faults of its hosts
 * and an upgrade, under a {@link CheckedLoad}.
 */
@SystemTest
@Tag(Tier.Nightly.HOSTS)
class DeploymentTest {
    private static final String UPGRADE = "spirula upgrade /root/next.deb --wait 120";

    private final HostLab lab;
    private final CheckedLoad load;

    DeploymentTest() throws IOException {
        Prerequisites.installed("iptables", "iptables");
        lab = HostLab.require();
        load = new CheckedLoad(lab, "", "http://10.99.0.1:7480");
    }

    @AfterEach
    void destroy() throws IOException {
        load.close();
        lab.close();
    }

    @Test
    void noEventStopsAClientOrLosesAWrite() {
        String disk = lab.disk();
        List.of(1, 2, 3).parallelStream()
                .forEach(host -> lab.install(host, host == 2 ? new String[] {disk} : new String[0]));
        lab.run(1, """
            set -e
            spirula bootstrap 10.99.0.1
            ceph config set global public_network 10.99.0.0/24
            ceph config set global osd_heartbeat_grace 10
            spirula add-host 10.99.0.2
            spirula add-host 10.99.0.3
            spirula add-osd h1 /srv/osd
            spirula add-osd h2 %s
            spirula add-osd h3 /srv/osd
            spirula add-gateway h1""".formatted(disk)).ok();
        load.start();

        load.event("mistakes of the operator", this::mistakes);
        load.event("a floating address", this::floatingAddress);
        load.event("a firewalled OSD", this::firewalledOsd);
        load.event("a killed gateway", this::killedGateway);
        load.event("a reinstallation", () -> reinstallation(disk));
        load.event("a disk moves to a new host", () -> movedDisk(disk));
        load.event("an upgrade during which a host loses its power", this::upgrade);

        load.check();
    }

    private void mistakes() {
        assertThat(load.refusal("spirula remove-host h3.example.com")).contains("has no host");
        assertThat(load.refusal("spirula add-gateway h1 --port 7480 --ssl-certificate /etc/ceph/none.pem"))
                .contains("none.pem");
        assertThat(load.run("ceph config dump")).doesNotContain("none.pem");
        lab.run(3, "mkdir /mnt/late; echo '/dev/late /mnt/late ext4 nofail 0 0' >> /etc/fstab")
                .ok();
        assertThat(load.refusal("spirula add-osd h3 /mnt/late")).contains("is not mounted");
        lab.run(3, "sed -i /late/d /etc/fstab").ok();
    }

    private void floatingAddress() {
        lab.run(3, "ip address add 10.99.0.100/24 dev host0").ok();
        String upFrom = entryOf("osd.2").replaceFirst("(?s).*( up_from \\d+ ).*", "$1");
        lab.run(3, "systemctl restart spirula").ok();
        String after = Await.that(
                "osd.2 is up again",
                CheckedLoad.PATIENCE,
                () -> entryOf("osd.2"),
                entry -> entry.startsWith("osd.2 up") && !entry.contains(upFrom));
        assertThat(after).contains("10.99.0.3:").doesNotContain("10.99.0.100");
        lab.run(3, "ip address del 10.99.0.100/24 dev host0").ok();
    }

    private void firewalledOsd() {
        firewall("--append");
        assertThat(load.awaitHealth("OSD_UNREACHABLE")).contains("osd.2", "h3");
        load.awaitWrites();
        assertThat(entryOf("osd.2")).startsWith("osd.2 down");
        firewall("--delete");
    }

    private void firewall(String action) {
        lab.lab("net", "3", "iptables", action, "INPUT", "-p", "tcp", "--dport", "6800:7300", "-j", "DROP")
                .ok();
    }

    private void killedGateway() {
        load.run("spirula add-gateway h3 --port 8000");
        assertThat(lab.run(3, "ss -ltn").out()).contains(":8000");
        // The unit would restart a gateway that was only killed.
        lab.run(3, "systemctl mask --runtime ceph-radosgw@rgw.h3 && systemctl kill --signal KILL ceph-radosgw@rgw.h3")
                .ok();
        assertThat(load.awaitHealth("RGW_DOWN")).contains("h3");
        lab.run(3, "systemctl unmask --runtime ceph-radosgw@rgw.h3").ok();
        load.run("spirula add-gateway h3");
    }

    private void reinstallation(String disk) {
        lab.lab("erase", "2").ok();
        lab.install(2, disk);
        load.awaitHealth("OSD_HOST_DOWN");
        load.run("spirula add-host 10.99.0.2");
        assertThat(load.run("spirula activate h2")).contains("h2: start osd.1");
    }

    private void movedDisk(String disk) {
        lab.install(4, disk);
        lab.run(2, "systemctl stop spirula").ok();
        lab.run(4, "hostname h2").ok();
        load.awaitHealth("OSD_HOST_DOWN");
        assertThat(load.refusal("spirula add-host 10.99.0.4")).contains("there is a host h2 already");
        lab.run(4, "hostname h4").ok();
        lab.run(2, "systemctl start spirula").ok();
        load.awaitHealth("HEALTH_OK");
        load.run("spirula add-host 10.99.0.4");
        assertThat(load.refusal("spirula activate h4")).contains("osd.1, which is up on another host");
        lab.run(2, "systemctl stop spirula && umount /var/lib/ceph-disks/* && systemctl start spirula")
                .ok();
        Await.that(
                "osd.1 is down", CheckedLoad.PATIENCE, () -> entryOf("osd.1"), entry -> entry.startsWith("osd.1 down"));
        assertThat(load.run("spirula activate h4")).contains("h4: start osd.1");
        assertThat(load.run("ceph osd ls-tree h4")).isEqualTo("1\n");
        load.run("spirula remove-host h2");
    }

    private void upgrade() {
        lab.copyNextVersion(1, "999", "/root/next.deb");
        assertThat(load.refusal("head -c 50M /root/next.deb > /root/cut.deb; spirula upgrade /root/cut.deb"))
                .contains("cut.deb");
        load.run("""
            mkdir -p /tmp/other/DEBIAN
            dpkg-deb --field /root/next.deb | sed 's/^Architecture: .*/Architecture: s390x/' > /tmp/other/DEBIAN/control
            dpkg-deb --build /tmp/other /root/other.deb""");
        assertThat(load.refusal("spirula upgrade /root/other.deb")).contains("s390x");

        lab.startInBackground(1, UPGRADE, "/tmp/upgrade");
        lab.run(3, "timeout 200 sh -c 'until [ -e /usr/lib/spirula/bin/ceph.dpkg-new ]; do :; done'");
        lab.lab("kill", "3").ok();
        assertThat(Await.that(
                        "the upgrade ends",
                        CheckedLoad.PATIENCE,
                        () -> load.run("cat /tmp/upgrade"),
                        text -> text.contains("code ")))
                .contains("h3: install")
                .doesNotContain("restart with")
                .endsWith("code 1\n");
        load.awaitWrites();

        lab.lab("start", "3").ok();
        load.awaitHealth("HEALTH_WARN the upgrade does not go on by itself\n");
        assertThat(load.run(UPGRADE)).contains("all hosts have version 999");
    }

    private String entryOf(String osd) {
        return load.run("ceph osd dump")
                .lines()
                .filter(line -> line.startsWith(osd + " "))
                .findFirst()
                .orElse("");
    }
}
