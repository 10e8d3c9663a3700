package io.spirula.osd.store;

import java.nio.file.FileSystemException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An error of an object store: a read without a correct result, or a store that cannot be opened or written. The
 * message has one line.
 */
public final class StoreException extends RuntimeException {
    /** The category of the error, which decides how the OSD reacts to it. */
    public enum Kind {
        NO_SUCH_OBJECT,
        DAMAGED,
        NO_SPACE,
        NO_DESCRIPTORS,
        IO,
        WRONG_VERSION,
        LOCKED,
        NOT_A_STORE
    }

    private final Kind kind;

    public StoreException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public StoreException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public static StoreException damaged(String message) {
        return new StoreException(Kind.DAMAGED, message);
    }

    public static StoreException damaged(String message, Throwable cause) {
        return new StoreException(Kind.DAMAGED, message, cause);
    }

    public static StoreException io(String message) {
        return new StoreException(Kind.IO, message);
    }

    public static StoreException io(String message, Throwable cause) {
        return new StoreException(Kind.IO, message, cause);
    }

    /** Translates the error of an operation on a file. */
    public static StoreException failed(String doing, Throwable cause) {
        String message = cause instanceof FileSystemException e && e.getReason() == null
                ? cause.toString()
                : String.valueOf(cause.getMessage());
        return new StoreException(kindOf(message), "cannot " + doing + ": " + message, cause);
    }

    /** Returns the kind of an error by the operating system's message. */
    public static Kind kindOf(String message) {
        if (message.contains("No space left on device") || message.contains("Disk quota exceeded")) {
            return Kind.NO_SPACE;
        }
        return message.contains("Too many open files") ? Kind.NO_DESCRIPTORS : Kind.IO;
    }

    public Kind kind() {
        return kind;
    }

    /**
     * Rethrows this exception unless its kind is DAMAGED. Other errors may be transient, so they must not be treated as
     * data loss.
     */
    public void requireDamage() {
        if (kind != Kind.DAMAGED) {
            throw this;
        }
    }

    /** Returns the result of a read from a store. The result is empty if the read fails or returns null. */
    public static <T> Optional<T> unlessFailed(Supplier<@Nullable T> read) {
        try {
            return Optional.ofNullable(read.get());
        } catch (StoreException e) {
            return Optional.empty();
        }
    }
}
