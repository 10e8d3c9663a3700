package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests upstream clients that watch objects. They must receive notifications even if primaries fail and return. Their
 * watches must end when they do not answer for too long, are blocklisted, or the object is deleted.
 */
@SystemTest
@Tag(Tier.CI)
class WatchTest {
    @Test
    void upstreamClientsGoOnWatchingWhenPrimariesDieAndComeBack() throws Exception {
        UpstreamCeph.require();
        try (VstartCluster cluster = VstartCluster.start("--osds", "3")) {
            Shell shell = cluster.shell();
            shell.run("ceph", "osd", "pool", "create", "P", "4", "4").ok();
            Path program = Path.of("src/test/resources/interop/watch.py").toAbsolutePath();
            assertThat(shell.run(
                                    "/usr/bin/python3",
                                    program.toString(),
                                    cluster.conf().toString(),
                                    "P",
                                    VstartCluster.BIN.resolve("vstart").toString(),
                                    cluster.directory().toString())
                            .ok()
                            .out())
                    .isEqualTo("answered\nprimary_dies\nsilent_clients\n");
        }
    }
}
