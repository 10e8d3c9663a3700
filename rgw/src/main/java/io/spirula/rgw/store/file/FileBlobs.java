package io.spirula.rgw.store.file;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.Blobs;
import io.spirula.rgw.store.Names;
import io.spirula.rgw.store.StoreException;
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
 * The blobs of one storage class. A piece is written to a file with a temporary name, which is renamed when the data is
 * durable. So a piece with its final name is complete.
 */
final class FileBlobs implements Blobs {
    private static final int FOLDERS = 256;

    private final FileStore store;
    private final Path folder;
    private final SyncedFolder[] folders;
    private final AtomicLong temporary = new AtomicLong();

    FileBlobs(FileStore store, String storageClass) {
        this.store = store;
        folder = store.blobFolder().resolve(storageClass);
        SyncedFolder parent = new SyncedFolder(folder, new SyncedFolder(store.blobFolder(), null));
        folders = IntStream.range(0, FOLDERS)
                .mapToObj(i -> new SyncedFolder(folder.resolve(HexFormat.of().toHexDigits((byte) i)), parent))
                .toArray(SyncedFolder[]::new);
    }

    private SyncedFolder folder(String id) {
        int hash = Names.check(id).hashCode();
        return folders[(hash ^ hash >>> 8 ^ hash >>> 16) & FOLDERS - 1];
    }

    private static Path file(SyncedFolder folder, String id, long index) {
        return folder.path().resolve(id + "." + index);
    }

    @Override
    public CompletableFuture<Void> write(String id, long index, Bytes data) {
        SyncedFolder home = folder(id);
        return store.writers.run(() -> {
            store.space.require(data.size());
            Path fresh = store.newFiles().resolve(folder.getFileName() + "." + temporary.incrementAndGet());
            try {
                try {
                    PieceFile.write(fresh, data, store.durable);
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

    private static void move(Path fresh, SyncedFolder home, Path file) throws IOException {
        try {
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException e) { // The first piece in this folder.
            Files.createDirectories(home.path());
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    @Override
    public CompletableFuture<Bytes> read(String id, long index, int offset, int length) {
        SyncedFolder home = folder(id);
        return store.readers.run(() -> {
            try {
                return PieceFile.read(file(home, id, index), offset, length);
            } catch (NoSuchFileException e) {
                throw new StoreException.Missing("blob " + id + " has no piece " + index);
            } catch (IOException e) {
                throw failure("read", id, e);
            }
        });
    }

    @Override
    public CompletableFuture<Void> remove(String id, long pieces) {
        SyncedFolder home = folder(id);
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
        return FreeSpace.isFull(String.valueOf(e.getMessage()))
                ? FreeSpace.full(folder)
                : new StoreException("cannot " + what + " blob " + id + ": " + e.getMessage(), e);
    }
}
