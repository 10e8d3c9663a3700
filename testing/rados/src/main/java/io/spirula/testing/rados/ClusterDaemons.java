package io.spirula.testing.rados;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.auth.CryptoKey;
import io.spirula.common.config.Config;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.host.daemon.DaemonHost;
import io.spirula.host.daemon.HostedDaemon;
import io.spirula.host.daemon.Supervisor;
import io.spirula.host.setup.NewOsd;
import io.spirula.mds.daemon.MdsMain;
import io.spirula.mon.daemon.MonMain;
import io.spirula.mon.quorum.MonState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The running daemons of a {@link RadosCluster}. They are those of {@code spirula server}, with other stores. */
final class ClusterDaemons {
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

    /** The options with which a daemon leaves no files, and takes only free ports of the loopback address. */
    private static final Map<String, String> DEFAULTS = Map.of(
            "admin_socket",
            "",
            "crash_dir",
            "",
            "exporter_http_port",
            "-1",
            "ms_bind_port_min",
            "0",
            "ms_bind_port_max",
            "0");

    private final DaemonHost host =
            new DaemonHost("localhost", _ -> Runtime.getRuntime().maxMemory());
    private final ClusterBlueprint blueprint;
    private final ClusterStores stores;
    private final MonMain.ManagerProvider manager;
    private final Map<EntityName, Supervisor> running = new ConcurrentHashMap<>();
    private final Map<Integer, Supplier<MonState>> monitorStates = new ConcurrentHashMap<>();

    ClusterDaemons(ClusterBlueprint blueprint, ClusterStores stores, MonMain.ManagerProvider manager) {
        this.blueprint = blueprint;
        this.stores = stores;
        this.manager = manager;
    }

    static EntityName monitor(int rank) {
        return new EntityName(EntityType.MON, ClusterBlueprint.monitorName(rank));
    }

    static EntityName mds(int number) {
        return new EntityName(EntityType.MDS, ClusterBlueprint.monitorName(number));
    }

    /**
     * Starts a monitor unless it runs, and returns once it listens.
     *
     * @throws java.io.UncheckedIOException if its address is in use
     */
    void startMonitor(int rank) {
        Supervisor monitor = start(
                monitor(rank),
                config -> stores.monitor(blueprint, config, manager, state -> monitorStates.put(rank, state)));
        RadosCluster.await(monitor(rank) + " listens", () -> !monitor.isStarting(), () -> "");
        rethrow(monitor);
    }

    void startOsd(int id) {
        start(NewOsd.name(id), config -> stores.osd(blueprint, withKey(config)));
    }

    void startMds(int number) {
        start(mds(number), config -> owner -> MdsMain.host(owner, withKey(config), DaemonLogControl.NONE));
    }

    /** Each run gets a new configuration, because a daemon registers observers with it. */
    private Supervisor start(EntityName daemon, Function<Config, HostedDaemon.Main> main) {
        return running.computeIfAbsent(
                daemon,
                name -> host.start(
                        name,
                        owner -> main.apply(blueprint.config(name).withDefaults(DEFAULTS))
                                .run(owner)));
    }

    private Config withKey(Config config) {
        CryptoKey key = Objects.requireNonNull(blueprint.keyring().key(config.name()));
        return config.with(Map.of("public_addr", "127.0.0.1", "key", key.toBase64()));
    }

    Supervisor supervisorOf(EntityName daemon) {
        return Objects.requireNonNull(running.get(daemon), () -> daemon + " does not run");
    }

    boolean isRunning(EntityName daemon) {
        return running.containsKey(daemon);
    }

    /** Returns a monitor's state, which is that outside of a quorum if it does not run. */
    MonState stateOf(int rank) {
        return monitorStates.getOrDefault(rank, () -> MonState.PROBING).get();
    }

    void eraseMonitor(int rank) {
        if (isRunning(monitor(rank))) {
            throw new IllegalStateException(monitor(rank) + " runs");
        }
        stores.erase(monitor(rank));
    }

    /** Throws the reason if a daemon has failed since it was started. */
    void rethrowFailure() {
        running.values().forEach(ClusterDaemons::rethrow);
    }

    static void rethrow(Supervisor daemon) {
        RuntimeException why = daemon.lastFailure();
        if (why != null) {
            throw why;
        }
    }

    List<NettyReactor> reactors() {
        return running.values().stream()
                .flatMap(daemon -> daemon.reactors().stream())
                .toList();
    }

    /** Stops some daemons as SIGTERM does, and waits for their end. */
    void stop(Predicate<EntityName> which) {
        List<EntityName> names = running.keySet().stream().filter(which).toList();
        boolean isInterrupted = Thread.interrupted(); // A test that has timed out still closes its cluster.
        try {
            if (!Supervisor.stop(
                    names.stream().map(running::remove).filter(Objects::nonNull).toList(), STOP_TIMEOUT)) {
                throw new IllegalStateException("timed out waiting for the end of " + names);
            }
        } catch (InterruptedException e) {
            isInterrupted = true;
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
