package io.spirula.simulator;

import io.spirula.common.auth.AuthenticatedPeer;
import io.spirula.common.message.Message;
import io.spirula.common.message.Payload;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.ConnectionPolicy;
import io.spirula.common.msgr.ForbiddenMessageException;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * One end of a simulated messenger session. Sent messages stay queued until they are dispatched at the other end. When
 * the link breaks, a lossy end is reset and drops its queue; a lossless one resends it after the reconnect.
 */
final class SimConnection implements Connection {
    /** The time after which TCP closes the connection to an unreachable peer. */
    private static final long TCP_TIMEOUT_NANOS = 15_000_000_000L;

    private static final long RETRANSMIT_NANOS = 200_000_000L;

    private final SimMessenger messenger;
    final ConnectionPolicy policy;
    private final EntityType peerType;
    private final EntityAddrs peerAddrs;
    private EntityId peerId;
    private @Nullable AuthenticatedPeer authenticated;
    private @Nullable SimConnection otherEnd;
    private @Nullable Object attachment;
    private final Deque<Payload> undelivered = new ArrayDeque<>();
    /** The number of messages that were in flight when the link broke. */
    private int lostInFlight;

    private boolean closed;
    private boolean deliveryPending;
    private boolean everConnected;
    private long lastArrivalNanos;
    private long lastKeepaliveAckNanos;
    private long link;

    SimConnection(SimMessenger messenger, ConnectionPolicy policy, EntityType peerType, EntityAddrs peerAddrs) {
        this.messenger = messenger;
        this.policy = policy;
        this.peerType = peerType;
        this.peerAddrs = peerAddrs;
        this.peerId = new EntityId(peerType, -1);
    }

    boolean everConnected() {
        return everConnected;
    }

    /** Links the client's and the server's end of a connection, and starts to deliver their queued messages. */
    static void join(SimConnection client, SimConnection server, AuthenticatedPeer peer) {
        server.authenticated = peer;
        client.attachTo(server);
        server.attachTo(client);
        if (server.peerType == EntityType.CLIENT) {
            server.peerId = new EntityId(EntityType.CLIENT, peer.globalId());
        }
    }

    private void attachTo(SimConnection other) {
        otherEnd = other;
        lostInFlight = 0;
        link++;
        everConnected = true;
        peerId = other.messenger.self();
        deliveryPending = false;
        lastKeepaliveAckNanos = messenger.host.nanoTime();
        scheduleDelivery();
    }

    @Override
    public void send(Message message) {
        if (closed) {
            return;
        }
        if (!messenger.network.sent(messenger.host, message)) {
            breakLink();
            return;
        }
        undelivered.add(message.type().encode(message));
        if (otherEnd != null) {
            scheduleDelivery();
        } else if (everConnected && !policy.server() && !policy.lossy()) {
            messenger.reconnect(this, 0);
        }
    }

    boolean isSending() {
        return !undelivered.isEmpty();
    }

    private void scheduleDelivery() {
        if (deliveryPending || undelivered.isEmpty() || otherEnd == null) {
            return;
        }
        deliveryPending = true;
        SimNetwork network = messenger.network;
        long now = network.simulation().nowNanos();
        lastArrivalNanos = Math.max(lastArrivalNanos, now + network.delayNanos());
        deliverAfter(lastArrivalNanos - now, now, link);
    }

    private void deliverAfter(long delayNanos, long sentNanos, long onLink) {
        SimConnection target = otherEnd;
        if (target == null) {
            return;
        }
        SimHost receiver = target.messenger.host;
        messenger.network.simulation().after(delayNanos, receiver, () -> {
            if (onLink != link || otherEnd != target || target.closed) {
                return;
            }
            if (messenger.network.isCut(messenger.host, receiver)) {
                if (messenger.network.simulation().nowNanos() - sentNanos > TCP_TIMEOUT_NANOS) {
                    breakLink();
                } else {
                    deliverAfter(RETRANSMIT_NANOS, sentNanos, onLink);
                }
                return;
            }
            deliveryPending = false;
            Payload payload = undelivered.poll();
            if (payload != null) {
                scheduleDelivery();
                target.arrive(payload);
            }
        });
    }

