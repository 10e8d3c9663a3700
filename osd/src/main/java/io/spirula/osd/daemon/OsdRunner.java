package io.spirula.osd.daemon;

import static io.spirula.common.config.GlobalConf.CLUSTER_ADDR;
import static io.spirula.common.config.GlobalConf.PUBLIC_ADDR;
import static io.spirula.common.config.OsdConf.OSD_CLIENT_MESSAGE_CAP;
import static io.spirula.common.config.OsdConf.OSD_CLIENT_MESSAGE_SIZE_CAP;
import static io.spirula.common.config.OsdConf.OSD_DATA;

import io.spirula.common.admin.AdminSocketService;
import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.Config;
import io.spirula.common.config.HostName;
import io.spirula.common.daemon.BindAddressPicker;
import io.spirula.common.daemon.DaemonCommandLine;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.daemon.HostMetadata;
import io.spirula.common.daemon.MetricsEndpoint;
import io.spirula.common.daemon.MonitorNames;
import io.spirula.common.daemon.StartupConfigFetcher;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.common.monclient.MonClientSettings;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.msgr.PortRange;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.msgr.registry.DaemonMessages;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import io.spirula.osd.OsdException;
import io.spirula.osd.cls.ObjectClassRegistry;
import io.spirula.osd.device.DiskActivity;
import io.spirula.osd.device.PhysicalDisk;
import io.spirula.osd.device.SmartCollector;
import io.spirula.osd.hook.ObjectHookRegistry;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.osd.store.rocks.RocksExtentStoreFactory;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Gives an OSD whose store is open the real network, and runs it until its owner stops it. */
public final class OsdRunner {
    private static final long LEAVE_SECONDS = 8;

    private final DaemonOwner program;
    private final DaemonCommandLine options;
    private final Keyring keyring;
    private final Medium medium;
    private final DaemonLogControl log;

    /** Adapts an OSD to the medium that holds its store. The defaults suit a store in memory. */
    interface Medium {
        /** Returns the configuration with which the OSD runs. */
        default Config complete(Config config) {
            return config;
        }

        default OsdSettings settings(Config config, String host, Map<String, String> metadata) {
            return OsdSettings.of(config, host, metadata);
        }

        default Optional<DiskActivity> activity() {
            return Optional.empty();
        }

        /** Returns the disks whose health the OSD reports. */
        default List<PhysicalDisk> disks() {
            return List.of();
        }

        /** Returns the limit for the clients' requests in memory. */
        default long requestBytes(long usual) {
            return usual;
        }

        /** Returns what the monitors are told about a failure. */
        default RuntimeException explain(RuntimeException failure) {
            return failure;
        }
    }

    OsdRunner(DaemonOwner program, DaemonCommandLine options, Keyring keyring, Medium medium, DaemonLogControl log) {
        this.program = program;
        this.options = options;
        this.keyring = keyring;
        this.medium = medium;
        this.log = log;
    }

    /** Runs an OSD like {@link OsdMain#host}, on a store in memory in place of {@code osd_data}. */
    public static void hostInMemory(DaemonOwner program, Config config, MemoryStore.CommittedContents contents)
            throws InterruptedException {
        var options = new DaemonCommandLine(config, false, Map.of());
        try (NettyReactor reactor = program.startReactor("osd")) {
            new OsdRunner(program, options, options.keyring(""), new Medium() {}, DaemonLogControl.NONE)
                    .run(new MemoryStore(contents, reactor::execute), reactor);
            program.end(reactor);
        }
        program.rethrow();
    }

    /** Runs an OSD like {@link OsdMain#host}, but keeps all changes of its store in memory. */
    public static void hostWithOverlay(DaemonOwner program, Config config) throws InterruptedException {
        var options = new DaemonCommandLine(config, false, Map.of());
        Path directory = Path.of(config.get(OSD_DATA), "store");
        StoreOptions limits = StoreOptions.within(program.heapBytes() / 4 * 3);
        try (NettyReactor reactor = program.startReactor("osd")) {
            ExtentStore store = DaemonOwner.on(
                    reactor,
                    () -> RocksExtentStoreFactory.openWithOverlay(directory, limits, reactor, program::failed));
            if (!new OsdRunner(program, options, options.keyring(""), new Medium() {}, DaemonLogControl.NONE)
                    .run(store, reactor)) {
                program.end(reactor);
                store.abandon();
            }
        }
        program.rethrow();
    }

