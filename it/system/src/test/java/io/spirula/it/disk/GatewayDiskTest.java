package io.spirula.it.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.it.support.Tier;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the gateway's store for one directory on a small disk that loses its power or becomes full. Requires root to
 * mount a small file system.
 */
@Tag(Tier.CI)
class GatewayDiskTest {
    private static final CellAddress CELL = new CellAddress(TableSection.CURRENT);
    private static final Bytes PIECE = Bytes.zeros(BlobStore.PIECE_BYTES);

    @TempDir
    Path temp;

    private final NettyReactor reactor = NettyReactor.start("gateway-disk-test");
    private SmallDisk disk;
    private GatewayStore store;
    private Table table;
    private BlobStore blobs;

    @BeforeEach
    void open() throws Exception {
        disk = SmallDisk.mount(temp, Files.createDirectories(temp.resolve("data")), 320);
        store = FileStore.open(disk.directory().resolve("store"), reactor, true);
        table = store.table("table");
        blobs = store.blobs("STANDARD");
        get(store.createTable("table"));
    }

    @AfterEach
    void close() {
        try (reactor;
                SmallDisk _ = disk;
                GatewayStore _ = store) {
            // The disk and the store are null if the test was skipped.
        }
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        try {
            return future.get(60, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw (Exception) Futures.cause(e);
        }
    }

    private static RowCompareAndSet put(int number) {
        return new RowCompareAndSet(Bytes.of("row" + number))
                .put(CELL, Bytes.of("value"))
                .add("objects", 1);
    }

    @Test
    void acknowledgedChangesOutliveAPowerCut() throws Exception {
        for (int i = 0; i < 5; i++) {
            get(blobs.write("blob" + i, 0, Bytes.of("data " + i)));
            get(table.commit(put(i)));
        }
        get(blobs.remove("blob4", 0, 1));

        try (SmallDisk cut = disk.afterPowerCut(Files.createDirectories(temp.resolve("after")));
                GatewayStore after = FileStore.open(cut.directory().resolve("store"), reactor, true)) {
            assertThat(get(after.table("table").counters())).isEqualTo(Map.of("objects", 5L));
            for (int i = 0; i < 4; i++) {
                assertThat(get(after.blobs("STANDARD").read("blob" + i, 0, 0, 100)))
                        .isEqualTo(Bytes.of("data " + i));
            }
            assertThatThrownBy(() -> get(after.blobs("STANDARD").read("blob4", 0, 0, 100)))
                    .isInstanceOf(StoreException.TableOrBlobNotFound.class);
        }
    }

    /** Closes the store, uses up the last block of the disk, and opens the store again. */
    private void restartOnAFullDisk() throws Exception {
        store.close();
        disk.fillCompletely();
        store = FileStore.open(disk.directory().resolve("store"), reactor, true);
        table = store.table("table");
    }

    @Test
    void aStoreOnADiskThatOthersHaveFilledOpensForRemovalsOrAtLeastForReads() throws Exception {
        get(table.commit(put(0)));
        get(table.commit(put(1)));
        for (int starts = 0; Files.exists(disk.directory().resolve("store/reserve")) || starts == 0; starts++) {
            assertThat(starts).isLessThan(5);
            restartOnAFullDisk();
        }
        assertThat(get(table.commit(new RowCompareAndSet(Bytes.of("row0")).remove(CELL))))
                .isTrue();

        restartOnAFullDisk();
        restartOnAFullDisk();
        assertThat(get(table.read(Bytes.of("row0"), List.of(CELL)))).isEmpty();
        assertThat(get(table.read(Bytes.of("row1"), List.of(CELL)))).hasSize(1);

        disk.makeRoom();
        ((FileStore) store).scrubDatabase();
        assertThat(get(table.commit(put(2)))).isTrue();
    }

    @Test
    void aStoreStaysReadableWhenItsFileSystemBecomesReadOnly() throws Exception {
        get(table.commit(put(0)));
        disk.abort();
        assertThatThrownBy(() -> get(table.commit(put(1)))).isInstanceOf(StoreException.class);
        assertThatThrownBy(((FileStore) store)::scrubDatabase).hasMessageContaining("Read-only file system");
        assertThat(get(table.read(Bytes.of("row0"), List.of(CELL)))).hasSize(1);

        // A write learns the cause also if an attempt to open the database again overtakes it.
        CompletableFuture<Void> attempts = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 20; i++) {
                assertThatThrownBy(((FileStore) store)::scrubDatabase).isInstanceOf(StoreException.class);
            }
        });
        do {
            assertThatThrownBy(() -> get(store.checkWritable())).hasMessageContaining("Read-only file system");
        } while (!attempts.isDone());
        get(attempts);
    }

    @Test
    void objectsCanBeRemovedFromAFullDisk() throws Exception {
        get(table.commit(put(0)));
        get(store.writePiece("STANDARD", "shared", 0, Bytes.of("data"), Map.of("owner", Bytes.of("key"))));
        int written = 0;
        try {
            for (; written < 100; written++) {
                get(blobs.write("blob", written, PIECE));
            }
        } catch (StoreException.Full e) {
            assertThat(e).hasMessageContaining("is full: remove objects, or enlarge it");
        }
        assertThat(written).isBetween(1, 99);
        disk.fill();
        assertThatThrownBy(() -> get(store.checkWritable())).isInstanceOf(StoreException.Full.class);
        assertThatThrownBy(() -> get(table.commit(put(1)))).isInstanceOf(StoreException.Full.class);
        assertThatThrownBy(() -> get(blobs.write("other", 0, Bytes.of("data"))))
                .isInstanceOf(StoreException.Full.class);
        assertThatThrownBy(() -> get(store.createTable("other"))).isInstanceOf(StoreException.Full.class);

        get(store.createTable("table")); // Each start of a gateway does that.
        assertThat(get(blobs.read("blob", written - 1, 0, PIECE.size()))).isEqualTo(PIECE);
        assertThat(get(table.commit(
                        new RowCompareAndSet(Bytes.of("row0")).remove(CELL).add("objects", -1))))
                .isTrue();
        assertThat(get(store.attributes()
                        .changeAttributes("STANDARD", "shared", AttributeChange.setting("released", Bytes.of("1")))))
                .isTrue();
        assertThat(get(store.attributes().removeFirstPiece("STANDARD", "shared", Map.of())))
                .isTrue();
        get(blobs.remove("blob", 0, written));

        disk.makeRoom();
        assertThat(get(table.commit(put(1)))).isTrue();
        get(blobs.write("other", 0, PIECE));
        assertThat(get(table.read(Bytes.of("row0"), List.of(CELL)))).isEmpty();
        assertThat(get(table.counters())).isEqualTo(Map.of("objects", 1L));
    }
}
