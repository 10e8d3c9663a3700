package io.spirula.rgw.store.file;

import io.spirula.common.format.NumberFormats;
import io.spirula.common.store.BackupRetention;
import io.spirula.common.store.DirectoryFsync;
import io.spirula.common.store.repair.DatabaseDirectories;
import io.spirula.common.store.repair.TableFileScrub;
import io.spirula.rgw.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run that brings a {@link BackupDirectory} to the state of a database that does not change, and of its pieces.
 *
 * <p>The run first only adds files: the pieces that are missing, and the database as {@code db.new}. Then it switches
 * to that database, and only then deletes the states and pieces that are not kept. So the directory has a complete
 * backup at every moment after its first one. A piece never changes, so one that is there is neither copied nor read
 * again.
 */
final class BackupCopy {
    /** The number of pieces that are copied at once, so that the file system can combine their fsyncs. */
    private static final int THREADS = 4;

    private static final int BATCH_PIECES = 32;

    /**
     * The store or the backup from which to copy.
     *
     * @param state a database that no process has open for writing
     * @param hold keeps the pieces that are removed meanwhile; null if none are
     */
    record Source(
            Path directory,
            BackupStates.State state,
            @Nullable RemovalHold hold) {}

    private final Source source;
    private final BackupDirectory target;
    private final BackupStates states;
    private final BackupRetention retention;
    private final StoreBackups.Observer observer;
    private final Path temporary;
    private final AtomicLong copiedBytes = new AtomicLong();
    private final AtomicLong damagedPieces = new AtomicLong();
    private final AtomicLong temporaryNames = new AtomicLong();
    private long totalBytes;
    private long missingBytes;

    /** The caller must have locked the target. */
    BackupCopy(Source source, BackupDirectory target, BackupRetention retention, StoreBackups.Observer observer) {
        this.source = source;
        this.target = target;
        this.retention = retention;
        this.observer = observer;
        states = new BackupStates(target);
        temporary = target.path().resolve(FileStore.NEW_FILES);
    }

    StoreBackups.Result run() throws IOException {
        DatabaseDirectories databases = target.databases();
        databases.recover(true);
        DatabaseDirectories.delete(temporary);
        Files.createDirectory(temporary, FileStore.OWNER_ONLY);
        Files.createDirectories(target.path().resolve(FileStore.BLOBS), FileStore.OWNER_ONLY);
        try (MetadataDatabase db = MetadataDatabase.openCopy(source.directory, source.state.database())) {
            BlobReferences references = new BlobReferences(db, this::report);
            plan(references);
            Files.createDirectory(databases.rebuilt(), FileStore.OWNER_ONLY);
            copyDatabase(databases);
            copyPieces(references);
            switchDatabase();
            // A search for unused pieces reads all databases, which frequent backups can afford only once a day.
            if (states.prune(retention) || retention.days() == 0) {
                deleteUnused(references);
            }
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        return new StoreBackups.Result(
                source.state.checkpoint().time(), totalBytes, copiedBytes.get(), damagedPieces.get());
    }

    private void report() {
        observer.progress(copiedBytes.get(), missingBytes);
    }

    /** Counts the missing bytes, and refuses to begin if they do not fit. */
    private void plan(BlobReferences references) throws IOException {
        BackupPiece.forEachOnce(references, piece -> {
            totalBytes += piece.fileBytes();
            missingBytes += piece.isIn(target.path()) ? 0 : piece.fileBytes();
            return true;
        });
        for (Path file : databaseFiles()) {
            long bytes = Files.size(file);
            Path old = target.databases().current().resolve(file.getFileName());
            totalBytes += bytes;
            missingBytes += TableFileScrub.handles(file) && old.toFile().length() == bytes ? 0 : bytes;
        }
        if (spareBytes() < missingBytes) { // Interrupted runs and deleted states have left pieces.
            states.prune(retention);
            deleteUnused(references);
        }
        requireSpace(missingBytes);
    }

    /** Returns the free space without a margin, which protects a store in the same file system. */
    private long spareBytes() {
        return Math.max(0, target.path().toFile().getUsableSpace() - RemovalHold.FREE_BYTES_MIN);
    }

    private void requireSpace(long bytes) throws IOException {
        long spare = spareBytes();
        if (spare < bytes) {
            if (target.storeId() == null) {
                throw new IOException("it has disappeared: is its disk mounted?");
            }
            throw new IOException("its file system is full: " + NumberFormats.bytes(missingBytes - copiedBytes.get())
                    + " are left to copy, and it has room for " + NumberFormats.bytes(spare)
                    + (states.all().size() > 1
                            ? ": make room, or give up earlier states with 'radosgw-admin backup create --keep-days N'"
                            : ""));
        }
    }

    private List<Path> databaseFiles() throws IOException {
        try (Stream<Path> files = Files.list(source.state.database())) {
            return files.filter(file -> !file.endsWith(BackupStates.WRAPPED_BY)).toList();
        }
    }

    private void copyDatabase(DatabaseDirectories databases) throws IOException {
        for (Path file : databaseFiles()) {
            report();
            Path copy = databases.rebuilt().resolve(file.getFileName());
            if (!TableFileScrub.handles(file) || !linkIfEqual(file, databases.current(), copy)) {
                requireSpace(Files.size(file));
                Files.copy(file, copy);
                sync(copy);
                copiedBytes.addAndGet(Files.size(copy));
            }
        }
        source.state.checkpoint().write(databases.rebuilt());
        DirectoryFsync.sync(databases.rebuilt());
        try (MetadataDatabase copy = MetadataDatabase.openCopy(target.path(), databases.rebuilt())) {
            copy.verify(source.state.checkpoint().sequence(), this::report);
        } catch (StoreException e) {
            report(); // A cancellation is no damage.
            throw new IOException("the copy of the database is unreadable; scrub the original: " + e.getMessage(), e);
        }
    }

    /**
     * Reuses the previous backup's file, and returns whether that was possible. Equal names and sizes prove nothing: a
     * rebuilt or restored database uses the names again, and the old copy may be damaged.
     */
    private static boolean linkIfEqual(Path file, Path previous, Path copy) {
        Path old = previous.resolve(file.getFileName());
        try {
            if (Files.mismatch(file, old) >= 0) {
                return false;
            }
            Files.createLink(copy, old);
            return true;
        } catch (IOException | UnsupportedOperationException e) { // No such file, or no hard links.
            return false;
        }
    }

    private void copyPieces(BlobReferences references) throws IOException {
        List<BackupPiece> batch = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(
                THREADS, Thread.ofPlatform().name("rgw-backup-copy").daemon().factory())) {
            BackupPiece.forEach(references, piece -> {
                if (batch.stream().map(BackupPiece::name).anyMatch(piece.name()::equals)) { // It is shared.
                    copyAll(batch, threads);
                }
                if (!piece.isIn(target.path()) && batch.add(piece) && batch.size() == BATCH_PIECES) {
                    copyAll(batch, threads);
                }
            });
            copyAll(batch, threads);
        }
        // An interrupted run may have renamed pieces, too.
        try (Stream<Path> directories = Files.walk(target.path().resolve(FileStore.BLOBS), 2)) {
            for (Path directory : directories.toList()) {
                DirectoryFsync.sync(directory);
            }
        }
    }

