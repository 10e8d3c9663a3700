package io.spirula.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EntityName;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.IoCtx;
import io.spirula.librados.Rados;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cuts the power of a monitor's and an OSD's disk during writes. All acknowledged writes must exist afterwards, and a
 * write in flight must exist as a whole or not at all. There is one daemon of each kind, so that no replica hides a
 * loss. {@code -Dspirula.it.cuts=100} sets the number of cuts. Requires root to mount file systems.
 */
@SystemTest
@Tag(Tier.CI)
class PowerCutTest {
    private static final int CUTS = Integer.getInteger("spirula.it.cuts", 3);
    private static final int WRITERS = 6;
    private static final int OBJECTS_OF_A_WRITER = 6;

    private final Random random = new Random(1);
    private final List<List<ModelCheckedObject>> objects = IntStream.range(0, WRITERS)
            .mapToObj(writer -> IntStream.range(0, OBJECTS_OF_A_WRITER)
                    .mapToObj(i -> new ModelCheckedObject(writer + "." + i))
                    .toList())
            .toList();
    /** The number of keys that the monitor has acknowledged. */
    private int keys;

    @Test
    void nothingAcknowledgedIsLost(@TempDir Path temp) throws Exception {
        try (VstartCluster cluster = VstartCluster.start("--auth", "none", "--osds", "1")) {
            for (String command : List.of("create P 4", "set P pg_autoscale_mode off")) {
                cluster.shell().run(("ceph osd pool " + command).split(" ")).ok();
            }
            cluster.vstart("stop");
            Config config = Config.of(EntityName.client("admin"), CephConf.load(cluster.conf()));
            try (SmallDisk mon = disk(temp, cluster, "mon.a");
                    SmallDisk osd = disk(temp, cluster, "osd.0")) {
                for (int cut = 0; cut <= CUTS; cut++) {
                    cluster.vstart("start");
                    List<Thread> writers = List.of();
                    try (Rados rados = ClientBootstrap.connect(config)) {
                        verify(rados);
                        System.out.println("nothing is lost after " + cut + " power cuts");
                        if (cut < CUTS) {
                            List<ProcessHandle> daemons = List.of(process(cluster, "osd.0"), process(cluster, "mon.a"));
                            writers = writeUntilTheCut(rados, List.of(osd, mon));
                            daemons.forEach(ProcessHandle::destroyForcibly); // unless they have ended at an I/O error
                            daemons.forEach(daemon -> daemon.onExit().join());
                        }
                    } // The pending operations fail now.
                    for (Thread writer : writers) {
                        writer.join();
                    }
                    if (cut < CUTS) {
                        mon.restorePower();
                        osd.restorePower();
                    }
                }
                cluster.vstart("stop");
                String tool = VstartCluster.BIN.resolve("ceph-objectstore-tool").toString();
                cluster.shell()
                        .run(tool, "--data-path", osd.directory().toString(), "--op", "fsck")
                        .ok();
            }
        }
    }

    private static ProcessHandle process(VstartCluster cluster, String daemon) throws IOException {
        return ProcessHandle.of(Long.parseLong(cluster.pid(daemon))).orElseThrow();
    }

    private static SmallDisk disk(Path temp, VstartCluster cluster, String daemon) throws IOException {
        Path own = Files.createDirectory(temp.resolve(daemon));
        SmallDisk disk = SmallDisk.mount(own, cluster.directory().resolve(daemon), 4096);
        disk.makeRoom();
        disk.sync();
        return disk;
    }

    private List<Thread> writeUntilTheCut(Rados rados, List<SmallDisk> disks) throws Exception {
        // Some rounds are long enough for the stores to flush their databases and to reuse their journals.
        AtomicInteger left = new AtomicInteger(random.nextInt(5) == 0 ? 4000 : 100 + random.nextInt(500));
        CompletableFuture<Boolean> enough = new CompletableFuture<>();
        AtomicBoolean isCut = new AtomicBoolean();
        BooleanSupplier hasPower = () -> !isCut.get();
        IoCtx io = rados.ioCtx("P");
        List<Runnable> steps = new ArrayList<>();
        for (List<ModelCheckedObject> own : objects) {
            Random choices = new Random(random.nextLong());
            steps.add(() -> {
                own.get(choices.nextInt(own.size())).change(io, choices, hasPower);
                if (left.decrementAndGet() == 0) {
                    enough.complete(true);
                }
            });
        }
        steps.add(() -> {
            String value = "v".repeat(keys % 500);
            String command = """
                {"prefix": "config-key set", "key": "cut/%d.", "val": "%s"}""".formatted(keys, value);
            rados.monCommand(command).orThrow();
            keys += hasPower.getAsBoolean() ? 1 : 0;
        });
        List<Thread> writers = steps.stream()
                .map(step -> Thread.startVirtualThread(() -> {
                    try {
                        while (hasPower.getAsBoolean()) {
                            step.run();
                        }
                    } catch (RuntimeException | AssertionError e) {
                        enough.completeExceptionally(e); // no effect after the cut
                    }
                }))
                .toList();
        try {
            enough.get(5, TimeUnit.MINUTES);
        } finally {
            isCut.set(true);
        }
        disks.forEach(SmallDisk::cutPower);
        return writers;
    }

    private void verify(Rados rados) {
        Bytes listed = rados.monCommand("{\"prefix\": \"config-key ls\"}").output();
        assertThat(listed.utf8().split("\""))
                .as("the monitor's keys")
                .containsAll(
                        IntStream.range(0, keys).mapToObj(i -> "cut/" + i + ".").toList());
        IoCtx io = rados.ioCtx("P");
        objects.forEach(own -> own.forEach(object -> object.verify(io)));
    }
}
