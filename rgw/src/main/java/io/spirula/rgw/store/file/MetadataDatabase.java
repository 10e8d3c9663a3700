package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.repair.DatabaseDirectories;
import io.spirula.common.store.repair.LogFileCorrection;
import io.spirula.common.store.repair.TableFileScrub;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableSection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;

/**
 * Reads and writes the RocksDB database of a {@link FileStore}. Any thread may read, and one thread at a time may
 * write. Repairs work on its {@link RocksInstance}.
 */
final class MetadataDatabase implements AutoCloseable {
    private final RocksInstance rocks;

    private MetadataDatabase(RocksInstance rocks) {
        this.rocks = rocks;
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
        return new MetadataDatabase(RocksInstance.open(directory, durable, log));
    }

    /** Creates the database that a rebuild fills. Its contents are durable only after a {@link #flush}. */
    static MetadataDatabase create(Path directory, Path path, DamageLog log) {
        return new MetadataDatabase(RocksInstance.create(directory, path, log));
    }

    /** Opens a checkpoint or the database of a backup for reading. Changes no file, and corrects nothing. */
    static MetadataDatabase openCopy(Path directory, Path path) {
        return new MetadataDatabase(RocksInstance.openCopy(directory, path));
    }

    /** Returns the running RocksDB, for repairs. */
    RocksInstance instance() {
        return rocks;
    }

    /** Returns a number that changes when a repair may have changed the contents. */
    int generation() {
        return rocks.generation();
    }

    /** Returns the SST files and blob files that are in use. */
    List<Path> tableFiles() {
        return rocks.access(db -> db.getLiveFiles(false).files.stream()
                .map(name -> Path.of(rocks.path().toString(), name))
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
        return rocks.access(db -> {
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
        long last = rocks.access(RocksDB::getLatestSequenceNumber);
        if (last < sequence) {
            throw new StoreException(
                    "the database in '" + rocks.path() + "' ends at change " + last + ", not " + sequence);
        }
        scan(Bytes.EMPTY, Bytes.wrap(new byte[] {-1}), (key, value) -> {
            checkCancelled.run();
            return true;
        });
    }

    /** Writes the memtables to SST files. */
    void flush() {
        rocks.access(db -> {
            try (FlushOptions options = new FlushOptions()) {
                db.flush(options.setWaitForFlush(true).setAllowWriteStall(true));
            }
            return true;
        });
    }

    /** Returns a value, or null if there is none. */
    @Nullable
    Bytes find(Bytes key) {
        return findAll(List.of(key)).get(key);
    }

    /** Reads several keys from one consistent snapshot. Keys without a value are absent from the result. */
    Map<Bytes, Bytes> findAll(Collection<Bytes> keys) {
        return rocks.access(db -> findAll(db, keys, rocks.read));
    }

    /**
     * Reads keys like {@link #findAll}, but without waiting for a repair. Returns null if that is not possible, or if
     * the read fails; {@link #findAll} then tells why.
     *
     * @param mayReadFiles whether to read more than RocksDB's memtables and block cache
     */
    @Nullable
    Map<Bytes, Bytes> tryFindAll(Collection<Bytes> keys, boolean mayReadFiles) {
        return rocks.tryAccess(db -> findAll(db, keys, mayReadFiles ? rocks.read : rocks.cached));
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
        return rocks.access(db -> new RangeScan(first, last, visitor).run(db, null));
    }

    /** Runs several scans on one snapshot of the database. */
    void scanAtomically(List<RangeScan> scans) {
        rocks.access(db -> {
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
        rocks.write(batch, basis);
    }

    /** Closes the database when no thread uses it any more. */
    @Override
    public void close() {
        rocks.close();
    }
}
