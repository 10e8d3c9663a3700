package io.spirula.rgw.stream;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Throttles one user's use of the store and the reactor, so that users share them fairly. Each user has one instance.
 */
public interface UserThrottle {
    /** A throttle that never delays a call. */
    UserThrottle NONE = () -> "(background)";

    /** Returns the name of the user as a tenant. */
    String user();

    /** Returns whether other users compete, so that work should be done in short steps. */
    default boolean isContended() {
        return false;
    }

    /**
     * Runs a store call when the user's fair share allows it. The completion is scheduled fairly among users, too.
     *
     * @param bytes the estimated size of the transfer
     */
    default <T> CompletableFuture<T> call(int bytes, Supplier<CompletableFuture<T>> call) {
        return call.get();
    }
}
