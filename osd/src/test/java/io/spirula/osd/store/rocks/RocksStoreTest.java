package io.spirula.osd.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.LentBuffer;
import io.spirula.common.store.SyncMark;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.disk.RocksBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class RocksStoreTest extends ObjectStoreContract {
    private static final RocksOptions SMALL = new RocksOptions(8 << 20, 8 << 20, 64 << 20, 3, 1 << 30);

    @TempDir
    Path temporary;

    private int copies;
    private Path directory = Path.of("");

    @Override
    ObjectStore open() {
        if (copies == 0) {
            copies = 1;
            directory = temporary.resolve("store1");
            RocksStore.create(directory);
        }
        return RocksStore.open(directory, SMALL, reactor, e -> {
            throw e;
        });
    }

    /** A killed process leaves its files as they are at that moment. */
    @Override
    void crash(ObjectStore crashed) {
        Path copy = temporary.resolve("store" + ++copies);
        ((RocksStore) crashed).withoutBackgroundWork(() -> StoreFiles.copy(directory, copy));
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
        RocksStore.open(path, SMALL, reactor, e -> {}).close();
    }

    @Override
    void assertSharing(long before, long after) {
        assertThat(before - after).isBetween(850_000L, 1_000_000L);
    }

    private long changes() {
        store.close();
        try (RocksDatabase db = RocksDatabase.open(directory, SMALL)) {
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

    /** Returns the number of blocks in the database. */
    private int blocks() {
        store.close();
        int[] count = {0};
        try (RocksDatabase db = RocksDatabase.open(directory, SMALL)) {
            db.each(RocksDatabase.DATA, new byte[] {}, new byte[] {-1, -1}, (key, value) -> ++count[0] > 0);
        } finally {
            store = open();
        }
        return count[0];
    }

    @Test
    void aCloneSharesSmallBlocksAndTheLastUserOfABlockTakesItAlong() {
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 65_536))));
        for (int i = 0; i < 10; i++) {
            commit(new Transaction().add(PG, new ObjectChange.Write(FOO, i * 4096, pattern(i, 4096))));
        }
        commit(new Transaction().add(PG, new ObjectChange.Clone(FOO, BAR)));
        assertThat(blocks()).isEqualTo(10);
        for (int i = 0; i < 4; i++) {
            commit(new Transaction().add(PG, new ObjectChange.Write(FOO, i * 4096, pattern(50 + i, 4096))));
        }
        assertThat(blocks()).isEqualTo(14);
        assertThat(read(store, reactor, PG, BAR, 0, 4096)).isEqualTo(pattern(0, 4096));
        commit(new Transaction()
                .add(PG, new ObjectChange.Remove(BAR))
                .add(PG, new ObjectChange.SetAttributes(FOO, pairs(A, B))));
        assertThat(blocks()).isEqualTo(10);
        assertThat(read(store, reactor, PG, FOO, 4 * 4096, 4096)).isEqualTo(pattern(4, 4096));
        commit(new Transaction().add(PG, new ObjectChange.Remove(FOO)));
        assertThat(blocks()).isZero();
    }

    @Test
    void manyClonesCostLittleSpaceAndFoldingDoesNotChangeThat() {
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 1 << 20))));
        for (int snapshot = 1; snapshot <= 40; snapshot++) {
            Transaction one = new Transaction().add(PG, new ObjectChange.Clone(FOO, FOO.withSnap(snapshot)));
            for (int i = 0; i < 40; i++) {
                one.add(PG, new ObjectChange.Write(FOO, (snapshot * 7 + i * 5) % 256 * 4096, pattern(snapshot, 4096)));
            }
            commit(one);
        }
        restart(); // The size of the memtables depends on when the commit thread fills them.
        long before = store.usage().dataBytes();
        settle();
        assertThat(store.usage().dataBytes()).isLessThanOrEqualTo(before + (1 << 20));
        for (int snapshot = 2; snapshot <= 40; snapshot++) {
            Bytes last =
                    read(store, reactor, PG, FOO.withSnap(snapshot), ((snapshot - 1) * 7 + 39 * 5) % 256 * 4096, 4096);
            assertThat(last).as("snapshot " + snapshot).isEqualTo(pattern(snapshot - 1, 4096));
        }
        restart();
        assertThat(read(store, reactor, PG, FOO.withSnap(1), 0, 0)).isEqualTo(pattern(1, 1 << 20));
    }

    @Test
    void aDirectoryWithoutAStoreIsRefused() {
        assertThat(kindOf(() -> openAnother(temporary))).isEqualTo(StoreException.Kind.NOT_A_STORE);
    }

    @Test
    void aStoreOfAnotherVersionIsRefused() throws IOException {
        Path other = temporary.resolve("other");
        RocksStore.create(other);
        Files.writeString(other.resolve("format"), "spirula-object-store 1\n");
        assertThat(kindOf(() -> openAnother(other))).isEqualTo(StoreException.Kind.WRONG_VERSION);
        Files.writeString(other.resolve("format"), "bluestore\n");
        assertThat(kindOf(() -> openAnother(other))).isEqualTo(StoreException.Kind.NOT_A_STORE);
    }

    @Test
    void aStoreKeepsThePreviousFormatUntilItMayBeConverted() throws IOException {
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(FOO, pairs(A, A))));
        store.close();
        OldFormat.dropJournal(directory, SMALL, 3);
        Files.writeString(directory.resolve("format.next"), "3\n"); // left over from an earlier upgrade
        store = open();
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(FOO, pairs(A, B))));
        crash(store);
        store = open();

        assertThat(store.omap(PG, FOO, null, 10)).isEqualTo(pairs(A, B));
        assertThat(directory.resolve("format")).hasContent("spirula-object-store 3");
        assertThat(directory.resolve("journal.0")).doesNotExist();
    }

    @Test
    void largeBatchesBecomePagesUnlessTheStoreKeepsAnEarlierFormat() throws IOException {
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(FOO, batch(0, 1, 1000, 0))));
        assertThat(omapKeysInDatabase()).isBetween(10, 20);
        commit(new Transaction()
                .add(
                        PG,
                        new ObjectChange.OmapRemove(
                                FOO, List.copyOf(batch(0, 1, 1000, 0).keySet()))));
        assertThat(omapKeysInDatabase()).isZero();

        Files.writeString(directory.resolve("format"), "spirula-object-store 4\n");
        restart();
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(BAR, batch(0, 1, 1000, 0))));
        assertThat(omapKeysInDatabase()).isEqualTo(1000);
        assertThat(directory.resolve("format")).hasContent("spirula-object-store 4");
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
        assertThat(StoreCheck.run(directory, _ -> {}).problems()).isZero();
        int[] count = {0};
        try (RocksDatabase db = RocksDatabase.open(directory, SMALL)) {
            db.each(RocksDatabase.OMAP, new byte[0], new byte[] {-1}, (_, _) -> ++count[0] > 0);
        }
        store = open();
        return count[0];
    }

    @Test
    void aStoreOfThePreviousFormatNoticesThatItsLogIsLost() throws IOException {
        store.close();
        OldFormat.dropJournal(directory, SMALL, 3);
        store = open();
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(FOO, pairs(A, B))));
        Path other = temporary.resolve("other");
        RocksStore.create(other);
        OldFormat.dropJournal(other, SMALL, 3);
        Files.copy(directory.resolve("synced"), other.resolve("synced"), StandardCopyOption.REPLACE_EXISTING);

        assertThat(kindOf(() -> openAnother(other))).isEqualTo(StoreException.Kind.DAMAGED);
    }

    @Test
    void aStoreWithoutAJournalGetsOneAndKeepsTheContentsOfItsLog() throws IOException, RocksDBException {
        commit(new Transaction()
                .add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 5000)))
                .add(PG, new ObjectChange.OmapSet(FOO, pairs(A, A))));
        store.close();
        OldFormat.dropJournal(directory, SMALL, 3);
        OldFormat.replaceFirstOmapValueInLog(directory, B);
        Files.writeString(directory.resolve("format.next"), "5\n");
        store = open();
        commit(new Transaction().add(PG, new ObjectChange.Write(BAR, 0, pattern(2, 5000))));
        crash(store);
        store = open();

        assertThat(read(FOO, 0, 0)).isEqualTo(pattern(1, 5000));
        assertThat(read(BAR, 0, 0)).isEqualTo(pattern(2, 5000));
        assertThat(store.omap(PG, FOO, null, 10)).isEqualTo(pairs(A, B));
        assertThat(directory.resolve("format")).hasContent("spirula-object-store 5");
    }

    @Test
    void aCompactionFreesTheSpaceOfOverwrittenSmallBlocks() {
        for (int round = 0; round < 2; round++) {
            Transaction writes = new Transaction();
            for (int i = round * 50; i < 500; i++) {
                writes.add(PG, new ObjectChange.Write(object("o" + i, i), 0, pattern(round + i, 8000)));
            }
            commit(writes);
            restart();
        }
        assertThat(store.usage().dataBytes()).isGreaterThan(7_500_000);
        AtomicBoolean compacted = new AtomicBoolean();
        store.compact(failure -> compacted.set(true));
        reactor.runUntil(compacted::get);

        assertThat(store.usage().dataBytes()).isLessThan(4_500_000);
    }

    @Test
    @Timeout(30)
    void aFullStoreFreesTheSpaceOfDeletedSmallBlocksWithoutFurtherWrites() {
        Transaction writes = new Transaction();
        Transaction removals = new Transaction();
        for (int i = 0; i < 500; i++) {
            writes.add(PG, new ObjectChange.Write(object("o" + i, i), 0, pattern(i, 8000)));
            removals.add(PG, new ObjectChange.Remove(object("o" + i, i)));
        }
        commit(writes.add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 5000))));
        store.close();
        store = RocksStore.open(directory, SMALL.withBlockBytes(4 << 20), reactor, e -> {
            throw e;
        });
        commit(removals);
        assertThat(store.usage().availableBytes()).isZero();

        reactor.runUntil(() -> store.usage().dataBytes() < 100_000);

        assertThat(read(FOO, 0, 0)).isEqualTo(pattern(1, 5000));
    }

    @Test
    void aStoreThatHasLostItsJournalIsRefused() throws IOException {
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 5000))));
        Path copy = temporary.resolve("copy");
        ((RocksStore) store).withoutBackgroundWork(() -> StoreFiles.copy(directory, copy));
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
        for (int i = 0; i < 20; i++) {
            kept.add(readForClient(16_384, 0));
        }

        assertThat(kept).filteredOn(RocksStoreTest::isLent).hasSize(16);
        assertThat(kept).containsOnly(data.slice(16_384, data.size() - 16_384));
        assertThat(isLent(readForClient(0, 0)))
                .as("the comparison has given the buffers back")
                .isTrue();
        assertThat(readForClient(0, 0).crc32c(7)).isEqualTo(data.crc32c(7));
        assertThat(readForClient(100, 500_000)).isEqualTo(data.slice(100, 500_000));
    }

    private static boolean isLent(Bytes bytes) {
        return LentBuffer.view(bytes).isDirect();
    }

    @Test
    void aDamagedBlockIsNotLent() throws IOException {
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 1 << 20))));
        flip(900_000);
        for (int i = 0; i < 20; i++) {
            assertThat(kindOf(() -> readForClient(0, 0))).isEqualTo(StoreException.Kind.DAMAGED);
        }
        assertThat(isLent(readForClient(0, 1 << 19))).isTrue();
    }

    @Test
    void smallReadsThroughThePageCacheSeeSlotsThatAreUsedAgain() {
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
        assertThatThrownBy(() -> RocksStore.create(directory)).isInstanceOf(StoreException.class);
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

    @Test
    void aDamagedSmallBlockIsAnErrorToItsReaderOnly() {
        commit(new Transaction()
                .add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 20_000)))
                .add(PG, new ObjectChange.Write(BAR, 0, pattern(2, 5000))));
        store.close();
        flipInFirstBlock();
        store = open();
        assertThat(kindOf(() -> read(FOO, 0, 0))).isEqualTo(StoreException.Kind.DAMAGED);
        assertThat(read(BAR, 0, 0)).isEqualTo(pattern(2, 5000));
    }

    private void flipInFirstBlock() {
        try (RocksDatabase db = RocksDatabase.open(directory, SMALL)) {
            db.each(RocksDatabase.DATA, new byte[8], new byte[] {-1}, (key, value) -> {
                value[100] ^= 4;
                RocksBatch batch = new RocksBatch(100);
                batch.put(RocksDatabase.DATA, key, Bytes.wrap(value));
                db.write(batch);
                return false;
            });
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
        try (Stream<Path> files = Files.list(RocksDatabase.folder(directory))) {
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
        RocksDatabase db = RocksDatabase.open(directory, SMALL);
        db.close();
        db.close();
        store = open();
    }

    @Test
    void aClosedDatabaseIsDurable() throws IOException {
        store.close();
        long before = syncedSequence();
        try (RocksDatabase db = RocksDatabase.open(directory, SMALL)) {
            RocksBatch batch = new RocksBatch(100);
            batch.put(RocksDatabase.DATA, new byte[] {1}, Bytes.of("value"));
            db.write(batch);
        }
        assertThat(syncedSequence()).isGreaterThan(before);
        store = open();
    }

    private long syncedSequence() throws IOException {
        try (SyncMark mark = SyncMark.open(directory)) {
            return mark.sequence();
        }
    }

    @Test
    void onlyItsOwnerCanEnterANewStore() throws IOException {
        Path created = temporary.resolve("private");
        RocksStore.create(created);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(created)))
                .isEqualTo("rwx------");
    }
}
