package io.spirula.rgw.daemon;

import static io.spirula.common.config.GlobalConf.ADMIN_SOCKET;
import static io.spirula.common.config.RgwConf.RGW_BACKUP_DIR;
import static io.spirula.common.config.RgwConf.RGW_ENABLE_OPS_LOG;
import static io.spirula.common.config.RgwConf.RGW_FRONTENDS;
import static io.spirula.common.config.RgwConf.RGW_OPS_LOG_DATA_BACKLOG;
import static io.spirula.common.config.RgwConf.RGW_OPS_LOG_FILE_PATH;
import static io.spirula.common.config.RgwConf.RGW_REPLICATION_WARN_AGE;
import static io.spirula.common.config.RgwConf.RGW_TRUSTED_PROXIES;
import static io.spirula.common.config.RgwConf.RGW_ZONE;

import io.spirula.common.admin.AdminCommands;
import io.spirula.common.admin.AdminSocketService;
import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.command.CommandTable;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.HostName;
import io.spirula.common.config.OptionSupportCheck;
import io.spirula.common.daemon.DaemonMainRunner;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.daemon.SecretOutput;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.types.EntityType;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.rgw.crypt.EncryptAllRecord;
import io.spirula.rgw.repair.DamagedIndexMonitor;
import io.spirula.rgw.s3.TrustedProxyHeaders;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.file.FileStore;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.zone.RealmMembership;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The program {@code radosgw}. Serves S3 from a cluster, or with {@code --standalone DIR} from a directory, until
 * SIGTERM.
 */
public final class RgwMain {
    /** The exceptions that an operator can act on, and that are no crashes. */
    public static final Set<Class<? extends RuntimeException>> USER_ERRORS =
            Set.of(StoreException.class, RadosException.class);

    private static final Logger LOG = LoggerFactory.getLogger(RgwMain.class);

    /** The time for the requests in flight at a stop. An SDK does not repeat a download that breaks off. */
    private static final Duration DRAIN_TIME = Duration.ofSeconds(2);

    private final DaemonOwner program;
    private final GatewayArguments arguments;
    private final Config config;
    private final DaemonLogControl log;
    private final Consumer<String> waiting;
    private final Consumer<Started> started;
    private final GatewayProvisioning provisioning;
    private final GatewayReactors reactors;
    private final ClusterStartup cluster;
    private boolean hasListened;

    /**
     * A gateway that has begun to listen.
     *
     * @param console the URL of its own console, if it has one
     * @param key the first user's key, if this gateway manages that user
     * @param isKeyNew whether this start has generated the key
     * @param rootKeys reads the keys that have the root's rights now; nothing if another zone is the master
     */
    public record Started(
            List<String> urls,
            @Nullable String console,
            User.@Nullable AccessKey key,
            boolean isKeyNew,
            Supplier<CompletableFuture<Optional<List<User.AccessKey>>>> rootKeys) {}

    private RgwMain(
            DaemonOwner program,
            GatewayArguments arguments,
            DaemonLogControl log,
            boolean hasRoot,
            Consumer<String> waiting,
            Consumer<Started> started) {
        this.program = program;
        this.arguments = arguments;
        this.config = arguments.config();
        this.log = log;
        this.waiting = waiting;
        this.started = started;
        this.provisioning = new GatewayProvisioning(arguments, hasRoot);
        this.reactors = new GatewayReactors(program, config);
        this.cluster = new ClusterStartup(program, config, reactors);
    }

    public static void main(String[] args) {
        System.exit(run(List.of(args), DaemonLogControl.NONE, StandaloneAdministration.NONE));
    }

    /** Runs the program and returns its exit code. */
    public static int run(List<String> args, DaemonLogControl log, StandaloneAdministration administration) {
        DaemonMainRunner program = new DaemonMainRunner("radosgw", USER_ERRORS);
        return program.run(() -> {
            GatewayArguments arguments = GatewayArguments.parse(args);
            program.installSignalHandlers(log);
            String directory = arguments.directory();
            return new RgwMain(
                            program, arguments, log, directory != null, x -> {}, started -> print(started, directory))
                    .serve(administration);
        });
    }

    /**
     * Runs a gateway on a cluster until its owner stops it. Throws the reason if the gateway fails.
     *
     * @param hasRoot whether it manages the first user as a root, as a standalone gateway does
     * @param rootKey the first user's key; null to keep the stored one, or to generate one for a root
     * @param waiting is called with the reason while the gateway waits for the end of older gateways
     * @param started is called when the gateway listens
     */
    public static void host(
            DaemonOwner owner,
            Config config,
            boolean hasRoot,
            User.@Nullable AccessKey rootKey,
            DaemonLogControl log,
            Consumer<String> waiting,
            Consumer<Started> started)
            throws InterruptedException {
        RgwMain main = new RgwMain(owner, GatewayArguments.of(config), log, hasRoot, waiting, started);
        AdminSocketService.observeLogLevels(config, log);
        main.serveCluster(main.arguments.endpoints(), rootKey);
        main.reactors.close();
        owner.rethrow();
    }

