package io.spirula.simulator;

import io.spirula.common.auth.AuthClient;
import io.spirula.common.auth.AuthServer;
import io.spirula.common.auth.RevokedKeys;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.Message;
import io.spirula.common.message.MessageType;
import io.spirula.common.msgr.AsyncMessenger;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.msgr.ForbiddenMessageException;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.msgr.TrafficCounters;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The real {@link AsyncMessenger} on the sockets of the simulated network. This class adds no behavior of its own: it
 * wraps the messenger's connections, so that the simulation can observe the messages and check their delivery.
 */
public final class SimMessenger implements Messenger {
    final SimNetwork network;
    final SimHost host;
    final SimTransport transport;
    private final MessengerOptions options;
    private final AsyncMessenger real;
    private final List<SimConnection> connections = new ArrayList<>();
    private @Nullable Dispatcher dispatcher;

    public SimMessenger(
            SimNetwork network,
            SimHost host,
            EntityId self,
            MessengerOptions options,
            AuthClient authClient,
            @Nullable AuthServer authServer) {
        this.network = network;
        this.host = host;
        this.options = options;
        transport = new SimTransport(network, host, options.handshakeTimeout());
        var random = new SplittableRandom(network.random().nextLong());
        real = new AsyncMessenger(
                host,
                transport,
                self,
                options,
                authClient,
                authServer,
                random,
                (sender, payload) -> StampedMessage.decode(payload));
        real.setDispatcher(new CheckingDispatcher());
        host.onCrash(() -> {
            transport.sockets().forEach(SimSocket::crash);
            shutdown();
        });
        network.joined(this);
    }

    private SimConnection wrap(Connection connection) {
        if (connection.attachment() instanceof SimConnection known) {
            return known;
        }
        SimConnection wrapper = new SimConnection(this, connection);
        connection.attach(wrapper);
        connections.removeIf(SimConnection::isClosed);
        connections.add(wrapper);
        return wrapper;
    }

    /** Returns whether an open connection has a message that has not arrived yet. */
    boolean hasUndelivered() {
        return connections.stream().anyMatch(c -> !c.isClosed() && c.deliveries.hasUndelivered());
    }

    /** Ends the lossless sessions with a host as the messenger does after an error: the dispatcher gets a reset. */
    void forgetSessions(SimHost other) {
        for (SimConnection connection : List.copyOf(connections)) {
            if (connection.isConnected()
                    && network.hostAt(connection.socketAddr()) == other
                    && !options.policy(connection.peerType()).lossy()) {
                connection.resetSocket();
                connection.close();
                dispatcher().reset(connection);
            }
        }
    }

    private Dispatcher dispatcher() {
        return Objects.requireNonNull(dispatcher, "no dispatcher has been set");
    }

    @Override
    public void setDispatcher(Dispatcher newDispatcher) {
        dispatcher = newDispatcher;
    }

    @Override
    public void bind(EntityAddr address, EntityAddr announced) {
        real.bind(announced, announced); // a simulated host has no other address
    }

    @Override
    public void probe(EntityAddr address, Consumer<Boolean> reached) {
        real.probe(address, reached);
    }

    @Override
    public void rebind(int nonce) {
        real.rebind(nonce);
    }

    @Override
    public EntityAddrs addrs() {
        return real.addrs();
    }

    @Override
    public EntityId self() {
        return real.self();
    }

    @Override
    public void setSelf(EntityId id) {
        real.setSelf(id);
    }

    @Override
    public void reportTo(ThrottleLedger ledger) {
        real.reportTo(ledger);
    }

    @Override
    public void countIn(TrafficCounters traffic) {
        real.countIn(traffic);
    }

    @Override
    public void requireFeatures(long features) {
        real.requireFeatures(features);
    }

    @Override
    public void revoke(RevokedKeys keys) {
        real.revoke(keys);
    }

    @Override
    public Connection connect(EntityType peerType, EntityAddrs peer) {
        return wrap(real.connect(peerType, peer));
    }

    @Override
    public void shutdown() {
        network.left(this);
        real.shutdown();
    }

    /** Checks and decodes the messages that arrive, and passes all events on with the wrapped connection. */
    private final class CheckingDispatcher implements Dispatcher {
        /** Fails the run on a malformed message, which the messenger would hide by closing the connection. */
        @Override
        public void dispatch(Connection connection, Message message) {
            StampedMessage stamped = (StampedMessage) message;
            network.deliveries(stamped.connection()).delivered(stamped, host);
            network.delivered(network.deliveries(stamped.connection()).sender(), host, stamped.payload());
            network.simulation().trace(stamped.checksum());
            try {
                Message decoded = DaemonMessages.REGISTRY.decodeFrom(connection.peerType(), stamped.payload());
                dispatcher().dispatch(wrap(connection), decoded);
            } catch (MalformedInput e) {
                if (e instanceof ForbiddenMessageException && network.toleratesForbiddenMessages()) {
                    throw e;
                }
                throw new SimulationFailure(host + " refuses a message of " + connection + ": " + e.getMessage(), e);
            }
        }

        @Override
        public void denied(Connection connection, MessageType<?> type) {
            dispatcher().denied(wrap(connection), type);
        }

        @Override
        public void connected(Connection connection) {
            dispatcher().connected(wrap(connection));
        }

        @Override
        public void accepted(Connection connection) {
            dispatcher().accepted(wrap(connection));
        }

        @Override
        public void reset(Connection connection) {
            dispatcher().reset(wrap(connection));
        }

        @Override
        public void remoteReset(Connection connection) {
            SimConnection wrapper = wrap(connection);
            wrapper.deliveries.peerHasReset();
            dispatcher().remoteReset(wrapper);
        }

        @Override
        public void refused(Connection connection) {
            dispatcher().refused(wrap(connection));
        }
    }
}
