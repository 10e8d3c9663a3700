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
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills the disk of a daemon from outside. An OSD must keep running and start again, and a monitor must end with a
 * message of one line. All acknowledged writes must exist afterwards. Requires root to mount a small file system.
 */
@SystemTest
@Tag(Tier.CI)
class FullDiskTest {
    private static final int MAX_WRITES = 2_000;

    @TempDir
    Path temp;

    @Test
    void ofAnOsd() throws Exception {
        try (VstartCluster cluster = VstartCluster.start("--auth", "none")) {
            cluster.vstart("stop", "osd.0");
            Path store = cluster.directory().resolve("osd.0");
            try (SmallDisk disk = SmallDisk.mount(temp, store, 320);
                    Rados rados = connect(cluster.conf())) {
                rados.createPool("P");
                MebibyteObjects objects = new MebibyteObjects(rados.ioCtx("P"));
                List<Integer> acknowledged = new ArrayList<>();
                cluster.vstart("start", "osd.0");
                for (int i = 0; i < 32; i++) {
                    objects.write(i).join();
                    acknowledged.add(i);
                }
                disk.fill();
                Await.that(
                        "the OSD is full",
                        () -> osdCommand(rados, "health", "\"format\": \"json\"")
                                .output()
                                .utf8(),
                        health -> health.contains("OSD_FULL"));
                cluster.kill("osd.0");
                cluster.vstart("start", "osd.0");
                objects.verify(acknowledged);
                CompletableFuture<Void> waiting = objects.write(32);
                disk.makeRoom();
                waiting.join();
                acknowledged.add(32);
                cluster.kill("osd.1", "osd.2");
                cluster.vstart("start", "osd.1", "osd.2");
                objects.verify(acknowledged);
            }
        }
    }

    @Test
    void ofAMonitor() throws Exception {
        try (VstartCluster cluster = VstartCluster.start("--auth", "none", "--osds", "1")) {
            cluster.vstart("stop", "mon.a");
            Path store = cluster.directory().resolve("mon.a");
            try (SmallDisk disk = SmallDisk.mount(temp, store, 160)) {
                List<Integer> acknowledged = new ArrayList<>();
                try (DaemonRun mon = DaemonRun.start(
                        "ceph-mon", "-i", "a", "-c", cluster.conf().toString(), "-f")) {
                    assertThat(mon.runsUntil(() -> mon.hasSaid("listens on"))).isTrue();
                    disk.fill();
                    try (Rados rados = connect(cluster.conf())) {
                        for (int i = 0; i < MAX_WRITES && mon.runsUntil(() -> true); i++) {
                            int n = i;
                            CompletableFuture<CommandResult> answer = CompletableFuture.supplyAsync(() -> osdCommand(
                                    rados,
                                    "config set",
                                    "\"who\": \"client.t" + n + "\", \"name\": \"log_file\", \"value\": \""
                                            + "x".repeat(60_000) + n + "\""));
                            if (mon.runsUntil(answer::isDone)) {
                                assertThat(answer.join().code())
                                        .as(answer.join().toString())
                                        .isZero();
                                acknowledged.add(i);
                            }
                        }
                    }
                    mon.endsSaying("ceph-mon: ", "no space left", "restart");
                }
                assertThat(acknowledged).isNotEmpty();
                disk.makeRoom();
                cluster.vstart("start", "mon.a");
                try (Rados rados = connect(cluster.conf())) {
                    String dump = osdCommand(rados, "config dump", "\"format\": \"json\"")
                            .output()
                            .utf8();
                    for (int i : acknowledged) {
                        assertThat(dump).contains("x" + i + "\"");
                    }
                }
            }
        }
    }

    private static CommandResult osdCommand(Rados rados, String prefix, String more) {
        return rados.monCommand("{\"prefix\": \"" + prefix + "\", " + more + "}");
    }

    private static Rados connect(Path conf) {
        return ClientBootstrap.connect(Config.of(EntityName.client("admin"), CephConf.load(conf)));
    }
}
