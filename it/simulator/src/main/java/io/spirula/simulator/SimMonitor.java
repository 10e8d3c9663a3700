package io.spirula.simulator;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.config.Config;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.mgrlink.MgrToMonInterface;
import io.spirula.common.mgrlink.MonToMgrInterface;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.mgr.daemon.ModuleClientFactories;
import io.spirula.mon.daemon.FollowedAddresses;
import io.spirula.mon.daemon.MonDaemon;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.store.EncryptedStore;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.MemoryKeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import io.spirula.testing.rados.ClusterBlueprint;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated monitor with its manager, whose tasks are events of the same host. After each crash, a new daemon starts
 * with the data that the disk had made durable.
 */
public final class SimMonitor {
    private record PendingStoreWrite(StoreTransaction transaction, Runnable durable) {}

    private final int rank;
    private final ClusterBlueprint blueprint;
    private final SimNetwork network;
    private final Function<Instant, MonMap> firstMap;
    private final SimHost host;
    private final RandomGenerator random;
    private final SimDiskTiming disk;
    private final MemoryKeyValueStore stored = new MemoryKeyValueStore();
    private KeyValueStore store = stored;
    private final ArrayDeque<PendingStoreWrite> uncommitted = new ArrayDeque<>();
    private MonDaemon daemon;
    private @Nullable MgrDaemon manager;
    private @Nullable Config managerConfig;
    private @Nullable FollowedAddresses followed;
    private Runnable afterWrite = () -> {};
    private String release = "";
    private boolean toleratesManagerFailures;

    SimMonitor(int rank, ClusterBlueprint blueprint, SimNetwork network, Function<Instant, MonMap> firstMap) {
        this(rank, blueprint, network, firstMap, null);
    }

    /**
     * Creates the simulated monitor of a rank with its host and its disk.
     *
     * @param firstMap returns the monitor map with which the monitor's store is created
     * @param followed null if the monitor has its address in that map
     */
    SimMonitor(
            int rank,
            ClusterBlueprint blueprint,
            SimNetwork network,
            Function<Instant, MonMap> firstMap,
            @Nullable FollowedAddresses followed) {
        this.followed = followed;
        this.rank = rank;
        this.firstMap = firstMap;
        this.blueprint = blueprint;
        this.network = network;
        Simulation simulation = network.simulation();
        host = new SimHost(simulation, "mon." + name());
        random = simulation.newRandom();
        disk = new SimDiskTiming(host, simulation.newRandom());
        MonDaemon.makeStore(store, firstMap.apply(host.now()), blueprint.keyring());
        daemon = run();
    }

    public String name() {
        return ClusterBlueprint.monitorName(rank);
    }

    /** Returns the store as the monitor sees it. */
    public KeyValueStore store() {
        return store;
    }

    /** Returns the store as it is on the disk, where it may be encrypted. */
    MemoryKeyValueStore stored() {
        return stored;
    }

    /**
     * Sets a task to run whenever a write has become durable, before the monitor is notified. The task may crash the
     * monitor between two durable writes.
     */
    public void afterWrite(Runnable task) {
        afterWrite = task;
    }

    /**
     * Sets a task that runs once, when {@code count} more writes have become durable and before the monitor is
     * notified.
     */
    public void afterWrites(int count, Runnable task) {
        int[] left = {count};
        afterWrite = () -> {
            if (--left[0] == 0) {
                task.run();
            }
        };
    }

    /** Makes the monitor report a release of Spirula from its next start on. */
    public void reportRelease(String version) {
        release = version;
    }

    private MonDaemon run() {
        Map<String, String> metadata = release.isEmpty()
                ? Map.of("hostname", host.name())
                : new TreeMap<>(Map.of("hostname", host.name(), ReportedCephVersion.SPIRULA_VERSION_KEY, release));
        var env = new MonDaemon.Env(
                host,
                random,
                store,
                this::commit,
                network.messengers(host),
                blueprint.config(new EntityName(EntityType.MON, name())),
                metadata,
                this::createManager);
        MonDaemon started = new MonDaemon(name(), env, followed);
        host.execute(started::start);
        return started;
    }

    private MgrDaemon createManager(MgrToMonInterface link, MonToMgrInterface.StartupContext context) {
        var clients = ModuleClientFactories.on(new SimClientRuntime(host, network, random));
        manager = new MgrDaemon(
                new MgrDaemon.Env(host, random, network.messengers(host), clients, this::managerFailed), link, context);
        managerConfig = context.config();
        return manager;
    }

    /** Fails the simulation, because the manager survives its own bugs and would hide them. */
    private void managerFailed(Throwable error) {
        if (!toleratesManagerFailures) {
            host.execute(() -> {
                throw new IllegalStateException("the manager of mon." + name() + " has failed", error);
            });
        }
    }

    /** Keeps an exception in this monitor's manager from failing the run, for tests that plant one. */
    public void tolerateManagerFailures() {
        toleratesManagerFailures = true;
    }

    private void commit(StoreTransaction transaction, Runnable durable) {
        uncommitted.add(new PendingStoreWrite(transaction, durable));
        disk.write(() -> {
            PendingStoreWrite oldest = uncommitted.remove();
            store.apply(oldest.transaction);
            afterWrite.run();
            if (host.isUp()) {
                oldest.durable.run();
            }
        });
    }

    /** Sets the addresses that the monitor follows from its next start on. */
    public void follow(FollowedAddresses addresses) {
        followed = addresses;
    }

    public SimDiskTiming disk() {
        return disk;
    }

    public SimHost host() {
        return host;
    }

    public MonDaemon daemon() {
        return daemon;
    }

    public MgrDaemon manager() {
        return Objects.requireNonNull(manager);
    }

    Config managerConfig() {
        return Objects.requireNonNull(managerConfig);
    }

    OptionalInt leaderEpoch() {
        return daemon.leaderEpoch();
    }

    QuorumStatus status() {
        return daemon.quorum();
    }

    public void crash() {
        if (!host.isUp()) {
            return;
        }
        host.crash();
        for (int kept = disk.crash(uncommitted.size()); kept > 0; kept--) {
            store.apply(uncommitted.remove().transaction);
        }
        uncommitted.clear();
    }

    /** Replaces the disk of a crashed monitor. The new store contains only the first monitor map and the keyring. */
    void replaceDisk() {
        StoreTransaction nothing = new StoreTransaction();
        store.scanAll("", "", (prefix, key, value) -> {
            nothing.erase(prefix, key);
            return true;
        });
        store.apply(nothing);
        MonDaemon.makeStore(store, firstMap.apply(host.now()), blueprint.keyring());
    }

    public void restart() {
        if (host.isUp()) {
            return;
        }
        host.restart();
        daemon = run();
    }

    /** Restarts a crashed monitor with a wrapping key, which it keeps for later restarts. */
    void restart(WrappingKey wrapping) {
        store = EncryptedStore.open(stored, wrapping, random).rewrap(wrapping);
        restart();
    }
}
