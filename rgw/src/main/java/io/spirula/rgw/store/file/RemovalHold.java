package io.spirula.rgw.store.file;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the pieces that garbage collection removes while one backup runs, because its checkpoint may refer to them.
 * They are moved among the store's temporary files, which the next start deletes after a crash. Clients come first: the
 * hold ends early if the store's disk is nearly full, even if the backup hangs. Thread-safe.
 */
final class RemovalHold implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalHold.class);

    /** The free space below which the hold ends. The margin lets uploads go on while the pieces are deleted. */
    static final long FREE_BYTES_MIN = 4 * FreeSpaceReserve.RESERVE_BYTES;

    private final Path directory;
    private final String prefix;
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    /** @param number distinguishes the files from those of an earlier hold, which may still be deleted */
    RemovalHold(Path directory, long number) {
        this.directory = directory;
        prefix = "held+" + number + "+";
    }

    /** Returns the file in which a piece is kept after its removal. */
    Path held(Path piece) {
        return directory.resolve(prefix + piece.getFileName());
    }

    /** Removes a piece from its place, and returns whether it was there. */
    boolean remove(Path piece) throws IOException {
        try {
            Files.move(piece, held(piece), StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) { // A rename may need space.
            endInBackground();
            return Files.deleteIfExists(piece);
        }
        endIfFreeSpaceIsBelow(FREE_BYTES_MIN);
        if (hasEnded()) {
            Files.deleteIfExists(held(piece));
        }
        return true;
    }

    void endIfFreeSpaceIsBelow(long bytes) {
        if (!hasEnded() && directory.toFile().getUsableSpace() < bytes) {
            endInBackground();
        }
    }

    private void endInBackground() {
        if (hasEnded.compareAndSet(false, true)) {
            Thread.ofPlatform().name("rgw-backup-release").daemon().start(this::close);
        }
    }

    boolean hasEnded() {
        return hasEnded.get();
    }

    /** Ends the hold, and deletes the pieces. */
    @Override
    public void close() {
        hasEnded.set(true);
        try (DirectoryStream<Path> pieces = Files.newDirectoryStream(directory, prefix + "*")) {
            for (Path piece : pieces) {
                Files.deleteIfExists(piece);
            }
        } catch (IOException e) {
            LOG.warn("cannot delete the removed pieces in '{}' before the next start: {}", directory, e.toString());
        }
    }
}
