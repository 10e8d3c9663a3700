package io.spirula.mgr.scale;

import io.spirula.common.message.Message;
import io.spirula.common.message.Payload;
import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mon.daemon.FakeConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A daemon's messenger without sockets, frames or delays. The daemon encodes and decodes its messages in its own turns.
 */
final class StubMessenger implements Messenger {
    /** The largest front segment that a real messenger accepts. */
    private static final int FRONT_BYTES_MAX = 64 << 20;

    final MeteredReactor reactor;

    /** The bytes that each session claims to have queued. The monitor sends no maps to a session with megabytes. */
    long backlogBytes;

    private final Executor stubs;
    private final List<StubMessenger> monitors;
    private final Map<EntityAddrs, Connection> peers = new HashMap<>();
    private Dispatcher dispatcher = (_, _) -> {};
    private EntityAddrs addrs = EntityAddrs.NONE;
    private EntityId self = new EntityId(EntityType.MON, -1);
    private @Nullable Message lastSent;
    private @Nullable Payload lastEncoded;

    StubMessenger(MeteredReactor reactor, Executor stubs, List<StubMessenger> monitors) {
        this.reactor = reactor;
        this.stubs = stubs;
        this.monitors = monitors;
    }

    /** A connection from a stub to this daemon. */
    final class Session extends FakeConnection {
        private final Consumer<Message> stub;

        Session(EntityName name, EntityAddrs from, Consumer<Message> stub) {
            super(name, name.type() == EntityType.OSD ? "allow profile osd" : "allow *", from);
            this.stub = stub;
        }

        @Override
        public void send(Message message) {
            encode(message);
            stubs.execute(() -> stub.accept(message));
        }

        @Override
        public long undeliveredBytes() {
            return backlogBytes;
        }

        @Override
        public void close() {
            throw new AssertionError("the daemon has closed the session of " + peerAddrs());
        }

        void toDaemon(Message message) {
            receive(this, message.type().encode(message));
        }

        void reset() {
            reactor.execute(() -> dispatcher.reset(this));
        }
    }

    /** Encodes a message. As in a real messenger, repetitions within a turn cost nothing. */
    private Payload encode(Message message) {
        if (lastEncoded == null || message != lastSent) {
            lastSent = message;
            lastEncoded = message.type().encode(message);
            stubs.execute(() -> lastEncoded = null);
        }
        if (lastEncoded.front().size() > FRONT_BYTES_MAX) {
            throw new AssertionError(message.type() + " has " + lastEncoded.size() + " bytes");
        }
        reactor.cost.sentBytes += lastEncoded.size();
        return lastEncoded;
    }

    private void receive(Connection from, Payload payload) {
        reactor.cost.receivedBytes += payload.size();
        reactor.execute(() -> dispatcher.dispatch(from, DaemonMessages.REGISTRY.decode(payload)));
    }

    @Override
    public Connection connect(EntityType peerType, EntityAddrs to) {
        return peers.computeIfAbsent(to, _ -> new FakeConnection(new EntityName(EntityType.MON, ""), "allow *", to) {
            @Override
            public void send(Message message) {
                Payload payload = encode(message);
                stubs.execute(() -> monitors.stream()
                        .filter(peer -> peer.addrs.equals(to))
                        .forEach(peer -> peer.receive(peer.connect(EntityType.MON, addrs), payload)));
            }

            @Override
            public long lastKeepaliveAckNanos() {
                return reactor.clock().nanoTime();
            }
        });
    }

    @Override
    public void setDispatcher(Dispatcher to) {
        dispatcher = to;
    }

    @Override
    public void bind(EntityAddr address, EntityAddr announced) {
        addrs = EntityAddrs.of(address.port() == 0 ? address.withPort(6800) : address);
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
    public void probe(EntityAddr address, Consumer<Boolean> reached) {
        throw new UnsupportedOperationException("only OSDs probe ports");
    }

    @Override
    public void rebind(int nonce) {}

    @Override
    public void shutdown() {}
}
