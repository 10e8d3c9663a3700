package io.spirula.osd.daemon;

import io.spirula.common.admin.AdminCommands;
import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.Keyring;
import io.spirula.common.command.CommandTable;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.message.mon.MonGetOsdMap;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.monclient.MonClientListener;
import io.spirula.common.monclient.MonClientSettings;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.msgr.TrafficCounters;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.Uuid;
import io.spirula.osd.OsdException;
import io.spirula.osd.cls.ObjectClassRegistry;
import io.spirula.osd.device.DiskActivity;
import io.spirula.osd.heartbeat.DiskWatchdog;
import io.spirula.osd.hook.ObjectHookRegistry;
import io.spirula.osd.location.LocationHook;
import io.spirula.osd.pg.PgRegistry;
import io.spirula.osd.pg.ScrubScheduler;
import io.spirula.osd.store.ObjectStore;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One complete OSD. All its code runs in tasks of its reactor; it has no thread of its own. After construction, the OSD
 * has to be {@linkplain #start started}. If it cannot continue, it calls the handler in its {@link OsdDependencies}.
 */
public final class OsdDaemon {
    private static final Logger LOG = LoggerFactory.getLogger(OsdDaemon.class);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration TICK = Duration.ofSeconds(1);

    /**
     * The dependencies of an OSD.
     *
     * @param clientOptions the options of the messenger for clients, monitors and the manager
     * @param locationHook runs crush_location_hook
     * @param failed called once, with a message for the operator, if the OSD cannot continue
     */
    public record OsdDependencies(
            OsdSettings settings,
            Reactor reactor,
            RandomGenerator random,
            ObjectStore store,
            MessengerFactory messengers,
            MessengerOptions clientOptions,
            List<MonInfo> monitors,
            MonClientSettings monClient,
            AuthSettings auth,
            Keyring keyring,
            ObjectClassRegistry classes,
            ObjectHookRegistry hooks,
            LocationHook locationHook,
            Consumer<OsdException> failed) {}

    private final OsdCore core;
    private final OsdBootSequence boot;
    private final DiskWatchdog disk;
    private final HeartbeatService heartbeats;
    private final OsdPgHost host;
    private final ScrubScheduler scrubScheduler;
    private final HangingDiskReporter hangs;
    private final OsdBeaconSender beacons;
    private final OsdShutdown shutdown;
    private final PerfRegistry counters = new PerfRegistry();
    private final OsdCommands commands;
    private boolean stopping;
    private DoubleSupplier loadAverage = () -> 0;

    /**
     * Creates an OSD on an existing store, without starting it.
     *
     * @throws OsdException if the store does not belong to this OSD
     */
    public OsdDaemon(OsdDependencies env) {
        core = new OsdCore(env, new MonSessionListener(), new OsdMapListener());
        boot = new OsdBootSequence(core, env.locationHook(), new BootListener());
        disk = new DiskWatchdog(
                core.whoami,
                core.store::oldestOperationAge,
                () -> core.tuning.get().diskLimits(),
                core::abort);
        heartbeats = new HeartbeatService(core, boot, disk);
        host = new OsdPgHost(core, boot, heartbeats, env.classes(), env.hooks());
        scrubScheduler = new ScrubScheduler(host, host.pgs, () -> loadAverage.getAsDouble());
        hangs = new HangingDiskReporter(core, host.pgs);
        beacons = new OsdBeaconSender(core, host.pgs, boot, heartbeats.reachability);
        shutdown = new OsdShutdown(core, host.reports, boot);

        TrafficCounters traffic = new TrafficCounters();
        ThrottleLedger tenants = new ThrottleLedger(host.clock()).follow(host.config());
        core.network.countIn(traffic, tenants);
        counters.add(tenants.counters());
        counters.add(host.metrics.counters());
        host.store.counters().forEach(counters::add);
        counters.add(traffic.perfCounters());

        OsdInspectionCommands inspection = new OsdInspectionCommands(core, host, heartbeats, beacons);
        commands = new OsdCommands(
                core, host, boot, scrubScheduler, inspection, new AdminCommands(host.config(), counters, tenants));
        var maps = new OsdMapBatcher(core.reactor, boot::phase, core.maps::handle);
        new OsdDispatcher(core, host, scrubScheduler, heartbeats, commands, boot, shutdown, host.sessions, maps)
                .attach(core.network);
    }

    /** Creates a new OSD's store. */
    public static void makeStore(ObjectStore store, Uuid cluster, int whoami, Uuid osdFsid, Runnable durable) {
        OsdMetaStore.initialize(store, cluster, whoami, osdFsid, durable);
    }

    /**
     * Starts the OSD: binds its addresses, loads the PGs, and connects to the monitors and joins the cluster in the
     * background.
     *
     * @throws OsdException if an address cannot be bound
     */
    public void start() {
        try {
            core.network.bind(core.settings, core.random.nextInt());
        } catch (UncheckedIOException e) {
            throw new OsdException("can't listen: " + e.getMessage(), e);
        }
        if (core.map().epoch() > 0) {
            host.pgs.load();
        }
        core.monitors.followClusterTime();
        core.monitors.start();
        whenDone(core.monitors.authenticated(START_TIMEOUT), "authenticate with", this::getKeys);
    }

    private void getKeys() {
        whenDone(core.monitors.rotatingKeys(START_TIMEOUT), "get the rotating keys from", this::join);
    }

    private void join() {
        core.monitors.subscribe("mgrmap", 0);
        core.askForMaps();
        core.monitors.subscribe("osd_pg_creates", 0);
        boot.start();
        heartbeats.start();
        tick(core.reactor.clock().nanoTime());
        beacons.start();
        core.tuning.whenChanged(now -> beacons.start());
    }

    private void whenDone(CompletionStage<?> step, String what, Runnable next) {
        Futures.whenDone(step, core.reactor, (_, failure) -> {
            if (failure == null) {
                next.run();
            } else if (!stopping) { // an OSD that stops before the monitors have answered closes its client itself
                core.failed.accept(
                        new OsdException("can't " + what + " the monitors: " + failure.getMessage(), failure));
            }
        });
    }

    /** Runs the checks that are due every second. */
    private void tick(long dueNanos) {
        if (!boot.isStopping()) {
            disk.check();
            hangs.tick(boot.isActive() && disk.hangs(), boot.isActive() && !disk.isHealthy());
            heartbeats.report(dueNanos);
            beacons.reportUnreachablePorts();
            host.capacity.check();
            scrubScheduler.tick();
            host.pgs.expireWaiting();
            if (boot.isActive()) {
                host.requests.askAgainIfPassedOver();
            }
            long next = core.reactor.clock().nanoTime() + TICK.toNanos();
            core.reactor.schedule(TICK, () -> tick(next));
        }
    }

    private final class MonSessionListener implements MonClientListener {
        @Override
        public void sessionOpened(long globalId) {
            core.clusterLog.sessionOpened();
            host.resendMonitorRequests();
            heartbeats.reportAgain();
        }

        @Override
        public void refusedByMonitors(String reason) {
            LOG.warn("the monitors refuse osd.{}: {}", core.whoami, reason);
        }

        @Override
        public void configured(Map<String, String> options) {
            core.settings.config().setMonitors(options);
            core.settings.config().started();
        }
    }

    private final class BootListener implements OsdBootSequence.Listener {
        @Override
        public void active() {
            heartbeats.choose(host.pgs.all());
            heartbeats.beat();
            host.reports.changed();
            core.monitors.subscribe("osd_pg_creates", 0);
            host.resendMonitorRequests();
        }

        @Override
        public void markedDown() {
            OsdMap map = core.map();
            if (map.isDown(core.whoami)) {
                core.clusterLog.warn("Monitor daemon marked osd." + core.whoami + " down, but it is still running");
                core.clusterLog.debug("map e" + map.epoch() + " wrongly marked me down at e"
                        + map.osd(core.whoami).info().downAt());
            }
            core.peers.rebind(core.random.nextInt());
        }

        @Override
        public void checkPeers() {
            heartbeats.choose(host.pgs.all());
            heartbeats.recheckPeers();
        }

        @Override
        public boolean isHealthy() {
            // After a power failure, the map shows peers as up that may never return. A new process does not wait for
            // them.
            boolean reachesPeers = !boot.hasBooted() || heartbeats.mostAreHealthy();
            return disk.isHealthy() && !disk.hangs() && reachesPeers && heartbeats.reachability.mayBoot();
        }
    }

    private final class OsdMapListener implements OsdMapReceiver.MapListener {
        @Override
        public void advance(OsdMap map) {
            host.pgs.advance(map);
        }

        @Override
        public void activate(OsdMap map) {
            core.monitors.got("osdmap", map.epoch());
            core.network.requireFeatures(map.requiredFeatures());
            core.peers.mapChanged();
            host.pgs.activateMap();
            boot.mapChanged(map);
            heartbeats.choose(host.pgs.all());
            if (boot.isActive()) {
                host.requests.mapChanged();
            }
            host.pgs.wakeWaiting();
            host.reads.mapChanged();
            host.reports.changed();
            if (boot.isStopping() && map.isDown(core.whoami)) {
                shutdown.end();
            }
        }

        @Override
        public void request(int fromEpoch) {
            core.monitors.subscribe("osdmap", fromEpoch);
        }

        @Override
        public void requestWhole(int epoch) {
            core.monitors.send(new MonGetOsdMap(0, epoch, epoch, 0, 0));
        }
    }

    /** Reports an error to the cluster log, and then {@linkplain #stop stops} the OSD. */
    public void fail(RuntimeException why, Runnable done) {
        core.clusterLog.error("stopping: " + why.getMessage());
        stop(done);
    }

    /** Informs the monitors and leaves the cluster. {@code done} runs when everything is closed. */
    public void stop(Runnable done) {
        stopping = true;
        shutdown.begin(done);
    }

    /** Returns the placement groups of this OSD. */
    public PgRegistry pgs() {
        return host.pgs;
    }

    /** Sets the source of the kernel's counters for the store's disks, which is asked every second. */
    public void setDiskActivity(Supplier<Optional<DiskActivity>> source) {
        disk.setActivity(source);
    }

    /** Sets the source of the host's load average per processor. Scheduled scrubs wait while it is above a limit. */
    public void setLoadAverage(DoubleSupplier average) {
        loadAverage = average;
    }

    /** Sets the source of the disks' SMART data, which goes to the manager. The source must not block. */
    public void setSmartReports(Supplier<Map<String, String>> source) {
        host.reports.setSmartReports(source);
    }

    /** Returns the commands for the admin socket. */
    public CommandTable commandTable() {
        return commands.table();
    }

    /** Returns the performance counters, which are read on the reactor. */
    public PerfRegistry counters() {
        return counters;
    }

    public boolean isActive() {
        return boot.isActive();
    }

    /** Returns whether this OSD is going to boot again, because a peer has lost its session with it. */
    public boolean mustBootAgain() {
        return core.peers.hasLostAnySession();
    }

    /** Returns the newest OSD map, which the placement groups follow. */
    public OsdMap map() {
        return core.map();
    }
}
