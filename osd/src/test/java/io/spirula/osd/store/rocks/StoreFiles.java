package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Copies and damages the files of a store that may be open. A copy has the files as a killed process would leave them.
 */
final class StoreFiles {
    private StoreFiles() {}

    /** Replays the journal of a store that is not open, and opens its database. Changes need a flush. */
    static RocksDatabase database(Path directory, StoreOptions options) {
        RocksExtentStoreFactory.open(directory, options, new TestReactor(), _ -> {})
                .close();
        return RocksDatabase.open(directory.resolve("db"), options, RocksDatabase.OpenMode.WRITE);
    }

    /** An open store whose files can be copied. */
    record Opened(ExtentStore store, RealStoreDevices devices) {
        static Opened in(Path directory, StoreOptions options, TestReactor reactor, ObjectStore.FailureHandler failed) {
            RealStoreDevices devices = RealStoreDevices.open(directory, options, RocksDatabase.OpenMode.WRITE);
            return new Opened(
                    ExtentStore.open(devices, new StoreThreads(), devices.options(), reactor, failed), devices);
        }

        /** Copies the files as a killed process would leave them. The reactor must not run meanwhile. */
        void copyTo(Path copy) {
            devices.database().withoutBackgroundWork(() -> copy(devices.directory().path, copy));
        }
    }

    /**
     * Copies all files. The sync mark comes first, so that it is not newer than the log, and the data last. Files that
     * are deleted meanwhile are skipped.
     */
    static void copy(Path directory, Path copy) {
        try {
            List<Path> markFirst = new ArrayList<>(files(directory));
            markFirst.removeIf(file -> file.endsWith("reserve"));
            markFirst.sort(
                    Comparator.comparingInt(file -> file.endsWith("synced") ? 0 : file.endsWith("block") ? 2 : 1));
            for (Path file : markFirst) {
                Path target = copy.resolve(directory.relativize(file));
                Files.createDirectories(target.getParent());
                copyIfThere(file, target);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all files of a store. The store may delete some of them later. */
    private static List<Path> files(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                files.add(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) {
                return FileVisitResult.CONTINUE;
            }
        });
        Collections.sort(files);
        return files;
    }

    private static void copyIfThere(Path file, Path target) throws IOException {
        try {
            Files.copy(file, target);
        } catch (NoSuchFileException e) {
            Files.deleteIfExists(target);
        }
    }

    /** Changes a byte in the middle of {@code wanted} in all files with this ending. Returns the number of changes. */
    static int flip(Path directory, String ending, Bytes wanted) {
        int places = 0;
        try {
            for (Path file : files(directory)) {
                if (!file.toString().endsWith(ending)) {
                    continue;
                }
                byte[] all = Files.readAllBytes(file);
                for (int at = 0; at + wanted.size() <= all.length; at++) {
                    if (Bytes.wrap(all, at, wanted.size()).equals(wanted)) {
                        flip(file, at + wanted.size() / 2);
                        places++;
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return places;
    }

    static void flip(Path file, long position) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(position);
            int there = open.read();
            open.seek(position);
            open.write(there ^ 4);
        }
    }
}
