package io.spirula.osd.store.rocks;

import io.spirula.osd.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * The file with the version of a store's layout. Format 4 has a {@linkplain RocksJournal journal} in the place of
 * RocksDB's log. Format 3 has objects' keys {@linkplain StoreConversion without their collection}.
 */
final class StoreFormat {
    private static final String FILE = "format";
    private static final String PREFIX = "spirula-object-store ";
    private static final String CURRENT = "4";

    /** The versions that are converted when the store is opened. */
    private static final List<String> CONVERTED = List.of("2", "3");

    private StoreFormat() {}

    static boolean exists(Path directory) {
        return Files.exists(directory.resolve(FILE));
    }

    /** Returns false for a store that has to be converted. Throws StoreException if it cannot be opened at all. */
    static boolean isCurrent(Path directory) {
        String format;
        try {
            format = Files.readString(directory.resolve(FILE)).strip();
        } catch (IOException | UncheckedIOException e) {
            throw new StoreException(
                    StoreException.Kind.NOT_A_STORE, directory + " has no object store; create one with --mkfs", e);
        }
        if (!format.startsWith(PREFIX)) {
            throw new StoreException(
                    StoreException.Kind.NOT_A_STORE, directory + " contains something other than an object store");
        }
        String version = format.substring(PREFIX.length());
        if (!version.equals(CURRENT) && !CONVERTED.contains(version)) {
            throw new StoreException(
                    StoreException.Kind.WRONG_VERSION,
                    "the store in " + directory + " has format " + version + ", this program reads and writes format "
                            + CURRENT + " and converts formats " + String.join(" and ", CONVERTED));
        }
        return version.equals(CURRENT);
    }

    /** Stores the current version. Also makes the names of all other files in {@code directory} durable. */
    static void write(Path directory) throws IOException {
        Path fresh = directory.resolve(FILE + ".new");
        try (FileChannel out = FileChannel.open(
                fresh, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            out.write(ByteBuffer.wrap((PREFIX + CURRENT + "\n").getBytes(StandardCharsets.US_ASCII)));
            out.force(true);
        }
        Files.move(fresh, directory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel parent = FileChannel.open(directory)) {
            parent.force(true);
        }
    }
}
