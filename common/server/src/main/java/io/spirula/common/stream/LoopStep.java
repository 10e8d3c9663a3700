package io.spirula.common.stream;

/**
 * The outcome of one iteration of {@link AsyncLoop#iterate}.
 *
 * @param <S> the state that one iteration hands to the next, such as the marker of a page
 * @param <R> the result of the loop
 */
public sealed interface LoopStep<S, R> {
    /** The loop continues with this state. */
    record Continue<S, R>(S state) implements LoopStep<S, R> {}

    /** The loop ends with this result. */
    record Finish<S, R>(R result) implements LoopStep<S, R> {}

    static <S, R> LoopStep<S, R> next(S state) {
        return new Continue<>(state);
    }

    static <S, R> LoopStep<S, R> last(R result) {
        return new Finish<>(result);
    }
}
