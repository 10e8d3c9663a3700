package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.WalSyncMarker;
import io.spirula.rgw.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** The RocksDB database of a {@link FileStore}. Any thread may read, and one thread at a time may write. */
final class MetadataDatabase implements AutoCloseable {
    private static final int CLOSE_TIMEOUT_S = 30;
    private static final long CACHE_BYTES = 64 << 20;

    private final Path directory;
    private final Cache cache;
    private final Options options;
    private final WriteOptions write;
    private final ReadOptions read = new ReadOptions();
    private final ReadOptions cached = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);
    private final RocksDB db;
    private final WalSyncMarker mark;
    private final boolean durable;
    /** The read lock is held while the database is used. RocksDB would crash if it were closed meanwhile. */
    private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();

    private boolean closed;

    private MetadataDatabase(
            Path directory, Cache cache, Options options, RocksDB db, WalSyncMarker mark, boolean durable) {
        this.directory = directory;
        this.cache = cache;
        this.options = options;
        this.db = db;
        this.mark = mark;
        this.durable = durable;
        write = new WriteOptions().setSync(durable);
    }

    static boolean exists(Path directory) {
        return Files.exists(path(directory).resolve("CURRENT"));
    }

    static Path path(Path directory) {
        return directory.resolve("db");
    }

    /** Opens the database of a store, and creates it if there is none. */
    static MetadataDatabase open(Path directory, boolean durable) throws IOException {
        RocksDB.loadLibrary();
        Cache cache = new LRUCache(CACHE_BYTES);
        Options options = options(cache);
        WalSyncMarker mark = WalSyncMarker.open(directory);
        try {
            RocksDB db = RocksDB.open(options, path(directory).toString());
            MetadataDatabase opened = new MetadataDatabase(directory, cache, options, db, mark, durable);
            if (db.getLatestSequenceNumber() < mark.sequence()) {
                String detail = "its log ends at change " + db.getLatestSequenceNumber() + ", and " + mark.sequence()
                        + " were durable";
                opened.close();
                throw damaged(directory, detail, null);
            }
            return opened;
        } catch (RocksDBException e) {
            options.close();
            cache.close();
            mark.close();
            String detail = String.valueOf(e.getMessage());
            if (detail.contains("LOCK")) {
                throw new StoreException.LockedByOtherProcess(
                        "the directory '" + directory
                                + "' is used by another gateway: stop it, or choose another directory",
                        e);
            }
            throw failure(directory, e);
        }
    }

    private static Options options(Cache cache) {
        return new Options()
                .setCreateIfMissing(true)
                .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
                .setRecycleLogFileNum(2)
                .setAvoidFlushDuringRecovery(true)
                .setAvoidFlushDuringShutdown(true)
                .setWriteBufferSize(16 << 20)
                .setMaxWriteBufferNumber(4)
                .setMaxBackgroundJobs(2)
                .setLevelCompactionDynamicLevelBytes(true)
                .setSkipStatsUpdateOnDbOpen(true)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                // The bodies of small objects go to blob files, so that compactions only move their keys.
                .setEnableBlobFiles(true)
                .setMinBlobSize(4096)
                .setEnableBlobGarbageCollection(true)
                .setBlobGarbageCollectionForceThreshold(0.5)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockCache(cache)
                        // Fixed, so that an older release of RocksDB can open the store.
                        .setFormatVersion(5)
                        .setChecksumType(ChecksumType.kXXH3)
                        .setFilterPolicy(new BloomFilter(10)));
    }

    /** Returns a value, or null if there is none. */
    @Nullable
    Bytes find(Bytes key) {
        return findAll(List.of(key)).get(key);
    }

    /** Reads several keys from one consistent snapshot. Keys without a value are absent from the result. */
    Map<Bytes, Bytes> findAll(Collection<Bytes> keys) {
        begin();
        try {
            return findAll(keys, read);
        } catch (RocksDBException e) {
            throw failure(directory, e);
        } finally {
            use.readLock().unlock();
        }
    }

    /**
     * Reads keys like {@link #findAll}, but only from RocksDB's memtables and block cache. Returns null if disk I/O
     * would be needed.
     */
    @Nullable
    Map<Bytes, Bytes> findAllInMemory(Collection<Bytes> keys) {
        begin();
        try {
            return findAll(keys, cached);
        } catch (RocksDBException e) {
            if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                return null;
            }
            throw failure(directory, e);
        } finally {
            use.readLock().unlock();
        }
    }

    private Map<Bytes, Bytes> findAll(Collection<Bytes> keys, ReadOptions how) throws RocksDBException {
        Map<Bytes, Bytes> found = new HashMap<>();
        if (keys.size() == 1) {
            Bytes key = keys.iterator().next();
            byte[] value = db.get(how, key.toReadOnlyArray());
            if (value != null) {
                found.put(key, Bytes.wrap(value));
            }
            return found;
        }
        try (RocksIterator at = db.newIterator(how)) { // An iterator sees one state of the database.
            for (Bytes key : keys) {
                at.seek(key.toReadOnlyArray());
                if (!at.isValid()) {
                    at.status();
                } else if (Arrays.equals(at.key(), key.toReadOnlyArray())) {
                    found.put(key, Bytes.wrap(at.value()));
                }
            }
        }
        return found;
    }

    /**
     * Passes the pairs from {@code first} (inclusive) to {@code last} (exclusive) to a visitor until it returns false.
     *
     * @return whether the scan has reached the end of the range
     */
    boolean scan(Bytes first, Bytes last, BiPredicate<Bytes, Bytes> visitor) {
        begin();
        try (Slice end = new Slice(last.toReadOnlyArray());
                ReadOptions range = new ReadOptions().setIterateUpperBound(end);
                RocksIterator at = db.newIterator(range)) {
            at.seek(first.toReadOnlyArray());
            while (at.isValid() && visitor.test(Bytes.wrap(at.key()), Bytes.wrap(at.value()))) {
                at.next();
            }
            at.status();
            return !at.isValid();
        } catch (RocksDBException e) {
            throw failure(directory, e);
        } finally {
            use.readLock().unlock();
        }
    }

    /** Writes a batch atomically and durably. Readers see it when it is durable. */
    void write(WriteBatch batch) {
        begin();
        try {
            db.write(write, batch);
            if (durable) {
                mark.note(db.getLatestSequenceNumber());
            }
        } catch (RocksDBException e) {
            throw failure(directory, e);
        } catch (IOException e) {
            throw new StoreException("cannot write to '" + directory + "': " + e.getMessage(), e);
        } finally {
            use.readLock().unlock();
        }
    }

    private void begin() {
        use.readLock().lock();
        if (closed) {
            use.readLock().unlock();
            throw new StoreException("the store is closed");
        }
    }

    private static StoreException failure(Path directory, RocksDBException e) {
        Status status = e.getStatus();
        String detail = String.valueOf(e.getMessage()).replace('\n', ' ');
        if (status != null && status.getSubCode() == Status.SubCode.NoSpace || FreeSpaceReserve.isFull(detail)) {
            return FreeSpaceReserve.full(directory);
        }
        if (status != null && status.getCode() == Status.Code.Corruption) {
            return damaged(directory, detail, e);
        }
        return new StoreException("the store in '" + directory + "' cannot be used: " + detail, e);
    }

    static StoreException damaged(Path directory, String detail, @Nullable Throwable cause) {
        String message = "the store in '" + directory + "' is damaged (" + detail + "): restore it from a backup";
        return cause == null ? new StoreException(message) : new StoreException(message, cause);
    }

    /** Closes the database when no thread uses it any more. */
    @Override
    public void close() {
        try {
            if (!use.writeLock().tryLock(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                throw new StoreException("the disk of '" + directory + "' does not answer, the store stays open");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException("interrupted while closing the store", e);
        }
        try {
            if (!closed) {
                closed = true;
                db.close();
                write.close();
                read.close();
                cached.close();
                options.close();
                cache.close();
                mark.close();
            }
        } catch (IOException e) {
            throw new StoreException("cannot close the store in '" + directory + "': " + e.getMessage(), e);
        } finally {
            use.writeLock().unlock();
        }
    }
}
