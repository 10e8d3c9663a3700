package io.spirula.it.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.monclient.MonClientSettings;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.msgr.netty.NettyMessenger;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.OurCeph;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.mds.daemon.MdsDaemon;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.mgr.daemon.ModuleClientFactories;
import io.spirula.mon.daemon.MonDaemon;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.store.RocksKeyValueStore;
import io.spirula.osd.cls.ObjectClassRegistry;
import io.spirula.osd.daemon.OsdDaemon;
import io.spirula.osd.daemon.OsdSettings;
import io.spirula.osd.hook.ObjectHookRegistry;
import io.spirula.osd.location.LocationHook;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.rocks.RocksExtentStoreFactory;
import io.spirula.testing.rados.ClusterBlueprint;
import io.spirula.testing.rados.FreePorts;
import io.spirula.tools.ceph.TypedCommand;
import io.spirula.tools.cli.ProgramVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;

/** A monitor with its manager, three OSDs and a metadata server in this process, with real stores in a directory. */
final class DiskCluster implements AutoCloseable {
    static final int OSDS = 3;

    private static final Uuid FSID = Uuid.parse("5b1f0c52-7a0e-4c57-9d53-0a6d1c1e0001");
    private static final EntityName ADMIN = EntityName.client("admin");
    private static final EntityName MDS = EntityName.parse("mds.a");
    private static final StoreOptions STORE = new StoreOptions(4 << 20, 4 << 20, 4 << 20, 1000, 256 << 20);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Map<String, String> METADATA =
            Map.of("hostname", "localhost", ReportedCephVersion.SPIRULA_VERSION_KEY, ProgramVersion.number());

    final Path directory;

    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final NettyReactor reactor = NettyReactor.start("cluster", failure::completeExceptionally);
    private final NettyReactor managerReactor = NettyReactor.start("mgr", failure::completeExceptionally);
    private final SecureRandom random = new SecureRandom();
    private final Deque<AutoCloseable> started = new ArrayDeque<>(List.of(managerReactor, reactor));
    private final ClusterBlueprint blueprint;
    private @Nullable Rados rados;
    private @Nullable Function<List<String>, TypedCommand> commands;

    /** Prepares a cluster on a free port. Creates its keys unless the directory has them. */
    DiskCluster(Path directory) throws IOException {
        this.directory = directory;
        Path keyring = directory.resolve("keyring");
        if (Files.notExists(keyring)) {
            Keyring keys = ClusterBlueprint.of(OSDS, "cephx", List.of(), new TreeMap<>(), random, Instant.now())
                    .keyring();
            Files.writeString(
                    keyring,
                    keys.withNewKey(MDS, EntityAuth.ADMIN_CAPS, random, Instant.now())
                            .print());
        }
        int port = FreePorts.one();
        blueprint = new ClusterBlueprint(
                FSID,
                Keyring.load(keyring),
                List.of(EntityAddr.msgr2("127.0.0.1", port, 0)),
                configuration(port, keyring));
        Files.writeString(conf(), blueprint.conf());
    }

    /** Returns a ceph.conf with short waits for the read leases and the clients that the crash has left. */
    private static String configuration(int port, Path keyring) {
        return """
        [global]
        fsid = %s
        mon host = v2:127.0.0.1:%d
        keyring = %s
        osd pool default pg num = 1
        osd pool default pg autoscale mode = off
        osd crush chooseleaf type = 0
        osd max scrubs = 20
        osd pool default read lease ratio = 0.2
        mds reconnect timeout = 1
        paxos propose interval = 0.05
        mon data avail crit = 0
            ms mon client mode = crc
        [osd]
        public addr = 127.0.0.1
        """.formatted(FSID, port, keyring);
    }

    /** Starts the daemons, with new stores where the directory has none. Returns once all OSDs have booted. */
    void start() throws Exception {
        startMonitor();
        rados = blueprint
                .client()
                .option("rados_osd_op_timeout", "120")
                .option("rados_mon_op_timeout", "120")
                .connect();
        started.push(rados);
        commands = TypedCommand.fitting(rados.monCommand("{\"prefix\":\"get_command_descriptions\"}")
                .orThrow()
                .output()
                .toArray());
        int epoch = json("osd dump").path("epoch").asInt();
        for (int id = 0; id < OSDS; id++) {
            startOsd(id);
        }
        awaitAnswer(
                "osd dump",
                map -> map.findValues("up_from").stream()
                                .filter(from -> from.asInt() > epoch)
                                .count()
                        == OSDS);
        startMds();
    }

