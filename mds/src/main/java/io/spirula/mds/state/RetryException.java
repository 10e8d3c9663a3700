package io.spirula.mds.state;

/**
 * Ends an attempt that has to wait, for example for a read or a revocation. The attempt has changed nothing, and the
 * code that throws has registered it to run again from its start. Ceph: C_MDS_RetryRequest.
 */
public final class RetryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public RetryException() {
        super(null, null, false, false);
    }
}
