package io.spirula.rgw.store.file;

import io.spirula.common.store.DirectoryFsync;
import io.spirula.rgw.store.StoreException;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Finds the files below {@code blobs} that a rebuilt database no longer refers to, and moves them to
 * {@code blobs.lost}. They are not deleted, because they are the only copy of the lost objects' data.
 *
 * <p>The list of these files is stored in the rebuilt database's directory, so it takes effect together with that
 * database. A listed file is never needed again, because each upload uses a new blob id.
 */
final class LostBlobFiles {
    private static final String LIST = "lost-blobs";
    private static final String DESTINATION = "blobs.lost";

    private final MetadataDatabase db;
    private final BooleanSupplier isCancelled;

    /** Prepares the search in a complete copy, while the store refuses writes. */
    LostBlobFiles(MetadataDatabase copy, BooleanSupplier isCancelled) {
        db = copy;
        this.isCancelled = isCancelled;
    }

    /** Writes the list durably to {@code database}. */
    void list(Path directory, Path database) throws IOException {
        BlobIdFilter used = new BlobIdFilter(0);
        new BlobReferences(db, this::requireNotCancelled)
                .forEach(reference -> used.add(reference.blob().id()));
        Path blobs = directory.resolve(FileStore.BLOBS);
        try (FileOutputStream file = new FileOutputStream(database.resolve(LIST).toFile());
                Writer list = new OutputStreamWriter(file, StandardCharsets.UTF_8)) {
            Files.walkFileTree(
                    blobs, Set.of(FileVisitOption.FOLLOW_LINKS), BlobDirectory.DEPTH, new SimpleFileVisitor<>() {
                        @Override
                        public FileVisitResult visitFile(Path piece, BasicFileAttributes attributes)
                                throws IOException {
                            requireNotCancelled();
                            Path relative = blobs.relativize(piece);
                            if (relative.getNameCount() == BlobDirectory.DEPTH && used.isUnused(piece)) {
                                list.write(relative + "\n");
                            }
                            return FileVisitResult.CONTINUE;
                        }

                        @Override
                        public FileVisitResult visitFileFailed(Path path, IOException e) {
                            return FileVisitResult
                                    .CONTINUE; // Garbage collection goes on, and lost+found may be unreadable.
                        }
                    });
            list.flush();
            file.getFD().sync();
        }
        DirectoryFsync.sync(database);
    }

    /** Deletes a list whose last line may be incomplete. */
    static void deleteList(Path database) throws IOException {
        Files.deleteIfExists(database.resolve(LIST));
    }

    private void requireNotCancelled() {
        if (isCancelled.getAsBoolean()) {
            throw new StoreException("the rebuild is cancelled");
        }
    }

    /** Moves the files that the store's database lists, if any. After a failure, the next start tries again. */
    static void move(Path directory, DamageLog log) {
        Path list = MetadataDatabase.path(directory).resolve(LIST);
        if (!Files.exists(list)) {
            return;
        }
        Path destination = directory.resolve(DESTINATION);
        long moved = 0;
        try (BufferedReader names = Files.newBufferedReader(list)) {
            for (String name = names.readLine(); name != null; name = names.readLine()) {
                Path piece = directory.resolve(FileStore.BLOBS).resolve(name);
                Files.createDirectories(destination, FileStore.OWNER_ONLY);
                try {
                    Files.move(piece, destination.resolve(piece.getFileName()), StandardCopyOption.REPLACE_EXISTING);
                    moved++;
                } catch (NoSuchFileException e) {
                    // The file was moved before a crash, or its upload has failed.
                }
            }
            Files.delete(list);
        } catch (IOException e) {
            log.warn("cannot move the data files of lost objects to '" + destination + "': " + e);
        }
        if (moved > 0) {
            log.warn("moved " + moved + " data files of lost objects to '" + destination + "'");
        }
    }
}
