package io.spirula.mon.daemon;

import static io.spirula.common.config.ClientConf.MON_HOST;
import static io.spirula.common.config.MgrConf.MGR_NAME;
import static io.spirula.common.config.MonConf.MON_DATA;
import static io.spirula.common.config.MonConf.MON_HEALTH_RUNBOOK;

import io.spirula.common.admin.AdminSocketService;
import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.MonHostLookup;
import io.spirula.common.config.SystemNameService;
import io.spirula.common.daemon.BindAddressPicker;
import io.spirula.common.daemon.ClockMarkFile;
import io.spirula.common.daemon.CrashReporter;
import io.spirula.common.daemon.DaemonCommandLine;
import io.spirula.common.daemon.DaemonMainRunner;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.env.Reactor;
import io.spirula.common.kms.SealedText;
import io.spirula.common.kms.WrappingKey;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.mgrlink.MonToMgrInterface;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.store.MountCheck;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mon.monmap.MkfsStoreData;
import io.spirula.mon.quorum.MonState;
import io.spirula.mon.store.EncryptedStore;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.RocksKeyValueStore;
import io.spirula.mon.store.StoreFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The program {@code ceph-mon}. With {@code --mkfs} it creates a monitor's store; with {@code --extract-monmap} and
 * {@code --inject-monmap} it exports and replaces the monitor map in the store. Otherwise it runs a monitor in the
 * foreground until SIGTERM.
 */
public final class MonMain {
    private static final Logger LOG = LoggerFactory.getLogger(MonMain.class);

    /** The longest wait of a monitor that keeps failing. It is short, because the others may need it for a quorum. */
    private static final Duration RESTART_DELAY_MAX = Duration.ofMinutes(10);

    private static final Duration DNS_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration DNS_RETRY = Duration.ofSeconds(1);
    private static final Duration MANAGER_STOP_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration STATE_TIMEOUT = Duration.ofMinutes(1);
    private static final String EXTRACT = "--extract-monmap";
    private static final String INJECT = "--inject-monmap";
    private static final Set<String> OWN_OPTIONS = Set.of("--monmap", EXTRACT, INJECT);

    /**
     * Creates the manager that runs in a monitor's process. The launcher supplies it, so that the monitor's code does
     * not depend on the manager's.
     */
    @FunctionalInterface
    public interface ManagerProvider {
        /**
         * Returns the factory for a manager that runs on a reactor of its own, with messengers on that reactor.
         *
         * @param failures receives the exceptions that stop a module or restart the manager
         */
        MonToMgrInterface.Factory on(
                Reactor reactor, RandomGenerator random, MessengerFactory messengers, Consumer<Throwable> failures);
    }

    /** Returns the addresses that a monitor follows, or null if it has none, once its store is open. */
    @FunctionalInterface
    private interface AddressSource {
        @Nullable
        FollowedAddresses find(KeyValueStore store) throws InterruptedException;
    }

    private MonMain() {}

    /**
     * Runs the program and returns its exit code.
     *
     * @param managers creates the manager of the monitor's process
     */
    public static int run(List<String> args, DaemonLogControl log, ManagerProvider managers) {
        DaemonMainRunner program = new DaemonMainRunner("ceph-mon", Set.of(StoreFailure.class));
        return program.run(() -> {
            DaemonCommandLine options = DaemonCommandLine.parse(args, EntityType.MON, OWN_OPTIONS, System.getenv());
            String name = options.config().name().id();
            if (name.isEmpty() || options.config().name().type() != EntityType.MON) {
                throw new ConfigException("the monitor's name is missing: use -i NAME");
            }
            Path directory = Path.of(options.config().get(MON_DATA));
            if (options.mkfs()) {
                MountCheck.ofProcess().requireVolume(directory);
                return new MonMkfs(options, name, directory, new SystemNameService(DNS_TIMEOUT)).make();
            }
            requireStore(directory);
            String inject = options.values().get(INJECT);
            String extract = options.values().get(EXTRACT);
            if (inject != null || extract != null) {
                try (KeyValueStore store = EncryptedStore.open(
                        directory.resolve("store.db"), WrappingKey.of(options.config()), new SecureRandom())) {
                    if (inject != null) {
                        new MonMapFile(Path.of(inject)).inject(store, name);
                    } else {
                        new MonMapFile(Path.of(extract)).extract(store);
                    }
                }
                return 0;
            }
            program.installSignalHandlers(log);
            AddressSource byNames = store -> followNames(program, options.config(), store);
            hostOnDisk(program, options.config(), byNames, log, managers, _ -> {});
            return 0;
        });
    }

