package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.DirectoryFsync;
import io.spirula.common.store.WalSyncMarker;
import io.spirula.common.store.repair.DatabaseDirectories;
import io.spirula.common.store.repair.KeyValueSalvager;
import io.spirula.common.store.repair.KeyValueSalvager.LostKeyRange;
import io.spirula.common.store.repair.LogFileCorrection;
import io.spirula.common.store.repair.TableFileScrub;
import io.spirula.common.store.repair.WriteBatchChecksum;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableSection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.Cache;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** The RocksDB database of a {@link FileStore}. Any thread may read, and one thread at a time may write. */
final class MetadataDatabase implements AutoCloseable {
    private static final int CLOSE_TIMEOUT_S = 30;
    private static final long CACHE_BYTES = 64 << 20;
    private static final int COPY_OPEN_FILES = 64;
    private static final Pattern SST_NAME = Pattern.compile("\\d+\\.sst");

    private final Path directory;
    private final Path path;
    /** Null for a copy that is open only for reading. */
    private final @Nullable DamageLog log;

    private final Cache cache = new LRUCache(CACHE_BYTES);
    private final NewFileListener listener;
    private final Options strict;
    private final Options tolerant;
    private final WriteOptions write;
    private final ReadOptions read = new ReadOptions();
    private final ReadOptions cached = new ReadOptions().setReadTier(ReadTier.BLOCK_CACHE_TIER);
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
    private final AtomicBoolean hasMetCorruption = new AtomicBoolean();
    private volatile @Nullable Path suspectFile;
    private volatile Runnable onError = () -> {};

    /** A call of RocksDB. */
    private interface Access<T> {
        T run(RocksDB db) throws RocksDBException, IOException;
    }

    private MetadataDatabase(
            Path directory, Path path, @Nullable WalSyncMarker mark, boolean durable, @Nullable DamageLog log) {
        this.log = log;
        this.directory = directory;
        this.path = path;
        this.mark = mark;
        this.durable = durable;
        listener = new NewFileListener(path, log);
        strict = DatabaseOptions.of(cache, listener, false);
        tolerant = DatabaseOptions.of(cache, listener, true);
        write = new WriteOptions().setSync(durable);
    }

    static boolean exists(Path directory) throws IOException {
        Path valid = new DatabaseDirectories(path(directory)).recover(false);
        // Without the blob directory, a MANIFEST may be the rest of an interrupted creation.
        return Files.exists(valid.resolve("CURRENT"))
                || Files.exists(directory.resolve(FileStore.BLOBS)) && LogFileCorrection.hasManifest(valid);
    }

    static Path path(Path directory) {
        return directory.resolve("db");
    }

    /**
     * Opens the database of a store, and creates it if there is none. Corrects flipped bits that would prevent that.
     * The caller must have locked the directory.
     */
    static MetadataDatabase open(Path directory, boolean durable, DamageLog log) throws IOException {
        RocksDB.loadLibrary();
        Path path = new DatabaseDirectories(path(directory)).recover(true);
        return new MetadataDatabase(directory, path, WalSyncMarker.open(directory), durable, log).opened();
    }

    /** Creates the database that a rebuild fills. Its contents are durable only after a {@link #flush}. */
    static MetadataDatabase create(Path directory, Path path, DamageLog log) {
        return new MetadataDatabase(directory, path, null, false, log).opened();
    }

