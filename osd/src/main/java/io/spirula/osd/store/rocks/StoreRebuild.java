package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.store.ProgressPrinter;
import io.spirula.common.store.repair.DatabaseDirectories;
import io.spirula.common.store.repair.KeyValueSalvager;
import io.spirula.common.store.repair.KeyValueSalvager.LostKeyRange;
import io.spirula.osd.store.CollectionHashRange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockIo;
import io.spirula.osd.store.extent.DatabaseScanProgress;
import io.spirula.osd.store.extent.ObjectKeyCodec;
import io.spirula.osd.store.extent.OfflineObjectScanner;
import io.spirula.osd.store.extent.OmapWriter;
import io.spirula.osd.store.extent.Onode;
import io.spirula.osd.store.extent.OnodeCatalog;
import io.spirula.osd.store.extent.OnodeCatalog.OnodeKey;
import io.spirula.osd.store.extent.OrphanedSpaceMarker;
import io.spirula.osd.store.extent.RefcountRebuilder;
import io.spirula.osd.store.extent.RemovedCollectionRanges;
import io.spirula.osd.store.extent.SnapToObjectIndex;
import io.spirula.osd.store.extent.SortedObjectNumbers;
import io.spirula.osd.store.extent.StoreFsck;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.journal.JournalReplay;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.PackedOmapDescriptor;
import io.spirula.osd.store.space.DamagedRefcountsException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a store's damaged database by a copy of everything that is still readable. This is needed because RocksDB
 * cannot remove a corrupt block from its files, and accepts no more writes once a compaction has met one.
 *
 * <p>No loss goes unnoticed. Reads of an object that has lost a block or part of its omap keep failing. The key
 * {@link ObjectStore#INCOMPLETE} marks collections that may have lost objects, and internal objects of the OSD that may
 * have lost omap entries. The block reference counts are recomputed.
 */
public final class StoreRebuild {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRebuild.class);
    private static final int BATCH_BYTES = 512 << 10;

    private final RocksDatabase old;
    private final OnodeCatalog catalog;
    private final RocksDatabase copy;
    private final ProgressPrinter printer;
    private final DatabaseScanProgress copying;
    private final KeyValueBatch batch = new KeyValueBatch(2 * BATCH_BYTES);

    private StoreRebuild(RocksDatabase old, RocksDatabase copy, ProgressPrinter printer) {
        this.printer = printer;
        copying = new DatabaseScanProgress(printer, old, "copying the database");
        this.old = old;
        this.copy = copy;
        catalog = new OnodeCatalog(old);
    }

    /** Returns whether a failure was caused by damage to the database, which a rebuild may remove. */
    public static boolean isRemedyFor(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof DamagedRefcountsException) {
                return true;
            }
            if (cause instanceof RocksDBException e) {
                return RocksDatabase.translate(e).kind() == StoreException.Kind.DAMAGED;
            }
        }
        return false;
    }

    /**
     * Rebuilds the database of a store that is not open. Needs as much free space as the database takes. After a crash,
     * the store has either the old database or the new one.
     *
     * @throws StoreException without a change of data, if the rebuild fails or the list of collections is damaged
     */
    public static void run(Path directory, StoreOptions options, ProgressPrinter printer) {
        run(directory, options, StoreFsck.MEMORY_BYTES, printer);
    }

    static void run(Path directory, StoreOptions options, long memoryBytes, ProgressPrinter printer) {
        try (RealStoreDevices devices = RealStoreDevices.open(directory, options, RocksDatabase.OpenMode.DAMAGED)) {
            JournalReplay.run(devices.journal(), devices.database())
                    .finish(new BlockIo(devices.data(), () -> 0), devices.newIdentifier());
            DatabaseDirectories directories =
                    new DatabaseDirectories(devices.directory().database());
            Path fresh = StoreDirectory.createPrivate(directories.rebuilt());
            try (RocksDatabase copy = RocksDatabase.open(fresh, devices.options(), RocksDatabase.OpenMode.CREATE)) {
                copy.startCompactions(_ -> {}); // The next write reports the error.
                new StoreRebuild(devices.database(), copy, printer).copyAll(memoryBytes);
            } catch (RuntimeException e) {
                DatabaseDirectories.delete(fresh);
                throw e;
            }
            devices.database().close();
            directories.switchToRebuilt();
        } catch (IOException e) {
            throw StoreException.failed("rebuild the database in " + directory, e);
        }
    }

    private List<LostKeyRange> salvage(ColumnFamily family, BiConsumer<byte[], byte[]> receiver) {
        return KeyValueSalvager.each(new DamagedColumnFamily(old, family), receiver);
    }

    private void copyAll(long memoryBytes) {
        // The catalog was readable, so only the index of snapshots can have gaps.
        boolean needsIndex = !salvage(
                        ColumnFamily.COLLECTIONS, (key, value) -> put(ColumnFamily.COLLECTIONS, key, value))
                .isEmpty();
        List<LostKeyRange> lostObjects = salvage(ColumnFamily.OBJECTS, (key, record) -> {
            put(ColumnFamily.OBJECTS, key, record);
            Onode onode = needsIndex ? Onode.unlessDamaged(record) : null;
            if (onode != null) {
                SnapToObjectIndex.update(batch, OnodeKey.of(key), null, onode.attribute(SnapSet.ATTRIBUTE));
            }
        });
        rewriteOwnRecords();
        OrphanedSpaceMarker.clear(batch);
        write();
        List<LostKeyRange> lostPairs = new ArrayList<>();
        List<LostKeyRange> lostLogs = new ArrayList<>();
        new OfflineObjectScanner(copy, printer, "listing the objects").numbers(Onode::numbers, memoryBytes, used -> {
            copyUsed(ColumnFamily.EXTENTS, used, new ArrayList<>());
            copyUsed(ColumnFamily.OMAP, used, lostPairs);
            copyUsed(ColumnFamily.PGLOG, used, lostLogs);
        });
        write();
        long omaps = lostPairs.isEmpty() ? 0 : markOmaps(lostPairs);
        List<String> incomplete = markOwnObjects(lostObjects, lostPairs, lostLogs);
        write();
        RefcountRebuilder.correct(copy, RealStoreDevices.REGION_PAGES, memoryBytes, _ -> {}, printer);
        copy.flush(true);
        LOG.warn("rebuilt the store's database: {} omaps are damaged, and these are incomplete: {}", omaps, incomplete);
    }

    /**
     * Recreates the onodes of the OSD's internal objects (meta and pgmeta). These objects have only an omap, so their
     * separately stored object numbers are enough to rebuild the onodes.
     */
    private void rewriteOwnRecords() {
        catalog.own().forEach((ref, number) -> {
            Onode onode = new Onode(number);
            onode.hasOmap = true;
            onode.putInto(batch, ref.key());
        });
    }

    /**
     * Copies the entries of a column family whose key prefix belongs to an existing object, and adds the unreadable key
     * ranges to {@code gaps}.
     */
    private void copyUsed(ColumnFamily family, SortedObjectNumbers used, List<LostKeyRange> gaps) {
        gaps.addAll(salvage(family, (key, value) -> {
            if (used.contains(ByteBuffer.wrap(key).getLong())) {
                put(family, key, value);
            }
        }));
    }

    /** Marks the omaps of clients' objects that have lost pairs as damaged, and returns their number. */
    private long markOmaps(List<LostKeyRange> gaps) {
        long[] count = {0};
        copy.forEach(ColumnFamily.OBJECTS, ObjectKeyCodec.FIRST, ObjectKeyCodec.END, (key, record) -> {
            Onode onode = Onode.unlessDamaged(record);
            if (onode != null
                    && !catalog.own().containsKey(OnodeKey.of(key))
                    && lacksPairs(ColumnFamily.OMAP, onode, gaps)) {
                onode.isOmapDamaged = true;
                onode.putInto(batch, key);
                writeIfFull();
                count[0]++;
            }
        });
        return count[0];
    }

    /**
     * Sets {@link ObjectStore#INCOMPLETE} in the meta and pgmeta objects that may have lost omap entries, or objects of
     * their PG. Returns their names.
     */
    private List<String> markOwnObjects(
            List<LostKeyRange> lostObjects, List<LostKeyRange> lostPairs, List<LostKeyRange> lostLogs) {
        List<String> incomplete = new ArrayList<>();
        catalog.own().forEach((ref, number) -> {
            ColumnFamily family = OmapWriter.family(ref.object());
            CollectionHashRange pgRange = family == ColumnFamily.PGLOG ? collectionOf(ref) : null;
            if (lacksPairs(family, number, family == ColumnFamily.PGLOG ? lostLogs : lostPairs)
                    || pgRange != null && lacksObjects(pgRange, lostObjects)) {
                batch.put(family, PackedOmapDescriptor.key(number, ObjectStore.INCOMPLETE), Bytes.EMPTY);
                incomplete.add(
                        pgRange != null
                                ? pgRange.collection().toString()
                                : ref.object().name().utf8());
            }
        });
        incomplete.sort(null);
        return incomplete;
    }

    private @Nullable CollectionHashRange collectionOf(OnodeKey ref) {
        return catalog.ranges().ids().stream()
                .map(catalog.ranges()::range)
                .filter(range -> RemovedCollectionRanges.has(range, ref))
                .findFirst()
                .orElse(null);
    }

    private static boolean lacksObjects(CollectionHashRange range, List<LostKeyRange> gaps) {
        for (CollectionHashRange.ObjectIdSpan span : range.spans()) {
            byte[] first = ObjectKeyCodec.key(range.shard(), span.first());
            byte[] end = ObjectKeyCodec.key(range.shard(), span.end());
            if (gaps.stream().anyMatch(gap -> gap.overlaps(first, end))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether an object's omap overlaps a damaged key range and cannot be read completely. Copies the omap if
     * it can be read after all.
     */
    private boolean lacksPairs(ColumnFamily family, Onode onode, List<LostKeyRange> gaps) {
        return LongStream.of(onode.omapNumbers()).anyMatch(number -> lacksPairs(family, number, gaps));
    }

    private boolean lacksPairs(ColumnFamily family, long number, List<LostKeyRange> gaps) {
        byte[] first = PackedOmapDescriptor.start(number);
        byte[] end = PackedOmapDescriptor.start(number + 1);
        if (gaps.stream().noneMatch(gap -> gap.overlaps(first, end))) {
            return false;
        }
        try {
            old.forEach(family, first, end, (key, value) -> put(family, key, value));
            return false;
        } catch (StoreException e) {
            e.requireDamage();
            return true;
        }
    }

    private void put(ColumnFamily family, byte[] key, byte[] value) {
        copying.reached(family, key);
        batch.put(family, key, Bytes.wrap(value));
        writeIfFull();
    }

    private void writeIfFull() {
        if (batch.size() >= BATCH_BYTES) {
            write();
        }
    }

    private void write() {
        copy.write(batch);
        batch.clear();
    }
}
