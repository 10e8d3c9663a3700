package io.spirula.it.interop.cephfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs Ceph's client library against Spirula's metadata servers, monitors and OSDs. */
@SystemTest
@Tag(Tier.CI)
class FileSystemTest {
    @Test
    void upstreamClientsShareAFileSystemThroughFailoversAndMigrations() throws IOException {
        Prerequisites.installed("python3-cephfs", "/usr/lib/python3/dist-packages/ceph_volume_client.py");
        try (VstartCluster cluster = VstartCluster.start("--osds", "1", "--mds", "2", "--objectstore", "memory")) {
            Shell shell = cluster.shell();
            shell.run(VstartCluster.BIN.resolve("ceph").toString(), "fs", "volume", "create", "a")
                    .ok();

            Shell.Result checks = shell.run(
                    List.of(
                            "/usr/bin/python3",
                            "src/test/resources/interop/cephfs_clients.py",
                            cluster.conf().toString()),
                    Duration.ofMinutes(10));

            assertThat(checks.ok().out()).endsWith("ranks\n");
        }
    }
}
