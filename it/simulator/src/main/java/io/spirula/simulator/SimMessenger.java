package io.spirula.simulator;

import io.spirula.common.auth.AuthClient;
import io.spirula.common.auth.AuthException;
import io.spirula.common.auth.AuthMethod;
import io.spirula.common.auth.AuthServer;
import io.spirula.common.auth.ConnectionMode;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.ConnectionPolicy;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A messenger on the simulated network. Uses the real encodings of messages and the real authentication. Simulates the
 * behaviour of the protocol below them that daemons can see: the order of messages, and which messages survive a broken
 * link under each policy.
 */
public final class SimMessenger implements Messenger {
    /** The feature bits that both ends of a connection announce. Any value except 0 would do. */
    static final long FEATURES = 0x3f01cfbffffdffffL;

    private static final long FIRST_RETRY_NANOS = 200_000_000L;
    private static final long MOST_RETRY_NANOS = 15_000_000_000L;
    /** The time after which an attempt to connect to an unreachable host fails. */
    private static final long CONNECT_TIMEOUT_NANOS = 10_000_000_000L;

    final SimNetwork network;
    final SimHost host;
    private final MessengerOptions options;
    private final AuthClient authClient;
    private final @Nullable AuthServer authServer;
    private final Set<SimConnection> connections = new LinkedHashSet<>();
    /** The lossless sessions, by the peer's address. */
    private final Map<EntityAddrs, SimConnection> sessions = new LinkedHashMap<>();

