package io.spirula.tools.deploy;

/** An error that the operator can fix. The message says what is wrong and what to do. */
sealed class DeployException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DeployException(String message) {
        super(message);
    }

    /** The monitors have not answered in time. */
    static final class NoQuorum extends DeployException {
        private static final long serialVersionUID = 1;

        NoQuorum(String message) {
            super(message);
        }
    }
}