    /** Throws a {@link ConfigException} for the local options with which a gateway on a cluster would not start. */
    public static void requireUsableOnCluster(Config config) {
        ClusterStartup.requireNoBackups(config);
        OptionSupportCheck.requireSupported(EntityType.CLIENT, config.localValues());
    }

    /** Prints how to reach a gateway that manages the first user. Only a standalone gateway generates a key. */
    private static void print(Started gateway, @Nullable String directory) {
        User.AccessKey key = gateway.key;
        if (key == null && directory == null) {
            return;
        }
        System.out.println("S3 endpoint  " + String.join(" ", gateway.urls));
        if (gateway.console != null) {
            System.out.println("console      " + gateway.console);
        }
        if (key != null) {
            System.out.println("access key   " + key.accessKey());
        }
        if (key != null && directory != null && gateway.isKeyNew) {
            String command = RootKey.commandToShow(GatewayArguments.STANDALONE, Path.of(directory));
            System.out.println("secret key   " + SecretOutput.orCommand(key.secretKey(), command));
        }
    }

    private int serve(StandaloneAdministration administration) throws InterruptedException {
        config.file()
                .requireNoneMissedBy(config, section -> section.equals("client.rgw") || !section.startsWith("client."));
        AdminSocketService.observeLogLevels(config, log);
        List<FrontendEndpoint> endpoints = arguments.endpoints();
        User.AccessKey given = arguments.givenKey();
        arguments.checkIfEmpty();
        String directory = arguments.directory();
        if (directory == null) {
            serveCluster(endpoints, given);
        } else {
            if (!FileStore.exists(Path.of(directory))) { // A refusal must leave no store behind.
                provisioning.requireSafeForNewStore(given, FrontendEndpoint.areLoopback(endpoints));
                LOG.info("'{}' has no store, so one is created if it is empty", directory);
            }
            new StandaloneStartup(config, reactors, administration)
                    .run(Path.of(directory), all -> serve(all, null, endpoints, given));
        }
        reactors.close();
        program.rethrow();
        return 0;
    }

    /** @param local the endpoints, unless the monitors' configuration names others */
    private void serveCluster(List<FrontendEndpoint> local, User.@Nullable AccessKey given)
            throws InterruptedException {
        cluster.run(
                (all, rados) -> {
                    boolean isCentral = config.centralValues().containsKey(RGW_FRONTENDS.name());
                    serve(all, rados, isCentral ? arguments.endpoints() : local, given);
                },
                () -> hasListened);
    }

    private @Nullable OpsLogWriter openOpsLog() {
        String file = config.get(RGW_OPS_LOG_FILE_PATH);
        return config.get(RGW_ENABLE_OPS_LOG)
                ? new OpsLogWriter(file.isEmpty() ? null : Path.of(file), config.get(RGW_OPS_LOG_DATA_BACKLOG))
                : null;
    }

    /**
     * Starts the gateway on a store, and serves S3 on the endpoints until the process is told to stop.
     *
     * @param rados the cluster connection; null for a standalone gateway
     */
    private void serve(
            List<GatewayReactor> all,
            @Nullable Rados rados,
            List<FrontendEndpoint> endpoints,
            User.@Nullable AccessKey given)
            throws InterruptedException {
        Consumer<String> report = rados == null ? waiting : waiting.andThen(why -> cluster.reportWait(rados, why));
        try (var changeover = new GatewayChangeover(program, reactors.main(), endpoints, report)) {
            if (changeover.openRoot(all.getFirst().store())) {
                serveAfter(changeover, all, rados, endpoints, given);
            }
        }
    }

