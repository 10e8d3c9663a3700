package io.spirula.it.interop.cephfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs Ceph's client on subvolumes through a failover, with Spirula's metadata servers and with Ceph's. */
@SystemTest
@Tag(Tier.Nightly.CLIENTS)
class SubvolumesTest {
    private static final String CEPH = VstartCluster.BIN.resolve("ceph").toString();

    private static void useSubvolumes(Shell shell) {
        shell.run(CEPH, "fs", "volume", "create", "a").ok();
        shell.run("/usr/bin/python3", "src/test/resources/interop/cephfs_subvolumes.py")
                .ok();
        assertThat(shell.run(CEPH, "tell", "mds.a:0", "status").ok().out()).contains("up:active");
    }

    @BeforeEach
    void requireUpstream() {
        Prerequisites.installed(
                "ceph-mds python3-cephfs", "/usr/bin/ceph-mds", "/usr/lib/python3/dist-packages/ceph_volume_client.py");
    }

    @Test
    void ourDaemonsServeSubvolumesThroughAFailover() throws IOException {
        try (VstartCluster cluster = VstartCluster.start("--osds", "1", "--mds", "2", "--objectstore", "memory")) {
            useSubvolumes(cluster.shell());
        }
    }

    @Test
    void quiescingPausesWritersAndAnswersAsCeph20Does() throws IOException {
        try (VstartCluster cluster = VstartCluster.start("--osds", "1", "--mds", "1", "--objectstore", "memory")) {
            cluster.shell().run(CEPH, "fs", "volume", "create", "a").ok();
            String script = "src/test/resources/interop/cephfs_quiesce";
            assertThat(cluster.shell()
                            .run("/usr/bin/python3", script + ".py")
                            .ok()
                            .out())
                    .isEqualTo(Files.readString(Path.of(script + ".txt")));
        }
    }

    @Test
    void upstreamDaemonsServeSubvolumesThroughAFailover() throws IOException {

        List<Process> daemons = new ArrayList<>();
        try (VstartCluster cluster = VstartCluster.start("--osds", "1", "--objectstore", "memory")) {
            Shell shell = cluster.shell();

            for (String name : List.of("m", "n")) {
                Path keyring = cluster.directory().resolve(name + ".keyring");
                shell.run(
                                CEPH,
                                "auth",
                                "get-or-create",
                                "mds." + name,
                                "mon",
                                "profile mds",
                                "mgr",
                                "profile mds",
                                "mds",
                                "allow",
                                "osd",
                                "allow rwx tag cephfs *=*",
                                "--key-type",
                                "aes",
                                "-o",
                                keyring.toString())
                        .ok();
                daemons.add(new ProcessBuilder(
                                "/usr/bin/ceph-mds",
                                "-f",
                                "-c",
                                cluster.conf().toString(),
                                "-i",
                                name,
                                "--keyring",
                                keyring.toString(),
                                "--public-addr",
                                "127.0.0.1",
                                "--log-file",
                                "",
                                "--admin-socket",
                                cluster.directory().resolve(name + ".asok").toString())
                        .redirectErrorStream(true)
                        .redirectOutput(
                                cluster.directory().resolve(name + ".out").toFile())
                        .start());
            }
            useSubvolumes(shell);
        } finally {
            daemons.forEach(Process::destroyForcibly);
        }
    }
}
