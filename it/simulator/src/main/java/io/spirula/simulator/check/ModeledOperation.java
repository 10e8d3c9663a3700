package io.spirula.simulator.check;

import org.jspecify.annotations.Nullable;

/**
 * A client operation with a sequential model of its effect and its result. The linearizability checker
 * {@link LinearizabilityChecker} compares the real replies with this model.
 */
public interface ModeledOperation {
    /**
     * The result of an operation.
     *
     * @param seen the state that a read found
     */
    record Result(int code, @Nullable ObjectState seen) {
        static final Result DONE = of(0);

        /** Returns the result of an operation that returns nothing but a code. */
        public static Result of(int code) {
            return new Result(code, null);
        }
    }

    record Effect(ObjectState next, Result result) {}

    /** Returns the operation's effect on an object in the given state. */
    Effect on(ObjectState before);

    /** Returns false if the operation never changes an object. */
    boolean writes();
}
