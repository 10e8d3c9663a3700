package io.spirula.it.interop.cephfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.tier.SystemTier;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs Ceph's client library against Spirula's metadata servers, monitors and OSDs. */
@SystemTier
class FileSystemTest {
    @Test
    void upstreamClientsShareAFileSystemThroughFailoversAndMigrations() throws IOException {
        UpstreamCeph.require(List.of("/usr/lib/python3/dist-packages/ceph_volume_client.py"), "python3-cephfs");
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
