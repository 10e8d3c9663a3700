package io.spirula.simulator;

import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.message.Message;
import io.spirula.common.message.Payload;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.types.EntityAddr;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.RadosEnvironment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network: addresses, listeners, delays, and cut links between hosts. It carries the byte streams of real
 * messengers, with the faults of TCP (see {@link SimSocket}). Bytes are never reordered or repeated within a stream.
 */
public final class SimNetwork {
    /** A callback that inspects each message when it is sent, and may drop it. */
    public interface MessageInterceptor {
        /** Returns true to deliver the message, or false to drop it and break its connection. */
        boolean sent(SimHost from, Message message);
    }

    /** A callback that sees each message when it arrives. */
    public interface DeliveryObserver {
        void delivered(SimHost from, SimHost to, Payload payload);
    }

    /** A fault that hits a segment of a TCP connection. */
    public enum StreamFault {
        /** One bit changes, and TCP's weak checksum does not detect it. */
        FLIPPED_BIT,
        /** The stream ends after any byte, and both ends get a reset. */
        RESET,
        /** The stream ends after any byte, and only the sender notices it. The receiver's end stays open. */
        HALF_OPEN
    }

    private record FaultRate(StreamFault fault, int oneIn) {}

    private record DirectedHostPair(SimHost from, SimHost to) {}

    /**
     * A firewall's rule, which drops the packets from one host to some listening ports of another. Connections in the
     * other direction pass. Two rules are equal only if they are the same object.
     */
    public static final class FirewallRule {
        private final SimHost from;
        private final SimHost to;
        private final IntPredicate ports;
        private final boolean sparesEstablished;

        /**
         * Creates a rule.
         *
         * @param sparesEstablished whether only new connections are dropped, as by a firewall that tracks connections
         */
        public FirewallRule(SimHost from, SimHost to, IntPredicate ports, boolean sparesEstablished) {
            this.from = from;
            this.to = to;
            this.ports = ports;
            this.sparesEstablished = sparesEstablished;
        }
    }

    private static final int FIRST_EPHEMERAL_PORT = 32_768;

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Set<SimMessenger> messengers = new LinkedHashSet<>();
    private final Map<String, SimTransport> listeners = new HashMap<>();
    /** The hosts by address, also while no process listens there. */
    private final Map<String, SimHost> hosts = new HashMap<>();

    private final Map<SimHost, String> ipAddresses = new HashMap<>();
    /** The checkers of all connections so far, by the number in their messages' stamps. */
    private final List<DeliveryChecker> deliveries = new ArrayList<>();

    private final Map<SimHost, FaultRate> streamFaults = new HashMap<>();
    private TcpSettings tcp = TcpSettings.USUAL;
    private boolean hasLocalLinks;
    private DataBufferPool buffers = DataBufferPool.NONE;
    private long socketsOpened;
    private final Set<DirectedHostPair> cuts = new HashSet<>();
    private final List<FirewallRule> firewall = new ArrayList<>();
    private long leastDelayNanos = 50_000;
    private long mostDelayNanos = 500_000;
    private long usualMostNanos = mostDelayNanos;
    private int nextPort = 6800;
    private boolean toleratesForbiddenMessages;
    private final List<MessageInterceptor> observers = new ArrayList<>();
    private final List<DeliveryObserver> deliveryObservers = new ArrayList<>();

    public SimNetwork(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.newRandom();
    }

    /**
     * Stops failing the simulation when a peer sends a message type that it is not permitted to send. Such a message
     * then only closes the connection.
     */
    public void tolerateForbiddenMessages() {
        toleratesForbiddenMessages = true;
    }

    boolean toleratesForbiddenMessages() {
        return toleratesForbiddenMessages;
    }

    /** Sets the behavior of TCP, also for the connections that are open. */
    public void setTcp(TcpSettings settings) {
        tcp = settings;
    }

    /** Makes most new connections hand their buffers over, as those between the daemons of one process do. */
    public void useLocalLinks() {
        hasLocalLinks = true;
    }

    boolean drawLocal() {
        return hasLocalLinks && random.nextInt(4) != 0;
    }

    /**
     * Gives pooled buffers to the OSDs and gateways that start from now on. The pool never runs out, because the
     * garbage collector would decide when.
     */
    public void usePooledBuffers() {
        buffers = DataBufferPool.of(4L << 30);
    }

