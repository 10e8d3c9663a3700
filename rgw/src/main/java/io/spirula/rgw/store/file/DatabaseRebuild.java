package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.repair.DatabaseDirectories;
import io.spirula.common.store.repair.KeyValueSalvager.LostKeyRange;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableSection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Replaces a damaged database by a copy of the entries whose newest value is readable. RocksDB cannot remove a damaged
 * block, and accepts no more writes once a compaction has met one. Reads go on during the copy, and writes fail.
 */
final class DatabaseRebuild {
    /** The directory that keeps the files of the last replaced database, for a rescue by hand. */
    private static final String KEPT = "db.damaged";

    private final Path directory;
    private final MetadataDatabase db;
    private final RocksInstance rocks;
    private final DamageLog log;
    private final Instant now;
    private final DatabaseDirectories directories;

    DatabaseRebuild(Path directory, MetadataDatabase db, DamageLog log, Instant now) {
        this.directory = directory;
        this.db = db;
        rocks = db.instance();
        this.log = log;
        this.now = now;
        directories = new DatabaseDirectories(MetadataDatabase.path(directory));
    }

    /**
     * Rebuilds the database. After a crash, the store has either the old database or the new one.
     *
     * @param isInUse whether uploads may be running
     * @param isCancelled is asked for each entry. The rebuild fails as soon as it returns true.
     * @throws StoreException without a change of data, if space is lacking or if users, buckets or policies are lost
     */
    void run(boolean isInUse, BooleanSupplier isCancelled) throws IOException {
        long bytes = db.tableBytes();
        if (Files.getFileStore(directory).getUsableSpace() < bytes + FreeSpaceReserve.RESERVE_BYTES) {
            throw new StoreException("its copy needs " + (bytes + FreeSpaceReserve.RESERVE_BYTES) + " free bytes");
        }
        rocks.refuseWrites();
        try {
            db.flush();
            DatabaseDirectories.delete(directories.rebuilt());
            Files.createDirectory(directories.rebuilt(), FileStore.OWNER_ONLY);
            try (MetadataDatabase copy = MetadataDatabase.create(directory, directories.rebuilt(), log)) {
                fill(copy, isInUse, () -> {
                    if (isCancelled.getAsBoolean()) {
                        throw new StoreException("the rebuild is cancelled");
                    }
                });
                copy.flush();
            } catch (IOException | RuntimeException e) {
                DatabaseDirectories.delete(directories.rebuilt());
                throw e;
            }
            keepOldFiles();
            rocks.switchToRebuilt();
        } finally {
            rocks.acceptWrites();
        }
        log.warn("rebuilt the database in '" + directory + "'; " + log.file() + " names the objects that are lost");
        LostBlobFiles.move(directory, log);
    }

    private void fill(MetadataDatabase copy, boolean isInUse, Runnable checkCancelled) throws IOException {
        List<LostKeyRange> gaps;
        try (CommitBatch batch = new CommitBatch(copy)) {
            batch.put(FileStore.FORMAT, FileStore.VERSION);
            gaps = SalvageSource.salvage(rocks, (key, value) -> {
                checkCancelled.run();
                batch.put(RootTableMirror.original(Bytes.wrap(key)), Bytes.wrap(value));
                batch.writeIfFull();
            });
            batch.write();
        }
        if (RootTableMirror.isLostTwice(gaps)) {
            // Without a lost policy its users could gain rights, and anybody could take a lost bucket's name.
            throw new StoreException("both copies of some users, buckets or policies are damaged: restore a backup");
        }
        TableKeys root = RootTableMirror.ROOT;
        if (gaps.stream().anyMatch(gap -> root.overlaps(gap, TableSection.LOG))) {
            log.append("entries of the usage log may be lost");
        }
        try {
            copy.scan(root.sectionStart(TableSection.BUCKET), root.sectionEnd(TableSection.BUCKET), (unused, value) -> {
                new SalvagedBucketIndex(copy, Bucket.CODEC.fromBytes(value), gaps, log, now).repair();
                return true;
            });
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        if (!gaps.isEmpty()) {
            SalvagedBlobTable blobs = new SalvagedBlobTable(copy);
            blobs.restoreReferences(new BlobReferences(copy, checkCancelled));
            BlobIdFilter reserved = blobs.removeReservations();
            if (!isInUse) {
                listLostBlobs(copy, checkCancelled, new BlobIdFilter(0));
            } else if (gaps.stream().anyMatch(gap -> SalvagedBlobTable.KEYS.overlaps(gap, TableSection.RESERVATION))) {
                log.warn("the data files of lost objects stay in place: they may belong to running uploads");
            } else {
                listLostBlobs(copy, checkCancelled, reserved);
            }
        }
    }

    /** Lists the data files of lost objects. A failure costs only space, and must not prevent the rebuild. */
    private void listLostBlobs(MetadataDatabase copy, Runnable checkCancelled, BlobIdFilter uploads)
            throws IOException {
        try {
            new LostBlobFiles(copy, checkCancelled).list(directory, directories.rebuilt(), uploads);
        } catch (IOException | RuntimeException e) {
            LostBlobFiles.deleteList(directories.rebuilt());
            log.warn("the data files of lost objects stay in place: " + e);
        }
    }

    /** Links the files of the old database into {@link #KEPT}, because a damaged index hides blocks that are intact. */
    private void keepOldFiles() throws IOException {
        Path kept = directory.resolve(KEPT);
        DatabaseDirectories.delete(kept);
        Files.createDirectory(kept, FileStore.OWNER_ONLY);
        try (Stream<Path> files = Files.list(directories.current())) {
            for (Path file : files.toList()) {
                Files.createLink(kept.resolve(file.getFileName()), file);
            }
        } catch (IOException | UnsupportedOperationException e) {
            log.warn("cannot keep the damaged database in '" + kept + "': " + e);
        }
    }
}
