package io.spirula.rgw.message;

import org.jspecify.annotations.Nullable;

/** A kind of refusal. Its checks are for fixed messages: one that has to be put together belongs behind an if. */
public interface ErrorKind {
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
}