    public DataBufferPool buffers() {
        return buffers;
    }

    TcpSettings tcp() {
        return tcp;
    }

    /** Makes a fault hit one in {@code oneIn} of the segments from or to a host, until {@link #stopDamagingStreams}. */
    public void damageStreams(SimHost host, StreamFault fault, int oneIn) {
        streamFaults.put(host, new FaultRate(fault, oneIn));
    }

    public void stopDamagingStreams(SimHost host) {
        streamFaults.remove(host);
    }

    /** Returns the fault that hits the next segment between two hosts, or null. */
    @Nullable
    StreamFault drawFault(SimHost from, SimHost to) {
        FaultRate rate = streamFaults.isEmpty() ? null : streamFaults.getOrDefault(from, streamFaults.get(to));
        return rate != null && random.nextInt(rate.oneIn) == 0 ? rate.fault : null;
    }

    /** Sets the least and the greatest delay of messages. */
    public void setDelays(java.time.Duration least, java.time.Duration most) {
        leastDelayNanos = least.toNanos();
        mostDelayNanos = most.toNanos();
    }

    /** Sets the greatest delay of messages in times without faults. */
    public void usualDelay(java.time.Duration most) {
        usualMostNanos = most.toNanos();
        resetDelays();
    }

    /** Restores the message delays that apply without faults. */
    public void resetDelays() {
        leastDelayNanos = Math.min(leastDelayNanos, usualMostNanos);
        mostDelayNanos = usualMostNanos;
    }

    /** Registers an observer of all messages that are sent from now on. */
    public void observe(MessageInterceptor observer) {
        observers.add(observer);
    }

    /** Registers an observer of all messages that arrive from now on. */
    public void observeDeliveries(DeliveryObserver observer) {
        deliveryObservers.add(observer);
    }

    void delivered(SimHost from, SimHost to, Payload payload) {
        deliveryObservers.forEach(observer -> observer.delivered(from, to, payload));
    }

    /** Passes a sent message to all observers. Returns false if one of them drops it. */
    boolean sent(SimHost from, Message message) {
        boolean mayArrive = true;
        for (MessageInterceptor observer : observers) {
            mayArrive &= observer.sent(from, message);
        }
        return mayArrive;
    }

    /** Returns the environment of a client process on a host. */
    public RadosEnvironment environment(SimHost host) {
        return ClientBootstrap.environment(host, simulation.newRandom(), messengers(host));
    }

    public MessengerFactory messengers(SimHost host) {
        return (self, options, client, server) -> new SimMessenger(this, host, self, options, client, server);
    }

    /** Returns whether a message from a host is in flight, or waits for a connection. */
    public boolean isSending(SimHost from) {
        return messengersOf(from).anyMatch(SimMessenger::hasUndelivered)
                || messengers.stream()
                        .flatMap(m -> m.transport.sockets().stream())
                        .anyMatch(socket -> socket.peer().host == from && socket.awaitsBytes());
    }

    private Stream<SimMessenger> messengersOf(SimHost host) {
        return messengers.stream().filter(m -> m.host == host).toList().stream();
    }

    /** Returns the hosts on which a messenger runs now. */
    public List<SimHost> hosts() {
        return messengers.stream().map(m -> m.host).distinct().toList();
    }

    /** Cuts one direction between two hosts until {@link #heal}, or {@link #restore} for the same hosts. */
    public void cut(SimHost from, SimHost to) {
        cuts.add(new DirectedHostPair(from, to));
    }

    /** Cuts both directions between a host and all others. */
    public void isolate(SimHost host, Iterable<SimHost> others) {
        for (SimHost other : others) {
            cut(host, other);
            cut(other, host);
        }
    }

    /** Breaks all connections between two hosts, with the messages in flight. Both ends notice it. */
    public void breakLinks(SimHost host, SimHost other) {
        messengersOf(host)
                .flatMap(m -> m.transport.sockets().stream())
                .filter(socket -> socket.peer().host == other)
                .forEach(SimSocket::reset);
    }

