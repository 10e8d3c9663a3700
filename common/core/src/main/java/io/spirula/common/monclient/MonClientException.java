package io.spirula.common.monclient;

/**
 * Thrown if the monitors cannot be reached in time or refuse this client. The errno is the one that a Ceph client
 * returns.
 */
public final class MonClientException extends Exception {
    private final int errno;

    public MonClientException(int errno, String message) {
        super(message);
        this.errno = errno;
    }

    /** Returns the positive errno: 110 for ETIMEDOUT, 13 for EACCES. */
    public int errno() {
        return errno;
    }
}
