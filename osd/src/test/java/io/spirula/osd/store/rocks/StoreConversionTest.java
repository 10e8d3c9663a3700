package io.spirula.osd.store.rocks;

import static io.spirula.osd.store.rocks.ObjectStoreContract.object;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pairs;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pattern;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.disk.DirectFile;
import io.spirula.osd.store.memory.MemoryCollections;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the conversion of stores of format 2, in which objects' keys begin with the number of their collection. */
class StoreConversionTest {
    private static final RocksOptions OPTIONS = new RocksOptions(8 << 20, 4 << 20, 64 << 20, 3, 1L << 30);
    private static final Bytes A = Bytes.of("a");

    @TempDir
    Path temporary;

    private final TestReactor reactor = new TestReactor();
    private final MemoryCollections model = new MemoryCollections();
    private Path directory = Path.of("");

    private static CollectionId group(long pool, int seed, int shard) {
        return CollectionId.of(new ShardPgId(new PgId(pool, seed), shard));
    }

    private static ObjectId meta(int pool, int seed) {
        return ObjectId.head(pool, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, seed);
    }

    /**
     * Creates two placement groups of a pool with four, one of a pool with one, the meta collection, and a placement
     * group that is being removed because its pool had two before.
     */
    @BeforeEach
    void makeAnOldStore() {
        directory = temporary.resolve("old");
        RocksStore.create(directory);
        Transaction all = new Transaction()
                .add(new Transaction.CreateCollection(CollectionId.META))
                .add(new Transaction.CreateCollection(group(1, 1, -1), 2))
                .add(new Transaction.CreateCollection(group(1, 2, -1), 2))
                .add(new Transaction.CreateCollection(group(2, 0, -1), 0));
        ObjectId superblock = ObjectId.head(-1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("superblock"), 0);
        all.add(CollectionId.META, new ObjectChange.OmapSet(superblock, pairs(A, A)));
        for (int i = 0; i < 20; i++) {
            int hash = 1 + i % 2 + i * 4;
            fill(all, group(1, hash & 3, -1), object("o" + i, hash), i);
            ObjectId second = ObjectId.head(2, Bytes.of("ns"), Bytes.of("key"), Bytes.of("o" + i), i);
            fill(all, group(2, 0, -1), second, i);
        }
        all.add(group(2, 0, -1), new ObjectChange.OmapSet(meta(2, 0), pairs(Bytes.of("_info"), A)));
        model.apply(all);

        CollectionId beingRemoved = group(2, 1, 5); // has another shard at first, because it has the same objects
        Transaction removal = new Transaction().add(new Transaction.CreateCollection(beingRemoved, 1));
        removal.add(beingRemoved, new ObjectChange.OmapSet(meta(2, 1), pairs(Bytes.of("_removing"), A)));
        for (int i = 1; i < 20; i += 2) {
            ObjectId object = ObjectId.head(2, Bytes.of("ns"), Bytes.of("key"), Bytes.of("o" + i), i);
            fill(removal, beingRemoved, object, 100 + i);
        }
        RocksStore store = open(directory);
        store.submit(all, () -> {});
        store.submit(removal, () -> {});
        store.close();
        OldFormat.convert(directory, OPTIONS, Map.of(beingRemoved, group(2, 1, -1)));
    }

    private static void fill(Transaction transaction, CollectionId collection, ObjectId object, int seed) {
        transaction
                .add(collection, new ObjectChange.Write(object, 0, pattern(seed, 500 + seed % 3 * 70_000)))
                .add(collection, new ObjectChange.SetAttributes(object, pairs(A, pattern(seed, 50))))
                .add(collection, new ObjectChange.OmapSet(object, pairs(A, pattern(seed, 20))));
    }

    private RocksStore open(Path path) {
        return RocksStore.open(path, OPTIONS, reactor, e -> {
            throw e;
        });
    }

    private void assertHasAll(Path path, String when) {
        List<String> problems = new ArrayList<>();
        RocksStore store = open(path);
        ObjectStoreContract.compare(store, reactor, model, when);
        store.close();
        StoreCheck.run(path, problems::add);
        assertThat(problems).as(when).isEmpty();
    }

    @Test
    void anOldStoreIsConvertedWhenItIsOpened() {
        assertHasAll(directory, "");
        assertHasAll(directory, "opened again");
    }

    @Test
    void aConversionThatIsInterruptedAnywhereContinuesAtTheNextStart() {
        List<Path> copies = new ArrayList<>();
        try (RocksDatabase db = RocksDatabase.openUnconverted(directory, OPTIONS, DirectFile::open)) {
            Runnable copy = () -> db.withoutBackgroundWork(() -> {
                copies.add(temporary.resolve("cut" + copies.size()));
                StoreFiles.copy(directory, copies.getLast());
            });
            copy.run();
            StoreConversion.run(db, 3, copy);
        }
        assertThat(copies).hasSizeGreaterThan(20);
        for (Path copy : copies) {
            assertHasAll(copy, "cut off at " + copy.getFileName());
        }
    }

    @Test
    void collectionsAreNarrowedToTheirHashesWithoutAnyLoss() {
        Transaction narrow = new Transaction()
                .add(new Transaction.ResizeCollection(group(1, 1, -1), 2, List.of()))
                .add(new Transaction.ResizeCollection(group(1, 2, -1), 2, List.of()));
        RocksStore store = open(directory);
        store.submit(narrow, () -> {});
        store.submit(new Transaction().add(new Transaction.CreateCollection(group(1, 3, -1), 2)), () -> {});
        model.apply(new Transaction().add(new Transaction.CreateCollection(group(1, 3, -1), 2)));
        store.close();
        assertHasAll(directory, "");
    }
}
