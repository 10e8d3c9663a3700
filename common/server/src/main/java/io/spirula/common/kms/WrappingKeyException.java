package io.spirula.common.kms;

/** Thrown if a {@link WrappingKey} is missing, wrong or unreachable. The message is one line for the operator. */
public final class WrappingKeyException extends RuntimeException {
    public WrappingKeyException(String message) {
        super(message);
    }

    public WrappingKeyException(String message, Throwable cause) {
        super(message, cause);
    }
}
