package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.env.Reactor;
import io.spirula.common.store.DirectoryFsync;
import io.spirula.common.store.FileSystemEntries;
import io.spirula.common.store.InlineReadPolicy;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CacheInvalidationChannel;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.LocalCacheInvalidationChannel;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreNameValidator;
import io.spirula.rgw.store.Table;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The storage driver of a standalone gateway, in one local directory. Only one process can open it at a time. */
public final class FileStore implements GatewayStore {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final int CLOSE_TIMEOUT_S = 30;
    private static final int READERS = 8;
    private static final int WRITERS = 8;

    static final String BLOBS = "blobs";
    static final String NEW_FILES = "new";
    static final String LOCK = "lock";

    /** The names that an interrupted creation of the store leaves in the directory. */
    private static final Set<String> BEFORE_CREATION = Set.of("db", "synced", LOCK);

    /** The permissions of the store's directories, which contain the users' secret keys and objects. */
    static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    /** The RocksDB key of the store's format version. It sorts before all tables. */
    static final Bytes FORMAT = Bytes.of("\0format");

    static final Bytes VERSION = Bytes.of("5");

    /** The formats of releases 0.1 and 0.2. Opening such a store raises its format, so that they refuse it. */
    private static final Set<Bytes> OLD_VERSIONS = Set.of(Bytes.of("3"), Bytes.of("4"));

    /** The RocksDB key that the health check writes. */
    private static final Bytes PROBE = Bytes.of("\0probe");

    /** The time for which health checks share one write, because anybody can send them. */
    private static final Duration PROBE_PERIOD = Duration.ofSeconds(1);

    final boolean durable;
    final Reactor reactor;
    final MetadataDatabase db;
    final FreeSpaceReserve space;
    final InlineReadPolicy inlineReads;
    /** The threads that read tables and blobs. */
    final DiskIoThreadPool readers;
    /** The threads that write and remove blobs. */
    final DiskIoThreadPool writers;

    private final Path directory;
    private final FileCommitThread committer;
    private final DiskIoTimeouts answers;
    private final Map<String, BlobDirectory> blobs;
    private final Map<String, Integer> blobsInRemoval;
    private final CacheInvalidationChannel notices;
    private final DataBufferPool buffers;
    /** Whether this is the view of another instance, which owns the files and the threads. */
    private final boolean isView;

    private final FileChannel lock;
    private final DamageLog damageLog;
    private final DatabaseScrubber scrubber;
    private final StoreBackups backups;
    private @Nullable CompletableFuture<Void> probe;
    private long probeNanos;

    private FileStore(Path directory, Reactor reactor, boolean durable, FileChannel lock) throws IOException {
        this.directory = directory;
        this.durable = durable;
        this.reactor = reactor;
        inlineReads = new InlineReadPolicy(reactor.clock()::nanoTime, new ThreadDiskReads());
        this.lock = lock;
        isView = false;
        blobs = new ConcurrentHashMap<>();
        blobsInRemoval = new ConcurrentHashMap<>();
        notices = new LocalCacheInvalidationChannel();
        buffers = DataBufferPool.SHARED;
        space = new FreeSpaceReserve(directory);
        damageLog = new DamageLog(directory, reactor.clock());
        db = MetadataDatabase.open(directory, durable, damageLog);
        scrubber = new DatabaseScrubber(directory, db, damageLog, reactor.clock());
        try {
            backups = new StoreBackups(directory, db, reactor.clock());
            if (!db.canReadRoot()) { // The format mark may be among the damaged entries.
                scrubber.scrubAtOpen();
                checkFormat(directory, db);
            } else {
                checkFormat(directory, db);
                scrubber.scrubAtOpen();
            }
            prepareDirectories(directory, durable);
            LostBlobFiles.move(directory, damageLog);
        } catch (IOException | RuntimeException e) {
            db.close();
            throw e;
        }
        scrubber.start();
        answers = new DiskIoTimeouts(reactor, DEADLINE);
        committer = new FileCommitThread(db);
        readers = new DiskIoThreadPool("rgw-store-read", READERS, answers);
        writers = new DiskIoThreadPool("rgw-store-write", WRITERS, answers);
    }

