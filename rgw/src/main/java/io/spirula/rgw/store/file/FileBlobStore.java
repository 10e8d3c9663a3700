package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;

/**
 * Stores the object data of one storage class in local files, one file per piece (stripe) of a blob. Each file is
 * written under a temporary name and renamed once its data is durable. So a file with its final name is complete.
 */
record FileBlobStore(FileStore store, BlobDirectory directory) implements BlobStore {
    private static Path file(DirectorySync directory, String id, long index) {
        return BlobDirectory.pieceFile(directory.path(), id, index);
    }

    @Override
    public CompletableFuture<Void> write(String id, long index, Bytes data) {
        DirectorySync home = directory.of(id);
        PooledBuffer.retain(data);
        // After a timeout, the thread may still read the buffer. If it never starts, the JVM's collector returns it.
        return store.writers.run(() -> {
            try {
                write(home, file(home, id, index), data);
            } catch (IOException e) {
                throw failure("write", id, e);
            } finally {
                PooledBuffer.release(data);
            }
            return null;
        });
    }

    private void write(DirectorySync home, Path file, Bytes data) throws IOException {
        store.backups().yieldSpace();
        store.space.require(data.size());
        Path fresh = store.newFiles().resolve(directory.temporaryName());
        try {
            BlobPieceFile.write(fresh, data, store.durable);
            move(fresh, home, file);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(fresh);
            throw e;
        }
        if (store.durable) {
            home.sync();
        }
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
        DirectorySync home = directory.of(id);
        return store.readers.run(() -> {
            try {
                return BlobPieceFile.read(file(home, id, index), offset, length, store.buffers());
            } catch (NoSuchFileException e) {
                throw new StoreException.TableOrBlobNotFound("blob " + id + " has no piece " + index);
            } catch (IOException e) {
                throw failure("read", id, e);
            }
        });
    }

    @Override
    public CompletableFuture<Void> remove(String id, long first, long end) {
        DirectorySync home = directory.of(id);
        return store.writers.run(() -> {
            try {
                boolean removed = false;
                for (long index = first; index < end; index++) {
                    removed |= store.backups().remove(file(home, id, index));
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
                ? FreeSpaceReserve.full(directory.path())
                : new StoreException("cannot " + what + " blob " + id + ": " + e.getMessage(), e);
    }
}
