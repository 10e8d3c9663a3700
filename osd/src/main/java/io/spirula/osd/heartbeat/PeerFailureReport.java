package io.spirula.osd.heartbeat;

import io.spirula.common.types.EntityAddrs;

/**
 * A failure report about a heartbeat peer, or its withdrawal, to send to the monitors. {@code addrs} are the peer's
 * public addresses.
 */
public sealed interface PeerFailureReport {
    int osd();

    EntityAddrs addrs();

    /** The peer has not answered since {@code sinceNanos}. */
    record Failed(int osd, EntityAddrs addrs, long sinceNanos) implements PeerFailureReport {}

    /** The peer answers again: the earlier report is withdrawn. */
    record StillAlive(int osd, EntityAddrs addrs, long sinceNanos) implements PeerFailureReport {}
}
