package io.spirula.common.msgr;

import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.types.EntityType;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/**
 * The settings of a messenger: policies by peer type, limits and timeouts.
 *
 * @param heldBytesMax the size of the clients' {@linkplain Connection#hold requests in flight} at which the messenger
 *     stops reading from clients. Ceph: osd_client_message_size_cap
 * @param heldMessagesMax the number of requests in flight at which the messenger stops reading from clients. Ceph:
 *     osd_client_message_cap
 * @param unreadBytesMax the memory for replies that clients have not read yet, in addition to {@code heldBytesMax}. If
 *     both are used up, the client with the most unread bytes is disconnected
 * @param frameBytesMax the memory limit for one message of a client; a larger message closes the TCP connection
 * @param ports the range of ports to listen on if no port is given
 * @param dataBuffers the buffers for large data segments that are not encrypted
 */
public record MessengerOptions(
        ConnectionPolicy defaultPolicy,
        Map<EntityType, ConnectionPolicy> policies,
        long heldBytesMax,
        int heldMessagesMax,
        long unreadBytesMax,
        long frameBytesMax,
        PortRange ports,
        DataBufferPool dataBuffers) {
    /** The frames that even a small heap accepts, so that the objects of S3, RBD and CephFS fit into a request. */
    private static final long LEAST_FRAME_BYTES = 32 << 20;

    public MessengerOptions {
        heldBytesMax = Math.min(heldBytesMax, Long.MAX_VALUE / 2); // can be added to the other limit
        policies = Map.copyOf(policies);
    }

    /** Returns the messenger's options for a client, whose connections are all lossy. */
    public static MessengerOptions client() {
        return of(ConnectionPolicy.LOSSY_CLIENT);
    }

    /**
     * Returns the messenger's options for a monitor. Its connections are lossless to other monitors and lossy to all
     * other peers.
     */
    public static MessengerOptions mon() {
        return of(ConnectionPolicy.STATELESS_SERVER).withPolicy(EntityType.MON, ConnectionPolicy.LOSSLESS_PEER_REUSE);
    }

    /**
     * Returns options for an OSD's public and cluster messengers: lossless with OSDs, a lossy client of monitors and
     * the manager, a lossy server of clients.
     */
    public static MessengerOptions osd() {
        return of(ConnectionPolicy.STATELESS_SERVER)
                .withPolicy(EntityType.OSD, ConnectionPolicy.LOSSLESS_PEER_REUSE)
                .withPolicy(EntityType.MON, ConnectionPolicy.LOSSY_CLIENT)
                .withPolicy(EntityType.MGR, ConnectionPolicy.LOSSY_CLIENT);
    }

    /** Returns options for an OSD's heartbeat messengers. */
    public static MessengerOptions osdHeartbeat(boolean server) {
        return of(server ? ConnectionPolicy.STATELESS_SERVER : ConnectionPolicy.LOSSY_CLIENT);
    }

    public static MessengerOptions of(ConnectionPolicy policy) {
        return new MessengerOptions(
                policy, Map.of(), 500L << 20, 256, 500L << 20, 1L << 30, PortRange.FREE, DataBufferPool.NONE);
    }

    public MessengerOptions withPolicy(EntityType peer, ConnectionPolicy policy) {
        EnumMap<EntityType, ConnectionPolicy> more = new EnumMap<>(EntityType.class);
        more.putAll(policies);
        more.put(peer, policy);
        return new MessengerOptions(
                defaultPolicy, more, heldBytesMax, heldMessagesMax, unreadBytesMax, frameBytesMax, ports, dataBuffers);
    }

    /**
     * Returns a copy with other limits for the bytes and the number of client requests in flight; 0 means no limit.
     * Without a byte limit, unread replies are not limited, either.
     */
    public MessengerOptions withHeldMax(long bytes, int messages) {
        return new MessengerOptions(
                defaultPolicy,
                policies,
                bytes == 0 ? Long.MAX_VALUE : bytes,
                messages == 0 ? Integer.MAX_VALUE : messages,
                unreadBytesMax,
                frameBytesMax,
                ports,
                dataBuffers);
    }

    /** Returns a copy with another memory limit for the replies that clients have not read yet. */
    public MessengerOptions withUnreadMax(long bytes) {
        return new MessengerOptions(
                defaultPolicy, policies, heldBytesMax, heldMessagesMax, bytes, frameBytesMax, ports, dataBuffers);
    }

    /**
     * Returns a copy whose memory limits for clients are lowered, if necessary, to fit into {@code bytes} bytes of Java
     * heap.
     */
    public MessengerOptions withHeap(long bytes) {
        return new MessengerOptions(
                defaultPolicy,
                policies,
                Math.min(heldBytesMax, bytes / 8),
                heldMessagesMax,
                Math.min(unreadBytesMax, bytes / 8),
                Math.min(frameBytesMax, Math.max(LEAST_FRAME_BYTES, bytes / 5)),
                ports,
                dataBuffers);
    }

    /**
     * Returns the maximum number of connections of one cephx entity. The number is limited because each connection can
     * buffer about 128 KiB outside of the memory limits.
     */
    int connectionsPerKeyMax() {
        return Math.clamp(unreadBytesMax / (128 << 10), 64, 5000);
    }

    /** Returns a copy with another memory limit for a single message of a client. */
    public MessengerOptions withFrameMax(long bytes) {
        return new MessengerOptions(
                defaultPolicy, policies, heldBytesMax, heldMessagesMax, unreadBytesMax, bytes, ports, dataBuffers);
    }

    /** Returns these options with another port range. */
    public MessengerOptions withPorts(PortRange range) {
        return new MessengerOptions(
                defaultPolicy,
                policies,
                heldBytesMax,
                heldMessagesMax,
                unreadBytesMax,
                frameBytesMax,
                range,
                dataBuffers);
    }

    /**
     * Returns a copy with which large data segments are received into
     * {@linkplain io.spirula.common.encoding.PooledBuffer pooled off-heap buffers}.
     */
    public MessengerOptions withLentData(DataBufferPool buffers) {
        return new MessengerOptions(
                defaultPolicy, policies, heldBytesMax, heldMessagesMax, unreadBytesMax, frameBytesMax, ports, buffers);
    }

    public Duration handshakeTimeout() {
        return Duration.ofSeconds(10);
    }

    public ConnectionPolicy policy(EntityType peer) {
        return policies.getOrDefault(peer, defaultPolicy);
    }
}
