package io.spirula.rgw.store.file;

import io.spirula.common.store.DirectoryFsync;
import io.spirula.rgw.storage.BlobRef;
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
    private final Runnable checkCancelled;

    /** Prepares the search in a complete copy, while the store refuses writes. */
    LostBlobFiles(MetadataDatabase copy, Runnable checkCancelled) {
        db = copy;
        this.checkCancelled = checkCancelled;
    }

    /**
     * Writes the list durably to {@code database}.
     *
     * @param used the ids that running uploads may have. The ids to which the database refers are added.
     */
    void list(Path directory, Path database, BlobIdFilter used) throws IOException {
        new BlobReferences(db, checkCancelled).forEach(reference -> {
            BlobRef blob = reference.blob();
            used.add(blob.id());
            if (blob.share() != null) {
                used.add(blob.share().anchor());
            }
        });
        Path blobs = directory.resolve(FileStore.BLOBS);
        try (FileOutputStream file = new FileOutputStream(database.resolve(LIST).toFile());
                Writer list = new OutputStreamWriter(file, StandardCharsets.UTF_8)) {
            Files.walkFileTree(
                    blobs, Set.of(FileVisitOption.FOLLOW_LINKS), BlobDirectory.DEPTH, new SimpleFileVisitor<>() {
                        @Override
                        public FileVisitResult visitFile(Path piece, BasicFileAttributes attributes)
                                throws IOException {
                            checkCancelled.run();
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
