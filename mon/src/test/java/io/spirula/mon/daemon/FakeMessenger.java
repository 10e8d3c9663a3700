package io.spirula.mon.daemon;

import static java.util.Objects.requireNonNull;

import io.spirula.common.msgr.Connection;
import io.spirula.common.msgr.Dispatcher;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** A messenger without a network. A test passes messages to its dispatcher. */
public final class FakeMessenger implements Messenger {
    public Dispatcher dispatcher = (c, m) -> {};

    /** The connections that {@link #connect} returns. */
    public final Map<EntityAddrs, Connection> peers = new HashMap<>();

    /** The features that the daemon requires of its peers. */
    long requiredFeatures;

    private EntityAddrs addrs = EntityAddrs.NONE;

    @Override
    public void setDispatcher(Dispatcher dispatcher) {
        this.dispatcher = dispatcher;
    }

    @Override
    public void bind(EntityAddr address, EntityAddr announced) {
        addrs = EntityAddrs.of(address.port() == 0 ? address.withPort(6800) : address);
    }

    @Override
    public void requireFeatures(long features) {
        requiredFeatures = features;
    }

    @Override
    public void probe(EntityAddr address, Consumer<Boolean> reached) {
        throw new UnsupportedOperationException("only OSDs probe ports");
    }

    @Override
    public void rebind(int nonce) {}

    @Override
    public EntityAddrs addrs() {
        return addrs;
    }

    @Override
    public EntityId self() {
        return new EntityId(EntityType.MON, 0);
    }

    @Override
    public void setSelf(EntityId self) {}

    @Override
    public Connection connect(EntityType peerType, EntityAddrs peer) {
        return requireNonNull(peers.get(peer), "the test expects no connection to this peer");
    }

    @Override
    public void shutdown() {}
}
