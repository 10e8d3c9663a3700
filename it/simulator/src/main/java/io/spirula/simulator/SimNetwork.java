package io.spirula.simulator;

import io.spirula.common.message.Message;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.types.EntityAddr;
import io.spirula.librados.RadosEnvironment;
import io.spirula.librados.RadosInternals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network: listeners, delays, and cut links between hosts. Its faults are those of TCP: a connection may
 * break at any time, and a sent message may or may not have arrived by then; but within one connection, messages are
 * never reordered, altered or repeated.
 */
public final class SimNetwork {
    /** A callback that inspects each message when it is sent, and may drop it. */
    public interface MessageInterceptor {
        /** Returns true to deliver the message, or false to drop it and break its connection. */
        boolean sent(SimHost from, Message message);
    }

    private record DirectedHostPair(SimHost from, SimHost to) {}

    private final Simulation simulation;
    private final RandomGenerator random;
    private final Set<SimMessenger> messengers = new LinkedHashSet<>();
    private final Map<String, SimMessenger> listeners = new HashMap<>();
    /** The hosts by address, also while no process listens there. */
    private final Map<String, SimHost> hosts = new HashMap<>();

    private final Set<DirectedHostPair> cuts = new HashSet<>();
    private long leastDelayNanos = 50_000;
    private long mostDelayNanos = 500_000;
    private long usualMostNanos = mostDelayNanos;
    private int nextPort = 6800;
    private boolean toleratesForbiddenMessages;
    private final List<MessageInterceptor> observers = new ArrayList<>();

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
        return RadosInternals.environment(host, simulation.newRandom(), messengers(host));
    }

    public MessengerFactory messengers(SimHost host) {
        return (self, options, client, server) -> new SimMessenger(this, host, self, options, client, server);
    }

    /** Returns whether a message from a host is in flight, or waits for a connection. */
    public boolean isSending(SimHost from) {
        return connectionsOf(from).anyMatch(SimConnection::isSending);
    }

    private Stream<SimConnection> connectionsOf(SimHost host) {
        return messengers.stream().filter(m -> m.host == host).flatMap(m -> m.connections().stream());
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
        connectionsOf(host).filter(c -> c.leadsTo(other)).forEach(SimConnection::breakLink);
    }

    /**
     * Ends a host's lossless sessions with another host, which notices it when it reconnects. The messages in flight
     * are lost.
     */
    public void forgetSessions(SimHost host, SimHost other) {
        connectionsOf(host).filter(c -> c.leadsTo(other) && !c.policy.lossy()).forEach(SimConnection::lose);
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

    public void heal() {
        cuts.clear();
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

    EntityAddr listen(EntityAddr wanted, SimMessenger messenger) {
        EntityAddr address = wanted.port() == 0 ? wanted.withPort(nextPort++) : wanted;
        if (listeners.putIfAbsent(key(address), messenger) != null) {
            throw new java.io.UncheckedIOException(new java.net.BindException("Address already in use: " + address));
        }
        hosts.put(address.host(), messenger.host);
        return address;
    }

    /** Returns whether either direction between a host and an address is cut. */
    boolean isCut(SimHost from, EntityAddr to) {
        SimHost host = hosts.get(to.host());
        return host != null && (isCut(from, host) || isCut(host, from));
    }

    void joined(SimMessenger messenger) {
        messengers.add(messenger);
    }

    void left(SimMessenger messenger) {
        messengers.remove(messenger);
        listeners.values().removeIf(m -> m == messenger);
    }

    /** Returns whether a reachable host refuses connections, because no process listens there any more. */
    boolean refuses(SimHost from, EntityAddr to) {
        return hosts.containsKey(to.host()) && listener(to) == null && !isCut(from, to);
    }

    /** Returns the messenger that listens at an address now, whatever its nonce. */
    @Nullable
    SimMessenger listener(EntityAddr address) {
        return listeners.get(key(address));
    }

    private static String key(EntityAddr address) {
        return address.host() + ":" + address.port();
    }
}
