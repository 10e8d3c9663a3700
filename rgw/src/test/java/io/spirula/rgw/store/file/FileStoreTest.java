package io.spirula.rgw.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.GatewayStoreContract;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileStoreTest extends GatewayStoreContract {
    private static final NettyReactor REACTOR = NettyReactor.start("file-store-test");

    @TempDir
    Path temp;

    @AfterAll
    static void stop() {
        REACTOR.close();
    }

    @Override
    protected GatewayStore open() {
        return open(temp.resolve("store"));
    }

    private static GatewayStore open(Path directory) {
        return FileStore.open(directory, REACTOR, false);
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    @Test
    void aStoreIsOpenedOnlyOnceAtATime() {
        assertThatThrownBy(this::open)
                .isInstanceOf(StoreException.class)
                .hasMessage("the directory '" + temp.resolve("store")
                        + "' is used by another gateway: stop it, or choose another directory");
    }

    /** A process loses its lock of a file when it closes any descriptor of that file. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aNewStoreStaysLockedAgainstOtherProcesses() throws IOException {
        Path directory = temp.resolve("other");
        try (GatewayStore _ = FileStore.open(directory, REACTOR, true)) {
            assertThat(Files.readString(Path.of("/proc/locks")))
                    .contains(":" + Files.getAttribute(directory.resolve("lock"), "unix:ino") + " ");
        }
    }

    /** Calls the store on the reactor, as the gateway does. Returns whether its future completes there. */
    private boolean completesOnReactor(Supplier<CompletableFuture<?>> call) throws Exception {
        return get(CompletableFuture.completedFuture(call)
                .thenComposeAsync(start -> start.get().thenApply(_ -> REACTOR.isCurrent()), REACTOR));
    }

    @Test
    void futuresCompleteOnTheReactor() throws Exception {
        CellAddress cell = new CellAddress(TableSection.CURRENT);
        try (GatewayStore store = open(temp.resolve("other"))) {
            Table table = store.table("table");
            BlobStore blobs = store.blobs("STANDARD");
            assertThat(completesOnReactor(() -> store.createTable("table"))).isTrue();
            assertThat(completesOnReactor(
                            () -> table.commit(new RowCompareAndSet(Bytes.of("a")).put(cell, Bytes.EMPTY))))
                    .isTrue();
            assertThat(completesOnReactor(() -> table.read(Bytes.of("a"), List.of(cell))))
                    .isTrue();
            assertThat(completesOnReactor(table::counters)).isTrue();
            assertThat(completesOnReactor(() -> blobs.write("blob", 0, Bytes.of("data"))))
                    .isTrue();
            assertThat(completesOnReactor(() -> blobs.read("blob", 0, 0, 4))).isTrue();
        }
    }

    @Test
    void aDamagedPieceIsReported() throws Exception {
        Path directory = temp.resolve("other");
        try (GatewayStore store = open(directory)) {
            BlobStore blobs = store.blobs("STANDARD");
            get(blobs.write("blob", 0, Bytes.zeros(40_000)));
            Path file = files(directory.resolve("blobs")).getFirst();
            byte[] content = Files.readAllBytes(file);
            content[20_000]++;
            Files.write(file, content);

            assertThat(get(blobs.read("blob", 0, 0, 16_384))).isEqualTo(Bytes.zeros(16_384));
            assertThatThrownBy(() -> get(blobs.read("blob", 0, 16_384, 1)))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("damaged");
        }
    }

    @Test
    void unfinishedFilesAreRemovedWhenTheStoreIsOpened() throws Exception {
        Path directory = temp.resolve("other");
        open(directory).close();
        Files.writeString(directory.resolve("new/STANDARD.1"), "half a pie");
        open(directory).close();
        assertThat(directory.resolve("new")).isEmptyDirectory();
    }

    @Test
    void aDirectoryWithOtherFilesIsLeftAlone() throws Exception {
        Path directory = temp.resolve("mail");
        Path letter = Files.writeString(
                Files.createDirectories(directory.resolve("new")).resolve("letter"), "unread");
        assertThatThrownBy(() -> open(directory)).hasMessageContaining("is not empty (it has 'new')");
        assertThat(files(directory)).containsExactly(letter);
    }

    @Test
    void aStoreIsCreatedOnANewFileSystemAndOnlyItsOwnerCanReadIt() throws Exception {
        Path directory = temp.resolve("disk");
        Files.createDirectories(directory.resolve("lost+found"));
        Files.createDirectories(directory.resolve(".snapshot"));
        open(directory).close();
        for (String name : List.of("db", "blobs", "new")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name))))
                    .isEqualTo("rwx------");
        }
    }

    @Test
    void aStoreWithoutItsDatabaseIsNotTakenForANewOne() throws Exception {
        Path directory = temp.resolve("other");
        open(directory).close();
        for (Path file : files(directory.resolve("db"))) {
            Files.delete(file);
        }
        assertThatThrownBy(() -> open(directory)).hasMessageContaining("damaged (it has blobs and no database)");
    }

    @Test
    void aLogThatLostDurableChangesIsReported() throws Exception {
        Path directory = temp.resolve("other");
        try (GatewayStore store = FileStore.open(directory, REACTOR, true)) {
            get(store.createTable("table"));
        }
        for (Path file : files(directory.resolve("db"))) {
            if (file.toString().endsWith(".log")) {
                Files.write(file, new byte[0]);
            }
        }
        assertThatThrownBy(() -> open(directory)).hasMessageContaining("its log ends at change");
    }

    @Test
    void flushesAndRestartsLeaveNoGapInTheChanges() throws Exception {
        Path directory = temp.resolve("other");
        for (int round = 0; round < 6; round++) {
            try (FileStore store = FileStore.open(directory, REACTOR, true)) {
                get(store.createTable("table"));
                get(store.dropTable("table")); // The last change before a flush removes a range, and all its keys.
                if (round % 3 > 0) {
                    store.db.flush();
                }
                if (round % 2 > 0) {
                    get(store.checkWritable());
                }
                assertThat(store.backgroundFailures()).isZero();
            }
            open(directory).close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3", "4"})
    void theFormatOfAnEarlierReleaseIsRaised(String format) throws Exception {
        Path directory = temp.resolve("old");
        open(directory).close();
        DamageLog log = new DamageLog(directory, REACTOR.clock());
        try (MetadataDatabase db = MetadataDatabase.open(directory, false, log);
                CommitBatch batch = new CommitBatch(db)) {
            batch.put(FileStore.FORMAT, Bytes.of(format));
            batch.write();
        }

        open(directory).close();

        try (MetadataDatabase db = MetadataDatabase.open(directory, false, log)) {
            assertThat(db.find(FileStore.FORMAT)).isEqualTo(Bytes.of("5"));
        }
    }

    @Test
    void aStoreOfAnotherFormatIsRefused() throws Exception {
        Path directory = temp.resolve("other");
        open(directory).close();
        try (MetadataDatabase db = MetadataDatabase.open(directory, false, new DamageLog(directory, REACTOR.clock()));
                CommitBatch batch = new CommitBatch(db)) {
            batch.put(FileStore.FORMAT, Bytes.of("6"));
            batch.write();
        }
        assertThatThrownBy(() -> open(directory))
                .hasMessage("the store in '" + directory
                        + "' has format 6, this program understands 5: use the program that wrote it");
    }

    @Test
    void aFileInPlaceOfTheDirectoryIsReported() throws Exception {
        Path file = Files.writeString(temp.resolve("file"), "");
        assertThatThrownBy(() -> open(file)).hasMessageContaining("file is a file");
    }

    @Test
    void aClosedStoreRefusesWork() throws Exception {
        GatewayStore store = open(temp.resolve("other"));
        store.close();
        store.close();
        assertThatThrownBy(() -> get(store.createTable("table"))).hasMessage("the store is closed");
        assertThatThrownBy(() -> get(store.table("table").counters())).hasMessage("the store is closed");
        assertThatThrownBy(() -> get(store.blobs("STANDARD").write("blob", 0, Bytes.EMPTY)))
                .hasMessage("the store is closed");
    }

    @Test
    void aFullDiskRefusesOnlyChangesThatAdd() {
        CellAddress cell = new CellAddress(TableSection.RESERVATION);
        Bytes row = Bytes.of("row");
        for (TableSection ofCollection : List.of(TableSection.GARBAGE, TableSection.ATTRIBUTES)) {
            RowCompareAndSet change = new RowCompareAndSet(row).put(new CellAddress(ofCollection), row);
            assertThat(FileTable.onlyAdds(change)).isFalse();
            assertThat(FileTable.onlyAdds(change.put(cell, row))).isTrue();
        }
        assertThat(FileTable.onlyAdds(new RowCompareAndSet(row).put(cell, Bytes.EMPTY)))
                .isTrue();
        assertThat(FileTable.onlyAdds(
                        new RowCompareAndSet(row).expect(cell, row).put(cell, Bytes.of("longer"))))
                .isTrue();
        assertThat(FileTable.onlyAdds(
                        new RowCompareAndSet(row).expect(cell, row).put(cell, Bytes.of("new"))))
                .isFalse();
        assertThat(FileTable.onlyAdds(
                        new RowCompareAndSet(row).put(cell, row).remove(new CellAddress(TableSection.BODY))))
                .isFalse();
    }
}