    /**
     * Returns the addresses that the monitors' DNS names give, and waits until they tell this monitor's own. Returns
     * null if the configuration has no names, or if a shutdown is requested meanwhile.
     */
    private static @Nullable FollowedAddresses followNames(DaemonOwner program, Config config, KeyValueStore store)
            throws InterruptedException {
        if (!NamedMonAddress.appliesTo(config)) {
            return null;
        }
        String name = config.name().id();
        MonInfo self = MkfsStoreData.map(store).monitors().get(name);
        MonHostLookup others = new MonHostLookup(config.get(MON_HOST));
        String reported = "";
        do {
            var address = new NamedMonAddress(config, new SystemNameService(DNS_TIMEOUT), NamedMonAddress::canListenAt);
            switch (address.decide(self)) {
                case NamedMonAddress.Decision.Stay _ -> {
                    return new FollowedAddresses(EntityAddrs.NONE, others);
                }
                case NamedMonAddress.Decision.Move(EntityAddrs own) -> {
                    return new FollowedAddresses(own, others);
                }
                case NamedMonAddress.Decision.Wait(String reason) -> {
                    if (!reason.equals(reported)) {
                        reported = reason;
                        LOG.warn("mon.{} waits for the DNS: {}", name, reason);
                    }
                }
            }
        } while (program.pause(DNS_RETRY));
        return null;
    }

    /** Makes the copy of the runbook in the distribution the default, if the monitor runs from a distribution. */
    private static Config withInstalledRunbook(Config config) {
        String home = System.getProperty("spirula.home");
        return home == null
                ? config
                : config.withDefaults(Map.of(MON_HEALTH_RUNBOOK.name(), home + "/share/docs/operate/health-checks.md"));
    }

    private static void requireStore(Path directory) {
        if (!Files.isDirectory(directory)) {
            throw new ConfigException(
                    "monitor data directory at '" + directory + "' does not exist: have you run 'mkfs'?");
        }
    }

    /**
     * Runs a monitor and its manager until their owner stops them. Throws the reason if the monitor fails.
     *
     * @param started receives a source of the monitor's state for other threads, as soon as the monitor listens
     */
    public static void host(
            DaemonOwner program,
            Config local,
            DaemonLogControl log,
            ManagerProvider managers,
            Consumer<Supplier<MonState>> started)
            throws InterruptedException {
        host(program, local, null, log, managers, started);
    }

    /**
     * Runs a monitor and its manager until their owner stops them. Throws the reason if the monitor fails.
     *
     * @param followed the monitors' current addresses, or null if this monitor keeps its address of the monitor map
     * @param started receives a source of the monitor's state for other threads, as soon as the monitor listens
     */
    public static void host(
            DaemonOwner program,
            Config local,
            @Nullable FollowedAddresses followed,
            DaemonLogControl log,
            ManagerProvider managers,
            Consumer<Supplier<MonState>> started)
            throws InterruptedException {
        hostOnDisk(program, local, _ -> followed, log, managers, started);
    }

    private static void hostOnDisk(
            DaemonOwner program,
            Config local,
            AddressSource addresses,
            DaemonLogControl log,
            ManagerProvider managers,
            Consumer<Supplier<MonState>> started)
            throws InterruptedException {
        Config given = withInstalledRunbook(local);
        String name = given.name().id();
        Path directory = Path.of(given.get(MON_DATA));
        WrappingKey wrapping = WrappingKey.of(given);
        EncryptedStore.requireKey(directory.resolve("store.db"), wrapping); // Crash reporting already writes files.
        CrashReporter crashes = program.recordCrashes(given, MON_DATA);
        if (!program.awaitRestartDelay(RESTART_DELAY_MAX)) {
            return;
        }
        RandomGenerator random = new SecureRandom();
        try (KeyValueStore disk = RocksKeyValueStore.open(directory.resolve("store.db"))) {
            EncryptedStore found = EncryptedStore.open(disk, wrapping, random);
            new SealedText(wrapping, random).reseal(directory.resolve("keyring"));
            EncryptedStore store = found.rewrap(wrapping);
            Config config = MonStartupState.isPlaced(store, name) ? given : BindAddressPicker.withPublic(given);
            FollowedAddresses followed = addresses.find(store);
            if (!program.isStopRequested()) {
                serve(program, config, followed, store, crashes, log, managers, started);
            }
        } catch (IOException e) {
            throw new StoreFailure("cannot change the encryption of the keyring in '" + directory + "': " + e, e);
        }
        program.rethrow();
        LOG.info("mon.{} stopped", name);
    }

    /** Runs a monitor like {@link #host}, on a store in memory in place of {@code mon_data}. */
    public static void hostInMemory(
            DaemonOwner program,
            Config config,
            KeyValueStore store,
            ManagerProvider managers,
            Consumer<Supplier<MonState>> started)
            throws InterruptedException {
        CrashReporter crashes = program.recordCrashes(config, null);
        serve(program, config, null, store, crashes, DaemonLogControl.NONE, managers, started);
        program.rethrow();
    }

