package io.spirula.rgw.store.file;

import io.spirula.common.store.DirectoryFsync;
import io.spirula.common.store.WalSyncMarker;
import io.spirula.common.store.repair.DatabaseDirectories;
import io.spirula.common.store.repair.WriteBatchChecksum;
import io.spirula.rgw.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The running RocksDB of a {@link MetadataDatabase}. Repairs close it and open it again while other threads use it, so
 * all calls go through this class, which also refuses the writes that a repair would lose.
 */
final class RocksInstance implements AutoCloseable {
    private static final int CLOSE_TIMEOUT_S = 30;
    private static final long CACHE_BYTES = 64 << 20;
    private static final int COPY_OPEN_FILES = 64;

    private final Path directory;
    private final Path path;
    /** Null for a copy that is open only for reading. */
    private final @Nullable DamageLog log;

    private final Cache cache = new LRUCache(CACHE_BYTES);
    private final NewFileListener listener;
    private final Options strict;
    private final Options tolerant;
    private final WriteOptions write;
    /** The options for reads, which are valid only during an {@link #access}. */
    final ReadOptions read = new ReadOptions();
    /** The options for reads that use only the memtables and the block cache. */
    final ReadOptions cached = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);
    /** Null for a rebuild's copy. */
    private final @Nullable WalSyncMarker mark;

    private final boolean durable;
    /** The read lock is held while the database is used. RocksDB would crash if it were closed meanwhile. */
    private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();

    /** Null after {@link #close}, and if a repair could not open the database again. */
    private volatile @Nullable RocksDB current;

    private volatile boolean closed;
    private volatile boolean toleratesDamage;
    private volatile boolean hasFailedWrite;
    private volatile boolean refusesWrites;

    /** The error because of which RocksDB is open only for reading, or null if it is open for writing. */
    private volatile @Nullable StoreException whyReadOnly;

    private final AtomicInteger generation = new AtomicInteger();
    private final DatabaseErrors errors;

    /** A call of RocksDB. */
    interface Access<T> {
        T run(RocksDB db) throws RocksDBException, IOException;
    }

    private RocksInstance(
            Path directory, Path path, @Nullable WalSyncMarker mark, boolean durable, @Nullable DamageLog log) {
        this.log = log;
        this.directory = directory;
        this.path = path;
        this.mark = mark;
        this.durable = durable;
        errors = new DatabaseErrors(directory, path);
        listener = new NewFileListener(path, log);
        strict = DatabaseOptions.of(cache, listener, false);
        tolerant = DatabaseOptions.of(cache, listener, true);
        write = new WriteOptions().setSync(durable);
    }

    static RocksInstance open(Path directory, boolean durable, DamageLog log) throws IOException {
        RocksDB.loadLibrary();
        Path path = new DatabaseDirectories(MetadataDatabase.path(directory)).recover(true);
        return new RocksInstance(directory, path, WalSyncMarker.open(directory), durable, log).opened();
    }

    static RocksInstance create(Path directory, Path path, DamageLog log) {
        return new RocksInstance(directory, path, null, false, log).opened();
    }

    static RocksInstance openCopy(Path directory, Path path) {
        RocksDB.loadLibrary();
        RocksInstance copy = new RocksInstance(directory, path, null, false, null);
        try {
            copy.current = RocksDB.openReadOnly(copy.strict.setMaxOpenFiles(COPY_OPEN_FILES), path.toString());
            return copy;
        } catch (RocksDBException e) {
            copy.close();
            throw new StoreException(
                    "cannot read the database in '" + path + "': "
                            + String.valueOf(e.getMessage()).replace('\n', ' '),
                    e);
        }
    }

    private RocksInstance opened() {
        try {
            reopen(false);
            return this;
        } catch (RuntimeException e) {
            if (whyReadOnly != null) {
                return this; // The scrubber tries again.
            }
            close();
            throw e;
        }
    }

    /**
     * Closes RocksDB if it is open, and opens it. This ends the state after an error in which it refuses all writes.
     *
     * @param isDamaged whether to {@linkplain #toleratesDamage tolerate damage} even if RocksDB finds none at once
     * @throws StoreException if the database cannot be opened for writing. It stays readable if the cause is a full or
     *     read-only file system.
     */
    void reopen(boolean isDamaged) {
        exclusively(() -> {
            closeRocksDb();
            if (hasFailedWrite) { // That write may be in the log, and take effect now.
                generation.incrementAndGet();
            }
            openRocksDb(isDamaged);
        });
    }

    private void openRocksDb(boolean isDamaged) {
        if (closed) {
            throw new StoreException("the store is closed");
        }
        try {
            openRocksDb(isDamaged, false);
            hasFailedWrite = false;
            listener.onManifestChanged();
        } catch (StoreException e) {
            boolean isFull = e instanceof StoreException.Full;
            if (isFull && FreeSpaceReserve.releaseFile(directory)) {
                openRocksDb(isDamaged);
                return;
            }
            if (mark != null && (isFull || String.valueOf(e.getMessage()).contains("Read-only file system"))) {
                openRocksDb(isDamaged, true);
                hasFailedWrite = true;
                whyReadOnly = current == null ? null : e;
            }
            throw e;
        }
    }

    private void openRocksDb(boolean isDamaged, boolean isReadOnly) {
        // A preallocation that does not fit still takes all free space, so that the next file cannot be written.
        boolean hasSpace = directory.toFile().getUsableSpace() >= FreeSpaceReserve.RESERVE_BYTES / 2;
        strict.setAllowFAllocate(hasSpace);
        tolerant.setAllowFAllocate(hasSpace);
        try {
            DatabaseRecovery.Opened opened;
            if (mark != null && log != null && MetadataDatabase.exists(directory)) {
                DatabaseRecovery recovery = new DatabaseRecovery(directory, mark, log, strict, tolerant);
                opened = isReadOnly ? recovery.openReadOnly(isDamaged) : recovery.open(isDamaged);
            } else if (isReadOnly) {
                return;
            } else {
                opened = new DatabaseRecovery.Opened(RocksDB.open(strict, path.toString()), false);
            }
            toleratesDamage = opened.toleratesDamage();
            current = opened.db();
        } catch (RocksDBException e) {
            throw errors.failure(e, this::isOpen);
        } catch (IOException e) {
            if (FreeSpaceReserve.isFull(String.valueOf(e.getMessage()))) {
                throw FreeSpaceReserve.full(directory);
            }
            throw new StoreException("cannot open the database in '" + directory + "': " + e, e);
        }
    }

    private void closeRocksDb() {
        RocksDB db = current;
        current = null;
        whyReadOnly = null;
        if (db != null) {
            db.close();
            listener.onManifestChanged();
        }
    }

    /** Replaces this database, which must be flushed, by the durable copy that a rebuild has made. */
    void switchToRebuilt() {
        exclusively(() -> {
            closeRocksDb();
            generation.incrementAndGet();
            try {
                Objects.requireNonNull(mark).note(0); // The copy counts its changes anew.
                DirectoryFsync.sync(directory);
                new DatabaseDirectories(path).switchToRebuilt();
            } catch (IOException e) {
                closed = true; // Only the next start can tell which of the two databases is in place.
                throw new StoreException("cannot switch to the rebuilt database, restart the gateway: " + e, e);
            }
            openRocksDb(false);
        });
    }

    Path path() {
        return path;
    }

    DatabaseErrors errors() {
        return errors;
    }

    boolean isOpen() {
        return current != null;
    }

    /** Returns whether RocksDB runs without compactions, because a file is damaged. */
    boolean toleratesDamage() {
        return toleratesDamage;
    }

    /** Returns whether RocksDB has refused a write since it was opened, for another reason than a full disk. */
    boolean hasFailedWrite() {
        return hasFailedWrite;
    }

    /** Waits for the write in progress, and makes all later ones fail until {@link #acceptWrites}. */
    void refuseWrites() {
        exclusively(() -> refusesWrites = true);
    }

    void acceptWrites() {
        refusesWrites = false;
    }

    /** Returns a number that changes when a repair may have changed the contents. */
    int generation() {
        return generation.get();
    }

    /** Writes a batch, unless a repair runs, or has changed the {@link #generation} since {@code basis}. */
    void write(WriteBatch batch, int basis) {
        access(db -> {
            if (whyReadOnly != null) {
                throw whyReadOnly;
            }
            if (refusesWrites || basis != generation.get()) {
                throw new StoreException("the database in '" + directory + "' is being repaired");
            }
            WriteBatchChecksum.append(batch);
            try {
                db.write(write, batch);
            } catch (RocksDBException e) {
                if (!DatabaseErrors.isFull(e)) {
                    hasFailedWrite = true;
                    errors.note(e);
                }
                throw e;
            }
            if (durable && mark != null) {
                mark.note(db.getLatestSequenceNumber());
            }
            return true;
        });
    }

    /** Runs a call of RocksDB. Waits while a repair opens the database again. */
    <T> T access(Access<T> call) {
        use.readLock().lock();
        try {
            return call.run(requireOpen());
        } catch (RocksDBException e) {
            throw errors.failure(e, this::isOpen);
        } catch (IOException e) {
            throw new StoreException("cannot write to '" + directory + "': " + e.getMessage(), e);
        } finally {
            use.readLock().unlock();
        }
    }

    /**
     * Runs a call of RocksDB without waiting for a repair. Returns null if that is not possible, or if the call fails.
     */
    <T> @Nullable T tryAccess(Access<T> call) {
        if (!use.readLock().tryLock()) { // A repair is opening the database again.
            return null;
        }
        try {
            return call.run(requireOpen());
        } catch (RocksDBException | IOException | StoreException e) {
            return null;
        } finally {
            use.readLock().unlock();
        }
    }

    private RocksDB requireOpen() {
        RocksDB db = current;
        if (db == null) {
            throw new StoreException(closed ? "the store is closed" : "the database could not be opened again");
        }
        return db;
    }

    /** Runs a task while no other thread uses the database. */
    private void exclusively(Runnable task) {
        try {
            if (!use.writeLock().tryLock(CLOSE_TIMEOUT_S, TimeUnit.SECONDS)) {
                throw new StoreException("the disk of '" + directory + "' does not answer, the store stays open");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException("interrupted while closing the store", e);
        }
        try {
            task.run();
        } finally {
            use.writeLock().unlock();
        }
    }

    /** Closes the database when no thread uses it any more. */
    @Override
    public void close() {
        exclusively(() -> {
            closed = true;
            closeRocksDb();
            List.of(write, read, cached, strict, tolerant, listener, cache).forEach(AbstractNativeReference::close);
            try {
                if (mark != null) {
                    mark.close();
                }
            } catch (IOException e) {
                throw new StoreException("cannot close the store in '" + directory + "': " + e.getMessage(), e);
            }
        });
    }
}
