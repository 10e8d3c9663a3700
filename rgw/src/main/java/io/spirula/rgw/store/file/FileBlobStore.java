package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreNameValidator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Stores the object data of one storage class in local files, one file per piece (stripe) of a blob. Each file is
 * written under a temporary name and renamed once its data is durable. So a file with its final name is complete.
 */
final class FileBlobStore implements BlobStore {
    private static final int DIRECTORIES = 256;

    private final FileStore store;
    private final Path directory;
    private final DirectorySync[] directories;
    private final AtomicLong temporary = new AtomicLong();

    FileBlobStore(FileStore store, String storageClass) {
        this.store = store;
        directory = store.blobDirectory().resolve(storageClass);
        DirectorySync parent = new DirectorySync(directory, new DirectorySync(store.blobDirectory(), null));
        directories = IntStream.range(0, DIRECTORIES)
                .mapToObj(
                        i -> new DirectorySync(directory.resolve(HexFormat.of().toHexDigits((byte) i)), parent))
                .toArray(DirectorySync[]::new);
    }

    private DirectorySync directory(String id) {
        int hash = StoreNameValidator.check(id).hashCode();
        return directories[(hash ^ hash >>> 8 ^ hash >>> 16) & DIRECTORIES - 1];
    }

    private static Path file(DirectorySync directory, String id, long index) {
        return directory.path().resolve(id + "." + index);
    }

    @Override
    public CompletableFuture<Void> write(String id, long index, Bytes data) {
        DirectorySync home = directory(id);
        return store.writers.run(() -> {
            store.space.require(data.size());
            Path fresh = store.newFiles().resolve(directory.getFileName() + "." + temporary.incrementAndGet());
            try {
                try {
                    BlobPieceFile.write(fresh, data, store.durable);
                    move(fresh, home, file(home, id, index));
                } finally {
                    Files.deleteIfExists(fresh);
                }
                if (store.durable) {
                    home.sync();
                }
            } catch (IOException e) {
                throw failure("write", id, e);
            }
            return null;
        });
    }

    private static void move(Path fresh, DirectorySync home, Path file) throws IOException {
        try {
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException e) { // The first piece in this directory.
            Files.createDirectories(home.path());
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    @Override
    public CompletableFuture<Bytes> read(String id, long index, int offset, int length) {
        DirectorySync home = directory(id);
        return store.readers.run(() -> {
            try {
                return BlobPieceFile.read(file(home, id, index), offset, length);
            } catch (NoSuchFileException e) {
                throw new StoreException.TableOrBlobNotFound("blob " + id + " has no piece " + index);
            } catch (IOException e) {
                throw failure("read", id, e);
            }
        });
    }

    @Override
    public CompletableFuture<Void> remove(String id, long pieces) {
        DirectorySync home = directory(id);
        return store.writers.run(() -> {
            try {
                boolean removed = false;
                for (long index = 0; index < pieces; index++) {
                    removed |= Files.deleteIfExists(file(home, id, index));
                }
                if (removed && store.durable) {
                    home.sync();
                }
            } catch (IOException e) {
                throw failure("remove", id, e);
            }
            return null;
        });
    }

    private StoreException failure(String what, String id, IOException e) {
        return FreeSpaceReserve.isFull(String.valueOf(e.getMessage()))
                ? FreeSpaceReserve.full(directory)
                : new StoreException("cannot " + what + " blob " + id + ": " + e.getMessage(), e);
    }
}