    private void arrive(Payload payload) {
        Simulation simulation = messenger.network.simulation();
        simulation.trace(payload.type());
        simulation.trace(payload.front().crc32c(-1));
        simulation.trace(payload.data().crc32c(-1));
        try {
            messenger.dispatcher().dispatch(this, DaemonMessages.REGISTRY.decodeFrom(peerType, payload));
        } catch (ForbiddenMessageException e) {
            if (!messenger.network.toleratesForbiddenMessages()) {
                throw e;
            }
            messenger.dispatcher().denied(this, e.type());
            lose();
        }
    }

    boolean leadsTo(SimHost host) {
        return otherEnd != null && otherEnd.messenger.host == host;
    }

    /** Simulates a TCP connection reset, which both ends detect after a network delay. */
    @Override
    public void breakLink() {
        SimConnection other = otherEnd;
        if (other == null) {
            return;
        }
        other.fault();
        fault();
    }

    /**
     * Handles a broken link after a network delay: resets a lossy session, or reconnects a lossless one that has queued
     * messages.
     */
    private void fault() {
        if (otherEnd != null) {
            lostInFlight = undelivered.size();
        }
        otherEnd = null;
        link++;
        SimHost host = messenger.host;
        messenger.network.simulation().after(messenger.network.delayNanos(), host, () -> {
            if (closed || otherEnd != null) {
                return;
            }
            if (policy.lossy()) {
                lose();
            } else if (!policy.server() && !undelivered.isEmpty()) {
                messenger.reconnect(this, 0);
            }
        });
    }

    /** Closes the session and reports a reset to the dispatcher. */
    void lose() {
        if (!closed) {
            close();
            messenger.dispatcher().reset(this);
        }
    }

    /**
     * Handles the discovery that the peer has started a new messenger session. If the connection's policy has
     * resetcheck set, drops the messages in flight and notifies the dispatcher.
     */
    void remoteReset() {
        if (policy.resetCheck()) {
            forgotten();
        }
    }

    /** Handles a session reset by the peer: drops the messages that were in flight and notifies the dispatcher. */
    void forgotten() {
        for (; lostInFlight > 0; lostInFlight--) { // later messages are sent in the new session
            undelivered.remove();
        }
        messenger.dispatcher().remoteReset(this);
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        undelivered.clear();
        messenger.forget(this);
        SimConnection other = otherEnd;
        otherEnd = null;
        link++;
        if (other != null) {
            other.fault();
        }
    }

    @Override
    public EntityType peerType() {
        return peerType;
    }

    @Override
    public EntityId peerId() {
        return peerId;
    }

    @Override
    public EntityAddrs peerAddrs() {
        return peerAddrs;
    }

    @Override
    public EntityAddr socketAddr() {
        EntityAddr first = peerAddrs.msgr2();
        return first == null ? EntityAddr.NONE : first;
    }

    @Override
    public @Nullable AuthenticatedPeer authenticated() {
        return authenticated;
    }

    @Override
    public long peerFeatures() {
        return otherEnd == null ? 0 : SimMessenger.FEATURES;
    }

    @Override
    public boolean isConnected() {
        return otherEnd != null;
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public void sendKeepalive() {
        SimConnection target = otherEnd;
        if (target == null) {
            if (!closed && everConnected && !policy.server() && !policy.lossy()) {
                messenger.reconnect(this, 0);
            }
            return;
        }
        long onLink = link;
        SimNetwork network = messenger.network;
        network.simulation().after(2 * network.delayNanos(), messenger.host, () -> {
            boolean reachable = !network.isCut(messenger.host, target.messenger.host)
                    && !network.isCut(target.messenger.host, messenger.host);
            if (onLink == link && reachable) {
                lastKeepaliveAckNanos = messenger.host.nanoTime();
            }
        });
    }

    @Override
    public long lastKeepaliveAckNanos() {
        return lastKeepaliveAckNanos;
    }

    @Override
    public @Nullable Object attachment() {
        return attachment;
    }

    @Override
    public void attach(@Nullable Object state) {
        attachment = state;
    }

    @Override
    public String toString() {
        return messenger.self() + " to " + peerId + " at " + peerAddrs;
    }
}
