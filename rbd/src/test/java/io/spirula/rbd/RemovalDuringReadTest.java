package io.spirula.rbd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.IoCtx;
import io.spirula.librados.ListedObject;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.striper.Striper;
import io.spirula.mon.daemon.AbsentManager;
import io.spirula.testing.rados.RadosCluster;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Removes what a reader depends on, in the middle of its read. Missing objects then look like holes. The reader must
 * either fail or get the data of the model, in which some blocks are real holes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RemovalDuringReadTest {
    private static final int BLOCK = 4 << 20;
    private static final List<Bytes> MODEL =
            List.of(Bytes.of("head"), Bytes.zeros(4), Bytes.of("body"), Bytes.of("tail"));

    private RadosCluster cluster;
    private Rados rados;
    private int pools;

    @BeforeAll
    void start() {
        cluster = RadosCluster.builder((reactor, random, messengers, failures) -> AbsentManager.FACTORY)
                .ignoreHealthCheck("MGR_DOWN")
                .osds(1)
                .poolPlacementGroups(1)
                .start();
        rados = cluster.connect();
    }

    @AfterAll
    void stop() {
        rados.close();
        cluster.close();
    }

    private IoCtx newPool() {
        rados.createPool("p" + ++pools);
        return rados.ioCtx("p" + pools);
    }

    private static void fill(BiConsumer<Long, Bytes> write) {
        IntStream.of(0, 2, 3).forEach(block -> write.accept((long) block * BLOCK, MODEL.get(block)));
    }

    private interface BlockReader {
        Bytes read(long offset) throws IOException;
    }

    private static void compareWithModel(BlockReader reader, Runnable removal) throws IOException {
        for (int block = 0; block < 2; block++) {
            assertThat(reader.read((long) block * BLOCK)).isEqualTo(MODEL.get(block));
        }
        removal.run();
        try {
            for (int block = 2; block < MODEL.size(); block++) {
                assertThat(reader.read((long) block * BLOCK)).isEqualTo(MODEL.get(block));
            }
        } catch (IOException | RadosException e) {
            assertThat(e).hasMessageMatching(".*(removed|deleted|does not exist).*");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStripedObjectLosesItsSnapshotOrItsPool(boolean losesPool) throws IOException {
        IoCtx io = newPool();
        fill(Striper.of(io).object("o")::write);
        io.createSnapshot("s");
        try (InputStream in =
                Striper.of(io.atSnapshot("s")).withParallelism(1).object("o").newInputStream()) {
            compareWithModel(
                    _ -> Bytes.wrap(in.readNBytes(BLOCK)).slice(0, 4),
                    losesPool ? () -> rados.deletePool(io.poolName()) : () -> io.removeSnapshot("s"));
        }
    }

    @Test
    void anOpenImageLosesItsDataPool() throws IOException {
        Rbd images = Rbd.of(newPool());
        String data = newPool().poolName();
        images.create("i", 4L * BLOCK, ImageOptions.DEFAULT.withDataPool(data), image -> fill(image::write));
        try (Image image = images.open("i")) {
            compareWithModel(offset -> image.read(offset, 4), () -> rados.deletePool(data));
        }
    }

    @Test
    void aReadOnlyImageHasLostItsDataButNotYetItsHeader() throws IOException {
        IoCtx io = newPool();
        Rbd images = Rbd.of(io);
        images.create("i", 4L * BLOCK, ImageOptions.DEFAULT, image -> fill(image::write));
        try (Image image = images.openReadOnly("i")) {
            String id = images.moveToTrash("i", Duration.ZERO);
            compareWithModel(offset -> image.read(offset, 4), () -> {
                assertThatThrownBy(() -> images.removeFromTrash(id, _ -> {
                            throw new CancellationException();
                        }))
                        .isInstanceOf(CancellationException.class);
                io.objects()
                        .map(ListedObject::name)
                        .filter(name -> name.utf8().startsWith("rbd_data."))
                        .forEach(io::remove);
            });
        }
    }
}
