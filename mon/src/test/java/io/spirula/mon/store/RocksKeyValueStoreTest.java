package io.spirula.mon.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class RocksKeyValueStoreTest extends KeyValueStoreContract {
    @TempDir
    Path directory;

    @Override
    KeyValueStore open() {
        return RocksKeyValueStore.create(directory.resolve("contract"));
    }

    private Path finished() {
        Path where = directory.resolve("store.db");
        try (RocksKeyValueStore store = RocksKeyValueStore.create(where)) {
            store.apply(StoreFormat.mark().put("a", "k", Bytes.of("v")));
        }
        return where;
    }

    @Test
    void whatWasAppliedIsThereAfterOpeningAgain() {
        try (RocksKeyValueStore store = RocksKeyValueStore.open(finished())) {
            assertThat(store.get("a", "k")).isEqualTo(Bytes.of("v"));
        }
    }

    @Test
    void aDirectoryWithoutAStoreIsRefusedWithWhatToDo() {
        assertThatThrownBy(() -> RocksKeyValueStore.open(directory.resolve("nothing")))
                .isInstanceOf(StoreFailure.class)
                .hasMessageContaining("--mkfs");
    }

    @Test
    void anUnfinishedStoreIsRefused() {
        Path where = directory.resolve("unfinished");
        RocksKeyValueStore.create(where).close();
        assertThatThrownBy(() -> RocksKeyValueStore.open(where))
                .isInstanceOf(StoreFailure.class)
                .hasMessageContaining("no format mark");
    }

    @Test
    void aStoreOfAnotherVersionIsRefused() {
        Path where = finished();
        try (RocksKeyValueStore store = RocksKeyValueStore.open(where)) {
            store.apply(new StoreTransaction().put("spirula_mon_store", "format", StoreFormat.VERSION + 1));
        }
        assertThatThrownBy(() -> RocksKeyValueStore.open(where))
                .isInstanceOf(StoreFailure.class)
                .hasMessageContaining("format 2, this program understands 1");
    }

    @Test
    void aStoreInUseIsRefused() {
        Path where = finished();
        RocksKeyValueStore user = RocksKeyValueStore.open(where);
        assertThatThrownBy(() -> RocksKeyValueStore.open(where))
                .isInstanceOf(StoreFailure.class)
                .hasMessageContaining("is locked");
        user.close();
    }

    private static Path log(Path where) throws IOException {
        try (Stream<Path> files = Files.list(where)) {
            return files.filter(f -> f.toString().endsWith(".log")).findFirst().orElseThrow();
        }
    }

    private interface Damage {
        void inject(Path log, byte[] contents) throws IOException;
    }

    private void assertRefusedAfter(Damage damage) throws IOException {
        Path where = finished();
        try (RocksKeyValueStore store = RocksKeyValueStore.open(where)) {
            store.apply(new StoreTransaction().put("paxos", "accepted_pn", 100));
            store.apply(new StoreTransaction().put("paxos", "accepted_pn", 200));
        }
        damage.inject(log(where), Files.readAllBytes(log(where)));
        assertThatThrownBy(() -> RocksKeyValueStore.open(where))
                .isInstanceOf(StoreFailure.class)
                .hasMessageContaining("is damaged")
                .hasMessageContaining("ceph-mon --mkfs, and all is copied from the other monitors")
                .hasMessageNotContaining("\n");
    }

    @Test
    void aStoreWhoseLogHasLostItsEndIsRefused() throws IOException {
        assertRefusedAfter((log, bytes) -> Files.write(log, Arrays.copyOf(bytes, bytes.length - 10)));
    }

    @Test
    void aStoreWhoseLogIsGoneIsRefused() throws IOException {
        assertRefusedAfter((log, bytes) -> Files.delete(log));
    }

    /** RocksDB takes a record that is longer than the rest of the log for an unfinished one at the end. */
    @Test
    void aStoreWhoseLogHasAWrongLengthInItsMiddleIsRefused() throws IOException {
        assertRefusedAfter((log, bytes) -> {
            bytes[5] ^= 0x40;
            Files.write(log, bytes);
        });
    }

    @Test
    void aStoreWhoseManifestHasLostItsEndIsRefused() throws IOException {
        Path where = finished();
        try (RocksKeyValueStore store = RocksKeyValueStore.open(where)) {
            store.apply(new StoreTransaction().put("paxos", "accepted_pn", 100));
        }
        byte[] older = Files.readAllBytes(manifest(where));
        try (RocksKeyValueStore store = RocksKeyValueStore.open(where)) { // Moves that change to an SST file.
            store.apply(new StoreTransaction().put("paxos", "last_pn", 200));
        }
        Files.write(manifest(where), older);
        assertThatThrownBy(() -> RocksKeyValueStore.open(where).close())
                .isInstanceOf(StoreFailure.class)
                .hasMessageContaining("are missing in its log or its MANIFEST");
    }

    private static Path manifest(Path where) throws IOException {
        return where.resolve(Files.readString(where.resolve("CURRENT")).strip());
    }

    @Test
    void theFileThatNamesTheManifestIsRestored() throws IOException {
        Path where = finished();
        Files.delete(where.resolve("CURRENT"));
        RocksKeyValueStore.open(where).close();
        Files.writeString(where.resolve("CURRENT"), "MANIFEST");
        try (RocksKeyValueStore store = RocksKeyValueStore.open(where)) {
            assertThat(store.get("a", "k")).isEqualTo(Bytes.of("v"));
        }
    }

    @Test
    void aStoreWhoseMarkIsLostIsTrusted() throws IOException {
        Path where = finished();
        Files.delete(where.resolve("synced"));
        RocksKeyValueStore.open(where).close();
    }

    @Test
    void aDamagedStoreIsRefusedInOneLine() throws Exception {
        Path where = finished();
        try (var files = Files.list(where)) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().startsWith("MANIFEST")) {
                    Files.write(file, new byte[100]);
                }
            }
        }
        assertThatThrownBy(() -> RocksKeyValueStore.open(where))
                .isInstanceOf(StoreFailure.class)
                .hasMessageContaining("is damaged")
                .hasMessageNotContaining("\n");
    }

    /** An older release of the library must be able to read the tables. The default format depends on the release. */
    @Test
    void tablesHaveTheFixedFormat() throws IOException {
        Path where = finished();
        RocksKeyValueStore.open(where).close(); // Opening the store writes the log's contents to a table.
        try (Stream<Path> files = Files.list(where)) {
            List<Path> tables = files.filter(f -> f.toString().endsWith(".sst")).toList();
            assertThat(tables).isNotEmpty();
            for (Path table : tables) {
                byte[] all = Files.readAllBytes(table);
                ByteBuffer end = ByteBuffer.wrap(all, all.length - 12, 12).order(ByteOrder.LITTLE_ENDIAN);
                assertThat(end.getInt()).as("format_version").isEqualTo(5);
            }
        }
    }

    /** The store gets twice as much data as the bound, and every value is read again after it has left the memtable. */
    @Test
    void theMemoryStaysBoundedDuringManyCommitsAndReads() throws ReflectiveOperationException, RocksDBException {
        int commits = 80;
        int values = 64;
        byte[] value = new byte[8 << 10];
        Random random = new Random(1);
        try (RocksKeyValueStore store = RocksKeyValueStore.create(directory.resolve("busy"))) {
            for (int commit = 0; commit < commits; commit++) {
                StoreTransaction transaction = new StoreTransaction();
                for (int i = 0; i < values; i++) {
                    random.nextBytes(value);
                    transaction.put("osdmap", commit + "." + i, Bytes.wrap(value.clone()));
                }
                store.apply(transaction);
            }
            for (int key = 0; key < commits * values; key++) {
                assertThat(store.get("osdmap", key / values + "." + key % values))
                        .isNotNull();
            }
            Field field = RocksKeyValueStore.class.getDeclaredField("db");
            field.setAccessible(true);
            RocksDB db = (RocksDB) field.get(store);
            assertThat(db.getLongProperty("rocksdb.size-all-mem-tables")
                            + db.getLongProperty("rocksdb.block-cache-usage")
                            + db.getLongProperty("rocksdb.estimate-table-readers-mem"))
                    .isBetween(4L << 20, 20L << 20);
        }
    }

    @Test
    void aNewStoreIsPrivateToItsOwner() throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(finished())))
                .isEqualTo("rwx------");
    }
}
