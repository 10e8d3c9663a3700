package io.spirula.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs one round of {@code it/longrun/full-cluster}. Requires root to mount small file systems. */
@SystemTest
@Tag(Tier.Nightly.FULL)
class FullClusterRunTest {
    private static final String MODULES = "/usr/lib/python3/dist-packages/";

    @Test
    void aClusterThatIsFilledAtFullSpeedKeepsRunningAndCanBeEmptied(@TempDir Path temp) {
        UpstreamCeph.require();
        Prerequisites.installed("python3-boto3 python3-cephfs", MODULES + "boto3", MODULES + "cephfs-2.0.0.egg-info");
        Shell shell =
                new Shell(Map.of("SPIRULA_HOME", VstartCluster.BIN.resolve("..").toString()));
        Prerequisites.root();
        Prerequisites.check(Files.exists(Path.of("/dev/loop-control")), "needs loop devices");

        Shell.Result run = shell.run(
                List.of(
                        "../longrun/full-cluster",
                        "--rounds",
                        "1",
                        "--only",
                        "large,omaps,s3",
                        "--dir",
                        temp.resolve("run").toString()),
                Duration.ofMinutes(20));

        assertThat(run.ok().out()).contains("no daemon has ended");
    }
}