    /**
     * Ends a host's lossless sessions with another host, which notices it when it reconnects. The messages in flight
     * are lost.
     */
    public void forgetSessions(SimHost host, SimHost other) {
        messengersOf(host).forEach(m -> m.forgetSessions(other));
    }

    /** Restores both directions between a host and the others after {@link #isolate}. */
    public void rejoin(SimHost host, Iterable<SimHost> others) {
        for (SimHost other : others) {
            restore(host, other);
            restore(other, host);
        }
    }

    public void restore(SimHost from, SimHost to) {
        cuts.remove(new DirectedHostPair(from, to));
    }

    /** Drops packets until {@link #heal} or {@link #unblock}. */
    public void block(FirewallRule rule) {
        firewall.add(rule);
    }

    public void unblock(FirewallRule rule) {
        firewall.remove(rule);
    }

    /** Returns whether a firewall drops a packet to a port, of a new connection or of an established one. */
    boolean isBlocked(SimHost from, SimHost to, int port, boolean isEstablished) {
        return !firewall.isEmpty()
                && port < FIRST_EPHEMERAL_PORT
                && firewall.stream()
                        .anyMatch(rule -> rule.from == from
                                && rule.to == to
                                && rule.ports.test(port)
                                && !(isEstablished && rule.sparesEstablished));
    }

    /** Restores all cut links and blocked ports, and stops damaging streams. */
    public void heal() {
        firewall.clear();
        cuts.clear();
        streamFaults.clear();
    }

    boolean isCut(SimHost from, SimHost to) {
        return !cuts.isEmpty() && cuts.contains(new DirectedHostPair(from, to));
    }

    Simulation simulation() {
        return simulation;
    }

    long delayNanos() {
        return random.nextLong(leastDelayNanos, mostDelayNanos + 1);
    }

    RandomGenerator random() {
        return random;
    }

    /** Registers the checker of a new connection, and returns the connection's number. */
    int register(DeliveryChecker checker) {
        deliveries.add(checker);
        return deliveries.size() - 1;
    }

    DeliveryChecker deliveries(int connection) {
        if (connection < 0 || connection >= deliveries.size()) {
            throw new SimulationFailure("the messenger delivers a message with other bytes than were sent");
        }
        return deliveries.get(connection);
    }

    EntityAddr listen(EntityAddr wanted, SimTransport transport) {
        EntityAddr address = wanted.port() == 0 ? wanted.withPort(nextPort++) : wanted;
        if (listeners.putIfAbsent(key(address), transport) != null) {
            throw new java.io.UncheckedIOException(new java.net.BindException("Address already in use: " + address));
        }
        assignAddress(transport.host, address.host());
        return address;
    }

    /** Sets the IP address from which a host connects. */
    public void assignAddress(SimHost host, String ip) {
        hosts.put(ip, host);
        ipAddresses.put(host, ip);
    }

    void stopListening(SimTransport transport) {
        listeners.values().removeIf(t -> t == transport);
    }

    /** Returns the local address of a new outgoing socket. A host without an IP address gets one here. */
    EntityAddr newSocketAddress(SimHost host) {
        if (!ipAddresses.containsKey(host)) {
            assignAddress(host, "172.16." + hosts.size() / 250 + "." + (hosts.size() % 250 + 1));
        }
        String ip = Objects.requireNonNull(ipAddresses.get(host));
        return EntityAddr.msgr2(ip, FIRST_EPHEMERAL_PORT + (int) (socketsOpened++ % FIRST_EPHEMERAL_PORT), 0);
    }

    @Nullable
    SimHost hostAt(EntityAddr address) {
        return hosts.get(address.host());
    }

    /** Returns whether either direction between a host and an address is cut, or a firewall drops new connections. */
    boolean isCut(SimHost from, EntityAddr to) {
        SimHost host = hostAt(to);
        return host != null && (isCut(from, host) || isCut(host, from) || isBlocked(from, host, to.port(), false));
    }

    void joined(SimMessenger messenger) {
        messengers.add(messenger);
    }

    void left(SimMessenger messenger) {
        messengers.remove(messenger);
    }

    /** Returns the transport that listens at an address now, whatever its nonce. */
    @Nullable
    SimTransport listener(EntityAddr address) {
        return listeners.get(key(address));
    }

    private static String key(EntityAddr address) {
        return address.host() + ":" + address.port();
    }
}
