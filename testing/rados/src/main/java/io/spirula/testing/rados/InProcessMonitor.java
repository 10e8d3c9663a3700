package io.spirula.testing.rados;

import io.spirula.common.msgr.netty.NettyMessenger;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mon.daemon.MonDaemon;
import io.spirula.mon.daemon.MonMain;
import io.spirula.mon.quorum.MonState;
import io.spirula.mon.store.MemoryKeyValueStore;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One monitor of a cluster, with its manager, and with its store in memory. */
final class InProcessMonitor {
    private final int rank;
    private final ClusterBlueprint blueprint;
    private final NettyReactor reactor;
    private final NettyReactor managerReactor;
    private final RandomGenerator random;
    private final MonMain.ManagerProvider manager;
    private MemoryKeyValueStore store;
    private @Nullable MonDaemon daemon;

    /** Creates a monitor with a new store, without starting it. */
    InProcessMonitor(
            int rank,
            ClusterBlueprint blueprint,
            ClusterReactor threads,
            RandomGenerator random,
            MonMain.ManagerProvider manager) {
        this.rank = rank;
        this.blueprint = blueprint;
        reactor = threads.reactor();
        managerReactor = threads.managers();
        this.random = random;
        this.manager = manager;
        store = newStore();
    }

    private MemoryKeyValueStore newStore() {
        MemoryKeyValueStore made = new MemoryKeyValueStore();
        MonDaemon.makeStore(made, blueprint.monMap(reactor.clock().now()), blueprint.keyring());
        return made;
    }

    /**
     * Starts the monitor. Called on the reactor.
     *
     * @throws java.io.UncheckedIOException if its address is in use
     */
    void start() {
        if (daemon != null) {
            return;
        }
        String name = ClusterBlueprint.monitorName(rank);
        MemoryKeyValueStore current = store;
        Map<String, String> metadata = MonMain.metadata();
        metadata.put("hostname", "localhost"); // The host is the same for all daemons.
        MonDaemon started = new MonDaemon(
                name,
                new MonDaemon.Env(
                        reactor,
                        random,
                        current,
                        (transaction, durable) -> {
                            current.apply(transaction);
                            reactor.execute(durable);
                        },
                        NettyMessenger.factory(reactor, random, DaemonMessages.REGISTRY),
                        blueprint.config(new EntityName(EntityType.MON, name)),
                        metadata,
                        manager.on(
                                managerReactor,
                                random,
                                NettyMessenger.factory(managerReactor, random, DaemonMessages.REGISTRY),
                                error -> {})));
        started.start();
        daemon = started;
    }

    /** Stops the monitor. Called on the reactor. */
    void stop() {
        if (daemon != null) {
            daemon.stop();
            daemon = null;
        }
    }

    /** Replaces the monitor's store by a new one. Called on the reactor. */
    void remake() {
        if (daemon != null) {
            throw new IllegalStateException("mon." + ClusterBlueprint.monitorName(rank) + " runs");
        }
        store = newStore();
    }

    boolean isInQuorum() {
        return daemon != null && daemon.quorum().state().isInQuorum();
    }

    /** Returns the number of metadata servers in this monitor's map. */
    int metadataServers() {
        return daemon == null ? 0 : daemon.mdsmap().map().daemons().size();
    }

    boolean isLeader() {
        return daemon != null && daemon.quorum().state() == MonState.LEADER;
    }
}
