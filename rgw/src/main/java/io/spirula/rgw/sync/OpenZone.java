package io.spirula.rgw.sync;

import io.spirula.common.env.Reactor;
import io.spirula.rgw.storage.GatewayStorageLayer;
import java.util.concurrent.CompletableFuture;

/** A storage layer and the multisite agent to which it is connected, for the code that wires a gateway or a tool. */
public record OpenZone(GatewayStorageLayer gateway, MultisiteAgent site) {
    /**
     * Reads the zone's period. From then on the gateway logs its changes of objects, and forwards those of the
     * metadata.
     *
     * @param reactor the reactor on which the gateway's store completes its futures
     */
    public static CompletableFuture<OpenZone> open(
            GatewayStorageLayer gateway, Reactor reactor, ZoneTransport transport, SyncLimits limits) {
        var site = new MultisiteAgent(
                gateway.metadata(), gateway.storage(), gateway.ids(), gateway.background(), reactor, transport, limits);
        return site.connect().thenApply(x -> new OpenZone(gateway, site));
    }
}
