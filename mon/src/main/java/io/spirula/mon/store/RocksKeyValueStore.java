package io.spirula.mon.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.RocksManifestCheck;
import io.spirula.common.store.WalSyncMarker;
import io.spirula.common.store.repair.DatabaseHistory;
import io.spirula.common.store.rocks.RocksBackgroundThreads;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ChecksumType;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A monitor's store in a RocksDB database. As in Ceph's monitor store, a key consists of the prefix, a zero byte and
 * the name.
 *
 * <p>Paxos fails if a monitor loses values that it has accepted. A store is therefore not opened if its write-ahead log
 * has lost synced data. Only one thread may apply transactions.
 */
public final class RocksKeyValueStore implements KeyValueStore {
    private static final Logger LOG = LoggerFactory.getLogger(RocksKeyValueStore.class);

    private static final long BLOCK_CACHE_BYTES = 8 << 20;
    private static final long MEMTABLE_BYTES = 4 << 20;

    private final String where;
    private final Options options;
    private final WriteOptions synced;
    private final RocksDB db;
    private final WalSyncMarker mark;
    private final RocksBackgroundThreads threads = new RocksBackgroundThreads();

    private RocksKeyValueStore(String where, Options options, RocksDB db, WalSyncMarker mark) {
        this.where = where;
        this.options = options;
        this.db = db;
        this.mark = mark;
        synced = new WriteOptions().setSync(true);
    }

    /**
     * Opens an existing monitor store, and decrypts nothing: see {@link EncryptedStore}.
     *
     * @throws StoreFailure with a one-line message if the store is missing, locked or damaged
     */
    public static RocksKeyValueStore open(Path directory) {
        if (!exists(directory)) {
            throw new StoreFailure("no monitor store at '" + directory + "': run ceph-mon --mkfs first");
        }
        try {
            RocksManifestCheck.restoreCurrent(directory, LOG::warn);
        } catch (IOException e) {
            throw new StoreFailure("the store at '" + directory + "' cannot be used: " + e, e);
        }
        if (!Files.isRegularFile(directory.resolve("CURRENT"))) {
            throw damaged(directory.toString(), "the file CURRENT is missing", null);
        }
        RocksKeyValueStore store = openWith(directory, false);
        try {
            checkLog(store.db, store.where, store.mark.sequence());
            StoreFormat.check(store, directory.toString());
        } catch (StoreFailure e) {
            store.close();
            throw e;
        }
        return store;
    }

