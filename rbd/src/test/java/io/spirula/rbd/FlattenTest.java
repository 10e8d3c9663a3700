package io.spirula.rbd;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.librados.IoCtx;
import io.spirula.librados.IoCtxRuntime;
import io.spirula.librados.Rados;
import io.spirula.librados.WriteOperation;
import io.spirula.mon.daemon.AbsentManager;
import io.spirula.testing.rados.RadosCluster;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Flattens and otherwise changes clones that inherit mostly zeros. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FlattenTest {
    private static final int OBJECT_BYTES = ImageOptions.DEFAULT.objectSize();
    private static final Bytes DATA = Bytes.of("data");
    private static final ImageOptions UNMAPPED = ImageOptions.DEFAULT.withFeatures(Feature.LAYERING);
    private static final long LARGE_BYTES = 20L << 30;

    /** The offsets at which the grandparent, the parent and the clone of {@link #largeClone} have data. */
    private static final List<Long> OFFSETS = List.of(LARGE_BYTES - 100, 5L << 30, 1L << 30);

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
        images.create("sparse", sizeBytes, UNMAPPED, image -> image.write(100_000, DATA));
        try (Image clone = cloneOf("sparse", "copy")) {
            long before = allocatedBytes();
            clone.flatten(_ -> {});
            assertThat(allocatedBytes() - before).isLessThan(sizeBytes / 10);
            assertThat(clone.read(100_000, DATA.size())).isEqualTo(DATA);
            assertThat(clone.usedBytes()).isEqualTo(OBJECT_BYTES);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"flatten", "shrink", "discard", "rollback", "du", "diff"})
    void theRequestsFollowTheDataAndNotTheSize(String operation) {
        try (Image clone = largeClone(operation)) {
            long before = requests();
            switch (operation) {
                case "flatten" -> clone.flatten(_ -> {});
                case "shrink" -> clone.resize(0, true, _ -> {});
                case "discard" -> clone.discard(0, LARGE_BYTES);
                case "rollback" -> clone.rollback("before", _ -> {});
                case "du" -> clone.usedBytes();
                default -> clone.diff(null, _ -> {});
            }
            assertThat(requests() - before).isBetween(1L, 100L);

            clone.flatten(_ -> {});
            if (operation.equals("discard")) {
                OFFSETS.forEach(offset -> assertThat(clone.read(offset, 4)).isEqualTo(Bytes.zeros(4)));
            } else if (!operation.equals("shrink")) {
                OFFSETS.forEach(offset -> assertThat(clone.read(offset, 4)).isEqualTo(DATA));
            }
        }
        try (Image snapshot = images.openSnapshot(operation, "before")) {
            OFFSETS.forEach(offset -> assertThat(snapshot.read(offset, 4)).isEqualTo(DATA));
        }
    }

    /** librbd leaves an empty, invalid map when the feature is enabled anew, and does not tell the clones. */
    @ParameterizedTest
    @ValueSource(strings = {"invalid", "missing", "short"})
    void anAncestorsMapThatBecomesUnusableIsIgnored(String damage) {
        long offset = 40L * OBJECT_BYTES;
        images.create(damage, offset + 4, ImageOptions.DEFAULT, image -> image.write(offset, DATA));
        cloneOf(damage, damage + "-parent").close();
        try (Image clone = cloneOf(damage + "-parent", damage + "-clone");
                Image ancestor = images.openReadOnly(damage)) {
            clone.write(0, DATA);
            long snapshot = ancestor.snapshots().getFirst().id();
            String id = ancestor.info().id();
            Bytes map = Bytes.of("rbd_object_map.%s.%016x".formatted(id, snapshot));
            io.remove(map);
            if (!damage.equals("missing")) {
                change(
                        map,
                        "object_map_resize",
                        new Encoder().u64(damage.equals("short") ? 40 : 41).u8(0));
            }
            if (damage.equals("invalid")) {
                change(
                        Bytes.of("rbd_header." + id),
                        "set_flags",
                        new Encoder().u64(1).u64(1).u64(snapshot));
            }

            clone.flatten(_ -> {});

            assertThat(clone.read(offset, 4)).isEqualTo(DATA);
        }
    }

    @ParameterizedTest
    @CsvSource({"4096, 1, 16384, 3", "16384, 3, 4096, 1", "8192, 5, 16384, 2", "16384, 1, 4096, 1"})
    void sparseDataSurvivesDifferentStriping(int parentObject, int parentCount, int cloneObject, int cloneCount) {
        String name = "striped-" + parentObject + "-" + parentCount;
        byte[] expected = new byte[2_000_001];
        images.create(name, expected.length, striped(parentObject, parentCount), image -> {
            for (int offset = expected.length - 4; offset > 0; offset -= 155_555) {
                image.write(offset, DATA);
                DATA.copyTo(expected, offset);
            }
        });
        try (Image clone = cloneOf(name, name + "-clone", striped(cloneObject, cloneCount))) {
            clone.flatten(_ -> {});

            assertThat(Arrays.mismatch(clone.read(0, expected.length).toArray(), expected))
                    .isEqualTo(-1);
        }
    }

    private static ImageOptions striped(int objectBytes, int count) {
        return ImageOptions.DEFAULT.withObjectSize(objectBytes).withStriping(count == 1 ? objectBytes : 1024, count);
    }

    private void change(Bytes object, String method, Encoder input) {
        WriteOperation operation = new WriteOperation();
        operation.exec("rbd", method, input.toBytes());
        io.operate(object, operation);
    }

    /** Opens a nearly empty clone of a clone, which has the snapshot "before". */
    private Image largeClone(String name) {
        images.create(name + "-base", LARGE_BYTES, ImageOptions.DEFAULT, image -> image.write(OFFSETS.get(0), DATA));
        try (Image parent = cloneOf(name + "-base", name + "-parent")) {
            parent.write(OFFSETS.get(1), DATA);
        }
        Image clone = cloneOf(name + "-parent", name);
        clone.write(OFFSETS.get(2), DATA);
        clone.createSnapshot("before");
        return clone;
    }

    /** Returns the number of requests that the OSD has served. */
    private long requests() {
        String counters = rados.osdCommand(0, "{\"prefix\": \"perf dump\"}", Bytes.EMPTY)
                .output()
                .utf8();
        Matcher count = Pattern.compile("\"op\": ?(\\d+)").matcher(counters);
        assertThat(count.find()).as(counters).isTrue();
        return Long.parseLong(count.group(1));
    }

    private Image cloneOf(String parent, String name) {
        return cloneOf(parent, name, ImageOptions.DEFAULT);
    }

    /** Opens a new clone of a new snapshot. Both get the same name. */
    private Image cloneOf(String parent, String name, ImageOptions options) {
        try (Image image = images.open(parent)) {
            image.createSnapshot(name);
        }
        try (Image snapshot = images.openSnapshot(parent, name)) {
            images.clone(snapshot, name, options);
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
