package io.spirula.simulator;

import io.spirula.common.msgr.Transport;
import io.spirula.common.types.EntityAddr;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The listening port and the sockets of one messenger on the simulated network. */
final class SimTransport implements Transport {
    private static final long FIRST_SYN_RETRY_NANOS = 1_000_000_000L;
    private static final long PROBE_ROUND_TRIP_NANOS = 500_000;

    final SimNetwork network;
    final SimHost host;
    private final Duration connectTimeout;
    private final Set<SimSocket> sockets = new LinkedHashSet<>();
    private @Nullable Acceptor acceptor;

    SimTransport(SimNetwork network, SimHost host, Duration connectTimeout) {
        this.network = network;
        this.host = host;
        this.connectTimeout = connectTimeout;
    }

    @Override
    public void connect(EntityAddr target, LinkHandler handler) {
        attempt(target.withNonce(0), handler, 0);
    }

    private void attempt(EntityAddr target, LinkHandler handler, long waitedNanos) {
        network.simulation().after(2 * network.delayNanos(), host, () -> {
            SimTransport server = network.listener(target);
            if (network.isCut(host, target)) {
                retry(target, handler, waitedNanos);
            } else if (server == null) {
                boolean hostExists = network.hostAt(target) != null;
                handler.closed(hostExists ? "Connection refused" : "No route to host", hostExists);
            } else {
                SimSocket socket = SimSocket.pair(this, network.newSocketAddress(host), server, target);
                server.accept(socket.peer());
                socket.open(handler);
            }
        });
    }

    /** Repeats a SYN that got no reply, with exponential backoff. */
    private void retry(EntityAddr target, LinkHandler handler, long waitedNanos) {
        long leftNanos = connectTimeout.toNanos() - waitedNanos;
        long pauseNanos = waitedNanos + FIRST_SYN_RETRY_NANOS;
        if (pauseNanos < leftNanos) {
            network.simulation().after(pauseNanos, host, () -> attempt(target, handler, waitedNanos + pauseNanos));
        } else {
            network.simulation().after(leftNanos, host, () -> handler.closed("connection timed out", false));
        }
    }

    /**
     * Sends a SYN each second until one is answered. The listening process is not told, because the connection is
     * closed at once. A probe draws no random numbers, so that its interval does not decide which faults a seed meets.
     */
    @Override
    public void probe(EntityAddr target, Consumer<Boolean> reached) {
        probe(target, reached, PROBE_ROUND_TRIP_NANOS, connectTimeout.toNanos());
    }

    private void probe(EntityAddr target, Consumer<Boolean> reached, long delayNanos, long leftNanos) {
        network.simulation().after(delayNanos, host, () -> {
            if (!network.isCut(host, target)) {
                reached.accept(network.listener(target) != null);
            } else if (leftNanos <= delayNanos) {
                reached.accept(false);
            } else {
                probe(target, reached, FIRST_SYN_RETRY_NANOS, leftNanos - delayNanos);
            }
        });
    }

    /** Passes a new connection to the process. As with a real kernel, the connection exists even if it is stalled. */
    private void accept(SimSocket socket) {
        host.execute(() -> {
            if (!socket.isClosed()) {
                socket.open(Objects.requireNonNull(acceptor).accept());
            }
        });
    }

    @Override
    public EntityAddr bind(EntityAddr address, Acceptor newAcceptor) {
        acceptor = newAcceptor;
        return network.listen(address, this);
    }

    @Override
    public void close() {
        network.stopListening(this);
    }

    /** Returns a copy of the list of open sockets. */
    List<SimSocket> sockets() {
        return List.copyOf(sockets);
    }

    void opened(SimSocket socket) {
        sockets.add(socket);
    }

    void forget(SimSocket socket) {
        sockets.remove(socket);
    }
}
