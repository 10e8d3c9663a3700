package io.spirula.common.msgr;

import java.util.function.IntSupplier;

/**
 * Charges the memory and the work of one request to the key of its client, while the request runs. The default methods
 * charge nothing. All methods work after the connection has closed.
 */
public interface RequestCost {
    /** The cost of a daemon's own work. */
    RequestCost FREE = new RequestCost() {};

    /**
     * Returns whether the request may take its next step. If not, {@code resume} runs when it may, unless the request
     * is {@linkplain #release released} before.
     */
    default boolean mayProceed(Runnable resume) {
        return true;
    }

    /**
     * Declares that the request will wait for another object, as a copy does. Its memory then no longer holds up the
     * key's other kinds of requests, one of which may have locked that object.
     */
    default void dependOnAnotherObject() {}

    /** Runs a step of the request, and charges its time on the reactor. */
    default int timed(IntSupplier step) {
        return step.getAsInt();
    }

    /** Charges memory until {@link #release}. */
    default void allocate(long bytes) {}

    /** Charges work, in bytes of a plain write that would be as expensive. */
    default void work(long bytes) {}

    /** Returns whether the key has room for more state that is {@linkplain Connection#keep kept}. */
    default boolean mayKeep(long bytes) {
        return true;
    }

    /** Releases the request's memory. Later steps are neither delayed nor charged for memory. */
    default void release() {}
}
