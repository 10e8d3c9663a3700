package io.spirula.rgw.stream;

/**
 * The outcome of one iteration of {@link Loop#iterate}.
 *
 * @param <S> the state that one iteration hands to the next, such as the marker of a page
 * @param <R> the result of the loop
 */
public sealed interface Step<S, R> {
    /** The loop continues with this state. */
    record Next<S, R>(S state) implements Step<S, R> {}

    /** The loop ends with this result. */
    record Last<S, R>(R result) implements Step<S, R> {}

    static <S, R> Step<S, R> next(S state) {
        return new Next<>(state);
    }

    static <S, R> Step<S, R> last(R result) {
        return new Last<>(result);
    }
}