    private static void serve(
            DaemonOwner program,
            Config config,
            @Nullable FollowedAddresses followed,
            KeyValueStore store,
            CrashReporter crashes,
            DaemonLogControl log,
            ManagerProvider managers,
            Consumer<Supplier<MonState>> started)
            throws InterruptedException {
        String name = config.name().id();
        EntityName managerName =
                new EntityName(EntityType.MGR, config.ifSet(MGR_NAME).orElse(name));
        NettyReactor reactor = program.startReactor("mon");
        // A manager stores nothing itself, and must close its servers even after the monitor's abort.
        NettyReactor managerReactor = NettyReactor.start("mgr", program::die, reactor.clockGuard());
        CompletableFuture<MonToMgrInterface> manager = new CompletableFuture<>();
        CommitThread commits = new CommitThread(store, reactor, program::failed);
        RandomGenerator random = new SecureRandom();

        Map<String, String> metadata = metadata(program.hostMetadata());
        if (store instanceof EncryptedStore encrypted) {
            metadata.putAll(encrypted.metadata());
        }
        try (var _ = store.diskUsage() == null
                ? null
                : ClockMarkFile.keep(Path.of(config.get(MON_DATA)), reactor.clockGuard(), config)) {
            MonDaemon.Env env = new MonDaemon.Env(
                    reactor,
                    random,
                    store,
                    commits,
                    messengers(reactor, random, config, program),
                    config,
                    metadata,
                    (link, context) -> {
                        manager.complete(managers.on(
                                        managerReactor,
                                        random,
                                        messengers(managerReactor, random, config, program),
                                        error -> crashes.record(managerName, error))
                                .create(link, context));
                        return manager.join();
                    });
            MonDaemon daemon = DaemonOwner.on(reactor, () -> {
                MonDaemon d = new MonDaemon(name, env, followed);
                d.whenOut(why -> program.failed(
                        d.monmap().map().rank(name) < 0 ? new StoreFailure.Removed(why) : new StoreFailure(why)));
                d.start();
                return d;
            });
            started.accept(() -> stateOf(daemon, reactor));
            program.joining();
            LOG.info("mon.{} listens on {}", name, daemon.addrs());
            crashes.startPosting(() -> CompletableFuture.supplyAsync(() -> ownAccess(daemon, config), reactor)
                    .join());
            AdminSocketService adminSocket = DaemonOwner.on(
                    reactor, () -> AdminSocketService.open(config, daemon.adminCommands(), reactor, log));
            program.awaitStop(config, reactor, managerReactor);
            adminSocket.close();
            DaemonOwner.on(reactor, () -> {
                daemon.stop();
                return daemon;
            });
            awaitManagerStop(managerReactor);
        } finally {
            if (reactor.aborted().isDone() && manager.isDone()) {
                manager.join().stop();
            }
            commits.close();
            managerReactor.close();
            program.end(reactor);
        }
    }

    private static MonState stateOf(MonDaemon daemon, Reactor reactor) {
        try {
            return BlockingReactorCall.get(reactor, () -> daemon.quorum().state(), STATE_TIMEOUT);
        } catch (TimeoutException | RejectedExecutionException e) {
            return MonState.PROBING; // A monitor that hangs or has stopped is in no quorum.
        }
    }

    /** Returns the means to connect to a monitor as a client with the key {@code mon.}. Must run on its reactor. */
    private static CrashReporter.MonitorAccess ownAccess(MonDaemon daemon, Config config) {
        EntityName name = new EntityName(EntityType.MON, "");
        EntityAuth auth = daemon.auth().keyServer().find(name);
        return new CrashReporter.MonitorAccess(
                config.as(name),
                auth == null ? Keyring.EMPTY : Keyring.of(name, auth.key()),
                MonInfo.unnamed(List.of(daemon.addrs())));
    }

    /** Waits for the task in which the manager stops. A manager that hangs must not keep the store open. */
    private static void awaitManagerStop(Reactor managerReactor) {
        try {
            BlockingReactorCall.get(managerReactor, () -> true, MANAGER_STOP_TIMEOUT);
        } catch (TimeoutException e) {
            LOG.warn("the manager has not stopped within {} s", MANAGER_STOP_TIMEOUT.toSeconds());
        }
    }

    private static MessengerFactory messengers(
            NettyReactor reactor, RandomGenerator random, Config config, DaemonOwner program) {
        return program.messengers(reactor, random, DaemonMessages.REGISTRY)
                .adjusted(o -> o.withHeap(program.heapBytes()).withPorts(BindAddressPicker.ports(config)));
    }

    /** Returns the properties of the monitor and its host, as {@code ceph mon metadata} shows them. */
    public static Map<String, String> metadata(Map<String, String> ofHost) {
        Map<String, String> metadata = new TreeMap<>(ofHost);
        metadata.putAll(ReportedCephVersion.METADATA);
        metadata.put("compression_algorithms", "none");
        metadata.put("device_ids", "");
        metadata.put("device_paths", "");
        metadata.put("devices", "");
        return metadata;
    }
}
