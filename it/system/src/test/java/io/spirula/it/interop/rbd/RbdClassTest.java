package io.spirula.it.interop.rbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.InProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Works with block device images through upstream programs, and calls each method of the object class {@code rbd}. */
@SystemTest
@Tag(Tier.CI)
class RbdClassTest {
    private static final Path SCRIPTS = Path.of("src/test/resources/interop");

    @BeforeAll
    static void upstream() {
        UpstreamCeph.require();
    }

    @Test
    void methodsReturnWhatTheyReturnOnUpstream(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = InProcessCluster.builder().osds(1).start()) {
            Shell.Result result = new Shell(Map.of())
                    .run(
                            "/usr/bin/python3",
                            SCRIPTS.resolve("rbd_class.py").toString(),
                            cluster.writeConf(directory).toString())
                    .ok();
            assertThat(result.out().lines())
                    .containsExactlyElementsOf(Files.readAllLines(SCRIPTS.resolve("rbd_class.txt")));
        }
    }

    @Test
    void upstreamProgramsKeepDataInImages(@TempDir Path directory) throws IOException {
        byte[] data = new byte[9 << 20];
        new Random(1).nextBytes(data);
        Arrays.fill(data, 4 << 20, 8 << 20, (byte) 0); // This makes a data object that does not exist.
        Path source = Files.write(directory.resolve("source"), data);
        Path copy = directory.resolve("copy");
        try (InProcessCluster cluster = InProcessCluster.builder().osds(1).start()) {
            String conf = cluster.writeConf(directory).toString();
            Shell shell = new Shell(Map.of("CEPH_CONF", conf));
            shell.run("ceph", "osd", "pool", "create", "rbd", "4").ok();
            shell.run("rbd", "pool", "init", "rbd").ok();
            shell.run("rbd", "import", "--no-progress", source.toString(), "disk")
                    .ok();
            shell.run("rbd", "resize", "--no-progress", "--size", "16M", "disk").ok();
            shell.run("rbd", "rename", "disk", "renamed").ok();
            shell.run("rbd", "export", "--no-progress", "renamed", copy.toString())
                    .ok();
            assertThat(Files.readAllBytes(copy)).isEqualTo(Arrays.copyOf(data, 16 << 20));
            assertThat(shell.run("rbd", "du", "--format", "json", "renamed")
                            .ok()
                            .out())
                    .contains("\"provisioned_size\":16777216", "\"used_size\":8388608");
            shell.run("rbd", "object-map", "check", "--no-progress", "renamed").ok();
            shell.run("rbd", "rm", "--no-progress", "renamed").ok();
            assertThat(shell.run("rbd", "ls").ok().out()).isEmpty();
            assertThat(shell.run("rados", "-p", "rbd", "ls").ok().out()).doesNotContain("rbd_data");
        }
    }
}
