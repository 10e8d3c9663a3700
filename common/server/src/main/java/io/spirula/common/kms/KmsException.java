package io.spirula.common.kms;

/** A failed call to a {@link Kms}. The message is one line for the operator, without secrets. */
public final class KmsException extends RuntimeException {
    /** The kinds of failure. */
    public enum Reason {
        /** The service is unreachable, overloaded or sealed, or this process cannot log in. */
        UNAVAILABLE,
        /** The master key does not exist. */
        NOT_FOUND,
        /** The service's policy forbids the use of the master key. */
        DENIED,
        /** The master key has an unsuitable type, or cannot decrypt the ciphertext any more. */
        UNUSABLE
    }

    private final Reason reason;

    public KmsException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
