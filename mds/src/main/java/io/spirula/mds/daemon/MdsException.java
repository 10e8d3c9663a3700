package io.spirula.mds.daemon;

/** A reason why a metadata server cannot continue, with a message for the operator. */
public final class MdsException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean restarts;

    private MdsException(String message, boolean restarts) {
        super(message);
        this.restarts = restarts;
    }

    /** Returns a failure that the operator has to fix. */
    static MdsException fatal(String message) {
        return new MdsException(message, false);
    }

    /** Returns a failure after which the daemon restarts as a standby. Ceph: respawn. */
    static MdsException restart(String message) {
        return new MdsException(message, true);
    }

    public boolean restarts() {
        return restarts;
    }
}
