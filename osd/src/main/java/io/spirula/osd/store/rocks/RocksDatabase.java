package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.RocksManifestCheck;
import io.spirula.common.store.rocks.RocksBackgroundThreads;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.KeyValueDatabase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileManager;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A store's database in RocksDB, without RocksDB's own log. Translates its errors to {@link StoreException}s. */
final class RocksDatabase implements KeyValueDatabase, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RocksDatabase.class);

    /** A size in bytes that stands for "unlimited" in RocksDB's space limits. */
    private static final long ENDLESS = 1L << 59;

    /** The number of consecutive tombstones and overwritten keys at which a scan on the reactor stops. */
    private static final int MAX_SKIPPED_KEYS = 256;

    private static final String TOO_LITTLE_SPACE = "the disk has too little space for it";

    /** The way in which a database is opened. */
    enum OpenMode {
        CREATE,
        WRITE,
        /** Opens the database even if RocksDB cannot open some SST files. These are not compacted. */
        DAMAGED,
        /** Opens the database read-only, and tolerates damage like {@link #DAMAGED}. */
        READ
    }

    private final RocksDB db;
    private final RocksBackgroundThreads threads;
    private final List<ColumnFamilyHandle> families = new ArrayList<>();
    private final CompactionErrorListener backgroundErrors;
    private final SstFileManager space;
    private final PoolOmapCompactor pools = new PoolOmapCompactor(this);
    private final RocksGarbageEstimator garbage = new RocksGarbageEstimator(this, pools);
    private final ReadOptions point;
    private final ReadOptions cached;
    private final ReadOptions flushed;
    private final WriteOptions unlogged;

    /** Whether compactions may be blocked by a lack of disk space. RocksDB's write stalls are disabled then. */
    private volatile boolean lacksSpace;

    /** RocksDB's native objects, in the order of their creation. */
    private final List<AbstractNativeReference> owned;

    /** Opens a database with the tuning for a large disk. */
    static RocksDatabase open(Path directory, StoreOptions options, OpenMode mode) {
        return open(directory, options, Long.MAX_VALUE, mode);
    }

    /**
     * Opens a database, with file sizes tuned to its disk.
     *
     * @param diskBytes the size of the database's disk
     */
    static RocksDatabase open(Path directory, StoreOptions options, long diskBytes, OpenMode mode) {
        String failing = "the store in " + directory.getParent() + " cannot be opened: ";
        List<AbstractNativeReference> owned = new ArrayList<>();
        try {
            if (mode == OpenMode.WRITE || mode == OpenMode.DAMAGED) {
                RocksManifestCheck.restoreCurrent(directory, LOG::warn);
            }
            String damage = RocksManifestCheck.damage(directory);
            if (damage != null) {
                throw StoreException.damaged(failing + damage);
            }
            RocksDB.loadLibrary();
            return new RocksDatabase(directory, options, diskBytes, mode, owned);
        } catch (RocksDBException e) {
            owned.reversed().forEach(AbstractNativeReference::close);
            StoreException why = translate(e);
            throw new StoreException(why.kind(), failing + why.getMessage(), e);
        } catch (IOException e) {
            throw StoreException.failed("restore the file CURRENT in " + directory, e);
        }
    }

    private RocksDatabase(
            Path directory, StoreOptions options, long diskBytes, OpenMode mode, List<AbstractNativeReference> owned)
            throws RocksDBException {
        this.owned = owned;
        Cache cache = own(RocksOptionsFactory.cache(options));
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        for (ColumnFamily family : ColumnFamily.values()) {
            descriptors.add(new ColumnFamilyDescriptor(
                    name(family), own(RocksOptionsFactory.family(family, cache, options, diskBytes))));
        }
        backgroundErrors = own(new CompactionErrorListener());
        space = own(new SstFileManager(Env.getDefault()));
        DBOptions all = own(RocksOptionsFactory.database(options, mode == OpenMode.CREATE))
                .setParanoidChecks(mode == OpenMode.CREATE || mode == OpenMode.WRITE)
                .setSstFileManager(space)
                .setListeners(List.of(backgroundErrors));
        point = own(new ReadOptions());
        cached = own(new ReadOptions()).setReadTier(ReadTier.BLOCK_CACHE_TIER);
        flushed = mode == OpenMode.READ ? point : own(new ReadOptions()).setReadTier(ReadTier.PERSISTED_TIER);
        unlogged = own(new WriteOptions()).setDisableWAL(true);
        db = own(
                mode == OpenMode.READ
                        ? RocksDB.openReadOnly(all, directory.toString(), descriptors, families)
                        : RocksDB.open(all, directory.toString(), descriptors, families));
        owned.addAll(families);
        threads = new RocksBackgroundThreads();
    }

    private <T extends AbstractNativeReference> T own(T reference) {
        owned.add(reference);
        return reference;
    }

    private static byte[] name(ColumnFamily family) {
        return family.name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII);
    }

    private ColumnFamilyHandle handle(ColumnFamily family) {
        return families.get(family.number());
    }

    @Override
    public byte @Nullable [] findFlushed(ColumnFamily family, byte[] key) {
        return findQuietly(family, key, flushed);
    }

    @Override
    public boolean eachDamagedRecord(byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor) {
        return OnodeSalvager.each(this, first, end, visitor);
    }

    @Override
    public byte @Nullable [] find(ColumnFamily family, byte[] key) {
        try {
            return db.get(handle(family), point, key);
        } catch (RocksDBException e) {
            throw readFailed(e);
        }
    }

    /** Returns a value like {@link #find}, but does not log errors. */
    byte @Nullable [] findQuietly(ColumnFamily family, byte[] key, ReadOptions options) {
        try {
            return findUntranslated(family, key, options);
        } catch (RocksDBException e) {
            throw translate(e);
        }
    }

    byte @Nullable [] findUntranslated(ColumnFamily family, byte[] key, ReadOptions options) throws RocksDBException {
        return db.get(handle(family), options, key);
    }

    @Override
    public byte @Nullable [] findInMemory(ColumnFamily family, byte[] key) {
        try {
            return db.get(handle(family), cached, key);
        } catch (RocksDBException e) {
            if (isIncomplete(e)) {
                return ON_DISK;
            }
            throw readFailed(e);
        }
    }

    private static boolean isIncomplete(RocksDBException e) {
        Status status = e.getStatus();
        return status != null && status.getCode() == Status.Code.Incomplete;
    }

    @Override
    public void each(ColumnFamily family, byte[] first, byte[] last, BiPredicate<byte[], byte[]> visitor) {
        each(family, first, last, ReadTier.READ_ALL_TIER, 0, visitor);
    }

    @Override
    public byte @Nullable [] eachBeforeGap(
            ColumnFamily family, byte[] first, byte[] last, BiPredicate<byte[], byte[]> visitor) {
        return each(family, first, last, ReadTier.READ_ALL_TIER, maxSkipped(family), visitor);
    }

    @Override
    public byte @Nullable [] eachInMemory(
            ColumnFamily family, byte[] first, byte[] last, BiPredicate<byte[], byte[]> visitor) {
        return each(family, first, last, ReadTier.BLOCK_CACHE_TIER, maxSkipped(family), visitor);
    }

    /** Returns the limit for the families in which clients can cause long runs of tombstones, and else 0 for none. */
    private static long maxSkipped(ColumnFamily family) {
        return family == ColumnFamily.OBJECTS || family == ColumnFamily.COLLECTIONS || family == ColumnFamily.OMAP
                ? MAX_SKIPPED_KEYS
                : 0;
    }

    private byte @Nullable [] each(
            ColumnFamily family,
            byte[] first,
            byte[] last,
            ReadTier tier,
            long maxSkipped,
            BiPredicate<byte[], byte[]> visitor) {
        byte[] shown = null;
        try (Slice end = new Slice(last);
                ReadOptions range = new ReadOptions()
                        .setIterateUpperBound(end)
                        .setReadTier(tier)
                        .setMaxSkippableInternalKeys(maxSkipped);
                RocksIterator at = db.newIterator(handle(family), range)) {
            for (at.seek(first); at.isValid(); at.next()) {
                shown = at.key();
                if (!visitor.test(shown, at.value())) {
                    break;
                }
            }
            at.status();
            return null;
        } catch (RocksDBException e) {
            if (isIncomplete(e)) {
                return shown == null ? first : KeyValueDatabase.after(shown);
            }
            throw readFailed(e);
        }
    }

    /** Returns an iterator over a column family. The caller closes it. */
    RocksIterator iterator(ColumnFamily family, ReadOptions options) {
        return db.newIterator(handle(family), options);
    }

    /** Returns the table files of a column family. */
    List<LiveFileMetaData> files(ColumnFamily family) {
        byte[] name = name(family);
        return db.getLiveFilesMetaData().stream()
                .filter(file -> Arrays.equals(file.columnFamilyName(), name))
                .toList();
    }

    @Override
    public void write(KeyValueBatch batch) {
        try (WriteBatch all = new WriteBatch(batch.toArray())) {
            db.write(unlogged, all);
        } catch (RocksDBException e) {
            throw translate(e);
        }
        garbage.note(batch);
    }

    @Override
    public void flush(boolean wait) {
        try (FlushOptions options = new FlushOptions()) {
            db.flush(options.setWaitForFlush(wait).setAllowWriteStall(true), families);
        } catch (RocksDBException e) {
            throw translate(e);
        }
    }

    /** Returns the number of changes to keys since the database was created. */
    long changes() {
        return db.getLatestSequenceNumber();
    }

    @Override
    public void startCompactions(Consumer<StoreException> onError) {
        backgroundErrors.handle(onError);
        try {
            db.enableAutoCompaction(families);
        } catch (RocksDBException e) {
            throw translate(e);
        }
    }

    /**
     * Holds back compactions that may need more than {@code bytes} of disk space, because a compaction that runs out of
     * space stops all writes. Flushes are not limited: RocksDB checks only compactions against the difference of its
     * two space settings.
     *
     * <p>While the largest compaction may not fit, RocksDB's write stalls are disabled, because they would block the
     * deletions that free space. They are enabled again when compaction has caught up. One thread at a time may call
     * this.
     *
     * @param largestBytes the space that the largest compaction may need
     */
    void limitCompactions(long bytes, long largestBytes) {
        space.setCompactionBufferSize(ENDLESS - space.getTotalSize() - Math.max(0, bytes));
        space.setMaxAllowedSpaceUsage(ENDLESS);
        boolean lacks = bytes < largestBytes
                || lacksSpace && Stream.of(ColumnFamily.values()).anyMatch(this::isFarBehind);
        if (lacks != lacksSpace) {
            for (ColumnFamily family : ColumnFamily.values()) {
                setOptions(family, RocksOptionsFactory.stalls(family, !lacks));
            }
            lacksSpace = lacks;
        }
    }

    private boolean isFarBehind(ColumnFamily family) {
        return files(family).stream().filter(file -> file.level() == 0).count()
                >= RocksOptionsFactory.slowdownFiles(family);
    }

    private void setOptions(ColumnFamily family, MutableColumnFamilyOptions options) {
        try {
            db.setOptions(handle(family), options);
        } catch (RocksDBException e) {
            StoreException why = translate(e);
            // After these two errors, the options are in effect. Only their copy in a file, which nobody reads, is old.
            if (why.kind() != StoreException.Kind.NO_SPACE && why.kind() != StoreException.Kind.NO_DESCRIPTORS) {
                throw why;
            }
        }
    }

    /** Runs {@code task} while background work does not change the files, so that they can be copied. */
    void withoutBackgroundWork(Runnable task) {
        try {
            db.pauseBackgroundWork();
            db.disableFileDeletions();
            try {
                task.run();
            } finally {
                db.enableFileDeletions();
                db.continueBackgroundWork();
            }
        } catch (RocksDBException e) {
            throw translate(e);
        }
    }

    @Override
    public void compact() {
        List.of(ColumnFamily.values()).forEach(family -> compact(family, null, null));
    }

    /** Compacts a key range, or the whole column family if the keys are null. */
    @Override
    public void compact(ColumnFamily family, byte @Nullable [] first, byte @Nullable [] end) {
        if (lacksSpace && isFarBehind(family)) { // RocksDB is already trying, and each try here would flush more files.
            throw new StoreException(StoreException.Kind.NO_SPACE, TOO_LITTLE_SPACE);
        }
        try (CompactRangeOptions options = new CompactRangeOptions()) {
            // A file that was only moved to the last level still has its deletions.
            options.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
            db.compactRange(handle(family), first, end, options.setExclusiveManualCompaction(false));
        } catch (RocksDBException e) {
            if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Undefined) {
                // The Java binding has no name for the refusal by limitCompactions.
                throw new StoreException(StoreException.Kind.NO_SPACE, TOO_LITTLE_SPACE, e);
            }
            throw translate(e);
        }
    }

    @Override
    public void collectGarbage(boolean isNearlyFull) {
        for (ColumnFamily family : garbage.familiesToCompact(isNearlyFull)) {
            try {
                compact(family, null, null);
            } catch (StoreException e) {
                garbage.failed();
                throw e;
            }
        }
        pools.check();
    }

    @Override
    public void cancelCompactions() {
        db.cancelAllBackgroundWork(true);
    }

    long property(ColumnFamily family, String name) {
        try {
            return db.getLongProperty(handle(family), name);
        } catch (RocksDBException e) {
            throw translate(e);
        }
    }

    @Override
    public long unflushedKeys(ColumnFamily family, byte[] first, byte[] end) {
        try (Slice from = new Slice(first);
                Slice to = new Slice(end)) {
            return db.getApproximateMemTableStats(handle(family), new Range(from, to)).count;
        }
    }

    long deletionsInMemory(ColumnFamily family) {
        return property(family, "rocksdb.num-deletes-active-mem-table");
    }

    /**
     * Estimates the size of the largest pending compaction: the most bytes that one column family has in levels other
     * than the last. The next compaction may rewrite all of these bytes, and RocksDB will not run a smaller one first.
     */
    long uncompactedBytes() {
        Map<Bytes, Long> byFamily = new HashMap<>();
        for (LiveFileMetaData file : db.getLiveFilesMetaData()) {
            if (file.level() < db.numberLevels() - 1) {
                byFamily.merge(Bytes.wrap(file.columnFamilyName()), file.size(), Long::sum);
            }
        }
        return byFamily.values().stream().reduce(0L, Math::max);
    }

    /** Returns the size of all files in bytes. */
    long fileBytes() throws IOException {
        long bytes = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of(db.getName()))) {
            for (Path file : files) {
                bytes += file.toFile().length(); // 0 where the database has just removed it
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException(String.valueOf(e.getMessage()), e);
        }
        return bytes;
    }

    @Override
    public long bytes(ColumnFamily family) {
        return property(family, "rocksdb.live-sst-files-size");
    }

    @Override
    public long bytes(ColumnFamily family, byte[] first, byte[] end) {
        try (Slice from = new Slice(first);
                Slice to = new Slice(end)) {
            return db.getApproximateSizes(
                            handle(family),
                            List.of(new Range(from, to)),
                            SizeApproximationFlag.INCLUDE_FILES,
                            SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
        }
    }

    /**
     * Translates and logs the error of a failed read. The log line tells where the damage is, which the reader does not
     * need to know.
     */
    private static StoreException readFailed(RocksDBException e) {
        StoreException why = translate(e);
        LOG.warn("{}", why.getMessage());
        return why;
    }

    static StoreException translate(RocksDBException e) {
        String message = String.valueOf(e.getMessage());
        Status status = e.getStatus();
        boolean isDamage = status != null && status.getCode() == Status.Code.Corruption;
        boolean isFull = status != null && status.getSubCode() == Status.SubCode.NoSpace;
        StoreException.Kind kind = isFull ? StoreException.Kind.NO_SPACE : StoreException.kindOf(message);
        return new StoreException(isDamage ? StoreException.Kind.DAMAGED : kind, message, e);
    }

    /** Closes the database. The memtables are dropped, because the journal has their contents. */
    @Override
    public void close() {
        owned.reversed().forEach(AbstractNativeReference::close);
        threads.close();
    }
}