    /** Opens a checkpoint or the database of a backup for reading. Changes no file, and corrects nothing. */
    static MetadataDatabase openCopy(Path directory, Path path) {
        RocksDB.loadLibrary();
        MetadataDatabase copy = new MetadataDatabase(directory, path, null, false, null);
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

    private MetadataDatabase opened() {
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
            if (mark != null && log != null && exists(directory)) {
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
            throw failure(e);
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

    /** Sets the task that runs after each error that a scrub or {@link #reopen} may remedy. It must not block. */
    void onError(Runnable task) {
        onError = task;
    }

    private void noteError(RocksDBException e) {
        Matcher name = SST_NAME.matcher(String.valueOf(e.getMessage()));
        if (name.find()) {
            suspectFile = path.resolve(name.group());
        }
        if (isCorruption(e)) {
            hasMetCorruption.set(true);
        }
        onError.run();
    }

    /** Returns whether RocksDB has reported corruption since the last call. */
    boolean takeCorruptionReport() {
        return hasMetCorruption.getAndSet(false);
    }

    /** Returns the SST file that RocksDB has last named in an error, or null if it has named none. */
    @Nullable
    Path suspectFile() {
        return suspectFile;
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

    /** Returns the SST files and blob files that are in use. */
    List<Path> tableFiles() {
        return access(db -> db.getLiveFiles(false).files.stream()
                .map(name -> Path.of(path.toString(), name))
                .filter(TableFileScrub::handles)
                .toList());
    }

    /** Returns the total size of the {@link #tableFiles}. */
    long tableBytes() {
        return tableFiles().stream().mapToLong(file -> file.toFile().length()).sum();
    }

    /** Returns whether the entries are readable that a gateway needs for its start. */
    boolean canReadRoot() {
        TableKeys root = RootTableMirror.ROOT;
        try {
            find(FileStore.FORMAT);
            return scan(root.table(), root.sectionStart(TableSection.LOG), (unused, ignored) -> true)
                    && scan(root.sectionEnd(TableSection.LOG), root.end(), (key, value) -> true);
        } catch (StoreException e) {
            return false;
        }
    }

    /**
     * Creates a directory with a database that has the present state, mostly as hard links. Writes go on meanwhile.
     *
     * @return the number of a change that the checkpoint has. All changes that were acknowledged before are not later.
     */
    long checkpoint(Path to) {
        return access(db -> {
            long sequence = db.getLatestSequenceNumber();
            try (Checkpoint checkpoint = Checkpoint.create(db)) {
                checkpoint.createCheckpoint(to.toAbsolutePath().toString());
            }
            return sequence;
        });
    }

    /**
     * Reads all entries, and so their checksums.
     *
     * @param sequence the number of a change that the database must have
     * @param checkCancelled runs for each entry, and throws to end the work
     */
    void verify(long sequence, Runnable checkCancelled) {
        long last = access(RocksDB::getLatestSequenceNumber);
        if (last < sequence) {
            throw new StoreException("the database in '" + path + "' ends at change " + last + ", not " + sequence);
        }
        scan(Bytes.EMPTY, Bytes.wrap(new byte[] {-1}), (key, value) -> {
            checkCancelled.run();
            return true;
        });
    }

    /** Writes the memtables to SST files. */
    void flush() {
        access(db -> {
            try (FlushOptions options = new FlushOptions()) {
                db.flush(options.setWaitForFlush(true).setAllowWriteStall(true));
            }
            return true;
        });
    }

    /**
     * Passes all readable pairs to {@code receiver}, and returns the lost ranges; see {@link KeyValueSalvager#each}.
     */
    List<LostKeyRange> salvage(BiConsumer<byte[], byte[]> receiver) {
        return access(db -> KeyValueSalvager.each(new SalvageSource(db), receiver));
    }

    private record SalvageSource(RocksDB db) implements KeyValueSalvager.Source {
        @Override
        public RocksIterator iterator(ReadOptions options) {
            return db.newIterator(options);
        }

        @Override
        public List<LiveFileMetaData> files() {
            return db.getLiveFilesMetaData();
        }

        @Override
        public byte @Nullable [] find(byte[] key, ReadOptions options) throws RocksDBException {
            return db.get(options, key);
        }

        @Override
        public void requireDamage(RocksDBException error) {
            if (!isDamage(error)) {
                throw new StoreException(String.valueOf(error.getMessage()), error);
            }
        }
    }

    /** Returns a value, or null if there is none. */
    @Nullable
    Bytes find(Bytes key) {
        return findAll(List.of(key)).get(key);
    }

    /** Reads several keys from one consistent snapshot. Keys without a value are absent from the result. */
    Map<Bytes, Bytes> findAll(Collection<Bytes> keys) {
        return access(db -> findAll(db, keys, read));
    }

    /**
     * Reads keys like {@link #findAll}, but without waiting for a repair. Returns null if that is not possible, or if
     * the read fails; {@link #findAll} then tells why.
     *
     * @param mayReadFiles whether to read more than RocksDB's memtables and block cache
     */
    @Nullable
    Map<Bytes, Bytes> tryFindAll(Collection<Bytes> keys, boolean mayReadFiles) {
        if (!use.readLock().tryLock()) { // A repair is opening the database again.
            return null;
        }
        try {
            return findAll(requireOpen(), keys, mayReadFiles ? read : cached);
        } catch (RocksDBException | StoreException e) {
            return null;
        } finally {
            use.readLock().unlock();
        }
    }

    private static Map<Bytes, Bytes> findAll(RocksDB db, Collection<Bytes> keys, ReadOptions how)
            throws RocksDBException {
        if (keys.size() == 1) {
            return findEach(db, keys, how);
        }
        Snapshot state = db.getSnapshot();
        try (ReadOptions consistent = new ReadOptions(how).setSnapshot(state)) {
            return findEach(db, keys, consistent);
        } finally {
            db.releaseSnapshot(state);
        }
    }

    private static Map<Bytes, Bytes> findEach(RocksDB db, Collection<Bytes> keys, ReadOptions how)
            throws RocksDBException {
        Map<Bytes, Bytes> found = new HashMap<>();
        for (Bytes key : keys) {
            byte[] value = db.get(how, key.toReadOnlyArray());
            if (value != null) {
                found.put(key, Bytes.wrap(value));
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
        return access(db -> new RangeScan(first, last, visitor).run(db, null));
    }

    /** Runs several scans on one snapshot of the database. */
    void scanAtomically(List<RangeScan> scans) {
        access(db -> {
            Snapshot snapshot = db.getSnapshot();
            try {
                for (RangeScan scan : scans) {
                    scan.run(db, snapshot);
                }
                return true;
            } finally {
                db.releaseSnapshot(snapshot);
            }
        });
    }

    /** The arguments of a {@link #scan}. */
    record RangeScan(Bytes first, Bytes last, BiPredicate<Bytes, Bytes> visitor) {
        private boolean run(RocksDB db, @Nullable Snapshot snapshot) throws RocksDBException {
            try (Slice end = new Slice(last.toReadOnlyArray());
                    ReadOptions range =
                            new ReadOptions().setIterateUpperBound(end).setSnapshot(snapshot);
                    RocksIterator at = db.newIterator(range)) {
                at.seek(first.toReadOnlyArray());
                while (at.isValid() && visitor.test(Bytes.wrap(at.key()), Bytes.wrap(at.value()))) {
                    at.next();
                }
                at.status();
                return !at.isValid();
            }
        }
    }

    /**
     * Writes a batch atomically and durably. Readers see it when it is durable.
     *
     * @param basis the {@link #generation} of the database in which the batch has checked its preconditions
     */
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
                if (!isFull(e)) {
                    hasFailedWrite = true;
                    noteError(e);
                }
                throw e;
            }
            if (durable && mark != null) {
                mark.note(db.getLatestSequenceNumber());
            }
            return true;
        });
    }

    private <T> T access(Access<T> call) {
        use.readLock().lock();
        try {
            return call.run(requireOpen());
        } catch (RocksDBException e) {
            throw failure(e);
        } catch (IOException e) {
            throw new StoreException("cannot write to '" + directory + "': " + e.getMessage(), e);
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

    private static boolean isFull(RocksDBException e) {
        Status status = e.getStatus();
        return status != null && status.getSubCode() == Status.SubCode.NoSpace
                || FreeSpaceReserve.isFull(String.valueOf(e.getMessage()));
    }

    static boolean isDamage(RocksDBException e) {
        return isCorruption(e) || isBadSector(String.valueOf(e.getMessage()));
    }

    private static boolean isCorruption(RocksDBException e) {
        Status status = e.getStatus();
        return status != null && status.getCode() == Status.Code.Corruption;
    }

    /** Returns whether a message of the operating system says that the disk cannot read a sector. */
    static boolean isBadSector(String message) {
        return message.contains("Input/output error");
    }

    private StoreException failure(RocksDBException e) {
        String detail = String.valueOf(e.getMessage()).replace('\n', ' ');
        if (isFull(e)) {
            return FreeSpaceReserve.full(directory);
        }
        if (!isDamage(e)) {
            return new StoreException("the store in '" + directory + "' cannot be used: " + detail, e);
        }
        noteError(e);
        return isOpen()
                ? new StoreException("the store in '" + directory + "' is damaged (" + detail + ")", e)
                : damaged(directory, detail, e);
    }

    static StoreException damaged(Path directory, String detail, @Nullable Throwable cause) {
        String message = "the store in '" + directory + "' is damaged (" + detail + "): restore it from a backup";
        return cause == null ? new StoreException(message) : new StoreException(message, cause);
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
