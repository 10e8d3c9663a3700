package io.spirula.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.types.EntityName;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.DaemonRun;
import io.spirula.it.interop.MebibyteObjects;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.Rados;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes the disk of a running OSD return EIO. The OSD must end with a message of one line, and its data must be
 * available from other OSDs. Requires root to mount a small file system.
 */
@SystemTest
@Tag(Tier.CI)
class FailingDiskTest {
    private static final int OBJECTS = 12;
    private static final int MAX_WRITES = 200;

    @TempDir
    Path temp;

    @Test
    void endsItsOsdAndLosesNothing() throws Exception {
        try (VstartCluster cluster = VstartCluster.start("--auth", "none")) {
            cluster.vstart("stop", "osd.0");
            try (SmallDisk disk = SmallDisk.mount(temp, cluster.directory().resolve("osd.0"), 320);
                    Rados rados = ClientBootstrap.connect(
                            Config.of(EntityName.client("admin"), CephConf.load(cluster.conf())));
                    DaemonRun osd = DaemonRun.start(
                            "ceph-osd",
                            "-i",
                            "0",
                            "-c",
                            cluster.conf().toString(),
                            "-f",
                            "--osd-failsafe-full-ratio",
                            "1")) {
                assertThat(osd.runsUntil(() -> osd.hasSaid("osd.0 is up in epoch")))
                        .isTrue();
                rados.createPool("P");
                // The small disk of the test would otherwise count as full.
                assertThat(rados.monCommand("{\"prefix\": \"osd set-full-ratio\", \"ratio\": 1.0}")
                                .code())
                        .isZero();
                MebibyteObjects objects = new MebibyteObjects(rados.ioCtx("P"));
                List<Integer> acknowledged = new ArrayList<>();
                for (int i = 0; i < OBJECTS; i++) {
                    objects.write(i).join();
                    acknowledged.add(i);
                }
                disk.fail(24);
                for (int i = 0; i < MAX_WRITES && osd.runsUntil(() -> true); i++) {
                    CompletableFuture<byte[]> read = objects.read(i);
                    CompletableFuture<Void> write = objects.write(i + OBJECTS);
                    if (!osd.runsUntil(() -> read.isDone() && write.isDone())) {
                        // The other OSDs continue without it.
                        rados.monCommand("{\"prefix\": \"osd down\", \"ids\": [\"0\"]}");
                    }
                    assertThat(read.join()).isEqualTo(MebibyteObjects.contents(i));
                    write.join();
                    acknowledged.add(i + OBJECTS);
                }
                osd.endsSaying("ceph-osd: ", "the disk of the store in", "fails");
                Await.that(
                        "the reason in the cluster's log",
                        () -> cluster.shell()
                                .run("ceph", "log", "last", "100", "debug", "cluster")
                                .ok()
                                .out(),
                        s -> s.contains("stopping: the disk of the store in"));
                objects.verify(acknowledged);
            }
        }
    }
}
