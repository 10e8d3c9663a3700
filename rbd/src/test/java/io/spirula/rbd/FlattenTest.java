package io.spirula.rbd;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.spirula.common.encoding.Bytes;
import io.spirula.librados.IoCtx;
import io.spirula.librados.IoCtxRuntime;
import io.spirula.librados.Rados;
import io.spirula.mon.daemon.AbsentManager;
import io.spirula.testing.rados.RadosCluster;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Flattens clones that inherit zeros. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FlattenTest {
    private static final int OBJECT_BYTES = ImageOptions.DEFAULT.objectSize();
    private static final Bytes DATA = Bytes.of("data");

    private RadosCluster cluster;
    private Rados rados;
    private IoCtx io;
    private Rbd images;

    @BeforeAll
    void start() {
        cluster = RadosCluster.builder((reactor, random, messengers, failures) -> AbsentManager.FACTORY)
                .ignoreHealthCheck("MGR_DOWN")
                .osds(1)
                .poolPlacementGroups(1)
                .start();
        rados = cluster.connect();
        rados.createPool("images");
        io = rados.ioCtx("images");
        images = Rbd.of(io);
    }

    @AfterAll
    void stop() {
        rados.close();
        cluster.close();
    }

    @Test
    void discardedDataStaysHiddenFromImagesThatWereOpenedBefore() {
        images.create("base", OBJECT_BYTES, ImageOptions.DEFAULT, image -> image.write(0, DATA));
        try (Image wiped = cloneOf("base", "wiped")) {
            wiped.discard(0, OBJECT_BYTES);
        }
        try (Image template = cloneOf("wiped", "template");
                Image disk = cloneOf("template", "disk");
                Image snapshot = images.openSnapshot("template", "disk")) {
            disk.discard(0, 0); // Taking the lock later would read the ancestors anew.
            template.flatten(_ -> {});
            try (Image wiped = images.open("wiped")) {
                wiped.removeSnapshot("template");
            }
            images.remove("wiped");

            assertThat(snapshot.read(0, DATA.size())).isEqualTo(Bytes.zeros(DATA.size()));
            disk.write(4096, DATA);
            assertThat(disk.read(0, DATA.size())).isEqualTo(Bytes.zeros(DATA.size()));
        }
    }

    @Test
    void objectsThatNoAncestorHasNeedNoBuffers() {
        long sizeBytes = 256L * OBJECT_BYTES;
        images.create("sparse", sizeBytes, ImageOptions.DEFAULT, image -> image.write(100_000, DATA));
        try (Image clone = cloneOf("sparse", "copy")) {
            long before = allocatedBytes();
            clone.flatten(_ -> {});
            assertThat(allocatedBytes() - before).isLessThan(sizeBytes / 10);
            assertThat(clone.read(100_000, DATA.size())).isEqualTo(DATA);
            assertThat(clone.usedBytes()).isEqualTo(OBJECT_BYTES);
        }
    }

    /** Opens a new clone of a new snapshot. Both get the same name. */
    private Image cloneOf(String parent, String name) {
        try (Image image = images.open(parent)) {
            image.createSnapshot(name);
        }
        try (Image snapshot = images.openSnapshot(parent, name)) {
            images.clone(snapshot, name, ImageOptions.DEFAULT);
        }
        return images.open(name);
    }

    /** Returns the bytes that this thread and the client's reactor have allocated. */
    private long allocatedBytes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return threads.getCurrentThreadAllocatedBytes()
                + CompletableFuture.supplyAsync(threads::getCurrentThreadAllocatedBytes, IoCtxRuntime.reactor(io))
                        .join();
    }
}
