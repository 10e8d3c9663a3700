package io.spirula.mds.state;

/** Ends a task that has changed nothing yet and has arranged to be run again from its start. */
public final class RetryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public RetryException() {
        super(null, null, false, false);
    }
}
