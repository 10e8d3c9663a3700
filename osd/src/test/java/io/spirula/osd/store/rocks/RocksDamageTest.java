package io.spirula.osd.store.rocks;

import static io.spirula.osd.store.rocks.ObjectStoreContract.BAR;
import static io.spirula.osd.store.rocks.ObjectStoreContract.FOO;
import static io.spirula.osd.store.rocks.ObjectStoreContract.PG;
import static io.spirula.osd.store.rocks.ObjectStoreContract.object;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pairs;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pattern;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.ProgressPrinter;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.Onode;
import io.spirula.osd.store.extent.StoreDevices;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.journal.JournalFiles;
import io.spirula.osd.store.kv.KeyValueBatch;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests damage to the database's files while a store is open. Damaged objects can be replaced, no read returns wrong
 * data, and a store that cannot go on reports it.
 */
@Tag(Tier.CI)
class RocksDamageTest {
    /** Options without caches, so that each read goes to the files. */
    private static final StoreOptions OPTIONS = new StoreOptions(8 << 20, 1, 64 << 20, 1, 1 << 30);

    private static final Bytes A = Bytes.of("a");
    private static final Bytes TINY = pattern(1, 300); // is in its object's record
    private static final Bytes SMALL = pattern(2, 8000);
    private static final Bytes PAIR = pattern(3, 200);
    private static final Bytes ATTRIBUTE = pattern(4, 100);
    private static final ObjectId OMAP = object("omap", 0x3234_5672);

    @TempDir
    Path temporary;

    private final TestReactor reactor = new TestReactor();
    private final List<StoreException> failures = new ArrayList<>();
    private Path directory = Path.of("");
    private ExtentStore store;
    private StoreFiles.@Nullable Opened opened;
    private int outstanding;

    @BeforeEach
    void make() {
        directory = temporary.resolve("store");
        RocksExtentStoreFactory.create(directory);
        store = open();
        commit(new Transaction()
                .add(new Transaction.CreateCollection(PG))
                .add(PG, new ObjectChange.Write(FOO, 0, TINY))
                .add(PG, new ObjectChange.Write(BAR, 0, SMALL))
                .add(PG, new ObjectChange.SetAttributes(OMAP, pairs(A, ATTRIBUTE)))
                .add(PG, new ObjectChange.OmapSet(OMAP, pairs(A, PAIR))));
    }

    @AfterEach
    void release() {
        store.close();
    }

    private ExtentStore open() {
        opened = StoreFiles.Opened.in(directory, OPTIONS, reactor, failures::add);
        return opened.store();
    }

    private void commit(Transaction transaction) {
        outstanding++;
        store.submit(transaction, () -> outstanding--);
        reactor.runUntil(() -> outstanding == 0 || !failures.isEmpty());
    }

    /** Opens the store again, which writes all data from the log to table files. */
    private void restart() {
        restart(OPTIONS);
    }

    private void restart(StoreOptions options) {
        store.close();
        store = RocksExtentStoreFactory.open(directory, options, reactor, failures::add);
    }

    private StoreException.@org.jspecify.annotations.Nullable Kind kindOf(Runnable task) {
        StoreException thrown = catchThrowableOfType(StoreException.class, task::run);
        if (thrown == null) {
            return null;
        }
        assertThat(thrown.getMessage()).doesNotContain("\n");
        return thrown.kind();
    }

    private Bytes read(ObjectId object) {
        return ObjectStoreContract.read(store, reactor, PG, object, 0, 0);
    }

    private void assertReadsRight() {
        assertThat(read(FOO)).isEqualTo(TINY);
        assertThat(read(BAR)).isEqualTo(SMALL);
        assertThat(store.attributes(PG, OMAP)).isEqualTo(pairs(A, ATTRIBUTE));
        assertThat(store.omap(PG, OMAP, null, 10)).isEqualTo(pairs(A, PAIR));
    }

    @Test
    void damagedDataIsItsReadersErrorUntilTheObjectIsWrittenAnew() {
        ObjectId object = BAR;
        restart();
        assertThat(StoreFiles.flip(directory, "block", SMALL.slice(0, 4096))).isEqualTo(1);
        assertThat(kindOf(() -> read(object))).isEqualTo(StoreException.Kind.DAMAGED);
        ObjectId copy = object("copy", 5);
        commit(new Transaction()
                .add(PG, new ObjectChange.Clone(object, copy))
                .add(PG, new ObjectChange.Truncate(object, 200))
                .add(PG, new ObjectChange.Write(object, 10, A)));
        assertThat(kindOf(() -> read(object))).isEqualTo(StoreException.Kind.DAMAGED);
        assertThat(kindOf(() -> read(copy))).isEqualTo(StoreException.Kind.DAMAGED);
        commit(new Transaction()
                .add(PG, new ObjectChange.Remove(copy))
                .add(PG, new ObjectChange.Remove(FOO))
                .add(PG, new ObjectChange.Write(FOO, 0, TINY))
                .add(PG, new ObjectChange.Remove(BAR))
                .add(PG, new ObjectChange.Write(BAR, 0, SMALL)));
        assertReadsRight();
        restart();
        assertReadsRight();
        assertThat(failures).isEmpty();
    }