    private EntityId self;
    private EntityAddrs addrs = EntityAddrs.NONE;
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
        this.self = self;
        this.options = options;
        this.authClient = authClient;
        this.authServer = authServer;
        host.onCrash(this::shutdown);
        network.joined(this);
    }

    Dispatcher dispatcher() {
        return Objects.requireNonNull(dispatcher, "no dispatcher has been set");
    }

    @Override
    public void setDispatcher(Dispatcher takes) {
        dispatcher = takes;
    }

    @Override
    public void bind(EntityAddr address, EntityAddr announced) {
        addrs = EntityAddrs.of(network.listen(announced, this)); // a simulated host has no other address
    }

    @Override
    public void rebind(int nonce) {
        connections().forEach(SimConnection::close);
        addrs = EntityAddrs.of(addrs.front().withNonce(nonce));
    }

    @Override
    public EntityAddrs addrs() {
        return addrs;
    }

    @Override
    public EntityId self() {
        return self;
    }

    @Override
    public void setSelf(EntityId id) {
        self = id;
    }

    @Override
    public Connection connect(EntityType peerType, EntityAddrs peer) {
        ConnectionPolicy policy = options.policy(peerType);
        SimConnection existing = policy.lossy() ? null : sessions.get(peer);
        if (existing != null) {
            return existing;
        }
        SimConnection made = track(new SimConnection(this, policy, peerType, peer));
        attempt(made, 0);
        return made;
    }

    /** Returns a copy of the list of open connections, so that the caller may close them while it iterates. */
    List<SimConnection> connections() {
        return List.copyOf(connections);
    }

    private SimConnection track(SimConnection connection) {
        connections.add(connection);
        if (!connection.policy.lossy()) {
            sessions.put(connection.peerAddrs(), connection);
        }
        return connection;
    }

    void forget(SimConnection connection) {
        connections.remove(connection);
        sessions.remove(connection.peerAddrs(), connection);
    }

    /** Reconnects a lossless session, with exponential backoff by the number of earlier {@code failures}. */
    void reconnect(SimConnection connection, int failures) {
        long wait = failures == 0 ? 0 : Math.min(MOST_RETRY_NANOS, FIRST_RETRY_NANOS << Math.min(failures - 1, 10));
        network.simulation().after(wait, host, () -> {
            if (!connection.isClosed() && !connection.isConnected()) {
                attempt(connection, failures);
            }
        });
    }

    private void attempt(SimConnection connection, int failures) {
        EntityAddr target = connection.peerAddrs().front();
        network.simulation().after(2 * network.delayNanos(), host, () -> {
            if (connection.isClosed() || connection.isConnected()) {
                return;
            }
            // There is no reply at all, whereas a reachable host without the process refuses the connection.
            if (network.isCut(host, target)) {
                network.simulation().after(CONNECT_TIMEOUT_NANOS, host, () -> failed(connection, failures));
                return;
            }
            SimMessenger peer = network.listener(target);
            boolean sameInstance =
                    peer != null && (target.nonce() == 0 || peer.addrs.front().nonce() == target.nonce());
            if (peer == null || !peer.host.isUp() || !sameInstance || !handshake(connection, peer)) {
                failed(connection, failures);
            }
        });
    }

    private void failed(SimConnection connection, int failures) {
        if (connection.isClosed()) {
            return;
        }
        if (network.refuses(host, connection.peerAddrs().front())) {
            dispatcher().refused(connection);
        }
        if (connection.isClosed()) {
            return;
        }
        if (connection.policy.lossy()) {
            connection.lose();
        } else {
            reconnect(connection, failures + 1);
        }
    }

    /** Authenticates a connection and joins its ends. Returns false if the peer refuses it. */
    private boolean handshake(SimConnection connection, SimMessenger peer) {
        AuthServer server = peer.authServer;
        if (server == null) {
            return false;
        }
        AuthServer.Reply.Done done;
        try {
            done = new SimHandshake(authClient.begin(connection.peerType()), server, self.type()).run();
        } catch (AuthException e) {
            return false;
        }
        if (done == null) {
            return false;
        }
        // Both ends are connected at the same moment. Only the messages that they send afterwards have a delay.
        SimConnection theirs = peer.accept(this, connection);
        if (connection.isClosed()) {
            return true; // the owner does not want a new session
        }
        SimConnection.join(connection, theirs, done.peer());
        dispatcher().connected(connection);
        network.simulation().after(0, peer.host, () -> {
            if (!theirs.isClosed() && theirs.isConnected()) {
                peer.dispatcher().accepted(theirs);
            }
        });
        return true;
    }

    private SimConnection accept(SimMessenger from, SimConnection theirs) {
        ConnectionPolicy policy = options.policy(from.self.type());
        EntityAddrs peerAddrs = from.addrs;
        SimConnection existing = policy.lossy() ? null : sessions.get(peerAddrs);
        if (existing != null) {
            if (!theirs.everConnected() && existing.everConnected()) {
                existing.remoteReset();
            } else if (theirs.everConnected() && !existing.everConnected()) {
                theirs.remoteReset(); // this end has a new session, even if it had an earlier one
            }
            if (!existing.isClosed()) {
                return existing;
            }
        } else if (theirs.everConnected()) {
            theirs.forgotten();
        }
        return track(new SimConnection(this, policy, from.self.type(), peerAddrs));
    }

    @Override
    public void shutdown() {
        network.left(this);
        connections().forEach(SimConnection::close);
    }

    /** Runs the authentication exchange of one connection directly between the client's and the server's code. */
    private record SimHandshake(AuthClient.ClientAuthHandshake client, AuthServer server, EntityType clientType) {
        private static final int MOST_ROUNDS = 10;

        AuthServer.Reply.@Nullable Done run() {
            AuthServer.ServerAuthHandshake exchange = server.begin(clientType);
            AuthClient.Request request = client.request();
            if (!server.settings().methods(clientType).contains(request.method())) {
                refuse(request.method(), 95);
                return null;
            }
            ConnectionMode mode = request.preferredModes().stream()
                    .filter(server.settings().modes(clientType, request.method())::contains)
                    .findFirst()
                    .orElse(ConnectionMode.CRC);
            AuthServer.Reply reply = exchange.request(request.method(), mode, request.payload());
            for (int round = 0; round < MOST_ROUNDS; round++) {
                switch (reply) {
                    case AuthServer.Reply.NeedsMoreData more -> reply = exchange.more(client.replyMore(more.payload()));
                    case AuthServer.Reply.Denied denied -> {
                        refuse(request.method(), denied.errno());
                        return null;
                    }
                    case AuthServer.Reply.Done done -> {
                        client.done(done.peer().globalId(), mode, done.payload());
                        return done;
                    }
                }
            }
            return null;
        }

        private void refuse(AuthMethod method, int errno) {
            if (errno == Errno.EBUSY) {
                return; // the server only closes the connection, and the client tries again
            }
            List<Integer> methods = server.settings().methods(clientType).stream()
                    .map(AuthMethod::code)
                    .toList();
            client.badMethod(method.code(), -errno, methods, List.of(ConnectionMode.CRC.code()));
        }
    }
}
