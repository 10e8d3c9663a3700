package io.spirula.tools.deploy;

/** An error that the operator can fix. The message says what is wrong and what to do. */
final class DeployException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The errno of a command that the cluster has refused or not answered, and otherwise 0. */
    final int errno;

    DeployException(String message) {
        this(0, message);
    }

    DeployException(int errno, String message) {
        super(message);
        this.errno = errno;
    }
}
