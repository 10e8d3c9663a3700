package io.spirula.osd.store;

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

    public Kind kind() {
        return kind;
    }

    /** Throws this exception unless it reports damage. Other errors may pass, so they are no reason to give data up. */
    public void requireDamage() {
        if (kind != Kind.DAMAGED) {
            throw this;
        }
    }
}
