package io.spirula.erasure;

/** Thrown when an erasure code plugin rejects a profile. The message is Ceph's, and may have several lines. */
public final class InvalidProfileException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final int errno;

    public InvalidProfileException(int errno, String message) {
        super(message);
        this.errno = errno;
    }

    /** Returns the error's number: Linux's, or one above 4095 that the lrc plugin defines. */
    public int errno() {
        return errno;
    }
}
