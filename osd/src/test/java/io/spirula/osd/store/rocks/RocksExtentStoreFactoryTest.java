package io.spirula.osd.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.kv.ColumnFamily;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.CI)
class RocksExtentStoreFactoryTest extends ObjectStoreContract {
    private static final StoreOptions SMALL = new StoreOptions(8 << 20, 8 << 20, 64 << 20, 3, 1 << 30);

    @TempDir
    Path temporary;

    private int copies;
    private StoreFiles.@Nullable Opened opened;
    private Path directory = Path.of("");

    @Override
    ObjectStore open() {
        if (copies == 0) {
            copies = 1;
            directory = temporary.resolve("store1");
            RocksExtentStoreFactory.create(directory);
        }
        opened = StoreFiles.Opened.in(directory, SMALL, reactor, e -> {
            throw e;
        });
        return opened.store();
    }

    /** A killed process leaves its files as they are at that moment. */
    @Override
    void crash(ObjectStore crashed) {
        Path copy = temporary.resolve("store" + ++copies);
        Objects.requireNonNull(opened).copyTo(copy);
        crashed.close();
        directory = copy;
    }

    private static StoreException.Kind kindOf(Runnable opening) {
        List<StoreException> thrown = new ArrayList<>();
        try {
            opening.run();
        } catch (StoreException e) {
            thrown.add(e);
        }
        assertThat(thrown).hasSize(1);
        assertThat(thrown.getFirst().getMessage()).doesNotContain("\n");
        return thrown.getFirst().kind();
    }

    private void openAnother(Path path) {
        RocksExtentStoreFactory.open(path, SMALL, reactor, e -> {}).close();
    }

    @Override
    void awaitSharing(long before) {
        reactor.runUntil(() -> store.usage().dataBytes() < before - 900_000);
    }

    private long changes() {
        store.close();
        try (RocksDatabase db = StoreFiles.database(directory, SMALL)) {
            return db.changes();
        } finally {
            store = open();
        }
    }

