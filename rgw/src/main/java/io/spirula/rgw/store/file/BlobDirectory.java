package io.spirula.rgw.store.file;

import io.spirula.rgw.store.StoreNameValidator;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** The directory with the blobs of one storage class, which are spread over subdirectories. Thread-safe. */
final class BlobDirectory {
    private static final int SUBDIRECTORIES = 256;

    private final Path path;
    private final DirectorySync[] subdirectories;
    private final AtomicLong temporary = new AtomicLong();

    BlobDirectory(Path blobs, String storageClass) {
        path = blobs.resolve(storageClass);
        DirectorySync parent = new DirectorySync(path, new DirectorySync(blobs, null));
        subdirectories = IntStream.range(0, SUBDIRECTORIES)
                .mapToObj(i -> new DirectorySync(path.resolve(HexFormat.of().toHexDigits((byte) i)), parent))
                .toArray(DirectorySync[]::new);
    }

    Path path() {
        return path;
    }

    /** Returns the subdirectory with the pieces of a blob. */
    DirectorySync of(String id) {
        int hash = StoreNameValidator.check(id).hashCode();
        return subdirectories[(hash ^ hash >>> 8 ^ hash >>> 16) & SUBDIRECTORIES - 1];
    }

    /** Returns a name for a file that is being written, which no other such file has. */
    String temporaryName() {
        return path.getFileName() + "." + temporary.incrementAndGet();
    }
}