    /** Runs the OSD, and closes its store and reactor. Returns false, and leaves them open, if the OSD has failed. */
    boolean run(ObjectStore store, NettyReactor reactor) throws InterruptedException {
        try {
            int whoami = plainSettings(options.config()).whoami();
            DaemonOwner.on(reactor, () -> {
                OsdMetaStore.open(store).check(options.fsid(), whoami);
                return store;
            });
            List<MonInfo> monitors = MonitorNames.await(program, options.config());
            Config central = monitors.isEmpty()
                    ? null
                    : new StartupConfigFetcher(program, reactor, keyring, monitors)
                            .addTo(options.config(), new EntityId(EntityType.OSD, whoami));
            if (central != null) {
                program.joining();
                runWith(central, monitors, store, reactor);
            }
        } catch (RuntimeException e) {
            program.failed(e);
        }
        if (program.hasFailed()) {
            return false;
        }
        closeLast(reactor, store::close);
        program.end(reactor);
        return true;
    }

    private OsdSettings plainSettings(Config config) {
        return OsdSettings.of(config, HostName.brief(program.hostName()), Map.of());
    }

    private void runWith(Config central, List<MonInfo> monitors, ObjectStore store, NettyReactor reactor)
            throws InterruptedException {
        Config config = medium.complete(BindAddressPicker.choose(
                central, monitors.stream().map(MonInfo::addrs).toList()));
        OsdSettings plain = plainSettings(config);
        try (MetricsEndpoint metrics =
                        new MetricsEndpoint(config, plain.publicAddr().host());
                SmartCollector smart = SmartCollector.start(medium.disks())) {
            RandomGenerator random = new SecureRandom();
            PortRange ports = BindAddressPicker.ports(config);
            var env = new OsdDaemon.OsdDependencies(
                    medium.settings(config, plain.host(), metadata(config, metrics)),
                    reactor,
                    random,
                    store,
                    program.messengers(reactor, random, DaemonMessages.REGISTRY)
                            .adjusted(o -> o.withPorts(ports).withLentData(DataBufferPool.SHARED)),
                    clients(config),
                    monitors,
                    MonClientSettings.of(config),
                    AuthSettings.configured(EntityType.OSD, config),
                    keyring,
                    ObjectClassRegistry.installed(),
                    ObjectHookRegistry.installed(),
                    new CrushLocationHookProcess(),
                    program::failed);
            OsdDaemon daemon = DaemonOwner.on(reactor, () -> {
                OsdDaemon started = new OsdDaemon(env);
                started.setLoadAverage(HostMetadata::loadPerProcessor);
                started.setSmartReports(smart::reports);
                started.setDiskActivity(medium::activity);
                started.start();
                return started;
            });
            Labels labels = Labels.of("ceph_daemon", "osd." + plain.whoami());
            metrics.setSource(MetricsEndpoint.counters(reactor, daemon.counters(), labels));
            runUntilStop(daemon, reactor, config);
        }
    }

    private Map<String, String> metadata(Config config, MetricsEndpoint metrics) {
        Map<String, String> metadata = program.hostMetadata();
        metadata.put("front_iface", BindAddressPicker.interfaceOf(config.get(PUBLIC_ADDR)));
        metadata.put("back_iface", BindAddressPicker.interfaceOf(config.get(CLUSTER_ADDR)));
        if (!metrics.address().isEmpty()) {
            metadata.put(PrometheusTextWriter.ENDPOINT_ADDRESS, metrics.address());
        }
        return metadata;
    }

    /** Returns the messenger options for clients, with the limits for requests held in memory. */
    private MessengerOptions clients(Config config) {
        MessengerOptions usual = MessengerOptions.osd().withHeap(program.heapBytes());
        long bytes = config.ifSet(OSD_CLIENT_MESSAGE_SIZE_CAP).orElse(medium.requestBytes(usual.heldBytesMax()));
        long messages = config.get(OSD_CLIENT_MESSAGE_CAP);
        return usual.withHeldMax(bytes, (int) Math.min(Integer.MAX_VALUE, messages));
    }

    private void runUntilStop(OsdDaemon daemon, NettyReactor reactor, Config config) throws InterruptedException {
        AdminSocketService adminSocket =
                DaemonOwner.on(reactor, () -> AdminSocketService.open(config, daemon.commandTable(), reactor, log));
        program.awaitStop(config, reactor);
        adminSocket.close();
        CountDownLatch left = new CountDownLatch(1);
        reactor.execute(() -> {
            RuntimeException why = program.failure();
            if (why == null) {
                daemon.stop(left::countDown);
            } else {
                daemon.fail(medium.explain(why), left::countDown);
            }
        });
        left.await(LEAVE_SECONDS, TimeUnit.SECONDS);
    }

    /** Closes the store as the reactor's last task. A queued step of a recovery would use freed native memory. */
    static void closeLast(NettyReactor reactor, Runnable closeStore) {
        reactor.execute(() -> {
            try {
                closeStore.run();
            } finally {
                reactor.abort(new OsdException("the OSD has stopped"));
            }
        });
    }
}
