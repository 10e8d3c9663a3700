package io.spirula.common.msgr.local;

import io.spirula.common.env.Reactor;
import io.spirula.common.msgr.Transport;
import io.spirula.common.types.EntityAddr;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The listening messengers of one process. They still have their sockets, which own the addresses and serve other
 * processes. Any thread may use the network.
 */
public final class LocalNetwork {
    private record Listener(LocalTransport transport, Transport.Acceptor acceptor) {}

    private final Map<String, Listener> listeners = new ConcurrentHashMap<>();

    /**
     * Returns a transport that reaches this network's listeners directly, and all other addresses by {@code sockets}.
     *
     * @param ended completes, on any thread, when the reactor runs no more tasks; its peers then lose their links
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback cannot fail.
    public Transport join(Reactor reactor, CompletionStage<?> ended, Transport sockets) {
        LocalTransport transport = new LocalTransport(reactor, sockets);
        ended.whenComplete((result, error) -> transport.end());
        return transport;
    }

    private final class LocalTransport implements Transport {
        private final Reactor reactor;
        private final Transport sockets;
        private final Set<LocalLink> links = ConcurrentHashMap.newKeySet();
        private volatile boolean hasEnded;

        LocalTransport(Reactor reactor, Transport sockets) {
            this.reactor = reactor;
            this.sockets = sockets;
        }

        @Override
        public void connect(EntityAddr target, LinkHandler handler) {
            Listener listener = listeners.get(target.hostPort());
            if (listener == null) {
                sockets.connect(target, handler);
                return;
            }
            LocalTransport other = listener.transport;
            EntityAddr server = target.withNonce(0);
            LocalLink near = new LocalLink(reactor, server.withPort(0), links::remove);
            LocalLink far = new LocalLink(other.reactor, server, other.links::remove);
            LocalLink.connect(near, () -> handler, far, listener.acceptor);
            add(near);
            other.add(far);
        }

        private void add(LocalLink link) {
            links.add(link);
            if (hasEnded || link.isClosed()) {
                link.abort();
            }
        }

        @Override
        public EntityAddr bind(EntityAddr address, Acceptor acceptor) {
            EntityAddr bound = sockets.bind(address, acceptor);
            listeners.put(bound.hostPort(), new Listener(this, acceptor));
            if (hasEnded) {
                stopListening();
            }
            return bound;
        }

        @Override
        public void close() {
            stopListening();
            sockets.close();
        }

        private void stopListening() {
            listeners.values().removeIf(listener -> listener.transport == this);
        }

        void end() {
            hasEnded = true;
            stopListening();
            links.forEach(LocalLink::abort);
        }
    }
}
