package io.spirula.common.auth;

import io.spirula.common.types.Errno;

/** Thrown when an authentication fails, with Ceph's errno for the cause. */
public final class AuthException extends RuntimeException {

    private final int errno;

    public AuthException(int errno, String message) {
        super(message);
        this.errno = errno;
    }

    /**
     * Returns whether the failure is permanent: a retry with the same entity name and key will fail, too. False if the
     * server was not ready, for example.
     */
    public boolean isFinal() {
        return errno == Errno.EACCES || errno == Errno.EPERM || errno == Errno.ENOENT;
    }

    /** Returns the positive errno. */
    public int errno() {
        return errno;
    }
}
