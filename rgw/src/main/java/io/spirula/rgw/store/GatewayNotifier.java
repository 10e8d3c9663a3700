package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Messages to all gateways that share a store. They invalidate the gateways' caches. */
public interface GatewayNotifier {
    /** A gateway's subscription. It ends when the store is closed. */
    interface Subscription {
        /** Returns whether every notice whose sending has completed has surely been received here. */
        boolean isCurrent();
    }

    /**
     * Registers a receiver of all notices, also of those that are sent from here. An empty notice comes first, when the
     * subscription works, and again whenever notices may have been missed.
     */
    Subscription subscribe(Consumer<Bytes> receiver);

    /** Sends a notice. Completes when all subscriptions that are current have received it. */
    CompletableFuture<Void> send(Bytes notice);
}
