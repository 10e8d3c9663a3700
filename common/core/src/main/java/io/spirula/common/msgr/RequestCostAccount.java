package io.spirula.common.msgr;

import java.util.function.IntSupplier;

/**
 * Charges the memory and the work of one request to its client's cephx entity, while the request runs. The default
 * methods charge nothing. All methods work after the connection has closed.
 */
public interface RequestCostAccount {
    /** The instance that charges nothing, for a daemon's internal work. */
    RequestCostAccount FREE = new RequestCostAccount() {};

    /**
     * Returns whether the request may take its next step. If not, {@code resume} runs when it may, unless the request
     * is {@linkplain #release released} before.
     */
    default boolean mayProceed(Runnable resume) {
        return true;
    }

    /**
     * Declares that the request will wait for another object, as copy-from does. From then on, the request's memory
     * does not delay the client entity's other requests. Otherwise a deadlock could occur, because one of them may hold
     * the lock on that object.
     */
    default void dependOnAnotherObject() {}

    /** Runs a step of the request, and charges its time on the reactor. */
    default int timed(IntSupplier step) {
        return step.getAsInt();
    }

    /** Charges memory that the request allocates, until {@link #release}. */
    default void allocate(long bytes) {}

    /** Charges work of the request, measured as the size in bytes of an equally expensive plain write. */
    default void work(long bytes) {}

    /**
     * Returns whether the client's entity may {@linkplain Connection#keep keep} another {@code bytes} of long-lived
     * state, such as watches.
     */
    default boolean mayKeep(long bytes) {
        return true;
    }

    /** Releases the request's memory. Later steps are neither delayed nor charged for memory. */
    default void release() {}
}