    @Test
    void theCloneOfADamagedOmapIsDamagedUntilItIsWrittenAnew() {
        restart();
        assertThat(StoreFiles.flip(directory, ".sst", PAIR)).isEqualTo(1);
        ObjectId clone = OMAP.withSnap(1);
        commit(new Transaction().add(PG, new ObjectChange.Clone(OMAP, clone)));
        commit(new Transaction().add(PG, new ObjectChange.Clone(clone, OMAP)));
        assertThat(failures).isEmpty();
        restart();

        for (ObjectId object : List.of(OMAP, clone)) {
            assertThat(kindOf(() -> store.omap(PG, object, null, 10))).isEqualTo(StoreException.Kind.DAMAGED);
            assertThat(kindOf(() -> store.omapValues(PG, object, List.of(A)))).isEqualTo(StoreException.Kind.DAMAGED);
            commit(new Transaction()
                    .add(PG, new ObjectChange.OmapClear(object))
                    .add(PG, new ObjectChange.OmapSet(object, pairs(A, PAIR))));
            assertThat(store.omap(PG, object, null, 10)).isEqualTo(pairs(A, PAIR));
        }
    }

    @Test
    void recordsBehindADamagedOneNeverReplaceLaterWrites() throws IOException {
        for (int i = 10; i < 13; i++) {
            commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(i, 300))));
        }
        store.close();
        assertThat(StoreFiles.flip(directory, "journal.0", pattern(11, 300))).isEqualTo(1);
        Files.delete(directory.resolve("synced")); // as after a power failure, nothing tells of the damage
        Path journal = directory.resolve("journal.0");
        String last = new String(pattern(12, 300).toArray(), StandardCharsets.ISO_8859_1);
        long header = Files.readString(journal, StandardCharsets.ISO_8859_1).indexOf(last) / 4096 * 4096L;
        StoreFiles.flip(journal, header); // nor does the next record, which is read wrongly for a while
        store = open();
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(20, 300))));
        StoreFiles.flip(journal, header);
        restart();

        assertThat(read(FOO)).isEqualTo(pattern(20, 300));
    }

    @Test
    void aDamagedPairIsItsReadersErrorUntilTheObjectIsWrittenAnew() {
        restart();
        assertThat(StoreFiles.flip(directory, ".sst", PAIR)).isEqualTo(1);
        assertThat(kindOf(() -> store.omap(PG, OMAP, null, 10))).isEqualTo(StoreException.Kind.DAMAGED);
        assertThat(kindOf(() -> store.omapValues(PG, OMAP, List.of(A)))).isEqualTo(StoreException.Kind.DAMAGED);
        commit(new Transaction()
                .add(PG, new ObjectChange.Remove(OMAP))
                .add(PG, new ObjectChange.SetAttributes(OMAP, pairs(A, ATTRIBUTE)))
                .add(PG, new ObjectChange.OmapSet(OMAP, pairs(A, PAIR))));
        assertReadsRight();
        assertThat(failures).isEmpty();
    }

    @Test
    void anObjectWhoseRecordIsDamagedIsListedAndWrittenAnew() {
        restart();
        List<ObjectId> all = store.list(PG, ObjectId.MIN, ObjectId.MAX, 10);
        assertThat(all).hasSize(3);
        assertThat(StoreFiles.flip(directory, ".sst", ATTRIBUTE)).isEqualTo(1);
        assertThat(kindOf(() -> store.size(PG, OMAP))).isEqualTo(StoreException.Kind.DAMAGED);
        assertThat(store.size(PG, FOO)).as("beside it in the file").isEqualTo(TINY.size());
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).isEqualTo(all);
        restart();
        assertThat(kindOf(() -> store.size(PG, OMAP))).isEqualTo(StoreException.Kind.DAMAGED);
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).isEqualTo(all);
        for (ObjectId object : List.of(FOO, BAR, OMAP)) { // all are in one block of the table file
            commit(new Transaction().add(PG, new ObjectChange.Remove(object)));
            assertThat(store.exists(PG, object)).isFalse();
        }
        commit(new Transaction()
                .add(PG, new ObjectChange.Write(FOO, 0, TINY))
                .add(PG, new ObjectChange.Write(BAR, 0, SMALL))
                .add(PG, new ObjectChange.SetAttributes(OMAP, pairs(A, ATTRIBUTE)))
                .add(PG, new ObjectChange.OmapSet(OMAP, pairs(A, PAIR))));
        assertReadsRight();
        restart();
        assertReadsRight();
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).isEqualTo(all);
        assertThat(failures).isEmpty();
    }

    @Test
    void objectsAreListedThoughTheirNeighborsDamagedRecordWasReplaced() {
        restart();
        List<ObjectId> all = store.list(PG, ObjectId.MIN, ObjectId.MAX, 10);
        assertThat(StoreFiles.flip(directory, ".sst", ATTRIBUTE)).isEqualTo(1);
        commit(new Transaction()
                .add(PG, new ObjectChange.Remove(OMAP))
                .add(PG, new ObjectChange.SetAttributes(OMAP, pairs(A, ATTRIBUTE))));
        Runnable check = () -> {
            assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).isEqualTo(all);
            assertThat(store.list(PG, BAR, ObjectId.MAX, 10)).containsExactly(BAR);
            assertThat(store.attributes(PG, OMAP)).isEqualTo(pairs(A, ATTRIBUTE));
        };
        check.run();
        commit(new Transaction().add(new Transaction.CreateCollection(CollectionId.META))); // fills the memtables
        store.dropCaches();
        check.run();
        restart();
        check.run();
        assertThat(failures).isEmpty();
    }

    /** The pgmeta object, whose record is in the same block of a table file as the other objects' records. */
    private static final ObjectId OWN = object("", 0);

    @Test
    void aCollectionWithADamagedRecordIsSplitMergedAndRemovedLikeAnyOther() {
        CollectionId child = CollectionId.of(ShardPgId.replica(new PgId(1, 1)));
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(OWN, pairs(A, PAIR))));
        restart();
        assertThat(StoreFiles.flip(directory, ".sst", ATTRIBUTE)).isEqualTo(1);
        commit(new Transaction()
                .add(new Transaction.SplitCollection(PG, child))
                .add(child, new ObjectChange.OmapSet(object("", 1), pairs(A, PAIR)))
                .add(PG, new ObjectChange.OmapSet(OWN, pairs(A, A))));
        assertThat(store.omap(PG, OWN, null, 10)).isEqualTo(pairs(A, A));
        restart();
        assertThat(store.omap(PG, OWN, null, 10)).isEqualTo(pairs(A, A));
        commit(new Transaction()
                .add(child, new ObjectChange.Remove(object("", 1)))
                .add(new Transaction.ResizeCollection(PG, 0, List.of(child)))
                .add(PG, new ObjectChange.OmapSet(OWN, pairs(A, TINY))));
        restart();
        assertThat(store.omap(PG, OWN, null, 10)).isEqualTo(pairs(A, TINY));
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).hasSize(4);
        commit(new Transaction().add(new Transaction.RemoveCollection(PG)));
        commit(new Transaction()
                .add(new Transaction.CreateCollection(PG))
                .add(PG, new ObjectChange.OmapSet(OWN, pairs(A, PAIR))));
        // A damaged record does not tell whether its object was removed with the old collection. Backfill finds and
        // removes it.
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).containsExactly(OWN, OMAP);
        commit(new Transaction().add(PG, new ObjectChange.Remove(OMAP)).add(PG, new ObjectChange.Write(FOO, 0, TINY)));
        assertThat(store.omap(PG, OWN, null, 10)).isEqualTo(pairs(A, PAIR));
        assertThat(read(FOO)).isEqualTo(TINY);
        reactor.runUntil(() -> !store.reclaim(1, () -> {}));
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).containsExactly(OWN, FOO);
        assertThat(failures).isEmpty();
    }

    /** The patch needs an old block from the disk, so it is applied later than it is accepted. */
    @Test
    void aCachedRecordIsWrittenAnewThoughItIsDamagedOnTheDisk() {
        ObjectId large = object("large", 9);
        commit(new Transaction()
                .add(PG, new ObjectChange.Write(large, 0, pattern(7, 65_536)))
                .add(PG, new ObjectChange.SetAttributes(large, pairs(A, TINY))));
        restart(new StoreOptions(8 << 20, 1, 64 << 20, 100, 1 << 30));
        assertThat(store.size(PG, large)).isEqualTo(65_536);
        assertThat(StoreFiles.flip(directory, ".sst", TINY)).isPositive();
        commit(new Transaction().add(PG, new ObjectChange.Write(large, 100, A)));
        restart();
        assertThat(store.attributes(PG, large)).isEqualTo(pairs(A, TINY));
        assertThat(failures).isEmpty();
    }

    @Test
    void aPgmetaObjectDoesNotNeedItsRecord() {
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(OWN, pairs(A, PAIR))));
        restart();
        Onode own = new Onode((2L << 42) + 4);
        own.hasOmap = true;
        KeyValueBatch stored = new KeyValueBatch(128);
        own.putInto(stored, new byte[0]);
        stored.forEach((_, _, _, value) ->
                assertThat(StoreFiles.flip(directory, ".sst", value)).isEqualTo(1));
        assertThat(store.omap(PG, OWN, null, 10)).isEqualTo(pairs(A, PAIR));
        restart();
        assertThat(store.omap(PG, OWN, null, 10)).isEqualTo(pairs(A, PAIR));
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(OWN, pairs(Bytes.of("b"), A))));
        restart();
        assertThat(store.omap(PG, OWN, null, 10)).hasSize(2);
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).containsExactly(OWN, FOO, OMAP, BAR);
        assertThat(failures).isEmpty();
    }

    private static ObjectId numbered(int number) {
        return object("object-with-a-long-name-so-that-few-are-in-a-block-" + number, Integer.reverse(number * 1000));
    }

    private void makeMany() {
        Transaction many = new Transaction();
        for (int i = 1; i < 200; i++) {
            many.add(PG, new ObjectChange.SetAttributes(numbered(i), pairs(A, pattern(1000 + i, 100))));
        }
        commit(many);
        restart();
    }

    @Test
    void listingsAreCompleteWhereverRecordsAreDamaged() {
        makeMany();
        List<ObjectId> all = store.list(PG, ObjectId.MIN, ObjectId.MAX, 1000);
        assertThat(all).hasSize(202);
        for (int damaged : new int[] {1, 60, 61, 100, 199}) {
            assertThat(StoreFiles.flip(directory, ".sst", pattern(1000 + damaged, 100)))
                    .isEqualTo(1);
        }
        restart();
        assertThat(kindOf(() -> store.size(PG, numbered(60)))).isEqualTo(StoreException.Kind.DAMAGED);
        assertThat(store.size(PG, numbered(150))).isZero();
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 1000)).isEqualTo(all);
        for (int at = 0; at < all.size(); at++) {
            List<ObjectId> following = all.subList(at, Math.min(all.size(), at + 7));
            assertThat(store.list(PG, all.get(at), ObjectId.MAX, 7)).isEqualTo(following);
            assertThat(store.list(PG, all.get(at), following.getLast(), 1000))
                    .isEqualTo(following.subList(0, following.size() - 1));
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void aStoreWithADamagedKeyFailsUntilItIsRebuilt() {
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(OWN, pairs(A, A))));
        makeMany();
        Bytes name = Bytes.of("-block-77");
        assertThat(StoreFiles.flip(directory, ".sst", name)).isEqualTo(1);
        assertThat(kindOf(() -> store.list(PG, numbered(70), ObjectId.MAX, 30))).isEqualTo(StoreException.Kind.DAMAGED);
        assertThat(failures).hasSize(1);
        assertNothingIsAcknowledged();
        store.close();
        rebuild();
        assertReadsRight();
        assertThat(store.omap(PG, OWN, null, 10)).containsOnlyKeys(ObjectStore.INCOMPLETE, A);
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 1000))
                .hasSizeBetween(170, 202)
                .doesNotContain(numbered(77));
    }

    private void rebuild() {
        assertThat(failures).isNotEmpty().allMatch(StoreRebuild::isRemedyFor);
        failures.clear();
        outstanding = 0;
        StoreRebuild.run(directory, OPTIONS, ProgressPrinter.silent());
        store = open();
    }

    private void assertNothingIsAcknowledged() {
        store.submit(new Transaction().add(PG, new ObjectChange.Touch(FOO)), () -> outstanding--);
        store.close();
        reactor.runReady();
        assertThat(outstanding).isZero();
    }

    @Test
    void aCompactionThatFindsDamageEndsTheStoreUntilItIsRebuilt() {
        restart();
        assertThat(StoreFiles.flip(directory, ".sst", TINY)).isEqualTo(1);
        for (int i = 0; i < 20 && failures.isEmpty(); i++) { // each turn adds a table file
            commit(new Transaction().add(PG, new ObjectChange.Write(BAR, 0, pattern(i, 300))));
            outstanding = 0;
            if (failures.isEmpty()) {
                restart();
            }
        }
        reactor.runUntil(() -> !failures.isEmpty());
        assertThat(failures.getFirst().kind()).isEqualTo(StoreException.Kind.DAMAGED);
        // The error comes from the compaction, or from the first write after it.
        assertThat(failures.getFirst().getMessage()).contains("checksum").doesNotContain("\n");
        assertNothingIsAcknowledged();
        rebuild();
        for (int i = 0; i < 20; i++) {
            commit(new Transaction()
                    .add(PG, new ObjectChange.Remove(FOO))
                    .add(PG, new ObjectChange.Write(FOO, 0, TINY)));
            restart();
        }
        assertThat(read(FOO)).isEqualTo(TINY);
        assertThat(failures).isEmpty();
    }

    @Test
    void damageToTheDurablePartOfTheLogIsNotMistakenForItsEnd() throws IOException {
        for (int i = 10; i < 20; i++) {
            commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(i, 300))));
        }
        for (int damaged : new int[] {10, 15, 19}) {
            Path copy = temporary.resolve("copy" + damaged);
            Objects.requireNonNull(opened).copyTo(copy);
            assertThat(StoreFiles.flip(copy, "journal.0", pattern(damaged, 300)))
                    .isEqualTo(1);
            StoreException refused = catchThrowableOfType(
                    StoreException.class,
                    () -> RocksExtentStoreFactory.open(copy, OPTIONS, reactor, failures::add)
                            .close());
            assertThat(refused.kind()).isEqualTo(StoreException.Kind.DAMAGED);
            assertThat(refused.getMessage()).contains("the journal of the store in", "is damaged");
        }
        Path sound = temporary.resolve("sound");
        Objects.requireNonNull(opened).copyTo(sound);
        store.close();
        directory = sound;
        store = open();
        assertThat(read(FOO)).isEqualTo(pattern(19, 300));
    }

    @Test
    void aStoreWithAMissingOrDamagedSyncMarkIsOpened() throws IOException {
        store.close();
        StoreFiles.flip(directory.resolve("synced"), 3);
        store = open();
        assertReadsRight();
        store.close();
        Files.delete(directory.resolve("synced"));
        store = open();
        assertReadsRight();
    }

    @Test
    void aSyncMarkThatCannotBeWrittenEndsTheStore() throws IOException {
        store.close();
        RealStoreDevices real = RealStoreDevices.open(directory, StoreOptions.DEFAULT, RocksDatabase.OpenMode.WRITE);
        JournalFiles files = real.journal();
        AtomicBoolean isBroken = new AtomicBoolean();
        var mark = new JournalFiles.SyncedSequenceMark(files.mark().sequence(), sequence -> {
            if (isBroken.get()) {
                throw new IOException("Input/output error");
            }
            files.mark().writer().note(sequence);
        });
        var journal = new JournalFiles(files.name(), files.files(), files.fileBytes(), mark);
        var devices = (StoreDevices) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StoreDevices.class},
                (_, method, arguments) ->
                        method.getName().equals("journal") ? journal : method.invoke(real, arguments));
        store = ExtentStore.open(devices, new StoreThreads(), real.options(), reactor, failures::add);
        isBroken.set(true);
        store.submit(new Transaction().add(PG, new ObjectChange.Touch(FOO)), () -> {});
        reactor.runUntil(() -> !failures.isEmpty());
        assertThat(failures).extracting(StoreException::kind).containsExactly(StoreException.Kind.IO);
        restart();
        assertReadsRight();
    }

    @Test
    void aStoreWhoseListOfFilesIsDamagedIsRefused() throws IOException {
        restart();
        store.close();
        try (Stream<Path> files = Files.list(directory.resolve("db"))) {
            Path manifest = files.filter(f -> f.getFileName().toString().startsWith("MANIFEST"))
                    .findFirst()
                    .orElseThrow();
            ByteBuffer records = ByteBuffer.wrap(Files.readAllBytes(manifest)).order(ByteOrder.LITTLE_ENDIAN);
            for (int end = 0; end < records.limit(); ) {
                end += 7 + records.getShort(end + 4);
                int at = end - 1; // the last byte of each record's data
                StoreFiles.flip(manifest, at);
                StoreException refused = catchThrowableOfType(StoreException.class, () -> open().close());
                assertThat(refused.kind()).as("at " + at).isEqualTo(StoreException.Kind.DAMAGED);
                assertThat(refused).hasMessageEndingWith(manifest.getFileName() + " has a wrong checksum");
                StoreFiles.flip(manifest, at);
            }
        }
        store = open();
        assertReadsRight();
    }
}
