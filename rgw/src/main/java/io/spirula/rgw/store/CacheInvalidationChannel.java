package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Broadcasts cache invalidation notices to all gateways that share a store. */
public interface CacheInvalidationChannel {
    /** A gateway's subscription. It ends when the store is closed. */
    interface Subscription {
        /**
         * Returns whether this gateway is certain to have received every notice sent so far, so that it may trust its
         * cache.
         */
        boolean isCurrent();
    }

    /**
     * Registers a receiver of all cache invalidation notices, including this gateway's own. An empty notice, which
     * invalidates everything, is delivered when the subscription starts and whenever notices may have been missed.
     */
    Subscription subscribe(Consumer<Bytes> receiver);

    /**
     * Broadcasts a notice. Succeeds when every gateway that still trusts its cache has received it, and fails if that
     * stays uncertain.
     */
    CompletableFuture<Void> send(Bytes notice);
}
