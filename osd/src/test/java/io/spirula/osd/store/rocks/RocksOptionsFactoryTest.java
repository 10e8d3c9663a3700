package io.spirula.osd.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.PackedOmapDescriptor;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.CI)
class RocksOptionsFactoryTest {
    /** Otherwise each look-up reads the whole index, which made a bucket with millions of keys ten times slower. */
    @Test
    void anOmapWhoseIndexExceedsTheCacheIsReadFromTheCache(@TempDir Path directory) {
        StoreOptions options = new StoreOptions(64L << 20, 1L << 20, 64L << 20, 16, Long.MAX_VALUE);
        RocksExtentStoreFactory.create(directory);
        try (RocksDatabase db = StoreFiles.database(directory, options)) {
            KeyValueBatch batch = new KeyValueBatch(32 << 20);
            for (int i = 0; i < 6000; i++) {
                batch.put(ColumnFamily.OMAP, key(i), Bytes.zeros(4096));
            }
            db.write(batch);
            db.compact();
        }
        // A file that was once at level 0 keeps its whole index in the cache until the database is closed.
        try (RocksDatabase db = StoreFiles.database(directory, options)) {
            assertThat(db.find(ColumnFamily.OMAP, key(700))).hasSize(4096);
            assertThat(db.findInMemory(ColumnFamily.OMAP, key(700))).hasSize(4096);
        }
    }

    @Test
    void manyRemovedRangesOfOmapsLeaveTheMemtable(@TempDir Path directory) {
        RocksExtentStoreFactory.create(directory);
        try (RocksDatabase db = StoreFiles.database(directory, StoreOptions.DEFAULT)) {
            // Writes wait when all memtables are full, so the first flush has ended after these.
            for (int i = 0; i < 8; i++) {
                KeyValueBatch batch = new KeyValueBatch(1 << 16);
                batch.put(ColumnFamily.OMAP, key(i), Bytes.EMPTY);
                for (int object = 0; object < 2000; object++) {
                    batch.deleteAll(ColumnFamily.OMAP, object);
                }
                db.write(batch);
            }
            assertThat(db.files(ColumnFamily.OMAP)).isNotEmpty();
        }
    }

    @Test
    void theDeletedKeysThatSlowTheScansOfAnOmapAreDropped(@TempDir Path directory) {
        RocksExtentStoreFactory.create(directory);
        try (RocksDatabase db = StoreFiles.database(directory, StoreOptions.DEFAULT)) {
            db.startCompactions(_ -> {});
            byte[] first = {'a'};
            byte[] last = {'z'};
            KeyValueBatch ends = new KeyValueBatch(1 << 10);
            ends.put(ColumnFamily.OMAP, first, Bytes.EMPTY);
            ends.put(ColumnFamily.OMAP, last, Bytes.EMPTY);
            db.write(ends);
            db.compact(); // Without older keys around them, a flush might drop the deletions.
            KeyValueBatch queue = new KeyValueBatch(4 << 20);
            for (int i = 0; i < 40_000; i++) {
                byte[] key = Bytes.of("k" + i).toArray();
                queue.put(ColumnFamily.OMAP, key, Bytes.EMPTY);
                queue.delete(ColumnFamily.OMAP, key);
            }
            db.write(queue);
            assertThat(db.eachBeforeGap(ColumnFamily.OMAP, first, last, (_, _) -> true))
                    .isNotNull();

            db.each(ColumnFamily.OMAP, first, last, (_, _) -> true);
            db.write(ends); // RocksDB notices the wish for a flush at one write, and starts it at the next.
            db.write(ends);

            new TestReactor().tickUntil(() -> db.eachBeforeGap(ColumnFamily.OMAP, first, last, (_, _) -> true) == null);
        }
    }

    @Test
    void deletionsBetweenNewKeysDoNotCauseTheCompactionOfTheirFile(@TempDir Path directory) {
        RocksExtentStoreFactory.create(directory);
        try (RocksDatabase db = StoreFiles.database(directory, StoreOptions.DEFAULT)) {
            for (int round = 0; round < 2; round++) {
                db.compact();
                KeyValueBatch batch = new KeyValueBatch(4 << 20);
                for (int i = 0; i < 20_000; i++) {
                    batch.delete(ColumnFamily.OMAP, PackedOmapDescriptor.key(i % 20, Bytes.of("b" + i)));
                    batch.put(ColumnFamily.OMAP, PackedOmapDescriptor.key(i % 20, Bytes.of("c" + i)), Bytes.EMPTY);
                    batch.delete(ColumnFamily.OMAP, PackedOmapDescriptor.key(i % 20, Bytes.of("n" + i)));
                }
                db.write(batch);
                db.flush(true);
            }

            assertThat(db.property(ColumnFamily.OMAP, "rocksdb.compaction-pending"))
                    .isZero();
        }
    }

    @Test
    void theLogsOfPlacementGroupsAreCompressed(@TempDir Path directory) {
        RocksExtentStoreFactory.create(directory);
        try (RocksDatabase db = StoreFiles.database(directory, StoreOptions.DEFAULT)) {
            KeyValueBatch batch = new KeyValueBatch(1 << 20);
            for (int i = 0; i < 1000; i++) {
                batch.put(ColumnFamily.PGLOG, key(i), Bytes.zeros(400));
            }
            db.write(batch);
            db.flush(true);
            assertThat(db.files(ColumnFamily.PGLOG).getFirst().size()).isLessThan(100_000);
        }
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void writesDoNotWaitForCompactionsThatWaitForSpace(@TempDir Path directory) {
        RocksExtentStoreFactory.create(directory);
        try (RocksDatabase db = StoreFiles.database(directory, StoreOptions.DEFAULT)) {
            db.limitCompactions(0, 1 << 20);
            db.startCompactions(_ -> {});
            for (int i = 0; i < 60; i++) {
                KeyValueBatch batch = new KeyValueBatch(1 << 10);
                batch.put(ColumnFamily.OMAP, key(0), Bytes.of("v" + i));
                batch.put(ColumnFamily.OMAP, key(1), Bytes.of("v" + i));
                db.write(batch);
                db.flush(true);
            }
            assertThatThrownBy(() -> db.compact(ColumnFamily.OMAP, key(0), key(1)))
                    .hasMessageContaining("too little space");
            assertThat(db.files(ColumnFamily.OMAP)).hasSize(60);

            db.limitCompactions(1 << 30, 1 << 20);

            new TestReactor().tickUntil(() -> db.files(ColumnFamily.OMAP).size() == 1);
        }
    }

    private static byte[] key(int number) {
        return Bytes.of("k".repeat(200) + number).toArray();
    }
}
