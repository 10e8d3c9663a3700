package io.spirula.rgw.store.file;

import io.spirula.rgw.store.StoreNameValidator;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** The directory with the blobs of one storage class, which are spread over subdirectories. Thread-safe. */
final class BlobDirectory {
    /** The depth of the files below {@code blobs}: storage class, hash, piece. */
    static final int DEPTH = 3;

    private static final int SUBDIRECTORIES = 256;

    private final Path path;
    private final DirectorySync[] subdirectories;
    private final AtomicLong temporary = new AtomicLong();

    BlobDirectory(Path blobs, String storageClass) {
        path = blobs.resolve(storageClass);
        DirectorySync parent = new DirectorySync(path, new DirectorySync(blobs, null));
        subdirectories = IntStream.range(0, SUBDIRECTORIES)
                .mapToObj(i -> new DirectorySync(subdirectory(path, i), parent))
                .toArray(DirectorySync[]::new);
    }

    Path path() {
        return path;
    }

    /** Returns the subdirectory with the pieces of a blob. */
    DirectorySync of(String id) {
        return subdirectories[hash(id)];
    }

    private static int hash(String id) {
        int hash = StoreNameValidator.check(id).hashCode();
        return (hash ^ hash >>> 8 ^ hash >>> 16) & SUBDIRECTORIES - 1;
    }

    private static Path subdirectory(Path path, int hash) {
        return path.resolve(HexFormat.of().toHexDigits((byte) hash));
    }

    /** Returns the file of a piece below any directory {@code blobs}. */
    static Path pieceFile(Path blobs, String storageClass, String id, long index) {
        return pieceFile(subdirectory(blobs.resolve(StoreNameValidator.check(storageClass)), hash(id)), id, index);
    }

    static Path pieceFile(Path subdirectory, String id, long index) {
        return subdirectory.resolve(id + "." + index);
    }

    /** Returns a name for a file that is being written, which no other such file has. */
    String temporaryName() {
        return path.getFileName() + "." + temporary.incrementAndGet();
    }
}
