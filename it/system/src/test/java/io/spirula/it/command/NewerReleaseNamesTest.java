package io.spirula.it.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requires the releases after pacific, as scripts for newer clusters do, and goes on with the clients of 16.2. */
@SystemTest
@Tag(Tier.CI)
class NewerReleaseNamesTest {
    @TempDir
    Path directory;

    private static String upstream(VstartCluster cluster, String line) {
        return cluster.shell().run(("/usr/bin/" + line).split(" ")).ok().out();
    }

    @Test
    void daemonsAndOlderClientsGoOnAfterEachRelease() throws Exception {
        UpstreamCeph.require();
        try (VstartCluster cluster = VstartCluster.start("--osds", "1")) {
            cluster.ceph("osd pool create kept 1");
            Path text = Files.writeString(directory.resolve("text"), "data");
            for (String release : List.of("quincy", "reef", "squid", "tentacle")) {
                cluster.ceph("osd require-osd-release " + release);
                cluster.ceph("osd set-require-min-compat-client " + release);
                assertThat(cluster.ceph("osd dump"))
                        .contains("require_osd_release " + release, "require_min_compat_client " + release);
                upstream(cluster, "rados -p kept put " + release + " " + text);
            }
            cluster.kill("osd.0", "mon.a");
            cluster.vstart("start", "mon.a", "osd.0").ok();
            assertThat(upstream(cluster, "rados -p kept get quincy -")).isEqualTo("data");
        }
    }
}