    /**
     * Returns whether a directory contains any files, which may be an intact or a damaged store.
     *
     * @throws UncheckedIOException if it cannot be read
     */
    public static boolean exists(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.findAny().isPresent();
        } catch (NoSuchFileException | NotDirectoryException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the directory '" + directory + "': " + e.getMessage(), e);
        }
    }

    /**
     * Creates an empty store that only its owner can read, because it holds all cephx keys. The first transaction must
     * contain {@link StoreFormat#mark}.
     */
    public static RocksKeyValueStore create(Path directory) {
        try {
            Files.setPosixFilePermissions(
                    Files.createDirectories(directory), PosixFilePermissions.fromString("rwx------"));
        } catch (IOException e) {
            throw new StoreFailure("cannot create the directory '" + directory + "': " + e.getMessage(), e);
        }
        return openWith(directory, true);
    }

    private static RocksKeyValueStore openWith(Path directory, boolean create) {
        RocksDB.loadLibrary();
        String damage = RocksManifestCheck.damage(directory);
        // One look is not enough: the store is not locked yet, and a running monitor may just have deleted a log.
        if (damage == null && !create && missingChanges(directory) != null) {
            damage = missingChanges(directory);
        }
        if (damage != null) {
            throw damaged(directory.toString(), damage, null);
        }
        Options options = new Options()
                .setCreateIfMissing(create)
                .setParanoidChecks(true)
                .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setWriteBufferSize(MEMTABLE_BYTES)
                .setMaxWriteBufferNumber(2)
                .setMaxBackgroundJobs(RocksBackgroundThreads.JOBS)
                .setCompressionType(CompressionType.LZ4_COMPRESSION);
        // The options get references of their own to the cache and the filter.
        try (LRUCache cache = new LRUCache(BLOCK_CACHE_BYTES);
                BloomFilter filter = new BloomFilter(10)) {
            options.setTableFormatConfig(new BlockBasedTableConfig()
                    // The version of the format is fixed, so that an older release of the library can open the store.
                    .setFormatVersion(5)
                    .setChecksumType(ChecksumType.kXXH3)
                    .setFilterPolicy(filter)
                    .setBlockCache(cache));
        }
        try {
            RocksDB db = RocksDB.open(options, directory.toString());
            return new RocksKeyValueStore(directory.toString(), options, db, mark(directory, db));
        } catch (RocksDBException e) {
            options.close();
            throw failure(directory.toString(), e);
        }
    }

    private static @Nullable String missingChanges(Path directory) {
        try {
            return DatabaseHistory.missingChanges(directory, WalSyncMarker.read(directory));
        } catch (IOException e) {
            return null; // RocksDB reports a file that cannot be read.
        }
    }

    private static WalSyncMarker mark(Path directory, RocksDB db) {
        try {
            return WalSyncMarker.open(directory);
        } catch (IOException e) {
            db.close();
            throw unmarked(directory.toString(), e);
        }
    }

    private static StoreFailure unmarked(String where, IOException e) {
        return new StoreFailure(
                "the store at '" + where + "' cannot be used: cannot write its WAL sync mark: " + e.getMessage(), e);
    }

    private static void checkLog(RocksDB db, String where, long synced) {
        long end = db.getLatestSequenceNumber();
        if (end < synced) {
            throw damaged(where, "its log ends at change " + end + ", and " + synced + " were durable", null);
        }
    }

    private static StoreFailure failure(String where, RocksDBException e) {
        Status status = e.getStatus();
        String detail = e.getMessage() == null ? "" : e.getMessage().replace('\n', ' ');
        if (detail.contains("lock") && detail.contains("LOCK")) {
            return new StoreFailure("the store at '" + where + "' is locked: another monitor process is using it", e);
        }
        if (status != null && status.getSubCode() == Status.SubCode.NoSpace || detail.contains("No space left")) {
            return new StoreFailure("no space left for the store at '" + where + "': free some space and restart", e);
        }
        if (status != null && status.getCode() == Status.Code.Corruption
                || detail.contains("orruption")
                || detail.contains("No such file")) {
            return damaged(where, detail, e);
        }
        return new StoreFailure("the store at '" + where + "' cannot be used: " + detail, e);
    }

    private static StoreFailure damaged(String where, String detail, @Nullable RocksDBException cause) {
        return new StoreFailure(
                "the store at '" + where + "' is damaged (" + detail
                        + "): remove it and run ceph-mon --mkfs, and all is copied from the other monitors;"
                        + " if there are none, restore it from a backup",
                cause);
    }

    private static byte[] key(String prefix, String name) {
        byte[] p = prefix.getBytes(StandardCharsets.UTF_8);
        byte[] n = name.getBytes(StandardCharsets.UTF_8);
        byte[] key = Arrays.copyOf(p, p.length + 1 + n.length);
        System.arraycopy(n, 0, key, p.length + 1, n.length);
        return key;
    }

    @Override
    public @Nullable Bytes get(String prefix, String name) {
        try {
            byte[] value = db.get(key(prefix, name));
            return value == null ? null : Bytes.wrap(value);
        } catch (RocksDBException e) {
            throw failure(where, e);
        }
    }

    @Override
    public void scan(String prefix, String from, BiPredicate<String, Bytes> visitor) {
        visit(db, where, key(prefix, from), prefix::equals, (same, name, value) -> visitor.test(name, value));
    }

    @Override
    public void scanAll(String fromPrefix, String fromKey, Visitor visitor) {
        visit(db, where, key(fromPrefix, fromKey), prefix -> true, visitor);
    }

    /**
     * Visits the keys from {@code start} on, until a key's prefix fails {@code wanted} or the visitor returns false.
     */
    private static void visit(RocksDB db, String where, byte[] start, Predicate<String> wanted, Visitor visitor) {
        try (RocksIterator it = db.newIterator()) {
            for (it.seek(start); it.isValid(); it.next()) {
                byte[] k = it.key();
                int zero = 0;
                while (zero < k.length && k[zero] != 0) {
                    zero++;
                }
                String prefix = new String(k, 0, zero, StandardCharsets.UTF_8);
                String name =
                        zero < k.length ? new String(k, zero + 1, k.length - zero - 1, StandardCharsets.UTF_8) : "";
                if (!wanted.test(prefix) || !visitor.visit(prefix, name, Bytes.wrap(it.value()))) {
                    break;
                }
            }
            it.status();
        } catch (RocksDBException e) {
            throw failure(where, e);
        }
    }

    @Override
    public void apply(StoreTransaction transaction) {
        try (WriteBatch batch = new WriteBatch()) {
            for (StoreTransaction.Change change : transaction.changes()) {
                switch (change) {
                    case StoreTransaction.Put p ->
                        batch.put(key(p.prefix(), p.key()), p.value().toReadOnlyArray());
                    case StoreTransaction.Erase e -> batch.delete(key(e.prefix(), e.key()));
                }
            }
            db.write(synced, batch);
            mark.note(db.getLatestSequenceNumber());
        } catch (RocksDBException e) {
            throw failure(where, e);
        } catch (IOException e) {
            throw unmarked(where, e);
        }
    }

    @Override
    public void compact() {
        try (CompactRangeOptions all = new CompactRangeOptions()) {
            // This also flushes the memtable, which makes the write-ahead log obsolete.
            all.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce);
            db.compactRange(db.getDefaultColumnFamily(), null, null, all);
        } catch (RocksDBException e) {
            throw failure(where, e);
        }
    }

    /**
     * Returns a copy of a store, and changes no file.
     *
     * @throws StoreFailure if the store is missing or damaged
     */
    public static MemoryKeyValueStore copy(Path directory) {
        RocksDB.loadLibrary();
        String where = directory.toString();
        String damage =
                Optional.ofNullable(RocksManifestCheck.damage(directory)).orElseGet(() -> missingChanges(directory));
        if (damage != null) {
            throw damaged(where, damage, null);
        }
        MemoryKeyValueStore copy = new MemoryKeyValueStore();
        try (Options options = new Options().setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords);
                RocksDB db = RocksDB.openReadOnly(options, where)) {
            checkLog(db, where, WalSyncMarker.read(directory));
            visit(db, where, new byte[0], _ -> true, (prefix, name, value) -> {
                copy.apply(new StoreTransaction().put(prefix, name, value));
                return true;
            });
        } catch (RocksDBException e) {
            throw failure(where, e);
        } catch (IOException e) {
            throw new StoreFailure("the store at '" + directory + "' cannot be read: " + e, e);
        }
        StoreFormat.check(copy, where);
        return copy;
    }

    /** Reads a value without changing any file. Returns null also if the store cannot be read. */
    static @Nullable Bytes peek(Path directory, String prefix, String name) {
        if (!Files.isRegularFile(directory.resolve("CURRENT")) || RocksManifestCheck.damage(directory) != null) {
            return null;
        }
        RocksDB.loadLibrary();
        try (Options options = new Options().setMaxFileOpeningThreads(1);
                RocksDB db = RocksDB.openReadOnly(options, directory.toString())) {
            byte[] value = db.get(key(prefix, name));
            return value == null ? null : Bytes.wrap(value);
        } catch (RocksDBException e) {
            return null; // Opening the store repairs or reports it.
        }
    }

    @Override
    public @Nullable DiskUsage diskUsage() {
        File directory = new File(where);
        File[] files = directory.listFiles();
        long total = directory.getTotalSpace();
        return files == null || total == 0
                ? null
                : new DiskUsage(Stream.of(files).mapToLong(File::length).sum(), total, directory.getUsableSpace());
    }

    @Override
    public void close() {
        synced.close();
        db.close();
        threads.close();
        options.close();
        try {
            mark.close();
        } catch (IOException e) {
            throw unmarked(where, e);
        }
    }
}
