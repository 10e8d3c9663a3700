package io.spirula.osd.store.rocks;

import static io.spirula.osd.store.rocks.ObjectStoreContract.A;
import static io.spirula.osd.store.rocks.ObjectStoreContract.B;
import static io.spirula.osd.store.rocks.ObjectStoreContract.BAR;
import static io.spirula.osd.store.rocks.ObjectStoreContract.FOO;
import static io.spirula.osd.store.rocks.ObjectStoreContract.PG;
import static io.spirula.osd.store.rocks.ObjectStoreContract.object;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pairs;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pattern;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.ProgressPrinter;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.disk.LinuxFile;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the places of a store's parts, the refusals that protect other data, and the rescue of a damaged store. */
@Tag(Tier.CI)
class StoreLayoutsTest {
    private static final Bytes DATA = pattern(1, 300_000);
    private static final StoreOptions OPTIONS = new StoreOptions(4 << 20, 4 << 20, 8 << 20, 100, Long.MAX_VALUE);

    @TempDir
    Path temporary;

    private final TestReactor reactor = new TestReactor();

    private Path device(String name) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(temporary.resolve(name).toFile(), "rw")) {
            file.setLength(33 << 20);
        }
        return temporary.resolve(name);
    }

    private ExtentStore open(Path directory) {
        return RocksExtentStoreFactory.open(directory, OPTIONS, reactor, e -> {
            throw e;
        });
    }

    private void commit(ObjectStore store, Transaction transaction) {
        boolean[] isDurable = {false};
        store.submit(transaction, () -> isDurable[0] = true);
        reactor.runUntil(() -> isDurable[0]);
    }

    private Path filled(@Nullable Path device, @Nullable Path database) {
        Path directory = temporary.resolve("store");
        RocksExtentStoreFactory.create(directory, device, database);
        try (ExtentStore store = open(directory)) {
            commit(
                    store,
                    new Transaction()
                            .add(new Transaction.CreateCollection(PG))
                            .add(PG, new ObjectChange.Write(FOO, 0, DATA)));
        }
        return directory;
    }

    private static Map<Path, Bytes> contents(Path directory) throws IOException {
        Map<Path, Bytes> all = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.put(file, Bytes.wrap(Files.readAllBytes(file)));
            }
        }
        return all;
    }

    @Test
    void dataAndDatabaseGoToTheirOwnDevices() throws IOException {
        Path device = device("disk");
        Path directory = filled(device, temporary.resolve("fast"));

        assertThat(StoreFiles.flip(temporary, "disk", DATA.slice(0, 4096))).isEqualTo(1);
        assertThat(temporary.resolve("fast/db")).isDirectory();
        assertThat(temporary.resolve("fast/journal.0")).isNotEmptyFile();
        assertThat(directory.resolve("db")).doesNotExist();
        try (ExtentStore store = open(directory)) {
            assertThat(store.usage().totalBytes()).isEqualTo(32 << 20);
            assertThat(store.usage().databaseAvailableBytes())
                    .isBetween(1L, Files.getFileStore(temporary).getTotalSpace() / 2);
            assertThat(ObjectStoreContract.read(store, reactor, PG, FOO, 4096, 0))
                    .isEqualTo(DATA.slice(4096, 295_904));
        }
    }

    @Test
    void anExistingDirectoryKeepsItsModeAndShowsNoData() throws IOException {
        Path fast = Files.createDirectory(temporary.resolve("fast"));
        Files.setPosixFilePermissions(fast, PosixFilePermissions.fromString("rwxr-xr-x"));

        Path directory = filled(null, fast);
        assertThat(modeOf(fast.resolve("db"))).isEqualTo("rwx------");
        StoreRebuild.run(directory, OPTIONS, ProgressPrinter.silent());

        assertThat(modeOf(fast)).isEqualTo("rwxr-xr-x");
        assertThat(modeOf(fast.resolve("db"))).isEqualTo("rwx------");
        for (String name : StoreDirectory.JOURNAL) {
            assertThat(modeOf(fast.resolve(name))).isEqualTo("rw-------");
        }
    }

    private static String modeOf(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void aFullDeviceEndsTheStoreAndIsNotExtended() throws IOException {
        Path device = device("disk");
        List<StoreException> failures = new ArrayList<>();
        try (ExtentStore store = RocksExtentStoreFactory.open(filled(device, null), OPTIONS, reactor, failures::add)) {
            store.submit(new Transaction().add(PG, new ObjectChange.Write(BAR, 0, Bytes.zeros(32 << 20))), () -> {});
            reactor.runUntil(() -> !failures.isEmpty());
        }

        assertThat(failures).extracting(StoreException::kind).containsExactly(StoreException.Kind.NO_SPACE);
        assertThat(device).hasSize(33 << 20);
    }

    @Test
    void aDeviceThatHasGrownIsUsedToItsLastBlockAfterARestart() throws IOException {
        Path device = device("disk");
        Path directory = filled(device, null);
        try (RandomAccessFile file = new RandomAccessFile(device.toFile(), "rw")) {
            file.setLength((34 << 20) + 5000);
        }
        int rest = (33 << 20) + 4096 - 303_104;

        try (ExtentStore store = open(directory)) {
            assertThat(store.usage().totalBytes()).isGreaterThan(33 << 20);
            commit(store, new Transaction().add(PG, new ObjectChange.Write(BAR, 0, Bytes.zeros(rest))));
            assertThat(store.usage().availableBytes()).isLessThan(4096);
            assertThat(ObjectStoreContract.read(store, reactor, PG, FOO, 0, 0)).isEqualTo(DATA);
        }

        assertThat(device).hasSize((34 << 20) + 5000);
    }

    @Test
    void aDeviceHasTheSignatureThatBlkidKnowsAndIsFreeOnceThatIsErased() throws IOException {
        Path device = device("disk");
        filled(device, null);
        String signature = "bluestore block device";
        try (RandomAccessFile file = new RandomAccessFile(device.toFile(), "rw")) {
            assertThat(file.readLine()).isEqualTo(signature);
            file.seek(0);
            file.write(new byte[signature.length()]); // as wipefs does
        }

        RocksExtentStoreFactory.create(temporary.resolve("other"), device, null);

        open(temporary.resolve("other")).close();
    }

    @Test
    void aDeviceOrDirectoryWithOtherDataIsRefusedUntouched() throws IOException {
        Path used = device("used");
        filled(used, temporary.resolve("fast"));
        Path formatted = device("formatted");
        StoreFiles.flip(formatted, 1080); // where ext4 has its magic number
        Map<Path, Bytes> before = contents(temporary);
        Path other = temporary.resolve("other");

        assertThatThrownBy(() -> RocksExtentStoreFactory.create(other, used, null))
                .hasMessageContaining("holds another OSD");
        assertThatThrownBy(() -> RocksExtentStoreFactory.create(other, formatted, null))
                .hasMessageContaining("holds a file system");
        assertThatThrownBy(() -> RocksExtentStoreFactory.create(other, null, temporary.resolve("fast")))
                .hasMessageContaining("has the database of");
        assertThatThrownBy(() -> RocksExtentStoreFactory.create(other, null, formatted))
                .hasMessageContaining("is not a directory");
        assertThat(contents(temporary).equals(before)).isTrue();
    }

    @Test
    void missingAndSwappedDevicesAreNamed() throws IOException {
        Path device = device("disk");
        Path directory = filled(device, temporary.resolve("fast"));

        Files.move(device, temporary.resolve("moved"));
        assertThatThrownBy(() -> open(directory)).hasMessage("the data device " + device + " is missing");
        RocksExtentStoreFactory.create(temporary.resolve("other"), device("disk"), null);
        assertThatThrownBy(() -> open(directory)).hasMessageContaining("is not the data device of the store");
        Files.move(temporary.resolve("fast"), temporary.resolve("unmounted"));
        assertThatThrownBy(() -> open(directory)).hasMessageContainingAll("database device", "fast, is missing");
    }

    @Test
    void aCopyOfTheDirectoryCannotUseTheDeviceOfAnOpenStore() throws IOException {
        Path device = device("disk");
        Path directory = filled(device, null);
        Path copy = temporary.resolve("copy");
        StoreFiles.copy(directory, copy);
        Files.delete(copy.resolve("block"));
        Files.createSymbolicLink(copy.resolve("block"), device);

        try (ExtentStore _ = open(directory)) {
            assertThatThrownBy(() -> open(copy).close()).hasMessageContainingAll("data device", "is in use");
        }
        open(copy).close();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_500_000})
    void damageBeforeTheJournalsLastRecordIsFoundAfterAPowerFailureHasTakenTheSyncMark(int bytes) throws IOException {
        Path directory = filled(null, null);
        try (ExtentStore store = open(directory)) {
            commit(
                    store,
                    new Transaction().add(PG, new ObjectChange.OmapSet(FOO, pairs(Bytes.of("k"), pattern(3, bytes)))));
            commit(store, new Transaction().add(PG, new ObjectChange.Write(BAR, 0, pattern(4, 100))));
        }
        assertThat(StoreFiles.flip(directory, "journal.0", pattern(3, bytes))).isEqualTo(1);
        Files.delete(directory.resolve("synced"));

        assertThatThrownBy(() -> open(directory).close()).hasMessageContainingAll("journal", "were durable");
    }

    @Test
    void aStoreOfAnotherFormatIsRefusedUntouched() throws IOException {
        Path directory = filled(null, null);
        Files.writeString(directory.resolve("format"), "spirula-object-store 5\n");
        Map<Path, Bytes> before = contents(directory);

        assertThatThrownBy(() -> open(directory)).hasMessageContainingAll("has format 5", "rados export");
        assertThatThrownBy(() -> RocksExtentStoreFactory.create(directory)).hasMessageContaining("already");
        assertThat(contents(directory).equals(before)).isTrue();
        Files.writeString(directory.resolve("format"), "bluestore\n");
        assertThatThrownBy(() -> open(directory)).hasMessageContaining("something other");
    }

    @Test
    void aStoreWithADamagedJournalIsReadAsFarAsPossibleWithoutAWrite() throws IOException {
        Path directory = filled(null, null);
        try (ExtentStore store = open(directory)) {
            commit(store, new Transaction().add(PG, new ObjectChange.Write(FOO, 4096, pattern(2, 4096))));
            commit(store, new Transaction().add(PG, new ObjectChange.Write(BAR, 0, pattern(3, 100))));
        }
        assertThat(StoreFiles.flip(directory, "journal.0", pattern(3, 100))).isEqualTo(1);
        Map<Path, Bytes> before = contents(directory);
        List<String> warnings = new ArrayList<>();

        try (ExtentStore store = RocksExtentStoreFactory.openReadOnly(directory, OPTIONS, reactor, warnings::add)) {
            assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).containsExactly(FOO);
            assertThat(ObjectStoreContract.read(store, reactor, PG, FOO, 4096, 4096))
                    .isEqualTo(pattern(2, 4096));
            assertThatThrownBy(() -> store.submit(new Transaction(), () -> {})).hasMessageContaining("read-only");
        }

        assertThat(warnings).singleElement().asString().contains("journal", "is damaged");
        assertThat(contents(directory).equals(before)).isTrue();
    }

    @Test
    void theSpaceOfDeletedDataAndOmapsReturnsWithoutFurtherWrites() throws IOException {
        Path directory = filled(null, null);
        try (ExtentStore store = open(directory)) {
            for (int i = 0; i < 200; i++) {
                commit(
                        store,
                        new Transaction()
                                .add(PG, new ObjectChange.Write(object("small" + i, i), 0, pattern(i, 2000)))
                                .add(PG, new ObjectChange.Write(BAR, i * 65_536L, pattern(i, 65_536)))
                                .add(PG, new ObjectChange.OmapSet(BAR, pairs(Bytes.of("k" + i), pattern(i, 40_000)))));
            }
        }
        try (ExtentStore store = open(directory)) {
            assertThat(store.poolUsage().getOrDefault(1L, PoolUsage.NONE).omap())
                    .isBetween(7_500_000L, 8_500_000L);
            Transaction removal = new Transaction().add(PG, new ObjectChange.Remove(BAR));
            for (int i = 0; i < 200; i++) {
                removal.add(PG, new ObjectChange.Remove(object("small" + i, i)));
            }
            commit(store, removal);

            reactor.tickUntil(() -> store.usage().omapBytes() < 10_000 && allocatedBytes(directory) < 1 << 20);
            // The compaction may have ended between the measurement of the pool and that of the whole store.
            reactor.tickUntil(
                    () -> store.poolUsage().getOrDefault(1L, PoolUsage.NONE).omap() == 0);

            assertThat(store.poolUsage()).containsExactly(Map.entry(1L, PoolUsage.of(303_104, 300_000, 0)));
        }
    }

    @Test
    void aPoolAtItsQuotaLosesItsOldOmapsThoughAnotherPoolHasMuchLargerOnes() {
        Path directory = filled(null, null);
        CollectionId large = CollectionId.of(ShardPgId.replica(new PgId(2, 0)));
        ObjectId index = new ObjectId(2, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("index"), ObjectId.HEAD, 0, false);
        try (ExtentStore store = open(directory)) {
            commit(store, new Transaction().add(new Transaction.CreateCollection(large)));
            for (int i = 0; i < 200; i++) {
                SortedMap<Bytes, Bytes> pair = pairs(Bytes.of("k" + i), pattern(i, 100_000));
                commit(store, new Transaction().add(large, new ObjectChange.OmapSet(index, pair)));
            }
            for (ObjectId object : List.of(FOO, BAR)) {
                for (Bytes key : List.of(A, B)) {
                    commit(store, change(new ObjectChange.OmapSet(object, pairs(key, DATA))));
                }
            }
        }
        try (ExtentStore store = open(directory)) {
            commit(store, change(new ObjectChange.OmapRemove(FOO, List.of(A))));
        }
        try (ExtentStore store = open(directory)) {
            assertThat(omapBytes(store, 1)).isGreaterThan(4L * DATA.size());

            store.watchQuotas(pool -> pool == 1);

            reactor.tickUntil(() -> omapBytes(store, 1) < 3.5 * DATA.size());
            commit(store, change(new ObjectChange.OmapSet(FOO, pairs(B, A))));
            reactor.tickUntil(() -> omapBytes(store, 1) < 2.5 * DATA.size());
            commit(store, change(new ObjectChange.Remove(BAR)));
            reactor.tickUntil(() -> omapBytes(store, 1) < 0.5 * DATA.size());
            assertThat(omapBytes(store, 2)).isGreaterThan(19_000_000);
        }
    }

    private static Transaction change(ObjectChange change) {
        return new Transaction().add(PG, change);
    }

    private static long omapBytes(ObjectStore store, long pool) {
        return store.poolUsage().getOrDefault(pool, PoolUsage.NONE).omap();
    }

    private static long allocatedBytes(Path directory) {
        try (LinuxFile file = LinuxFile.open(directory.resolve("block"), false)) {
            return file == null ? 0 : file.allocatedBytes();
        }
    }
}