    private void copyAll(List<BackupPiece> batch, ExecutorService threads) {
        report();
        try {
            CompletableFuture.allOf(batch.stream()
                            .map(piece -> CompletableFuture.runAsync(() -> copy(piece), threads))
                            .toArray(CompletableFuture[]::new))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        batch.clear();
    }

    private void copy(BackupPiece piece) {
        Path original = piece.fileIn(source.directory);
        List<Path> places = source.hold == null ? List.of(original) : List.of(original, source.hold.held(original));
        try {
            requireSpace(piece.fileBytes());
            for (Path place : places) {
                if (copy(piece, place)) {
                    copiedBytes.addAndGet(piece.fileBytes());
                    return;
                }
            }
            if (piece.reference().mayBeRemoved()) {
                return;
            }
            if (source.hold != null && source.hold.hasEnded() && !Files.exists(original)) {
                throw new IOException("the gateway's own disk is nearly full, so it could not keep deleted objects");
            }
            damagedPieces.incrementAndGet();
            observer.damaged(piece.damageIn(source.directory));
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** Copies a piece and reads the copy back. Returns false if the original is missing or damaged. */
    private boolean copy(BackupPiece piece, Path original) throws IOException {
        Path fresh = temporary.resolve(Long.toString(temporaryNames.incrementAndGet()));
        try {
            Files.copy(original, fresh);
            sync(fresh);
            if (!piece.isIntact(fresh)) {
                throw new IOException("its disk returns other data than were written");
            }
        } catch (IOException e) {
            Files.deleteIfExists(fresh);
            if (piece.isIntact(original)) {
                throw e;
            }
            return false;
        }
        Path file = piece.fileIn(target.path());
        try {
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException e) { // The first piece in this directory, unless the disk is gone.
            if (!Files.exists(fresh)) {
                throw e;
            }
            Files.createDirectories(file.getParent());
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        }
        return true;
    }

    private static void sync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.force(false);
        }
    }

    private void switchDatabase() throws IOException {
        report();
        BackupDirectory.replace(
                target.path().resolve(StoreBackups.SYNC_PAUSED), "'radosgw-admin sync resume' ends this");
        states.advance(BackupDirectory.read(source.state.wrappedBy()), retention.days() > 0);
    }

    private static void addUsed(BlobReferences references, BlobIdFilter used) {
        references.forEach(reference -> {
            if (reference.neededPieces() > 0) {
                used.add(reference.blob().id());
            }
        });
    }

    /**
     * Deletes the pieces that neither the source nor a state needs. The few that the filter misses go in a later run.
     */
    private void deleteUnused(BlobReferences ofSource) throws IOException {
        BlobIdFilter used = new BlobIdFilter(source.state.checkpoint().time().toEpochMilli());
        addUsed(ofSource, used);
        for (BackupStates.State state : states.all()) {
            if (!state.checkpoint().equals(source.state.checkpoint())) {
                try (MetadataDatabase db = MetadataDatabase.openCopy(target.path(), state.database())) {
                    addUsed(new BlobReferences(db, this::report), used);
                } catch (StoreException e) {
                    report(); // A cancellation is no damage.
                    observer.damaged("no space is freed while the state of " + state.name()
                            + " is unreadable: run 'radosgw-admin backup verify --fix'");
                    return;
                }
            }
        }
        try (Stream<Path> files = Files.walk(target.path().resolve(FileStore.BLOBS), BlobDirectory.DEPTH)) {
            for (Iterator<Path> all = files.iterator(); all.hasNext(); ) {
                Path file = all.next();
                report();
                if (used.isUnused(file) && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
                    Files.delete(file);
                }
            }
        }
    }
}
