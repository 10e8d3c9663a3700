package io.spirula.osd.store.rocks;

import io.spirula.osd.store.disk.LinuxFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A placeholder file that reserves the disk space that a store needs to start. If another program fills the file
 * system, the store deletes this file, and so can still start and delete objects. The store stops its own writes long
 * before it would need that space.
 */
final class SpaceReserveFile {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceReserveFile.class);

    private final Path path;
    private long bytes;

    SpaceReserveFile(Path directory) {
        path = directory.resolve("reserve");
        bytes = path.toFile().length();
    }

    /** Returns the number of bytes that the file reserves. */
    long bytes() {
        return bytes;
    }

    /**
     * Deletes the file if its space is needed, and otherwise makes it as large as it has to be.
     *
     * @param wanted the space in bytes that a start may need
     * @param needed the space in bytes that the store may need before the next call, at most {@code wanted}
     * @param usable the free space of the file system in bytes
     */
    void adjust(long wanted, long needed, long usable) throws IOException {
        if (bytes > 0 && usable < needed) {
            LOG.warn("the file system of {} is full, so the store uses its reserve of {} bytes", path, bytes);
            Files.deleteIfExists(path);
            bytes = 0;
        } else if (bytes < wanted && usable + bytes > 2 * wanted) {
            Files.write(path, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            try (LinuxFile file = LinuxFile.open(path, true)) {
                bytes = file != null && file.allocate(wanted) ? wanted : bytes;
            }
        }
    }
}
