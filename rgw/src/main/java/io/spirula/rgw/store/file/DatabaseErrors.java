package io.spirula.rgw.store.file;

import io.spirula.rgw.store.StoreException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Classifies the errors of a {@link RocksInstance}, and remembers for the {@link DatabaseScrubber} which of them point
 * to damage.
 */
final class DatabaseErrors {
    private static final Pattern SST_NAME = Pattern.compile("\\d+\\.sst");

    private final Path directory;
    private final Path path;
    private final AtomicBoolean hasMetCorruption = new AtomicBoolean();
    private volatile @Nullable Path suspectFile;
    private volatile Runnable onError = () -> {};

    DatabaseErrors(Path directory, Path path) {
        this.directory = directory;
        this.path = path;
    }

    /**
     * Sets the task that runs after each error that a scrub or {@link RocksInstance#reopen} may remedy. It must not
     * block.
     */
    void onError(Runnable task) {
        onError = task;
    }

    void note(RocksDBException e) {
        Matcher name = SST_NAME.matcher(String.valueOf(e.getMessage()));
        if (name.find()) {
            suspectFile = path.resolve(name.group());
        }
        if (isCorruption(e)) {
            hasMetCorruption.set(true);
        }
        onError.run();
    }

    /** Returns whether RocksDB has reported corruption since the last call. */
    boolean takeCorruptionReport() {
        return hasMetCorruption.getAndSet(false);
    }

    /** Returns the SST file that RocksDB has last named in an error, or null if it has named none. */
    @Nullable
    Path suspectFile() {
        return suspectFile;
    }

    /** Returns the exception for an error of RocksDB, and notes the error if it is damage. */
    StoreException failure(RocksDBException e, BooleanSupplier isOpen) {
        String detail = String.valueOf(e.getMessage()).replace('\n', ' ');
        if (isFull(e)) {
            return FreeSpaceReserve.full(directory);
        }
        if (!isDamage(e)) {
            return new StoreException("the store in '" + directory + "' cannot be used: " + detail, e);
        }
        note(e);
        return isOpen.getAsBoolean()
                ? new StoreException("the store in '" + directory + "' is damaged (" + detail + ")", e)
                : damaged(directory, detail, e);
    }

    static StoreException damaged(Path directory, String detail, @Nullable Throwable cause) {
        String message = "the store in '" + directory + "' is damaged (" + detail + "): restore it from a backup";
        return cause == null ? new StoreException(message) : new StoreException(message, cause);
    }

    static boolean isFull(RocksDBException e) {
        Status status = e.getStatus();
        return status != null && status.getSubCode() == Status.SubCode.NoSpace
                || FreeSpaceReserve.isFull(String.valueOf(e.getMessage()));
    }

    static boolean isDamage(RocksDBException e) {
        return isCorruption(e) || isBadSector(String.valueOf(e.getMessage()));
    }

    private static boolean isCorruption(RocksDBException e) {
        Status status = e.getStatus();
        return status != null && status.getCode() == Status.Code.Corruption;
    }

    /** Returns whether a message of the operating system says that the disk cannot read a sector. */
    static boolean isBadSector(String message) {
        return message.contains("Input/output error");
    }
}
