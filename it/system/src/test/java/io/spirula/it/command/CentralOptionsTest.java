package io.spirula.it.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.interop.DaemonRun;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.testing.InProcessCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the Java client and the daemons honor what {@code ceph config set} has stored before their start. */
@SystemTest
@Tag(Tier.CI)
class CentralOptionsTest {
    @TempDir
    Path directory;

    private static void set(Rados admin, String who, String name, String value) {
        admin.monCommand("{\"prefix\":\"config set\",\"who\":\"%s\",\"name\":\"%s\",\"value\":\"%s\",\"force\":true}"
                        .formatted(who, name, value))
                .orThrow();
    }

    @Test
    void aClientThatMustEncryptDoesNotTalkToAnOsdThatCannot() {
        try (InProcessCluster cluster = InProcessCluster.builder()
                        .osds(1)
                        .option("ms service mode", "crc")
                        .start();
                Rados admin = cluster.connect()) {
            admin.createPool("p");
            admin.ioCtx("p").create(Bytes.of("o"), true);
            set(admin, "client", "ms_client_mode", "secure");
            try (Rados later = cluster.connect()) {
                IoCtx pool = later.ioCtx("p").withTimeout(Duration.ofSeconds(3));
                assertThatThrownBy(() -> pool.stat("o")).isInstanceOf(RadosException.class);
            }
        }
    }

    @Test
    void daemonsReadAndCheckTheStoredOptions() throws Exception {
        try (InProcessCluster cluster =
                        InProcessCluster.builder().osds(1).auth("none").start();
                Rados admin = cluster.connect()) {
            String conf = cluster.writeConf(directory).toString();
            set(admin, "client", "rgw_frontends", "beast port=central");
            try (DaemonRun gateway = DaemonRun.start("radosgw", "-c", conf)) {
                gateway.endsSaying("'central'");
            }
            set(admin, "client", "rgw_use_opa_authz", "true");
            try (DaemonRun gateway = DaemonRun.start("radosgw", "-c", conf)) {
                gateway.endsSaying("rgw_use_opa_authz");
            }
            set(admin, "mds", "mds_snap_min_uid", "1000");
            try (DaemonRun mds = DaemonRun.start("ceph-mds", "-c", conf, "-i", "a")) {
                mds.endsSaying("mds_snap_min_uid");
            }
        }
    }

    @Test
    void anOsdLooksForItsAddressInTheStoredClusterNetwork() throws Exception {
        try (InProcessCluster cluster =
                        InProcessCluster.builder().osds(1).auth("none").start();
                Rados admin = cluster.connect()) {
            String conf = cluster.writeConf(directory).toString();
            String data = "--osd-data=" + Files.createDirectory(directory.resolve("osd"));
            try (DaemonRun mkfs = DaemonRun.start("ceph-osd", "-c", conf, "-i", "1", data, "--mkfs")) {
                mkfs.runsUntil(() -> false);
                assertThat(mkfs.exitCode()).as(mkfs.toString()).isZero();
            }
            set(admin, "global", "cluster_network", "203.0.113.0/24");
            try (DaemonRun osd = DaemonRun.start("ceph-osd", "-c", conf, "-i", "1", data, "-f")) {
                osd.endsSaying("203.0.113.0/24", "cluster_network");
            }
        }
    }

    @Test
    void anOsdIsNotCreatedBesideALinkToADeviceThatItWouldNotUse() throws Exception {
        Files.createSymbolicLink(directory.resolve("block.wal"), Path.of("/dev/null"));
        try (DaemonRun mkfs =
                DaemonRun.start("ceph-osd", "-c", "/dev/null", "-i", "0", "--mkfs", "--osd-data=" + directory)) {
            mkfs.endsSaying("would stay unused");
        }
    }
}
