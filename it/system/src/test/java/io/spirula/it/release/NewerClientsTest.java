package io.spirula.it.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Shell;
import io.spirula.it.interop.UpstreamCeph;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.it.tier.UpstreamRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs each kind of client of Ceph 18 or newer briefly on Spirula. {@code it/system/release-tests} runs more. */
@SystemTest
@Tag(Tier.Nightly.CEPH_18)
class NewerClientsTest {
    private static final String PYTHON = "/usr/bin/python3";
    private static final String SCRIPTS = "src/test/resources/interop/";

    @Test
    void theyAdministerAndUseObjectsImagesAndFiles() throws IOException {
        UpstreamCeph.require(UpstreamRelease.NEWER);
        try (VstartCluster cluster = VstartCluster.start("--osds", "1", "--mds", "1", "--objectstore", "memory")) {
            String conf = cluster.conf().toString();
            Shell shell = new Shell(Map.of("CEPH_CONF", conf), UpstreamRelease.NEWER);
            assertThat(shell.run("ceph", "--version").ok().out()).doesNotContain("version 16.");
            assertThat(shell.run("ceph", "-s").ok().out()).contains("1 up");

            shell.run("ceph", "osd", "pool", "create", "objects", "8").ok();
            assertThat(shell.run(PYTHON, SCRIPTS + "exercise.py", conf, "objects")
                            .ok()
                            .out())
                    .contains("all as expected");
            shell.run("rados", "-p", "objects", "put", "file", conf).ok();
            assertThat(shell.run("rados", "-p", "objects", "get", "file", "-")
                            .ok()
                            .out())
                    .isEqualTo(Files.readString(cluster.conf()));

            shell.run("ceph", "osd", "pool", "create", "images", "8").ok();
            shell.run("rbd", "pool", "init", "images").ok();
            assertThat(shell.run(PYTHON, SCRIPTS + "rbd_images.py", conf, "images", "1", "30")
                            .ok()
                            .out())
                    .startsWith("seed 1:");

            shell.run("ceph", "fs", "volume", "create", "a").ok();
            assertThat(shell.run(
                                    PYTHON,
                                    SCRIPTS + "cephfs_clients.py",
                                    conf,
                                    "namespace",
                                    "coherence",
                                    "shared_file",
                                    "snapshot_times",
                                    "snapshots")
                            .ok()
                            .out())
                    .endsWith("snapshots\n");
        }
    }
}
