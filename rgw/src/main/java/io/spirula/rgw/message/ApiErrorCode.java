package io.spirula.rgw.message;

import org.jspecify.annotations.Nullable;

/**
 * An error code, such as an {@link S3Error}, with helpers that throw it when a check fails. Callers should pass
 * constant messages, so that a passing check allocates nothing.
 */
public interface ApiErrorCode {
    RuntimeException exception(String message);

    default void throwIf(boolean condition, String message) {
        if (condition) {
            throw exception(message);
        }
    }

    default void throwUnless(boolean condition, String message) {
        throwIf(!condition, message);
    }

    /** Returns a value, or throws this error if the value is null. */
    default <T> T throwIfNull(@Nullable T value, String message) {
        if (value == null) {
            throw exception(message);
        }
        return value;
    }

    /** Returns a value, or throws this error with {@code subject} in the place of the message's {@code %s}. */
    default <T> T throwIfNull(@Nullable T value, String message, String subject) {
        if (value == null) {
            throw exception(message.formatted(subject));
        }
        return value;
    }
}
