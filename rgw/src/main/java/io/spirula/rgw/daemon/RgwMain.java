package io.spirula.rgw.daemon;

import static io.spirula.common.config.ClientConf.MON_HOST;
import static io.spirula.common.config.GlobalConf.ADMIN_SOCKET;
import static io.spirula.common.config.RgwConf.RGW_BACKUP_DIR;
import static io.spirula.common.config.RgwConf.RGW_CONSOLE_PORT;
import static io.spirula.common.config.RgwConf.RGW_CONSOLE_S3_URL;
import static io.spirula.common.config.RgwConf.RGW_ENABLE_OPS_LOG;
import static io.spirula.common.config.RgwConf.RGW_FRONTENDS;
import static io.spirula.common.config.RgwConf.RGW_MAX_OBJS_PER_SHARD;
import static io.spirula.common.config.RgwConf.RGW_OPS_LOG_DATA_BACKLOG;
import static io.spirula.common.config.RgwConf.RGW_OPS_LOG_FILE_PATH;
import static io.spirula.common.config.RgwConf.RGW_REPLICATION_WARN_AGE;
import static io.spirula.common.config.RgwConf.RGW_TRUSTED_PROXIES;
import static io.spirula.common.config.RgwConf.RGW_ZONE;

import io.spirula.common.admin.AdminCommands;
import io.spirula.common.admin.AdminSocketService;
import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.admin.http.PrometheusScrapeHandler;
import io.spirula.common.command.CommandTable;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.HostName;
import io.spirula.common.config.OptionSupportCheck;
import io.spirula.common.config.RgwConf;
import io.spirula.common.daemon.ClockMarkFile;
import io.spirula.common.daemon.CrashReporter;
import io.spirula.common.daemon.DaemonCommandLine;
import io.spirula.common.daemon.DaemonMainRunner;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.daemon.GatedFormat;
import io.spirula.common.daemon.MetricsEndpoint;
import io.spirula.common.daemon.MonitorNames;
import io.spirula.common.daemon.SecretOutput;
import io.spirula.common.daemon.ShellSyntax;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.MetricType;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.common.monclient.InitialMonitors;
import io.spirula.common.msgr.MessageRegistry;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.store.MountCheck;
import io.spirula.common.types.EntityType;
import io.spirula.console.s3.GatewayEndpoint;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.librados.RadosException;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.crypt.EncryptAllRecord;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.provision.Declared;
import io.spirula.rgw.provision.DeclaredSecrets;
import io.spirula.rgw.provision.Provisioner;
import io.spirula.rgw.repair.DamagedIndexMonitor;
import io.spirula.rgw.s3.TrustedProxyHeaders;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.file.FileStore;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import io.spirula.rgw.zone.RealmMembership;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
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
    private static final String STANDALONE = "--standalone";
    private static final String IF_EMPTY = "--if-empty";
    private static final String PROVISION = "--provision";
    private static final String PORT = "--port";
    private static final String ACCESS_KEY = "--access-key";
    private static final String SECRET_KEY = "--secret-key";
    /**
     * The configuration default that turns the gateway's Prometheus endpoint off. The manager's service discovery does
     * not list gateways, so the endpoint is useful only on a port that the operator has chosen.
     */
    private static final Map<String, String> NO_METRICS = Map.of("exporter_http_port", "-1");

    /**
     * The typical size in bytes of a bucket index entry, with its overhead. Converts rgw_max_objs_per_shard to
     * {@link RadosStoreSettings#shardBytes}.
     */
    private static final long ENTRY_BYTES = 700;

    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(60);

    /** The time for the requests in flight at a stop. An SDK does not repeat a download that breaks off. */
    private static final Duration DRAIN_TIME = Duration.ofSeconds(2);

    /** The time for the last writes. A process of its own ends sooner after a signal. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(12);

    private final DaemonOwner program;
    private final DaemonCommandLine options;
    private final Config config;
    private final DaemonLogControl log;
    private final StandaloneAdministration administration;
    private final boolean hasRoot;
    private final Consumer<Started> started;
    private final List<Declared> declared;
    private final String provisionFile;
    private final List<NettyReactor> reactors = new ArrayList<>();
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
            DaemonCommandLine options,
            DaemonLogControl log,
            StandaloneAdministration administration,
            boolean hasRoot,
            Consumer<Started> started) {
        this.hasRoot = hasRoot;
        this.started = started;
        this.administration = administration;
        this.log = log;
        this.program = program;
        this.options = options;
        this.config = options.config();
        String file = options.values().get(PROVISION);
        if (file != null && file.isEmpty()) {
            throw new ConfigException(PROVISION + " needs a file");
        }
        Config withFile = file == null ? config : config.with(Map.of(RgwConf.RGW_PROVISION_FILE.name(), file));
        this.provisionFile = withFile.get(RgwConf.RGW_PROVISION_FILE);
        this.declared = StartupProvisioning.read(withFile, System.getenv(), hasRoot);
    }

    public static void main(String[] args) {
        System.exit(run(List.of(args), DaemonLogControl.NONE, StandaloneAdministration.NONE));
    }

    /** Runs the program and returns its exit code. */
    public static int run(List<String> args, DaemonLogControl log, StandaloneAdministration administration) {
        DaemonMainRunner program = new DaemonMainRunner("radosgw", USER_ERRORS);
        return program.run(() -> {
            DaemonCommandLine options = parse(args);
            program.installSignalHandlers(log);
            return new RgwMain(
                            program,
                            options,
                            log,
                            administration,
                            options.values().containsKey(STANDALONE),
                            started -> print(started, options.values().get(STANDALONE)))
                    .serve();
        });
    }

    /**
     * Runs a gateway on a cluster until its owner stops it. Throws the reason if the gateway fails.
     *
     * @param hasRoot whether it manages the first user as a root, as a standalone gateway does
     * @param rootKey the first user's key; null to keep the stored one, or to generate one for a root
     * @param started is called when the gateway listens
     */
    public static void host(
            DaemonOwner owner,
            Config config,
            boolean hasRoot,
            User.@Nullable AccessKey rootKey,
            DaemonLogControl log,
            Consumer<Started> started)
            throws InterruptedException {
        var options = new DaemonCommandLine(config, false, Map.of());
        RgwMain main = new RgwMain(owner, options, log, StandaloneAdministration.NONE, hasRoot, started);
        AdminSocketService.observeLogLevels(config, log);
        main.serveCluster(main.endpoints(), rootKey);
        main.reactors.forEach(NettyReactor::close);
        owner.rethrow();
    }

    /** Throws a {@link ConfigException} for the local options with which a gateway on a cluster would not start. */
    public static void requireUsableOnCluster(Config config) {
        requireNoBackups(config);
        OptionSupportCheck.requireSupported(EntityType.CLIENT, config.localValues());
    }

    private static void requireNoBackups(Config config) {
        if (!config.get(RGW_BACKUP_DIR).isEmpty()) {
            throw new ConfigException("rgw_backup_dir needs --standalone: a cluster's data are on its OSDs");
        }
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
            String command = RootKey.commandToShow(STANDALONE, Path.of(directory));
            System.out.println("secret key   " + SecretOutput.orCommand(key.secretKey(), command));
        }
    }

    private static DaemonCommandLine parse(List<String> args) {
        try {
            return DaemonCommandLine.parse(
                    args,
                    EntityType.CLIENT,
                    Set.of(STANDALONE, IF_EMPTY, PROVISION, PORT, ACCESS_KEY, SECRET_KEY),
                    System.getenv());
        } catch (ConfigException e) {
            throw new ConfigException(e.getMessage() + " (see radosgw --help)", e);
        }
    }

    private int serve() throws InterruptedException {
        config.file()
                .requireNoneMissedBy(config, section -> section.equals("client.rgw") || !section.startsWith("client."));
        AdminSocketService.observeLogLevels(config, log);
        List<FrontendEndpoint> endpoints = endpoints();
        User.AccessKey given = givenKey();
        String directory = options.values().get(STANDALONE);
        checkIfEmpty(directory);
        if (directory != null && !FileStore.exists(Path.of(directory))) { // A refusal must leave no store behind.
            RootKey.requireSafe(given, FrontendEndpoint.areLoopback(endpoints));
            new DeclaredSecrets(declared, FrontendEndpoint.areLoopback(endpoints)).requireSafe();
            LOG.info("'{}' has no store, so one is created if it is empty", directory);
        }
        if (directory != null) {
            serveDirectory(Path.of(directory), endpoints, given);
        } else {
            serveCluster(endpoints, given);
        }
        reactors.forEach(NettyReactor::close);
        program.rethrow();
        return 0;
    }

    private NettyReactor newReactor() {
        reactors.add(program.startReactor(reactors.isEmpty() ? "rgw" : "rgw" + reactors.size()));
        return reactors.getLast();
    }

    private int wantedReactors() {
        return GatewaySettings.reactors(config, Runtime.getRuntime().availableProcessors(), program.heapBytes());
    }

    @SuppressWarnings("try") // A resource only has to stay open.
    private void serveDirectory(Path directory, List<FrontendEndpoint> endpoints, User.@Nullable AccessKey given)
            throws InterruptedException {
        EncryptionSettings encryption = EncryptionSettings.of(config);
        new WrappingKeyLabel(directory).require(encryption.wrappingKey());
        NettyReactor main = newReactor();
        try (FileStore store = FileStore.open(directory, main, true);
                ClockMarkFile unusedMark = ClockMarkFile.keep(directory, main.clockGuard(), config)) {
            MountCheck.ofProcess().note(directory);
            if (store.backups().isSyncPaused()) {
                LOG.warn("{}", SyncPause.notice(directory));
            }
            List<GatewayReactor> all = new ArrayList<>(List.of(new GatewayReactor(main, store)));
            while (all.size() < wantedReactors()) {
                NettyReactor reactor = newReactor();
                all.add(new GatewayReactor(reactor, store.on(reactor)));
            }
            Runnable endAdministration = administration.start(directory, encryption, () -> {
                // Its failures must not end the gateway.
                NettyReactor reactor = NettyReactor.start(
                        "radosgw-admin", e -> LOG.error("a task of radosgw-admin failed", e), main.clockGuard());
                return new GatewayReactor(reactor, store.on(reactor));
            });
            try {
                serve(all, null, endpoints, given);
            } finally {
                endAdministration.run();
            }
        }
    }

    /** Serves with one client of the cluster for each reactor. */
    private void serveCluster(List<FrontendEndpoint> local, User.@Nullable AccessKey given)
            throws InterruptedException {
        requireNoBackups(config);
        program.recordCrashes(config, null).startPosting(this::monitorAccess);
        if (InitialMonitors.areNamed(config)
                && MonitorNames.await(program, config).isEmpty()) {
            return;
        }
        DataBufferPool buffers = DataBufferPool.SHARED;
        List<Rados> clients = new ArrayList<>();
        List<GatewayReactor> all = new ArrayList<>();
        try {
            do {
                NettyReactor reactor = newReactor();
                RandomGenerator random = new SecureRandom();
                RadosEnvironment environment = ClientBootstrap.environment(
                        reactor,
                        random,
                        program.messengers(reactor, random, MessageRegistry.CLIENTS)
                                .adjusted(o -> o.withLentData(buffers)));
                // Only one thread may change a configuration, and each client does that for the monitors.
                clients.add(connect(clients.isEmpty() ? config : config.with(Map.of()), environment));
                if (all.isEmpty()) {
                    OptionSupportCheck.atStart(EntityType.CLIENT, config.centralValues());
                }
                RadosStoreSettings settings = storeSettings().withReactors(wantedReactors());
                RadosStore store = await(RadosStore.open(clients.getLast(), environment, settings, buffers));
                all.add(new GatewayReactor(reactor, store));
            } while (all.size() < wantedReactors());
            boolean isCentral = config.centralValues().containsKey(RGW_FRONTENDS.name());
            serve(all, clients.getFirst(), isCentral ? endpoints() : local, given);
        } catch (RuntimeException e) {
            if (!hasListened && !clients.isEmpty() && !program.hasFailed()) {
                reportStartFailure(clients.getFirst(), e);
            }
            throw e;
        } finally {
            if (!program.hasFailed()) { // Otherwise they have ended with their reactors.
                all.forEach(each -> each.store().close());
                clients.forEach(Rados::close);
            }
        }
    }

    private void reportStartFailure(Rados rados, RuntimeException failure) throws InterruptedException {
        String reason = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        try {
            await(
                    SyncStatusReporter.reportStartFailure(reactors.getFirst(), rados, description(), reason),
                    STOP_TIMEOUT);
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    /** Applies {@code --if-empty}. A directory without a store may be the mount point of a missing disk. */
    private void checkIfEmpty(@Nullable String directory) {
        String choice = options.values().get(IF_EMPTY);
        if (choice != null && (directory == null || !Set.of("create", "fail").contains(choice))) {
            throw new ConfigException("--if-empty is 'create' or 'fail', and needs --standalone");
        }
        if (directory != null && !FileStore.exists(Path.of(directory))) {
            if ("fail".equals(choice)) {
                throw new ConfigException("the directory '" + directory + "' has no store: is its disk mounted?");
            }
            ShellSyntax.refuseIn(Path.of(directory));
            MountCheck.ofProcess().requireMounted(Path.of(directory));
        }
    }

    private CrashReporter.MonitorAccess monitorAccess() {
        return new CrashReporter.MonitorAccess(config, ClientBootstrap.keyring(config), MonitorNames.find(config));
    }

    private Rados connect(Config own, RadosEnvironment environment) {
        try {
            return ClientBootstrap.connect(own, environment);
        } catch (ConfigException e) {
            throw config.get(MON_HOST).isEmpty()
                    ? new ConfigException(e.getMessage() + "; without a cluster, use --standalone DIR", e)
                    : e;
        }
    }

    private List<FrontendEndpoint> endpoints() {
        List<FrontendEndpoint> endpoints = FrontendEndpoint.parse(config.get(RGW_FRONTENDS));
        String port = options.values().get(PORT);
        return port == null
                ? endpoints
                : Stream.concat(
                                FrontendEndpoint.parse("port=" + port).stream(),
                                endpoints.stream().filter(endpoint -> endpoint.certificates() != null))
                        .toList();
    }

    /** Returns the first user's key, or null if none is given. A gateway on a cluster ignores the environment. */
    private User.@Nullable AccessKey givenKey() {
        Map<String, String> values = options.values();
        User.AccessKey key =
                RootKey.of(values.get(ACCESS_KEY), values.get(SECRET_KEY), ACCESS_KEY + " and " + SECRET_KEY);
        return key == null && values.containsKey(STANDALONE) ? RootKey.in(System.getenv()) : key;
    }

    private @Nullable OpsLogWriter openOpsLog() {
        String file = config.get(RGW_OPS_LOG_FILE_PATH);
        return config.get(RGW_ENABLE_OPS_LOG)
                ? new OpsLogWriter(file.isEmpty() ? null : Path.of(file), config.get(RGW_OPS_LOG_DATA_BACKLOG))
                : null;
    }

    private RadosStoreSettings storeSettings() {
        long entries = config.get(RGW_MAX_OBJS_PER_SHARD);
        return entries <= 0
                ? RadosStoreSettings.DEFAULT
                : RadosStoreSettings.DEFAULT.withShardBytes(Math.clamp(entries, 100, 200_000) * ENTRY_BYTES);
    }

    /**
     * Starts the gateway on a store, and serves S3 on the endpoints until the process is told to stop.
     *
     * @param rados the cluster connection; null for a standalone gateway
     */
    @SuppressWarnings("try") // A resource only has to stay open.
    private void serve(
            List<GatewayReactor> all,
            @Nullable Rados rados,
            List<FrontendEndpoint> endpoints,
            User.@Nullable AccessKey given)
            throws InterruptedException {
        NettyReactor reactor = all.getFirst().reactor();
        GatewayStore store = all.getFirst().store();
        boolean standalone = rados == null;
        await(store.createTable(GatewayMetadata.ROOT));
        Config effective = await(new EncryptAllRecord(store.table(GatewayMetadata.ROOT)).asDefaultOf(config));
        try (OpsLogWriter opsLog = openOpsLog();
                GatewayServer gateway = await(GatewayServer.open(
                        all, GatewaySettings.of(effective, standalone, opsLog), reactor.clock(), program.heapBytes()));
                BackupSchedule backups = store instanceof FileStore files
                                && !config.get(RGW_BACKUP_DIR).isEmpty()
                        ? new BackupSchedule(files.backups(), config, reactor.clock())
                        : null;
                MetricsEndpoint metrics = new MetricsEndpoint(config.withDefaults(NO_METRICS), "0.0.0.0");
                AdminSocketService unusedSocket = administer(reactor, gateway, standalone)) {
            requireZone(gateway.site().membership());
            DaemonOwner.on(reactor, () -> gateway.objects().tenants().follow(config));
            PrometheusScrapeHandler.MetricsCollector own = metrics(
                    MetricsEndpoint.counters(reactor, gateway.counters(), Labels.of("instance_id", instance())));
            metrics.setSource(() -> addMetrics(own.read(), gateway, backups));
            if (store instanceof FileStore files) { // A cluster's OSDs scrub by themselves.
                gateway.scrubObjects(files::reportDamage);
                new WrappingKeyLabel(files.directory())
                        .write(gateway.objects().keyRing().store().wrappedBy());
            }
            boolean isLoopbackOnly = FrontendEndpoint.areLoopback(endpoints);
            // Clients that wait for the port can use the keys and the buckets as soon as it is open.
            RootKeyStartup.Outcome root = provision(gateway, reactor, given, isLoopbackOnly);
            var guessable =
                    new GuessableRootKeys(gateway.objects().users(), AdminCommandLine.of(store), isLoopbackOnly);
            List<String> urls = new ArrayList<>();
            List<String> reportedUrls = new ArrayList<>();
            for (FrontendEndpoint endpoint : endpoints) {
                int port = listen(gateway, endpoint);
                urls.add(endpoint.url(port));
                reportedUrls.add(endpoint.reportedUrl(port));
            }
            String console = serveConsole(gateway, endpoints, urls);
            hasListened = true;
            var warnings = new ReplicationWarnings(
                    gateway.replication()::statuses, () -> config.get(RGW_REPLICATION_WARN_AGE), reactor.clock());
            reactor.execute(() -> warnings.start(reactor));
            UnsafeBuckets unsafeBuckets = new UnsafeBuckets(gateway.objects().metadata(), gateway.objects().store(), gateway.objects().background(), reactor);
            reactor.execute(unsafeBuckets::start);
            if (rados != null) { // The manager takes a gateway that reports for one that serves.
                DamagedIndexMonitor indexes = new DamagedIndexMonitor(
                        gateway.objects().metadata(), gateway.objects().storage(), gateway.objects().ids(), gateway.objects().background(), gateway.objects().storeErrors(), store.repair().orElseThrow(), reactor);
                indexes.start();

                new SyncStatusReporter(
                                reactor,
                                rados,
                                gateway,
                                indexes,
                                warnings,
                                unsafeBuckets,
                                guessable,
                                reportedUrls,
                                description())
                        .start();
            }
            logProxies(effective);
            reactor.execute(guessable::refresh);
            LOG.info("reactors: {}, connection limit: {}", all.size(), gateway.maxConnections());
            LOG.info("serving S3 on {}", String.join(" ", urls));
            started.accept(new Started(
                    urls,
                    console,
                    root.key(),
                    root.isGenerated(),
                    () -> CompletableFuture.allOf().thenComposeAsync(unused -> rootKeys(gateway), reactor)));
            if (backups != null) {
                backups.start();
            }
            program.awaitStop(config, reactors.toArray(NettyReactor[]::new));
            program.rethrow();
            // A server stops its OSDs soon after the drain, so most of the usage log is written during it.
            CompletableFuture<?> drained = CompletableFuture.allOf(
                    gateway.drain().completeOnTimeout(null, DRAIN_TIME.toMillis(), TimeUnit.MILLISECONDS),
                    CompletableFuture.allOf().thenComposeAsync(unused -> gateway.flushUsage(), reactor));
            await(drained.thenComposeAsync(unused -> gateway.flushUsage(), reactor), STOP_TIMEOUT);
        }
    }

    /** Stores the first user and the declarations. Returns that user's key, if the gateway manages it. */
    private RootKeyStartup.Outcome provision(
            GatewayServer gateway, NettyReactor reactor, User.@Nullable AccessKey given, boolean isLoopbackOnly)
            throws InterruptedException {
        if (!gateway.site().membership().isMaster()) {
            if (!declared.isEmpty()) {
                LOG.warn("nothing is provisioned here, because users and buckets come from the master zone");
            }
            return RootKeyStartup.Outcome.NONE;
        }
        await(new DeclaredSecrets(declared, isLoopbackOnly)
                .requireSafeOrStored(gateway.objects().users()));
        var startup = new StartupProvisioning(
                gateway.objects().metadata(), gateway.objects().storage(), gateway.objects().keys(), gateway.objects().ids(), gateway.objects().background(), reactor, UserAdmin.UserDefaults.of(config), declared, provisionFile);
        User root = hasRoot || given != null
                ? new User(User.FIRST, "").withKeys(Stream.ofNullable(given).toList())
                : null;
        Duration timeout = STORE_TIMEOUT.plusSeconds(declared.size());
        Provisioner planned =
                await(CompletableFuture.allOf().thenComposeAsync(unused -> startup.plan(root), reactor), timeout);
        var first = new RootKeyStartup(
                new InitialAdminUser(gateway.objects().metadata(), gateway.objects().ids(), gateway.objects().background(), hasRoot), config.name().toString(), isLoopbackOnly);
        RootKeyStartup.Outcome key = root == null
                ? RootKeyStartup.Outcome.NONE
                : await(CompletableFuture.allOf().thenComposeAsync(unused -> first.apply(given), reactor));
        await(CompletableFuture.allOf().thenComposeAsync(unused -> startup.commit(planned), reactor), timeout);
        return key;
    }

    private static CompletableFuture<Optional<List<User.AccessKey>>> rootKeys(GatewayServer gateway) {
        if (!gateway.site().membership().isMaster()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return gateway.objects()
                .users()
                .find(User.FIRST)
                .thenApply(user -> Optional.of(Authorizer.isAdministrator(user) ? RootKey.usable(user) : List.of()));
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

    private Map<String, String> description() {
        Map<String, String> description = new TreeMap<>(Map.of(
                "id", config.name().id().replaceFirst("^rgw\\.", ""),
                "hostname", HostName.brief(program.hostName()),
                "ceph_version", ReportedCephVersion.LONG,
                "frontend_config#0", config.get(RGW_FRONTENDS)));
        description.putAll(program.deployment());
        description.put(GatedFormat.METADATA_KEY, Integer.toString(GatedFormat.newestLevel()));
        String version = System.getProperty(ReportedCephVersion.SPIRULA_VERSION_PROPERTY);
        if (version != null) {
            description.put(ReportedCephVersion.SPIRULA_VERSION_KEY, version);
        }
        return description;
    }

    /** Returns a name that no other gateway of the cluster has. */
    private String instance() {
        return HostName.brief() + "." + config.name().id();
    }

    /**
     * Returns a metrics source that adds the gauge {@code ceph_rgw_metadata} (daemon name, host and version) to the
     * gateway's counters. Source: pybind/mgr/prometheus/module.py, RGW_METADATA.
     */
    private PrometheusScrapeHandler.MetricsCollector metrics(PrometheusScrapeHandler.MetricsCollector counters) {
        Labels metadata = Labels.of(
                "ceph_daemon",
                "rgw." + config.name().id().replaceFirst("^rgw\\.", ""),
                "hostname",
                HostName.brief(),
                "ceph_version",
                ReportedCephVersion.LONG,
                "instance_id",
                instance());
        return () -> counters.read()
                .family("ceph_rgw_metadata", MetricType.GAUGE, "RGW Metadata")
                .sample(metadata, 1);
    }

    /** Adds the metrics that are no performance counters. */
    private PrometheusTextWriter addMetrics(
            PrometheusTextWriter out, GatewayServer gateway, @Nullable BackupSchedule backups) {
        if (backups != null) {
            backups.addMetrics(out, Labels.of("instance_id", instance()));
        }
        out.family("ceph_rgw_clock_error_seconds", MetricType.GAUGE, "Time by which a distrusted clock is ahead")
                .sample(
                        Labels.of("instance_id", instance()),
                        reactors.getFirst().clockGuard().error().toSeconds());
        SyncMetrics.add(out, gateway.site(), instance());
        return ReplicationMetrics.add(
                out, gateway.replication().statuses(), gateway.objects().clock().now(), instance());
    }

    private static int listen(GatewayServer gateway, FrontendEndpoint endpoint) {
        try {
            return gateway.listen(endpoint.address(), endpoint.readCertificate());
        } catch (IOException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Starts the console at the address of the first endpoint with TLS, or else of the first of all. Returns its URL,
     * or null if the gateway has no console.
     */
    private @Nullable String serveConsole(GatewayServer gateway, List<FrontendEndpoint> endpoints, List<String> urls) {
        int port = Math.toIntExact(config.get(RGW_CONSOLE_PORT));
        if (port < 0) {
            return null;
        }
        FrontendEndpoint s3 = endpoints.stream()
                .filter(endpoint -> endpoint.certificates() != null)
                .findFirst()
                .orElse(endpoints.getFirst());
        int s3Port = Integer.parseInt(urls.get(endpoints.indexOf(s3)).replaceFirst(".*:", ""));
        String given = config.get(RGW_CONSOLE_S3_URL);
        try {
            URI s3Url = given.isEmpty() ? null : GatewayEndpoint.parseUrl(given);
            var address = new InetSocketAddress(s3.address().getAddress(), port);
            String url = s3.url(gateway.listenForConsole(address, s3.readCertificate(), s3Port, s3Url));
            LOG.info("serving the console on {}", url);
            return url;
        } catch (IllegalArgumentException e) {
            throw new ConfigException("rgw_console_s3_url: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new ConfigException("cannot serve the console on port " + port + ": " + e.getMessage(), e);
        }
    }

    private static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        return await(future, STORE_TIMEOUT);
    }

    private static <T> T await(CompletableFuture<T> future, Duration timeout) throws InterruptedException {
        try {
            return future.get(timeout.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new StoreException("the store did not answer within " + timeout.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }

    /** Returns the words of an option that is a list. */
    static List<String> words(String value) {
        return Arrays.stream(value.toLowerCase(Locale.ROOT).split("[\\s,]+"))
                .filter(w -> !w.isEmpty())
                .toList();
    }
}
