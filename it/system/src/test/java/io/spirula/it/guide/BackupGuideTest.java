package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/operate/backup.md in a cluster that changes after its backup, and then loses all but the OSDs. */
@SystemTest
@Tag(Tier.Nightly.RESCUE)
class BackupGuideTest {
    private static final String SITE = "export CEPH_CONF=/tmp/c/ceph.conf\n";

    private static final String BEFORE = """
            ceph osd pool create doomed 1
            ceph osd pool create files 2
            ceph config set osd osd_max_backfills 7
            ceph auth get-or-create client.app mon 'allow r' osd 'allow r' -o /tmp/app.keyring
            echo old | rados -p files put object -
            radosgw-admin user create --uid bob --display-name Bob --access-key BOB --secret their-secret
            """;

    private static final String AFTER = """
            ceph osd pool rm doomed doomed --yes-i-really-really-mean-it
            ceph osd pool create newer 2
            echo newer | rados -p newer put object -
            rados -p files mksnap monday
            echo changed | rados -p files put object -
            radosgw-admin user create --uid alice --display-name Alice --access-key ALICE --secret their-secret
            radosgw-admin user rm --uid bob
            ceph osd pool ls > /tmp/pools
            kill -9 $(cat /tmp/c/run/*.pid)
            rm /tmp/c/keyring /tmp/c/daemons.keyring
            """;

    private static final String CHECKS = """
            ceph osd pool ls | cmp - /tmp/pools
            rados -p newer get object -
            rados -p files --id app --keyring /tmp/app.keyring get object -
            rados -p files mksnap tuesday > /dev/null
            echo again | rados -p files put object -
            for day in monday tuesday; do rados -p files -s $day get object /tmp/day > /dev/null; cat /tmp/day; done
            ceph config get osd osd_max_backfills
            radosgw-admin user info --uid alice | grep -o ALICE
            """;

    @Test
    void theClusterComesBackWithAllThatWasWrittenAfterTheBackup(@TempDir Path temp) throws IOException {
        UpstreamCeph.require();
        GuidePage guide = new GuidePage("operate/backup.md", temp);
        try {
            String start = guide.blocks("Backups and lost monitors").getFirst();
            guide.run(start.replace("--osds", "--port " + FreePorts.row(3) + " --osds") + BEFORE)
                    .ok();
            assertThat(guide.run(SITE + guide.blocks("Taking a backup").getFirst())
                            .ok()
                            .out())
                    .contains("intact backup of cluster ", "with 1 users and 0 buckets of the S3 gateway");
            guide.run(SITE + "/usr/bin/ceph mon backup -o /tmp/upstream; ceph-monstore-tool /tmp/upstream check-backup")
                    .ok();
            guide.run(SITE + AFTER).ok();

            List<String> steps = guide.blocks("Restoring");
            guide.run(steps.getFirst() + "rm -r /tmp/c/lost").ok();
            String restore = "ceph-monstore-tool /tmp/c/mon.a restore -- ";
            refused(guide.run("head -c -1 /tmp/c.backup > /tmp/cut; " + restore + "/tmp/cut /tmp/c/osd.0"), "damaged");
            refused(guide.run(restore + "/tmp/c.backup /tmp/c/osd.0"), "the maps of the OSDs [1] are missing");
            guide.run(SITE + String.join("", steps.subList(1, steps.size()))).ok();
            assertThat(guide.run(SITE + CHECKS).ok().out().lines())
                    .containsExactly("newer", "changed", "old", "changed", "7", "ALICE");
            assertThat(guide.run(SITE + "ceph mon dump").ok().out()).contains("mon.a", "mon.b", "mon.c");
            refused(guide.run(restore + "/tmp/c.backup"), "another monitor process is using it");

            List<String> users = guide.blocks("The S3 gateway's users");
            String key = "radosgw-admin user info --access-key BOB\n";
            guide.run(SITE + users.getFirst() + key).ok();
            assertThat(guide.run(SITE + users.getLast()).err()).contains("the gateway has users or buckets");
            String lose = SITE + "rados -p default.rgw.meta rm table.root\n";
            assertThat(guide.run(lose + key).err()).contains("run 'radosgw-admin metadata recover'");
            guide.run(SITE + users.get(1) + key).ok();
            guide.run(lose + users.get(2) + users.getLast() + key).ok();
        } finally {
            guide.run("vstart destroy --dir /tmp/c");
        }
    }

    private static void refused(Shell.Result result, String why) {
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.err()).hasLineCount(1).contains(why);
    }
}