    private void startMonitor() throws Exception {
        Path path = directory.resolve("mon.a/store.db");
        boolean isNew = Files.notExists(path);
        RocksKeyValueStore store = isNew ? RocksKeyValueStore.create(path) : RocksKeyValueStore.open(path);
        started.push(() -> run(store::close));
        MonMap map = blueprint.monMap(Instant.now());
        if (isNew) {
            MonDaemon.makeStore(store, map, blueprint.keyring());
        } else { // The port has changed.
            int epoch = Objects.requireNonNull(MonmapService.load(store)).epoch();
            store.apply(MonmapService.injection(store, map.withEpoch(epoch + 1, Instant.now())));
        }
        var manager = new MgrDaemon.Env(managerReactor, random, messengers(managerReactor), ModuleClientFactories.REAL);
        var environment = new MonDaemon.Env(
                reactor,
                random,
                store,
                (transaction, durable) -> {
                    store.apply(transaction);
                    reactor.execute(durable);
                },
                messengers(reactor),
                blueprint.config(EntityName.parse("mon.a")),
                METADATA,
                MgrDaemon.factory(manager));
        MonDaemon monitor = whilePaused(() -> new MonDaemon("a", environment));
        run(monitor::start);
        started.push(() -> {
            run(monitor::stop);
            BlockingReactorCall.get(managerReactor, () -> true, TIMEOUT);
        });
    }

    private void startOsd(int id) throws Exception {
        EntityName name = ClusterBlueprint.osdName(id);
        Path path = directory.resolve(name + "/store");
        boolean isNew = Files.notExists(path);
        if (isNew) {
            RocksExtentStoreFactory.create(path);
        }
        ObjectStore store =
                whilePaused(() -> RocksExtentStoreFactory.open(path, STORE, reactor, failure::completeExceptionally));
        started.push(() -> run(store::close));
        if (isNew) {
            await(done -> OsdDaemon.makeStore(store, FSID, id, Uuid.random(random), done));
        }
        Config config = blueprint.config(name);
        OsdDaemon osd = whilePaused(() -> new OsdDaemon(new OsdDaemon.OsdDependencies(
                OsdSettings.of(config, "localhost", METADATA),
                reactor,
                random,
                store,
                messengers(reactor),
                MessengerOptions.osd(),
                MonInfo.unnamed(blueprint.monitors()),
                MonClientSettings.of(config),
                blueprint.authSettings(name),
                blueprint.keyringOf(name),
                ObjectClassRegistry.installed(),
                ObjectHookRegistry.installed(),
                LocationHook.NONE,
                failure::completeExceptionally)));
        run(osd::start);
        started.push(() -> await(osd::stop));
    }

    private void startMds() throws Exception {
        MdsDaemon mds = whilePaused(() -> new MdsDaemon(new MdsDaemon.MdsDependencies(
                blueprint.config(MDS),
                Runtime.getRuntime().maxMemory(),
                reactor,
                random,
                messengers(reactor),
                EntityAddr.msgr2("127.0.0.1", 0, 0),
                MonInfo.unnamed(blueprint.monitors()),
                blueprint.authSettings(MDS),
                blueprint.keyringOf(MDS),
                List.of(),
                METADATA,
                failure::completeExceptionally)));
        run(mds::start);
        started.push(() -> await(mds::stop));
    }

    private MessengerFactory messengers(NettyReactor on) {
        return NettyMessenger.factory(on, random, DaemonMessages.REGISTRY);
    }

    Path conf() {
        return directory.resolve("ceph.conf");
    }

    Config clientConfig() {
        return blueprint.config(ADMIN);
    }

    Rados rados() {
        return Objects.requireNonNull(rados, "the cluster has not started");
    }

    /** Sends a command of {@code ceph} to the monitor or the manager. It must succeed. Returns its JSON output. */
    String ceph(String line) {
        return ceph(line, "");
    }

    String ceph(String line, String input) {
        failure.getNow(null);
        TypedCommand command = Objects.requireNonNull(commands).apply(TypedCommand.words(line));
        String json = "{\"format\":\"json\"," + command.json().substring(1);
        CommandResult result = command.forManager()
                ? rados().mgrCommand(json, Bytes.of(input))
                : rados().monCommand(json, Bytes.of(input));
        return result.orThrow().output().utf8();
    }

    /** Runs the whole program {@code ceph}, which takes longer but has options and {@code tell}. */
    String program(String line) {
        return OurCeph.run(conf(), TypedCommand.words(line).toArray(String[]::new))
                .ok()
                .out();
    }

    JsonNode json(String line) {
        return parse(ceph(line));
    }

    /** Repeats a command until its answer meets a condition. */
    void awaitAnswer(String line, Predicate<JsonNode> condition) {
        Await.that("the expected answer to " + line, () -> ceph(line), text -> condition.test(parse(text)));
    }

    private static JsonNode parse(String text) {
        try {
            return Jackson.mapper().readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a task on the daemons' reactor, so that they do nothing else meanwhile. */
    <T> T whilePaused(Callable<T> task) throws Exception {
        return reactor.loop().submit(task).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private void run(Runnable task) throws Exception {
        whilePaused(Executors.callable(task));
    }

    private void await(Consumer<Runnable> task) throws TimeoutException {
        BlockingReactorCall.<Boolean>await(reactor, done -> task.accept(() -> done.accept(true)), TIMEOUT);
    }

    /** Stops the daemons, and fails if one of them has failed. */
    @Override
    public void close() {
        Assertions.assertAll(Stream.concat(Stream.<AutoCloseable>of(() -> failure.getNow(null)), started.stream())
                .map(part -> part::close));
    }
}