    @Test
    void aSplitAndAMergeWriteTheCollectionsRecordsAndNoObjects() {
        Transaction fill = new Transaction();
        for (int i = 0; i < 5000; i++) {
            fill.add(PG, new ObjectChange.Write(object("o" + i, i), 0, A));
        }
        commit(fill);
        CollectionId half = CollectionId.of(ShardPgId.replica(new PgId(1, 1)));
        long before = changes();
        assertThat(before).isGreaterThan(5000);
        commit(new Transaction().add(new Transaction.SplitCollection(PG, half)));
        // The journal's position is stored with the transaction, and at each of the two starts for counting.
        assertThat(changes() - before).isEqualTo(2 + 3);
        assertThat(store.list(half, ObjectId.MIN, ObjectId.MAX, 10_000)).hasSize(2500);
        commit(new Transaction().add(new Transaction.ResizeCollection(PG, 0, List.of(half))));
        assertThat(changes() - before).isEqualTo(2 * (2 + 3));
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10_000)).hasSize(5000);
    }

    @Test
    void aStoreWithMuchDataPreallocatesItsJournalAndKeepsItsRecords() {
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, A)));
        assertThat(directory.resolve("journal.1")).isEmptyFile();

        commit(new Transaction().add(PG, new ObjectChange.Write(object("large", 1), 0, Bytes.zeros(16 << 20))));

        reactor.tickUntil(() -> directory.resolve("journal.1").toFile().length() == 16 << 20);
        crash(store);
        store = open();
        assertThat(read(FOO, 0, 0)).isEqualTo(A);
    }

    @Test
    void aDirectoryWithoutAStoreIsRefused() {
        assertThat(kindOf(() -> openAnother(temporary))).isEqualTo(StoreException.Kind.NOT_A_STORE);
    }

    @Test
    void largeBatchesBecomePages() {
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(FOO, batch(0, 1, 1000, 0))));
        assertThat(omapKeysInDatabase()).isBetween(10, 20);
        commit(new Transaction()
                .add(
                        PG,
                        new ObjectChange.OmapRemove(
                                FOO, List.copyOf(batch(0, 1, 1000, 0).keySet()))));
        assertThat(omapKeysInDatabase()).isZero();
    }

    @Test
    void aBatchWithALargeValueGetsNoPages() {
        SortedMap<Bytes, Bytes> pairs = batch(0, 1, 1000, 0);
        pairs.put(pairs.lastKey(), pattern(1, 20_000));
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(FOO, pairs)));
        assertThat(omapKeysInDatabase()).isEqualTo(1000);
    }

    @Test
    void pagesAreRemovedWithTheirObject() {
        commit(new Transaction()
                .add(PG, new ObjectChange.OmapSet(FOO, batch(0, 1, 1000, 0)))
                .add(PG, new ObjectChange.OmapSet(BAR, batch(0, 1, 1000, 0))));
        commit(new Transaction().add(PG, new ObjectChange.Remove(FOO)).add(PG, new ObjectChange.OmapClear(BAR)));
        assertThat(omapKeysInDatabase()).isZero();
    }

    /** Also checks the store. */
    private int omapKeysInDatabase() {
        store.close();
        assertThat(RocksExtentStoreFactory.check(directory, _ -> {}).problems()).isZero();
        int[] count = {0};
        try (RocksDatabase db = StoreFiles.database(directory, SMALL)) {
            db.each(ColumnFamily.OMAP, new byte[0], new byte[] {-1}, (_, _) -> ++count[0] > 0);
        }
        store = open();
        return count[0];
    }

    @Test
    void aStoreThatHasLostItsJournalIsRefused() throws IOException {
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 5000))));
        Path copy = temporary.resolve("copy");
        Objects.requireNonNull(opened).copyTo(copy);
        Files.delete(copy.resolve("journal.0"));
        Files.delete(copy.resolve("synced"));

        assertThat(kindOf(() -> openAnother(copy))).isEqualTo(StoreException.Kind.DAMAGED);
    }

    private Bytes readForClient(long offset, long length) {
        return read(store, reactor, PG, FOO, offset, length, true);
    }

    @Test
    void largeReadsForClientsAreLentWhileBuffersAreFree() {
        Bytes data = pattern(1, 1_030_000);
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, data)));
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 65_536, data.slice(65_536, 65_536))));
        List<Bytes> kept = new ArrayList<>();
        long most = Runtime.getRuntime().maxMemory() / 8 / data.size();
        do {
            kept.add(readForClient(16_384, 0));
        } while (isLent(kept.getLast()) && kept.size() < most);

        assertThat(isLent(kept.getFirst())).isTrue();
        assertThat(isLent(kept.getLast())).as("the process's pool has run out").isFalse();
        assertThat(kept).containsOnly(data.slice(16_384, data.size() - 16_384));
        assertThat(isLent(readForClient(0, 0)))
                .as("the comparison has given the buffers back")
                .isTrue();
        assertThat(readForClient(0, 0).crc32c(7)).isEqualTo(data.crc32c(7));
        assertThat(readForClient(100, 500_000)).isEqualTo(data.slice(100, 500_000));
    }

    private static boolean isLent(Bytes bytes) {
        return PooledBuffer.view(bytes).isDirect();
    }

    @Test
    void aDamagedBlockIsNotLent() throws IOException {
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 1 << 20))));
        flip(900_000);
        long usedBytes = DataBufferPool.SHARED.usedBytes();
        for (int i = 0; i < 20; i++) {
            assertThat(kindOf(() -> readForClient(0, 0))).isEqualTo(StoreException.Kind.DAMAGED);
        }
        assertThat(DataBufferPool.SHARED.usedBytes()).isLessThanOrEqualTo(usedBytes);
        assertThat(isLent(readForClient(0, 1 << 19))).isTrue();
    }

    @Test
    void smallReadsThroughThePageCacheSeeBlocksThatAreUsedAgain() {
        for (int i = 0; i < 10; i++) {
            commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(i, 131_072))));
            for (int again = 0; again < 2; again++) {
                assertThat(read(FOO, 63_000, 4096))
                        .isEqualTo(pattern(i, 131_072).slice(63_000, 4096));
            }
        }
    }

    @Test
    void aStoreInUseIsRefused() {
        assertThat(kindOf(() -> openAnother(directory))).isEqualTo(StoreException.Kind.LOCKED);
    }

    @Test
    void aStoreIsNotMadeOverAnother() {
        assertThatThrownBy(() -> RocksExtentStoreFactory.create(directory)).isInstanceOf(StoreException.class);
    }

    @Test
    void aDamagedBlockIsAnErrorToItsReaderOnly() throws IOException {
        commit(new Transaction()
                .add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 200_000)))
                .add(PG, new ObjectChange.Write(BAR, 0, pattern(2, 5000))));
        store.close();
        flip(65_536 + 20_000);
        store = open();
        assertThat(read(FOO, 0, 65_536)).isEqualTo(pattern(1, 200_000).slice(0, 65_536));
        assertThat(read(FOO, 65_536, 16_384)).isEqualTo(pattern(1, 200_000).slice(65_536, 16_384));
        assertThat(kindOf(() -> read(FOO, 0, 0))).isEqualTo(StoreException.Kind.DAMAGED);
        assertThat(kindOf(() -> read(FOO, 65_536 + 16_384, 1))).isEqualTo(StoreException.Kind.DAMAGED);
        commit(new Transaction()
                .add(PG, new ObjectChange.Write(FOO, 65_536 + 20_001, A))); // overwrites a part of the damaged block
        assertThat(kindOf(() -> read(FOO, 65_536 + 20_001, 1))).isEqualTo(StoreException.Kind.DAMAGED);
        store.close();
        store = open();
        assertThat(kindOf(() -> read(FOO, 65_536 + 20_001, 1))).isEqualTo(StoreException.Kind.DAMAGED);
        submit(new Transaction.Change(PG, new ObjectChange.Write(FOO, 65_536, pattern(3, 65_536))));
        store.submit(new Transaction(), () -> {});
        assertThat(read(FOO, 65_536, 65_536)).isEqualTo(pattern(3, 65_536));
        assertThat(read(BAR, 0, 0)).isEqualTo(pattern(2, 5000));
    }

    private void flip(long position) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve("block").toFile(), "rw")) {
            file.seek(position);
            int there = file.read();
            file.seek(position);
            file.write(there ^ 4);
        }
    }

    /**
     * Table files must have a fixed format that older releases of RocksDB can read. RocksDB's default changes with its
     * releases.
     */
    @Test
    void tablesHaveTheFixedFormat() throws IOException {
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 20_000))));
        store.close();
        store = open(); // writes the log's data to table files
        try (Stream<Path> files = Files.list(directory.resolve("db"))) {
            List<Path> tables = files.filter(f -> f.toString().endsWith(".sst")).toList();
            assertThat(tables).isNotEmpty();
            for (Path table : tables) {
                byte[] all = Files.readAllBytes(table);
                ByteBuffer end = ByteBuffer.wrap(all, all.length - 12, 12).order(ByteOrder.LITTLE_ENDIAN);
                assertThat(end.getInt()).as("format_version").isEqualTo(5);
            }
        }
    }

    @Test
    void aDatabaseMayBeClosedTwice() {
        store.close();
        RocksDatabase db = StoreFiles.database(directory, SMALL);
        db.close();
        db.close();
        store = open();
    }

    @Test
    void onlyItsOwnerCanEnterANewStore() throws IOException {
        Path created = temporary.resolve("private");
        RocksExtentStoreFactory.create(created);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(created)))
                .isEqualTo("rwx------");
    }
}