    @SuppressWarnings("try") // A resource only has to stay open.
    private void serveAfter(
            GatewayChangeover changeover,
            List<GatewayReactor> all,
            @Nullable Rados rados,
            List<FrontendEndpoint> endpoints,
            User.@Nullable AccessKey given)
            throws InterruptedException {
        NettyReactor reactor = all.getFirst().reactor();
        GatewayStore store = all.getFirst().store();
        boolean standalone = rados == null;
        Config effective =
                StoreCalls.await(new EncryptAllRecord(store.table(GatewayMetadata.ROOT)).asDefaultOf(config));
        try (OpsLogWriter opsLog = openOpsLog();
                GatewayServer gateway = StoreCalls.await(GatewayServer.open(
                        all,
                        GatewaySettings.of(effective, standalone, opsLog),
                        reactor.clock(),
                        program.heapBytes(),
                        HostName.brief(program.hostName())));
                BackupSchedule backups = store instanceof FileStore files
                                && !config.get(RGW_BACKUP_DIR).isEmpty()
                        ? new BackupSchedule(files.backups(), config, reactor.clock())
                        : null;
                GatewayMetrics metrics = new GatewayMetrics(config, reactor);
                AdminSocketService unusedSocket = administer(reactor, gateway, standalone)) {
            requireZone(gateway.site().membership());
            DaemonOwner.on(reactor, () -> gateway.objects().tenants().follow(config));
            metrics.serve(gateway, backups);
            if (store instanceof FileStore files) { // A cluster's OSDs scrub by themselves.
                gateway.scrubObjects(files::reportDamage);
                new WrappingKeyLabel(files.directory())
                        .write(gateway.objects().keyRing().store().wrappedBy());
            }
            boolean isLoopbackOnly = FrontendEndpoint.areLoopback(endpoints);
            // Clients that wait for the port can use the keys and the buckets as soon as it is open.
            RootKeyStartup.Outcome root = provisioning.apply(gateway, reactor, given, isLoopbackOnly);
            var guessable =
                    new GuessableRootKeys(gateway.objects().users(), AdminCommandLine.of(store), isLoopbackOnly);
            changeover.closePorts();
            GatewayPorts ports = GatewayPorts.open(gateway, endpoints, config);
            hasListened = true;
            for (GatewayReactor each : all) { // The start waits for absent OSDs, and requests do not.
                if (each.store() instanceof RadosStore driver) {
                    ClusterAccess.failFast(driver.client());
                }
            }
            watchHealth(gateway, rados, guessable, ports);
            logProxies(effective);
            reactor.execute(guessable::refresh);
            LOG.info("reactors: {}, connection limit: {}", all.size(), gateway.maxConnections());
            LOG.info("serving S3 on {}", String.join(" ", ports.urls()));
            started.accept(new Started(
                    ports.urls(),
                    ports.console(),
                    root.key(),
                    root.isGenerated(),
                    () -> StoreCalls.on(reactor, () -> GatewayProvisioning.rootKeys(gateway))));
            if (backups != null) {
                backups.start();
            }
            reactors.awaitStop();
            program.rethrow();
            drain(gateway);
        }
    }

    /** Starts the checks whose warnings the log shows, and which a gateway on a cluster reports to the manager. */
    private void watchHealth(
            GatewayServer gateway, @Nullable Rados rados, GuessableRootKeys guessable, GatewayPorts ports) {
        NettyReactor reactor = reactors.main();
        GatewayStorageLayer layer = gateway.objects();
        var warnings = new ReplicationWarnings(
                gateway.replication()::statuses, () -> config.get(RGW_REPLICATION_WARN_AGE), reactor.clock());
        reactor.execute(() -> warnings.start(reactor));
        UnsafeBuckets unsafeBuckets = new UnsafeBuckets(layer.metadata(), layer.store(), layer.background(), reactor);
        reactor.execute(unsafeBuckets::start);
        if (rados != null) { // The manager takes a gateway that reports for one that serves.
            DamagedIndexMonitor indexes = new DamagedIndexMonitor(
                    layer.metadata(),
                    layer.storage(),
                    layer.ids(),
                    layer.background(),
                    layer.storeErrors(),
                    layer.store().repair().orElseThrow(),
                    reactor);
            indexes.start();
            new SyncStatusReporter(
                            reactor,
                            rados,
                            gateway,
                            indexes,
                            warnings,
                            unsafeBuckets,
                            guessable,
                            ports.reportedUrls(),
                            cluster.description())
                    .start();
        }
    }

    private void drain(GatewayServer gateway) throws InterruptedException {
        NettyReactor reactor = reactors.main();
        // A server stops its OSDs soon after the drain, so most of the usage log is written during it.
        CompletableFuture<?> drained = CompletableFuture.allOf(
                gateway.drain().completeOnTimeout(null, DRAIN_TIME.toMillis(), TimeUnit.MILLISECONDS),
                StoreCalls.on(reactor, gateway::flushUsage));
        StoreCalls.await(drained.thenComposeAsync(unused -> gateway.flushUsage(), reactor), StoreCalls.STOP_TIMEOUT);
    }

    private static void logProxies(Config config) {
        TrustedProxyHeaders headers = GatewaySettings.proxyHeaders(config);
        if (headers.readsHeaders()) {
            LOG.info("forwarding headers count only from {} (rgw_trusted_proxies)", config.get(RGW_TRUSTED_PROXIES));
        }
    }

    /** Serves the admin socket. A standalone gateway has one only on request, because its host has no run_dir. */
    private @Nullable AdminSocketService administer(NettyReactor reactor, GatewayServer gateway, boolean standalone)
            throws InterruptedException {
        if (standalone && config.ifSet(ADMIN_SOCKET).isEmpty()) {
            return null;
        }
        CommandTable commands = new CommandTable();
        new AdminCommands(config, gateway.counters(), gateway.objects().tenants()).register(commands);
        return DaemonOwner.on(reactor, () -> AdminSocketService.open(config, commands, reactor, log));
    }

    /**
     * Fails unless rgw_zone is unset or names the zone that the store holds. A gateway of another zone would mix its
     * data with that zone's.
     */
    private void requireZone(RealmMembership membership) {
        String wanted = config.get(RGW_ZONE);
        var zone = membership.period().zone(membership.self().id());
        if (!wanted.isEmpty() && zone != null && !zone.name().equals(wanted)) {
            throw new ConfigException(
                    "rgw_zone is " + wanted + ", but this store holds the zone " + zone.name() + " and no other");
        }
    }
}
