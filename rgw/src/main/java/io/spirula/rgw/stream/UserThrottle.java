package io.spirula.rgw.stream;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Throttles one user's use of the store and the reactor, so that users share them fairly. Each user has one instance.
 */
public interface UserThrottle {
    /** Delays nothing. */
    UserThrottle NONE = new UserThrottle() {};

    /** Returns whether other users compete, so that work should be done in short steps. */
    default boolean isContended() {
        return false;
    }

    /**
     * Calls the store when the user may, and completes in a turn of the user.
     *
     * @param bytes the estimated size of the transfer
     */
    default <T> CompletableFuture<T> call(int bytes, Supplier<CompletableFuture<T>> call) {
        return call.get();
    }
}