    private FileStore(FileStore owner, Reactor reactor) {
        this.reactor = reactor;
        inlineReads = new InlineReadPolicy(reactor.clock()::nanoTime, new ThreadDiskReads());
        isView = true;
        answers = new DiskIoTimeouts(reactor, DEADLINE);
        readers = owner.readers.on(answers);
        writers = owner.writers.on(answers);
        directory = owner.directory;
        durable = owner.durable;
        lock = owner.lock;
        blobs = owner.blobs;
        blobsInRemoval = owner.blobsInRemoval;
        notices = owner.notices;
        buffers = owner.buffers;
        space = owner.space;
        damageLog = owner.damageLog;
        db = owner.db;
        scrubber = owner.scrubber;
        backups = owner.backups;
        committer = owner.committer;
    }

    /** Returns a view of this store whose futures complete on another reactor. It is closed with this store. */
    public GatewayStore on(Reactor other) {
        return new FileStore(this, other);
    }

    /** Queues a change of the database. The future completes on the reactor when the change is durable. */
    <T> CompletableFuture<T> commit(Function<CommitBatch, T> change) {
        return committer.commit(change, answers);
    }

    /**
     * Opens the store in a directory, and creates it if the directory is missing or empty.
     *
     * @param reactor completes all futures
     * @param durable whether to fsync changes. Without it the store is faster, and a power failure may damage it; a
     *     crash of the process alone does not.
     * @throws StoreException with a one-line message, if the store cannot be opened
     */
    public static FileStore open(Path directory, Reactor reactor, boolean durable) {
        try {
            Files.createDirectories(directory);
            StoreBackups.requireNoBackup(directory);
            if (!MetadataDatabase.exists(directory) && Files.exists(directory.resolve(BLOBS))) {
                throw DatabaseErrors.damaged(directory, "it has blobs and no database", null);
            }
            if (!MetadataDatabase.exists(directory)) {
                requireEmpty(directory);
                Files.createDirectories(MetadataDatabase.path(directory), OWNER_ONLY);
            }
            FileChannel lock =
                    FileChannel.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            try {
                acquire(lock, directory);
                return new FileStore(directory, reactor, durable, lock);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            String reason = switch (e) {
                case AccessDeniedException denied -> "no permission for " + denied.getFile();
                case FileAlreadyExistsException file -> file.getFile() + " is a file";
                case NoSuchFileException missing -> missing.getFile() + " does not exist";
                default -> e.getMessage();
            };
            throw new StoreException("cannot open the store in '" + directory + "': " + reason, e);
        }
    }

    /** Returns whether a directory has a store, which may be damaged. {@link #open} creates one otherwise. */
    public static boolean exists(Path directory) {
        return Files.exists(directory.resolve(BLOBS)) || Files.exists(MetadataDatabase.path(directory));
    }

    /**
     * Checks that no process has the store in a directory open.
     *
     * @throws StoreException.LockedByOtherProcess if one has
     */
    public static void requireUnused(Path directory) {
        Path file = directory.resolve(LOCK);
        if (Files.isWritable(file)) {
            try (FileChannel lock = FileChannel.open(file, StandardOpenOption.WRITE)) {
                acquire(lock, directory);
            } catch (IOException e) {
                throw new StoreException("cannot lock '" + file + "': " + e.getMessage(), e);
            }
        }
    }

    /** Locks the directory. RocksDB's own lock would not cover the repairs, during which RocksDB is closed. */
    private static void acquire(FileChannel lock, Path directory) throws IOException {
        String used =
                "the directory '" + directory + "' is used by another gateway: stop it, or choose another directory";
        try {
            if (lock.tryLock() == null) {
                throw new OverlappingFileLockException();
            }
        } catch (OverlappingFileLockException e) {
            throw new StoreException.LockedByOtherProcess(used, e);
        }
    }

    /**
     * Refuses to create a store in a directory that contains unrelated files. The gateway would not serve these files,
     * and would delete any in the subdirectory {@code new}.
     */
    private static void requireEmpty(Path directory) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (!BEFORE_CREATION.contains(name) && !FileSystemEntries.isIncidental(name)) {
                    throw new StoreException("the directory '" + directory + "' has no store and is not empty (it has '"
                            + name + "'): choose an empty directory, and upload existing files with an S3 client");
                }
            }
        }
    }

    private static void checkFormat(Path directory, MetadataDatabase db) {
        Bytes version = db.find(FORMAT);
        if (version == null || OLD_VERSIONS.contains(version)) {
            if (version == null && Files.exists(directory.resolve(BLOBS))) {
                throw DatabaseErrors.damaged(directory, "its format mark is missing", null);
            }
            try (CommitBatch batch = new CommitBatch(db)) {
                batch.put(FORMAT, VERSION);
                batch.write();
            }
        } else if (!version.equals(VERSION)) {
            throw new StoreException("the store in '" + directory + "' has format " + version
                    + ", this program understands " + VERSION + ": use the program that wrote it");
        }
    }

    /**
     * Deletes the temporary files of interrupted writes, and creates the store's subdirectories. The blob directory is
     * created last, because its existence marks the store as completely created.
     */
    private static void prepareDirectories(Path directory, boolean durable) throws IOException {
        Path newFiles = Files.createDirectories(directory.resolve(NEW_FILES), OWNER_ONLY);
        try (DirectoryStream<Path> unfinished = Files.newDirectoryStream(newFiles)) {
            for (Path file : unfinished) {
                Files.delete(file);
            }
        }
        if (!Files.exists(directory.resolve(BLOBS))) {
            Files.createDirectory(directory.resolve(BLOBS), OWNER_ONLY);
            if (durable) {
                DirectoryFsync.sync(directory);
            }
        }
    }

    @Override
    public CompletableFuture<Void> createTable(String name) {
        return new FileTable(name, this).create();
    }

    @Override
    public CompletableFuture<Void> dropTable(String name) {
        return new FileTable(name, this).drop();
    }

    @Override
    public Table table(String name) {
        return new FileTable(name, this);
    }

    @Override
    public BlobStore blobs(String place) {
        return new FileBlobStore(
                this,
                blobs.computeIfAbsent(
                        place, unused -> new BlobDirectory(blobDirectory(), StoreNameValidator.check(place))));
    }

    @Override
    public boolean isLocal() {
        return true;
    }

    @Override
    public DataBufferPool buffers() {
        return buffers;
    }

    @Override
    public Map<String, Integer> blobsInRemoval() {
        return blobsInRemoval;
    }

    @Override
    public CacheInvalidationChannel notices() {
        return notices;
    }

    @Override
    public synchronized CompletableFuture<Void> checkWritable() {
        long now = reactor.clock().nanoTime();
        if (probe == null || probe.isDone() && now - probeNanos >= PROBE_PERIOD.toNanos()) {
            probeNanos = now;
            probe = commit(batch -> {
                space.require(0);
                batch.put(PROBE, Bytes.EMPTY);
                return null;
            });
        }
        return probe.copy();
    }

    @Override
    public long backgroundFailures() {
        return isView ? 0 : damageLog.warnings();
    }

    /**
     * Scrubs and repairs the whole database in the calling thread.
     *
     * @throws StoreException if the database stays damaged
     */
    public void scrubDatabase() {
        scrubber.scrubNow();
    }

    /** Writes a line about damaged data to the gateway's log and to the store's file {@code damage.log}. */
    public CompletableFuture<?> reportDamage(String line) {
        return writers.run(() -> {
            damageLog.warn(line);
            return true;
        });
    }

    public StoreBackups backups() {
        return backups;
    }

    public Path directory() {
        return directory;
    }

    Path blobDirectory() {
        return directory.resolve(BLOBS);
    }

    /** Returns the directory for files that are being written. */
    Path newFiles() {
        return directory.resolve(NEW_FILES);
    }

    /** Refuses new work, finishes the queued work, and closes the store. */
    @Override
    public void close() {
        if (isView) {
            return;
        }
        writers.close(CLOSE_TIMEOUT_S);
        committer.close(CLOSE_TIMEOUT_S);
        readers.close(CLOSE_TIMEOUT_S);
        scrubber.close(CLOSE_TIMEOUT_S);
        db.close();
        try {
            lock.close();
        } catch (IOException e) {
            throw new StoreException("cannot unlock '" + directory + "': " + e.getMessage(), e);
        }
    }
}
