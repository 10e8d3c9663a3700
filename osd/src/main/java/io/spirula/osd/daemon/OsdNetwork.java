package io.spirula.osd.daemon;

import io.spirula.common.message.osd.UnreachablePort;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.TrafficCounters;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.EntityAddr;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * An OSD's messengers.
 *
 * @param clients for clients, monitors and the manager
 * @param cluster for other OSDs
 * @param heartbeatFront receives heartbeats on the public network
 * @param heartbeatBack receives heartbeats on the cluster network
 * @param heartbeatClient sends heartbeats; never bound
 */
public record OsdNetwork(
        Messenger clients,
        Messenger cluster,
        Messenger heartbeatFront,
        Messenger heartbeatBack,
        Messenger heartbeatClient) {

    /**
     * Binds the public, cluster and heartbeat messengers to their addresses.
     *
     * @param nonce distinguishes this instance from earlier ones at the same ports
     */
    void bind(OsdSettings settings, int nonce) {
        clients.bind(settings.publicAddr().withNonce(nonce));
        cluster.bind(settings.clusterAddr().withNonce(nonce));
        heartbeatFront.bind(settings.publicAddr().withPort(0).withNonce(nonce));
        heartbeatBack.bind(settings.clusterAddr().withPort(0).withNonce(nonce));
    }

    /** Returns the addresses at which this OSD listens, except those whose IP address it has not learnt yet. */
    Map<UnreachablePort.Role, EntityAddr> ports() {
        Map<UnreachablePort.Role, EntityAddr> ports = new EnumMap<>(UnreachablePort.Role.class);
        ports.put(UnreachablePort.Role.PUBLIC, clients.addrs().front());
        ports.put(UnreachablePort.Role.CLUSTER, cluster.addrs().front());
        ports.put(UnreachablePort.Role.FRONT_HEARTBEAT, heartbeatFront.addrs().front());
        ports.put(UnreachablePort.Role.BACK_HEARTBEAT, heartbeatBack.addrs().front());
        ports.replaceAll((_, addr) -> addr.withNonce(0));
        ports.values().removeIf(addr -> addr.withPort(0).isBlank());
        return ports;
    }

    void countIn(TrafficCounters traffic, ThrottleLedger tenants) {
        List.of(clients, cluster, heartbeatFront, heartbeatBack, heartbeatClient)
                .forEach(m -> {
                    m.countIn(traffic);
                    m.reportTo(tenants);
                });
    }

    /** Refuses clients, OSDs and other peers without certain features from now on. */
    void requireFeatures(long features) {
        clients.requireFeatures(features);
        cluster.requireFeatures(features);
    }

    /** Returns whether an OSD's entry in the OSD map has the addresses of this instance. */
    boolean isAt(io.spirula.common.maps.OsdMapEntry row) {
        return row.client().equals(clients.addrs()) && row.cluster().equals(cluster.addrs());
    }

    void shutdown() {
        heartbeatClient.shutdown();
        heartbeatFront.shutdown();
        heartbeatBack.shutdown();
        cluster.shutdown();
        clients.shutdown();
    }
}
