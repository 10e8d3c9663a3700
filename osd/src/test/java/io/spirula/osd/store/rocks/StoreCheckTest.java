package io.spirula.osd.store.rocks;

import static io.spirula.osd.store.rocks.ObjectStoreContract.BAR;
import static io.spirula.osd.store.rocks.ObjectStoreContract.FOO;
import static io.spirula.osd.store.rocks.ObjectStoreContract.PG;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pairs;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pattern;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.ProgressPrinter;
import io.spirula.common.types.ShardPgId;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.ObjectKeyCodec;
import io.spirula.osd.store.extent.Onode;
import io.spirula.osd.store.extent.StoreFsck;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StoreCheckTest {
    private static final StoreOptions OPTIONS = new StoreOptions(4 << 20, 4 << 20, 16 << 20, 3, 24 << 20);
    private static final byte[] ALL = {-1};

    @TempDir
    Path directory;

    @BeforeEach
    void make() {
        RocksExtentStoreFactory.create(directory);
        ExtentStore store = RocksExtentStoreFactory.open(directory, OPTIONS, new TestReactor(), e -> {
            throw e;
        });
        store.submit(
                new Transaction()
                        .add(new Transaction.CreateCollection(PG))
                        .add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 400_000)))
                        .add(PG, new ObjectChange.OmapSet(FOO, pairs(Bytes.of("a"), Bytes.of("b"))))
                        .add(PG, new ObjectChange.Clone(FOO, BAR))
                        .add(PG, new ObjectChange.Write(FOO, 5000, pattern(2, 100))),
                () -> {});
        store.close();
    }

    private List<String> problems(BiFunction<Path, Consumer<String>, StoreFsck.Result> check) {
        List<String> problems = new ArrayList<>();
        assertThat(check.apply(directory, problems::add).problems()).isEqualTo(problems.size());
        assertThat(problems).allSatisfy(line -> assertThat(line).doesNotContain("\n"));
        return problems;
    }

    private static StoreFsck.Result repair(Path directory, Consumer<String> report) {
        return RocksExtentStoreFactory.repair(directory, report, ProgressPrinter.silent());
    }

    @Test
    void eachStepOfALongRepairPrintsItsProgress() {
        AtomicLong nanos = new AtomicLong();
        List<String> lines = new ArrayList<>();
        var printer = new ProgressPrinter(() -> nanos.addAndGet(ProgressPrinter.INTERVAL.toNanos()), lines::add);
        RocksExtentStoreFactory.repair(directory, _ -> {}, printer);
        assertThat(lines).allMatch(line -> line.matches("after \\d+ s: .*, at \\d+ % of the column family \\w+"));
        assertThat(String.join("\n", lines))
                .containsSubsequence("copying", "listing", "counting", "verifying", "searching", "counting");
    }

    private void damage(Consumer<KeyValueBatch> how) {
        KeyValueBatch batch = new KeyValueBatch(1000);
        how.accept(batch);
        try (RocksDatabase db = StoreFiles.database(directory, OPTIONS)) {
            db.write(batch);
            db.flush(true);
        }
    }

    @Test
    void aSoundStoreHasNoProblemsThoughOnlyItsJournalHasTheObjects() {
        assertThat(problems(RocksExtentStoreFactory::check)).isEmpty();
        assertThat(RocksExtentStoreFactory.check(directory, _ -> {}).objects()).isEqualTo(2);
    }

    @Test
    void pairsWithoutAnObjectAreFoundAndDeleted() {
        byte[] key = ByteBuffer.allocate(10).putLong(999).array();
        damage(batch -> {
            batch.putChecked(ColumnFamily.EXTENTS, key, Bytes.of("lost"));
            batch.put(ColumnFamily.OMAP, key, Bytes.of("lost"));
        });

        assertThat(problems(RocksExtentStoreFactory::check))
                .hasSize(2)
                .allMatch(line -> line.contains("belongs to no object"));
        assertThat(problems(StoreCheckTest::repair)).isEmpty();
    }

    @Test
    void aCheckWithLittleMemoryFindsTheSameProblems() {
        damage(batch -> {
            for (int i = 0; i < 100; i++) {
                Onode onode = new Onode(1000 + 2 * (i * 37 % 90));
                onode.hasOmap = true;
                byte[] key = ObjectKeyCodec.key(ShardPgId.NO_SHARD, ObjectStoreContract.object("o" + i, i));
                onode.putInto(batch, key);
                batch.put(
                        ColumnFamily.OMAP,
                        ByteBuffer.allocate(10).putLong(1000 + i).array(),
                        Bytes.EMPTY);
            }
        });

        List<String> found = problems((path, report) -> {
            try (RealStoreDevices devices = RealStoreDevices.open(path, OPTIONS, RocksDatabase.OpenMode.READ)) {
                return StoreFsck.run(devices, 1, report);
            }
        });

        assertThat(found).filteredOn(line -> line.contains("two objects")).hasSize(10);
        assertThat(found).filteredOn(line -> line.contains("belongs to no")).hasSize(50);
        assertThat(found).isEqualTo(problems(RocksExtentStoreFactory::check));
    }

    @Test
    void missingExtentsAreFoundAndTheirBlocksBecomeFree() {
        damage(batch -> batch.deleteRange(ColumnFamily.EXTENTS, new byte[0], ALL));

        assertThat(problems(RocksExtentStoreFactory::check))
                .anyMatch(line -> line.contains("reference counts of region 0"));
        assertThat(problems(StoreCheckTest::repair)).hasSize(4).allMatch(line -> line.contains("is missing"));
    }

    @Test
    void theBlocksOfADamagedRecordBecomeFree() {
        damage(batch ->
                batch.put(ColumnFamily.OBJECTS, ObjectKeyCodec.key(ShardPgId.NO_SHARD, FOO), Bytes.of("nonsense")));

        assertThat(problems(RocksExtentStoreFactory::check)).anyMatch(line -> line.contains("reference counts"));
        assertThat(problems(StoreCheckTest::repair)).singleElement().asString().contains("checksum", "foo");
    }

    /** Opens the store, submits a transaction, and returns whether the store had orphaned space before that. */
    private boolean hasOrphanedSpaceBefore(Transaction transaction) {
        ExtentStore store = RocksExtentStoreFactory.open(directory, OPTIONS, new TestReactor(), e -> {
            throw e;
        });
        store.submit(transaction, () -> {});
        store.close();
        return store.hasOrphanedSpace();
    }

    @ParameterizedTest
    @EnumSource(names = {"OBJECTS", "EXTENTS"})
    @Tag(Tier.CI)
    void theRemovalOfAnObjectWithADamagedRecordAsksForOneRebuild(ColumnFamily family) {
        assertThat(hasOrphanedSpaceBefore(new Transaction().add(PG, new ObjectChange.Remove(BAR))))
                .isFalse();
        damage(batch -> {
            if (family == ColumnFamily.OBJECTS) {
                batch.put(family, ObjectKeyCodec.key(ShardPgId.NO_SHARD, FOO), Bytes.of("nonsense"));
            } else {
                batch.deleteRange(family, new byte[0], ALL);
            }
        });
        Transaction removal = new Transaction().add(PG, new ObjectChange.Remove(FOO));
        assertThat(hasOrphanedSpaceBefore(removal)).isFalse();
        assertThat(problems(RocksExtentStoreFactory::check)).anyMatch(line -> line.contains("reference counts"));
        assertThat(hasOrphanedSpaceBefore(removal)).isTrue();

        assertThat(problems(StoreCheckTest::repair)).isEmpty();
        assertThat(hasOrphanedSpaceBefore(removal)).isFalse();
    }

    @Test
    void lostCountsEndTheStoreUntilTheyAreCountedAnew() {
        damage(batch -> batch.deleteRange(ColumnFamily.SPACE, new byte[] {'p'}, new byte[] {'q'}));
        List<StoreException> failures = new ArrayList<>();
        TestReactor reactor = new TestReactor();
        ExtentStore store = RocksExtentStoreFactory.open(directory, OPTIONS, reactor, failures::add);

        store.submit(new Transaction().add(PG, new ObjectChange.Remove(FOO)), () -> {});
        reactor.runUntil(() -> !failures.isEmpty());
        store.close();

        assertThat(failures).singleElement().matches(StoreRebuild::isRemedyFor);
        assertThat(problems(StoreCheckTest::repair)).isEmpty();
    }
}
