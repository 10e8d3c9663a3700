package io.spirula.mds.state;

/**
 * Thrown when a request has to wait, for example for a read or a cap revocation. The request has changed nothing so
 * far, and the thrower has arranged for it to run again from its start. Ceph: C_MDS_RetryRequest.
 */
public final class RetryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public RetryException() {
        super(null, null, false, false);
    }
}
