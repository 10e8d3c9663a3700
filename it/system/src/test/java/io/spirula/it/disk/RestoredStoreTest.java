package io.spirula.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.DaemonRun;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores an OSD's store from an old backup, which lacks acknowledged writes. The OSD must not be treated as if it had
 * the newest data.
 */
@SystemTest
@Tag(Tier.CI)
class RestoredStoreTest {
    @TempDir
    Path temp;

    @Test
    void aStoreFromAnOldBackupIsRefusedWithOneLineAndTheNewestOneIsNot() throws Exception {
        try (VstartCluster cluster = VstartCluster.start("--auth", "none")) {
            Shell shell = cluster.shell();
            String ceph = VstartCluster.BIN.resolve("ceph").toString();
            shell.run(ceph, "osd", "pool", "create", "P", "8").ok();
            cluster.vstart("stop", "osd.0");
            Path store = cluster.directory().resolve("osd.0");
            copy(store, temp.resolve("old"));
            cluster.vstart("start", "osd.0");
            cluster.vstart("restart", "osd.1"); // osd.0 becomes the primary of some placement groups in a new interval.
            cluster.vstart("stop", "osd.0");
            copy(store, temp.resolve("new"));

            copy(temp.resolve("old"), store);
            try (DaemonRun run =
                    DaemonRun.start("ceph-osd", "-i", "0", "-c", cluster.conf().toString(), "-f")) {
                assertThat(run.runsUntil(() -> run.hasSaid("osd.0 is up in epoch")))
                        .as(run.toString())
                        .isFalse();
                assertThat(run.exitCode()).as(run.toString()).isEqualTo(1);
                assertThat(run.lines()).as(run.toString()).hasSize(1);
                assertThat(run.lines().getFirst())
                        .startsWith("ceph-osd: the store is as of epoch ")
                        .contains("restored from an old backup");
            }
            copy(temp.resolve("new"), store);
            cluster.vstart("start", "osd.0");
        }
    }

    private static void copy(Path from, Path to) {
        Shell shell = new Shell(Map.of());
        shell.run("rm", "-rf", to.toString()).ok();
        shell.run("cp", "-r", "--sparse=always", from.toString(), to.toString()).ok();
    }
}
