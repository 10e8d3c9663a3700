package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.InProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs every operation on objects through upstream librados, and every command of the upstream rados program. The
 * results must be equal to those of upstream Ceph, which are recorded beside the scripts.
 */
@SystemTest
@Tag(Tier.CI)
class ObjectOperationsTest {
    private static final Path SCRIPTS = Path.of("src/test/resources/interop");

    /** The exit code of a process that a segmentation fault has ended. */
    private static final int CLIENT_CRASHED = 139;

    @BeforeAll
    static void upstream() {
        UpstreamCeph.require();
    }

    @ParameterizedTest
    @ValueSource(strings = {"operations", "classes", "snapshots", "rados_commands"})
    void resultsAreThoseOfUpstream(String script, @TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = InProcessCluster.builder().osds(1).start()) {
            String conf = cluster.writeConf(directory).toString();
            Shell.Result result = run(script, conf);
            if (result.code() == CLIENT_CRASHED) {
                result = run(
                        script, conf); // upstream Ceph's client does not survive each run, on upstream clusters either
            }
            result.ok();
            assertThat(result.out().lines())
                    .containsExactlyElementsOf(Files.readAllLines(SCRIPTS.resolve(script + ".txt")));
        }
    }

    private static Shell.Result run(String script, String conf) throws IOException {
        return new Shell(Map.of())
                .run("/usr/bin/python3", SCRIPTS.resolve(script + ".py").toString(), conf);
    }
}
