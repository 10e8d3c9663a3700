package io.spirula.host.disk;

import io.spirula.common.store.DirectoryFsync;
import io.spirula.common.store.DirectoryTreeDeleter;
import io.spirula.common.types.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Ceph's directory for an OSD, such as {@code /var/lib/ceph/osd/ceph-3}. It is a link to the place of the store, or a
 * mount point. Every method that does I/O may hang with the disk.
 */
public record OsdDirectory(Path path) {
    /** The file with the OSD's uuid, in a directory that is not the root of the OSD's own file system. */
    public static final String UUID = "osd_uuid";

    private static final String DONE = "done";
    private static final String BLOCK = "block";
    private static final String DATABASE = "block.db";

    public static OsdDirectory of(Path root, int osd) {
        return new OsdDirectory(root.resolve("ceph-" + osd));
    }

    /** Returns whether the directory has a store whose creation has ended. */
    public boolean isComplete() {
        return Files.exists(path.resolve(DONE));
    }

    /** Returns the targets of the directory's link, and of those to the raw disk and the database that are visible. */
    public List<Path> targets() throws IOException {
        List<Path> targets = new ArrayList<>();
        for (Path link : List.of(path, path.resolve(BLOCK), path.resolve(DATABASE))) {
            if (Files.isSymbolicLink(link)) {
                targets.add(Files.readSymbolicLink(link));
            }
        }
        return targets;
    }

    /** Returns the directory of the database, if that is apart from the data. */
    public Optional<Path> database() throws IOException {
        Path link = path.resolve(DATABASE);
        return Files.isSymbolicLink(link) ? Optional.of(Files.readSymbolicLink(link)) : Optional.empty();
    }

    /** Makes the directory a link, in place of an earlier one or an empty mount point. */
    public void linkTo(Path target) throws IOException {
        if (!Files.exists(path) || !Files.isSameFile(path, target)) {
            unlink();
            Files.createDirectories(path.resolveSibling("."));
            Files.createSymbolicLink(path, target);
            DirectoryFsync.sync(path.resolveSibling("."));
        }
    }

    public void unlink() throws IOException {
        Files.deleteIfExists(path);
    }

    /** Deletes what an interrupted creation has left, and writes the files from which a store is created. */
    public void prepare(String keyring, @Nullable Path block, @Nullable Path database) throws IOException {
        DirectoryTreeDeleter.delete(path.resolve("store"));
        Files.deleteIfExists(path.resolve(BLOCK));
        Files.deleteIfExists(path.resolve(DATABASE));
        if (database != null) {
            DirectoryTreeDeleter.delete(database);
            Files.createSymbolicLink(path.resolve(DATABASE), Files.createDirectories(database));
            // A raw disk with a store is accepted again only if this directory exists.
            DirectoryFsync.sync(database.resolveSibling("."));
            DirectoryFsync.sync(database.resolveSibling(".."));
        }
        if (block != null) {
            try (FileChannel device = FileChannel.open(block, StandardOpenOption.WRITE, StandardOpenOption.SYNC)) {
                device.write(ByteBuffer.allocate(1 << 20));
            }
            Files.createSymbolicLink(path.resolve(BLOCK), block);
        }
        DiskDirectory.write(path.resolve("keyring"), keyring);
    }

    /** Returns whether the creation of a store for an OSD with this id has begun here. */
    public boolean hasStoreOf(int osd) throws IOException {
        return DiskDirectory.read(path.resolve("whoami")).orElse("").strip().equals(Integer.toString(osd));
    }

    public void markComplete() throws IOException {
        DiskDirectory.write(path.resolve(DONE), "");
    }

    /** Deletes the key and the store. Returns false, and deletes nothing, unless they are those of this OSD. */
    public boolean erase(int osd, Uuid uuid) throws IOException {
        if (!hasStoreOf(osd)
                || !DiskDirectory.read(path.resolve(UUID))
                        .orElse(uuid.toString())
                        .strip()
                        .equals(uuid.toString())) {
            return false;
        }
        Optional<Path> database =
                database().filter(place -> place.endsWith(Path.of(uuid.toString(), "db")) && Files.isDirectory(place));
        if (database.isPresent()) {
            try (Stream<Path> files = Files.list(database.get())) {
                for (Path file : files.toList()) {
                    DirectoryTreeDeleter.delete(file);
                }
            }
        }
        DirectoryTreeDeleter.delete(path.resolve("store"));
        Files.deleteIfExists(path.resolve("keyring"));
        Files.deleteIfExists(path.resolve(BLOCK));
        DirectoryFsync.sync(path);
        return true;
    }
}
