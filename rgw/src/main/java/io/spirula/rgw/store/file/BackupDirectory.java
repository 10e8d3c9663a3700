package io.spirula.rgw.store.file;

import io.spirula.common.store.DirectoryFsync;
import io.spirula.common.store.FileSystemEntries;
import io.spirula.common.store.repair.DatabaseDirectories;
import io.spirula.rgw.store.StoreException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a backup. It has the layout of a store, earlier {@link BackupStates}, and the file {@value #MARK},
 * which names the store that it is a copy of, and which keeps gateways from opening it. Files in it are replaced, but
 * never changed.
 */
record BackupDirectory(Path path) {
    static final String MARK = "backup-of";

    /** The file with the {@link Checkpoint}. It is in the database's directory, so that both are replaced at once. */
    private static final String CHECKPOINT = "backup-checkpoint";

    /** The moment of a backup, and the number of the last change that its database has. */
    record Checkpoint(Instant time, long sequence) {
        void write(Path database) throws IOException {
            replace(database.resolve(CHECKPOINT), time + " " + sequence);
        }

        /** Returns a database's checkpoint, or null if that is missing or damaged. */
        static @Nullable Checkpoint read(Path database) throws IOException {
            String text = BackupDirectory.read(database.resolve(CHECKPOINT));
            try {
                String[] words = text == null ? new String[0] : text.split(" ", -1);
                return words.length == 2 ? new Checkpoint(Instant.parse(words[0]), Long.parseLong(words[1])) : null;
            } catch (DateTimeParseException | NumberFormatException e) {
                return null;
            }
        }

        static boolean isMissing(Path database) {
            return Files.notExists(database.resolve(CHECKPOINT));
        }

        static void delete(Path database) throws IOException {
            replace(database.resolve(CHECKPOINT), null);
        }
    }

    /** Returns the id of the store whose backup this is, or null if the directory has no backup. */
    @Nullable
    String storeId() throws IOException {
        return read(path.resolve(MARK));
    }

    DatabaseDirectories databases() {
        return new DatabaseDirectories(MetadataDatabase.path(path));
    }

    /** Returns the checkpoint of the last complete backup, or null if there is none. */
    @Nullable
    Checkpoint checkpoint() throws IOException {
        return Checkpoint.read(databases().recover(false));
    }

    /**
     * Refuses a directory in which users outside of its group could place links, and so direct writes and deletions
     * elsewhere, or read the keys. Also refuses one that has other files than those of a backup.
     */
    void requireUsable() throws IOException {
        if (storeId() == null) {
            Set<String> harmless = Set.of(FileStore.LOCK, MARK + ".tmp");
            try (Stream<Path> entries = Files.list(path)) {
                if (entries.map(entry -> entry.getFileName().toString())
                        .anyMatch(name -> !harmless.contains(name) && !FileSystemEntries.isIncidental(name))) {
                    throw new StoreException(
                            "'" + path + "' is not empty, and has no backup: choose an empty directory");
                }
            }
        }
        if (Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new StoreException("all users may write to '" + path + "': run 'chmod o-w' on it");
        }
        UserPrincipal owner = Files.getOwner(path);
        Path probe = Files.createTempFile(path, ".owner", ""); // A file server may map this process to another user.
        try {
            UserPrincipal self = Files.getOwner(probe);
            if (!owner.equals(self) && !owner.getName().equals("root")) {
                throw new StoreException("'" + path + "' belongs to the user " + owner + ", and not to " + self);
            }
        } finally {
            Files.delete(probe);
        }
    }

    /** Locks the directory until the result is closed. Readers share their lock, and need no writable disk. */
    FileChannel lock(boolean isReader) throws IOException {
        Path file = path.resolve(FileStore.LOCK);
        FileChannel lock = isReader
                ? FileChannel.open(file)
                : FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (lock.tryLock(0, Long.MAX_VALUE, isReader) == null) {
                throw new OverlappingFileLockException();
            }
            return lock;
        } catch (OverlappingFileLockException e) {
            lock.close();
            throw new StoreException("another backup, verification or restore uses '" + path + "'", e);
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /** Returns the text of a small file, or null if it does not exist. */
    static @Nullable String read(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file).strip() : null;
    }

    /** Replaces a small file atomically and durably, unless it has this text already. Null deletes the file. */
    static void replace(Path file, @Nullable String text) throws IOException {
        if (text == null) {
            if (Files.deleteIfExists(file)) {
                DirectoryFsync.sync(file.resolveSibling("."));
            }
        } else if (!text.equals(read(file))) {
            Path fresh = file.resolveSibling(file.getFileName() + ".tmp");
            Files.deleteIfExists(fresh);
            Files.writeString(fresh, text + "\n", StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
            DatabaseDirectories.move(fresh, file);
        }
    }

    /** Returns the one-line error for a failed operation on this backup. */
    StoreException failure(String operation, IOException e) {
        String reason = switch (e) {
            case AccessDeniedException denied -> "no permission for " + denied.getFile();
            case NoSuchFileException missing -> missing.getFile() + " does not exist";
            default -> String.valueOf(e.getMessage());
        };
        return new StoreException("cannot " + operation + " '" + path + "': " + reason, e);
    }
}
