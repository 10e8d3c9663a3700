package io.spirula.common.stream;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The outcome of one attempt at an operation that can lose a race, such as a conditional write: a result, or the need
 * to try again. {@link AsyncLoop#retry} repeats attempts until one has a result.
 */
public sealed interface AttemptOutcome<T> {
    /** The attempt has produced a result. */
    record Done<T>(T value) implements AttemptOutcome<T> {}

    /** The attempt has had no effect and must be repeated. */
    record Again<T>() implements AttemptOutcome<T> {}

    static <T> AttemptOutcome<T> done(T value) {
        return new Done<>(value);
    }

    static <T> AttemptOutcome<T> again() {
        return new Again<>();
    }

    /** Returns the outcome of a conditional write: {@code value} if its conditions held. */
    static <T> AttemptOutcome<T> doneIf(boolean held, T value) {
        return held ? done(value) : again();
    }

    /**
     * Chains the next step of an attempt to this step's result. If this step needs a retry, so does the whole attempt.
     */
    default <R> CompletableFuture<AttemptOutcome<R>> andThen(Function<T, CompletableFuture<AttemptOutcome<R>>> rest) {
        return this instanceof Done<T>(T value) ? rest.apply(value) : CompletableFuture.completedFuture(again());
    }
}
