package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.SnapSet;
import io.spirula.osd.store.CollectionRange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.OmapPages;
import io.spirula.osd.store.disk.RocksBatch;
import io.spirula.osd.store.rocks.ReadablePairs.Gap;
import io.spirula.osd.store.rocks.RocksCatalog.Ref;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a store's damaged database by a copy of all that is readable in it. RocksDB cannot remove a damaged block
 * from its files, and accepts no more writes once a compaction has met one.
 *
 * <p>Nothing disappears unnoticed. An object that lacks a block or a part of its omap is damaged for its readers, as it
 * was before. A collection that may lack objects, and an object of the OSD's own that may lack pairs, get the key
 * {@link ObjectStore#INCOMPLETE}.
 */
public final class StoreRebuild {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRebuild.class);
    private static final String NEW = "db.new";
    private static final String OLD = "db.old";
    private static final int BATCH_BYTES = 512 << 10;

    private final RocksDatabase old;
    private final RocksCatalog catalog;
    private final RocksDatabase.Handles copy;
    private final RocksBatch batch = new RocksBatch(2 * BATCH_BYTES);

    private StoreRebuild(RocksDatabase old, RocksDatabase.Handles copy) {
        this.old = old;
        this.copy = copy;
        catalog = new RocksCatalog(old, new Pending(), 1);
    }

    /** Returns whether a failure was caused by damage that RocksDB has found, which a rebuild may remove. */
    public static boolean isRemedyFor(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof RocksDBException e) {
                return RocksDatabase.translate(e).kind() == StoreException.Kind.DAMAGED;
            }
        }
        return false;
    }

    /**
     * Rebuilds the database of a store that is not open. Needs as much free space as the database takes. Throws
     * StoreException, and changes no data, if that fails or if the damage is in the list of collections. After a crash,
     * the store has either the old database or the new one.
     */
    public static void run(Path directory, RocksOptions options) {
        try {
            try (RocksDatabase old = RocksDatabase.openDamaged(directory, options)) {
                try (RocksDatabase.Handles copy = RocksDatabase.Handles.create(directory.resolve(NEW), options)) {
                    new StoreRebuild(old, copy).copyAll();
                } catch (RocksDBException | RuntimeException e) {
                    delete(directory.resolve(NEW));
                    throw e;
                }
            }
            StoreFormat.move(RocksDatabase.folder(directory), directory.resolve(OLD));
            complete(directory);
            removeLeftovers(directory);
        } catch (RocksDBException e) {
            throw RocksDatabase.translate(e);
        } catch (IOException e) {
            throw StoreException.io("cannot rebuild the database in " + directory + ": " + e, e);
        }
    }

    /** Puts the new database in its place if a rebuild has moved the old one away. */
    static void complete(Path directory) throws IOException {
        if (Files.exists(directory.resolve(OLD)) && !Files.exists(RocksDatabase.folder(directory))) {
            // The new one is missing if another process has opened the store just before the old one was moved.
            StoreFormat.move(
                    directory.resolve(Files.exists(directory.resolve(NEW)) ? NEW : OLD),
                    RocksDatabase.folder(directory));
        }
    }

    /** Deletes the files that a rebuild no longer needs. No other process may be rebuilding the database. */
    static void removeLeftovers(Path directory) throws IOException {
        delete(directory.resolve(NEW));
        delete(directory.resolve(OLD));
    }

    private static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.list(folder)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(folder);
        }
    }

    private void copyAll() throws RocksDBException {
        LongStream.Builder numbers = LongStream.builder();
        catalog.own().values().forEach(numbers::add);
        // The catalog was readable, so only the index of snapshots can have gaps.
        boolean needsIndex = !ReadablePairs.each(
                        old, RocksDatabase.COLLECTIONS, (key, value) -> put(RocksDatabase.COLLECTIONS, key, value))
                .isEmpty();
        List<Gap> lostObjects = ReadablePairs.each(old, RocksDatabase.OBJECTS, (key, record) -> {
            put(RocksDatabase.OBJECTS, key, record);
            Onode onode = Onode.unlessDamaged(record);
            if (onode != null) {
                onode.numbers().forEach(numbers::add);
                if (needsIndex) {
                    SnapshotIndex.update(batch, Ref.of(key), null, onode.attributes.get(SnapSet.ATTRIBUTE));
                }
            }
        });
        long[] used = numbers.build().sorted().toArray();
        copyUsed(RocksDatabase.DATA, used);
        List<Gap> lostPairs = copyUsed(RocksDatabase.OMAP, used);
        List<Gap> lostLogs = copyUsed(RocksDatabase.PGLOG, used);
        write();
        long omaps = lostPairs.isEmpty() ? 0 : markOmaps(lostPairs);
        List<String> incomplete = markOwnObjects(lostObjects, lostPairs, lostLogs);
        write();
        try (FlushOptions flush = new FlushOptions()) {
            copy.db().flush(flush.setWaitForFlush(true), copy.families());
        }
        LOG.warn("rebuilt the store's database: {} omaps are damaged, and these are incomplete: {}", omaps, incomplete);
    }

    /** Copies the pairs of a family whose keys begin with a number that an object uses. */
    private List<Gap> copyUsed(int family, long[] used) {
        return ReadablePairs.each(old, family, (key, value) -> {
            if (Arrays.binarySearch(used, ByteBuffer.wrap(key).getLong()) >= 0) {
                put(family, key, value);
            }
        });
    }

    /** Marks the omaps of clients' objects that have lost pairs as damaged, and returns their number. */
    private long markOmaps(List<Gap> gaps) throws RocksDBException {
        long count = 0;
        try (RocksIterator at = copy.db().newIterator(copy.families().get(RocksDatabase.OBJECTS))) {
            for (at.seekToFirst(); at.isValid(); at.next()) {
                Onode onode = Onode.unlessDamaged(at.value());
                if (onode != null
                        && !catalog.own().containsKey(Ref.of(at.key()))
                        && lacksPairs(RocksDatabase.OMAP, onode, gaps)) {
                    onode.isOmapDamaged = true;
                    batch.putChecked(RocksDatabase.OBJECTS, at.key(), onode.encode());
                    count++;
                }
            }
            at.status();
        }
        return count;
    }

    /** Writes the records of the OSD's own objects anew, and marks the incomplete ones. Returns the names of these. */
    private List<String> markOwnObjects(List<Gap> lostObjects, List<Gap> lostPairs, List<Gap> lostLogs) {
        List<String> incomplete = new ArrayList<>();
        catalog.own().forEach((ref, number) -> {
            Onode onode = new Onode(number);
            onode.hasOmap = true;
            batch.putChecked(RocksDatabase.OBJECTS, ref.key(), onode.encode());
            int family = OmapWriter.family(ref.object());
            CollectionRange group = family == RocksDatabase.PGLOG ? collectionOf(ref) : null;
            if (lacksPairs(family, onode, family == RocksDatabase.PGLOG ? lostLogs : lostPairs)
                    || group != null && lacksObjects(group, lostObjects)) {
                batch.put(family, OmapWriter.key(onode, ObjectStore.INCOMPLETE), Bytes.EMPTY);
                incomplete.add(
                        group != null
                                ? group.collection().toString()
                                : ref.object().name().utf8());
            }
        });
        incomplete.sort(null);
        return incomplete;
    }

    private @Nullable CollectionRange collectionOf(Ref ref) {
        return catalog.ranges().ids().stream()
                .map(catalog.ranges()::range)
                .filter(range -> RemovedRanges.has(range, ref))
                .findFirst()
                .orElse(null);
    }

    private static boolean lacksObjects(CollectionRange range, List<Gap> gaps) {
        for (CollectionRange.Span span : range.spans()) {
            byte[] first = ObjectKeys.key(range.shard(), span.first());
            byte[] end = ObjectKeys.key(range.shard(), span.end());
            if (gaps.stream().anyMatch(gap -> gap.overlaps(first, end))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether an omap is in a gap and cannot be read as a whole. Copies it if it can. */
    private boolean lacksPairs(int family, Onode onode, List<Gap> gaps) {
        return LongStream.of(onode.omapNumbers()).anyMatch(number -> lacksPairs(family, number, gaps));
    }

    private boolean lacksPairs(int family, long number, List<Gap> gaps) {
        byte[] first = OmapPages.start(number);
        byte[] end = OmapPages.start(number + 1);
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

    private void put(int family, byte[] key, byte[] value) {
        batch.put(family, key, Bytes.wrap(value));
        if (batch.size() >= BATCH_BYTES) {
            write();
        }
    }

    private void write() {
        try (WriteOptions options = new WriteOptions();
                WriteBatch all = new WriteBatch(batch.toArray())) {
            copy.db().write(options.setDisableWAL(true), all);
            batch.clear();
        } catch (RocksDBException e) {
            throw RocksDatabase.translate(e);
        }
    }
}
