package io.spirula.mgr.daemon;

import static io.spirula.common.config.MgrConf.MGR_HOST;
import static io.spirula.common.config.MgrConf.MGR_PORT;
import static io.spirula.common.config.MgrConf.MGR_PROGRESS_ENABLED;
import static io.spirula.common.config.MgrConf.MGR_SERVICE_BEACON_GRACE;
import static io.spirula.common.config.MonConf.MON_TICK_INTERVAL;

import io.spirula.common.admin.AdminCommands;
import io.spirula.common.auth.AuthClient;
import io.spirula.common.auth.AuthMethod;
import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.RotatingKeyRing;
import io.spirula.common.auth.ServiceAuthServer;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.CommandTable;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.mgrlink.ManagerReport;
import io.spirula.common.mgrlink.MgrModuleNames;
import io.spirula.common.mgrlink.MgrToMonInterface;
import io.spirula.common.mgrlink.MonToMgrInterface;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.msgr.TrafficCounters;
import io.spirula.common.timer.PeriodicTrigger;
import io.spirula.common.timer.SingleTaskTimer;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.mgr.autoscaler.PgAutoscalerModule;
import io.spirula.mgr.autoscaler.PgNumAdjuster;
import io.spirula.mgr.balancer.BalancerModule;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.cluster.LocalMonitorClient;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import io.spirula.mgr.crash.CrashModule;
import io.spirula.mgr.dashboard.DashboardModule;
import io.spirula.mgr.device.DeviceCommands;
import io.spirula.mgr.device.DeviceHealthModule;
import io.spirula.mgr.device.DeviceInventory;
import io.spirula.mgr.gateway.GatewayModule;
import io.spirula.mgr.health.GatewayHealthModule;
import io.spirula.mgr.health.MonitorHealthModule;
import io.spirula.mgr.health.PgHealthModule;
import io.spirula.mgr.health.ServerHealthModule;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.module.ManagerModule;
import io.spirula.mgr.module.ModuleRegistry;
import io.spirula.mgr.orch.OrchestratorModule;
import io.spirula.mgr.osd.OsdSafetyCommands;
import io.spirula.mgr.osd.OsdStatusCommand;
import io.spirula.mgr.osd.OsdUsageCommands;
import io.spirula.mgr.osd.ReweightCommands;
import io.spirula.mgr.osd.WhatIfModule;
import io.spirula.mgr.pg.PgDumpCommands;
import io.spirula.mgr.pg.PgListCommands;
import io.spirula.mgr.pg.PgScrubAndRecoveryCommands;
import io.spirula.mgr.progress.ProgressModule;
import io.spirula.mgr.progress.ProgressTracker;
import io.spirula.mgr.prometheus.PrometheusModule;
import io.spirula.mgr.rbd.ImageMetrics;
import io.spirula.mgr.rbd.RbdBackend;
import io.spirula.mgr.rbd.RbdModuleConnection;
import io.spirula.mgr.rbd.RbdSupportModule;
import io.spirula.mgr.session.DaemonServer;
import io.spirula.mgr.stats.DaemonReports;
import io.spirula.mgr.stats.PgMap;
import io.spirula.mgr.status.DaemonConfigCommands;
import io.spirula.mgr.status.FsStatusCommand;
import io.spirula.mgr.status.ServiceCommands;
import io.spirula.mgr.volumes.SnapScheduleModule;
import io.spirula.mgr.volumes.VolumesModule;
import io.spirula.mgr.webhook.WebhookModule;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A manager with all of its modules. Runs in a monitor's process, on a reactor of its own, and is active while that
 * monitor leads. This class starts no threads; only the {@link ModuleClientFactories} and the HTTP servers do. Ceph:
 * ceph-mgr.
 */
public final class MgrDaemon implements MonToMgrInterface {
    private static final Logger LOG = LoggerFactory.getLogger(MgrDaemon.class);
    private static final Duration TICK = Duration.ofSeconds(5);

    /**
     * The options of the manager's messenger. Received messages are throttled to 20 MiB in total. Their number needs no
     * limit of its own, because even an empty message counts for some bytes.
     */
    private static final MessengerOptions MESSENGER = MessengerOptions.mon().withHeldMax(20L << 20, 0);

    private static final AuthClient NO_CONNECTIONS = peerType -> {
        throw new IllegalStateException("the manager only accepts connections");
    };

    /**
     * The services that a manager gets from its process: a reactor, random numbers, messengers and the modules' cluster
     * clients. The messengers must run on that reactor.
     */
    public record Env(
            Reactor reactor,
            RandomGenerator random,
            MessengerFactory messengers,
            ModuleClientFactories clients,
            Consumer<Throwable> failureObserver) {
        /** Creates an environment in which only the logs and the health show the errors that the manager survives. */
        public Env(
                Reactor reactor, RandomGenerator random, MessengerFactory messengers, ModuleClientFactories clients) {
            this(reactor, random, messengers, clients, error -> {});
        }
    }

    private final Env env;
    private final StartupContext context;
    private final MgrToMonInterface link;
    private final ManagerTaskQueue inbox;
    private final ClusterView cluster;
    private final LocalMonitorClient monitor;
    private final DaemonReports reports;
    private final ProgressTracker progress;
    private final ModuleRegistry modules;
    private final MonitorReportSender sender;
    private final DaemonServer server;
    private final PrometheusModule prometheus;
    private final ManagerCommandDispatcher commands;
    private final CommandTable processCommands = new CommandTable();
    private final RotatingKeyRing serviceKeys;
    private final Messenger messenger;
    private final SingleTaskTimer timer;

    /** The monitor's latest state. Unlike {@link #cluster}, it has the role that the monitor has assigned. */
    private MonitorStateSnapshot assigned;

    /** The error that has made this manager a standby until its next tick, or null. */
    private @Nullable String failure;

    /** Creates a manager without starting it. May be called on the monitor's reactor. */
    public MgrDaemon(Env env, MgrToMonInterface link, StartupContext context) {
        this.env = env;
        this.context = context;
        this.link = link;
        Config config = context.config();
        Clock clock = env.reactor().clock();
        assigned = context.state();
        inbox = new ManagerTaskQueue(env.reactor(), this::receive, this::failed);
        timer = new SingleTaskTimer(inbox);
        cluster = new ClusterView(context.state());
        monitor = new LocalMonitorClient(link, inbox, cluster, config.name());
        reports = new DaemonReports(clock);
        progress = new ProgressTracker(clock, env.random(), () -> config.get(MGR_PROGRESS_ENABLED));
        modules = new ModuleRegistry(inbox, monitor, env.failureObserver());
        ProgressModule bars =
                modules.add("progress", r -> new ProgressModule(progress, cluster, reports.pgMap(), monitor, clock));
        sender = new MonitorReportSender(link, cluster, reports, modules, bars, inbox);
        AuthSettings settings = context.authSettings();
        server = new DaemonServer(cluster, monitor, reports, sender, settings, inbox, config);
        addPgModules(config, clock);
        prometheus = addServiceModules(config, clock);
        commands = new ManagerCommandDispatcher(ownCommands(config, clock), modules, monitor, clock);

        serviceKeys = new RotatingKeyRing(EntityType.MGR, clock);
        EntityId self = new EntityId(EntityType.MGR, MgrToMonInterface.MANAGER_GLOBAL_ID);
        messenger = env.messengers()
                .make(self, MESSENGER, NO_CONNECTIONS, new ServiceAuthServer(settings, serviceKeys, env.random()));
        messenger.setDispatcher(inbox.guarded(server));
        TrafficCounters traffic = new TrafficCounters();
        messenger.countIn(traffic);
        messenger.reportTo(server.tenants());
        registerProcessCommands(config, traffic);
    }

    /** Returns the factory with which a monitor creates its manager. */
    public static Factory factory(Env env) {
        return (link, context) -> new MgrDaemon(env, link, context);
    }

    /** Returns the factory of a manager whose modules use real clients of the cluster. */
    public static Factory factory(
            Reactor reactor, RandomGenerator random, MessengerFactory messengers, Consumer<Throwable> failureObserver) {
        return factory(new Env(reactor, random, messengers, ModuleClientFactories.REAL, failureObserver));
    }

    /** Returns the signatures of all commands that the manager serves. */
    public static Stream<CommandSpec> specs() {
        return new CommandCatalog(MgrDaemon.class).specs();
    }

    /**
     * Adds the modules for PG health, autoscaling, pg_num changes and balancing. In Ceph, PG health and pg_num changes
     * are part of ceph-mgr itself.
     */
    private void addPgModules(Config config, Clock clock) {
        PgMap pgMap = reports.pgMap();
        modules.add("pg_health", r -> new PgHealthModule(cluster, pgMap, reports.health(), config, clock));
        modules.add("server_health", r -> new ServerHealthModule(cluster));
        modules.add("monitor_health", r -> new MonitorHealthModule(cluster, config));
        modules.add("what_if", r -> new WhatIfModule(cluster, monitor, pgMap, r));
        modules.add("gateway_health", r -> new GatewayHealthModule(reports.services()));
        modules.add(
                "pg_autoscaler",
                r -> new PgAutoscalerModule(cluster, pgMap, monitor, config, new PeriodicTrigger(clock)));
        modules.add("pg_num_steps", r -> new PgNumAdjuster(cluster, pgMap, monitor, config, clock));
        modules.add("balancer", r -> new BalancerModule(cluster, pgMap, monitor, config, r, ZoneId.systemDefault()));
    }

    /** Adds the modules that serve operators and clients, such as dashboard and volumes. Returns prometheus. */
    private PrometheusModule addServiceModules(Config config, Clock clock) {
        boolean needsKeys = !context.authSettings().serviceMethods().contains(AuthMethod.NONE);
        GatewayModule gateways =
                modules.add("gateways", r -> new GatewayModule(store(), reports.services(), needsKeys, config, clock));
        modules.add(
                "devicehealth",
                r -> new DeviceHealthModule(new DeviceInventory(cluster, reports.smart(), clock), config));
        modules.add(
                "health_webhook", r -> new WebhookModule(store(), env.clients().webhook(), r, env.random()));
        CrashModule crashes = modules.add("crash", r -> new CrashModule(store(), config, clock));
        DeviceInventory devices = new DeviceInventory(cluster, reports.smart(), clock);
        modules.add(
                "orchestrator",
                r -> new OrchestratorModule(
                        cluster,
                        monitor,
                        reports,
                        gateways::snapshot,
                        devices::list,
                        crashes::archiveAllOf,
                        r,
                        env.random()));

        VolumesModule volumes = modules.add(
                "volumes",
                r -> new VolumesModule(
                        env.clients().subvolumes(), cluster, monitor, reports.pgMap(), context.monitorConfig(), r));
        modules.add(MgrModuleNames.SNAP_SCHEDULE, r -> new SnapScheduleModule(volumes, store(), config, r));
        RbdBackend.RbdBackendFactory images = env.clients().images();
        RbdSupportModule rbd = images == null
                ? null
                : modules.add(
                        "rbd_support",
                        r -> new RbdSupportModule(images, cluster, monitor, progress, server, config, r, env.random()));
        Supplier<List<ImageMetrics.ImageIoSample>> samples = rbd == null ? List::of : rbd::samples;
        RbdModuleConnection connection = rbd == null ? null : rbd.connection();
        modules.add(
                "dashboard",
                r -> new DashboardModule(
                        cluster, monitor, reports, progress, gateways::snapshot, connection, config, r, env.random()));
        return modules.add(
                MgrModuleNames.PROMETHEUS,
                r -> new PrometheusModule(
                        context.monitor(),
                        cluster,
                        monitor,
                        reports.pgMap(),
                        reports.health(),
                        reports.mdsCounters(),
                        samples,
                        gateways::snapshot,
                        config,
                        r));
    }

    /** Returns a catalog with the handlers of the commands that need no module. */
    private CommandCatalog ownCommands(Config config, Clock clock) {
        CommandCatalog catalog = new CommandCatalog(MgrDaemon.class);
        PgMap pgMap = reports.pgMap();
        new PgDumpCommands(cluster, pgMap).register(catalog);
        new PgListCommands(cluster, pgMap, config, clock).register(catalog);
        new PgScrubAndRecoveryCommands(cluster, monitor, pgMap, server::send).register(catalog);
        new OsdUsageCommands(cluster, pgMap).register(catalog);
        new ReweightCommands(cluster, monitor, pgMap, config).register(catalog);
        new OsdSafetyCommands(cluster, monitor, pgMap).register(catalog);
        catalog.on("osd status", new OsdStatusCommand(cluster, pgMap)::handle);
        catalog.on("fs status", new FsStatusCommand(cluster, pgMap, reports.mdsCounters())::handle);
        new ServiceCommands(pgMap, reports.services()).register(catalog);
        new DeviceCommands(monitor, new DeviceInventory(cluster, reports.smart(), clock)).register(catalog);
        new DaemonConfigCommands(cluster, reports.configs(), List.of(context.monitorConfig(), config))
                .register(catalog);
        return catalog;
    }

    /** Adds the commands of {@code ceph tell mgr}. Source: mgr/ClusterState.cc and mgr/MgrStandby.cc. */
    private void registerProcessCommands(Config config, TrafficCounters traffic) {
        PerfRegistry counters = new PerfRegistry();
        counters.add(traffic.perfCounters());
        counters.add(server.tenants().counters());
        new AdminCommands(config, counters, server.tenants()).register(processCommands);
        processCommands.add("mgr_status", "Dump mgr status", "mgr", "r", call -> {
            Json status = Json.object().put("mgrmap_epoch", cluster.mgrMap().epoch());
            return Json.answer(call, status.put("initialized", true));
        });
    }

    @Override
    public List<CommandSpec> commands() {
        return commands.catalog().specs().toList();
    }

    @Override
    public CommandTable processCommands() {
        return processCommands;
    }

    @Override
    public void start(String host) {
        // This task bypasses the inbox, so that an address that is not available ends the process.
        env.reactor().execute(() -> {
            Config local = context.monitorConfig();
            messenger.bind(EntityAddr.msgr2(
                    local.ifSet(MGR_HOST).orElse(host),
                    local.get(MGR_PORT).intValue(),
                    env.random().nextInt(1, Integer.MAX_VALUE)));
            link.listening(messenger.addrs());
            modules.forEach(ManagerModule::start);
            timer.set(untilTick(), this::tick);
        });
    }

    @Override
    public void update(MonitorStateSnapshot state) {
        inbox.update(state);
    }

    private void receive(MonitorStateSnapshot next) {
        // A monitor that was cut off may win the next election without ever following the leader that replaced it.
        boolean wasReplaced = assigned.mgrMap().activeAddrs().equals(messenger.addrs())
                && !assigned.mgrMap().activeChange().equals(next.mgrMap().activeChange())
                && (next.role() != MonitorStateSnapshot.ManagerRole.ACTIVE || next.term() != assigned.term());
        assigned = next;
        if (wasReplaced || failure != null) {
            apply(next.asStandby());
        }
        if (failure == null) {
            apply(next);
        }
    }

    /**
     * Handles an error outside of all modules. The statistics may now be inconsistent, so the manager drops them with
     * its sessions, and is a standby until its next tick.
     */
    private void failed(Throwable error) {
        failure = CommandInvocation.shown(error.toString());
        LOG.error("the manager has failed and restarts", error);
        monitor.log(LogEntry.Level.ERROR, "The manager has failed and restarts: " + failure);
        env.failureObserver().accept(error);
        monitor.discard();
        try {
            apply(cluster.state().asStandby());
        } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
            LOG.error("the manager has failed again while it became a standby", e);
        }
    }

    private void apply(MonitorStateSnapshot next) {
        MonitorStateSnapshot before = cluster.state();
        cluster.update(next);
        serviceKeys.set(next.serviceSecrets());
        messenger.revoke(next.revokedKeys());
        boolean wasStandby = before.role() == MonitorStateSnapshot.ManagerRole.STANDBY;
        boolean isStandby = next.role() == MonitorStateSnapshot.ManagerRole.STANDBY;
        if (isStandby && !wasStandby) {
            // Clients send their commands to the next manager if their sessions end before they are answered.
            server.deactivate();
            sender.clear();
        }
        if (next.term() != before.term() || isStandby && !wasStandby) {
            modules.forEach(ManagerModule::pause);
            monitor.abort();
        }
        if (isStandby && !wasStandby) {
            modules.forEach(ManagerModule::deactivate);
        } else if (wasStandby && !isStandby) {
            server.activate();
        }
        restartModules(before.mgrMap(), next.mgrMap());
        if (next.osdMap().epoch() != before.osdMap().epoch()) {
            server.follow(next.osdMap());
            modules.forEach(module -> module.follow(next.osdMap()));
        }
    }

    /**
     * Restarts failed modules when the MgrMap changes. After {@code ceph mgr fail} or a failover, all failed modules
     * restart. Otherwise a failed module restarts only if it has just been enabled or disabled.
     */
    private void restartModules(MgrMap before, MgrMap after) {
        boolean isNewActivation = !before.activeChange().equals(after.activeChange());
        modules.restart(name -> isNewActivation
                || before.modules().contains(name) != after.modules().contains(name));
    }

    @Override
    public void run(
            CommandInvocation call, Predicate<Map<String, String>> allowed, Consumer<CommandHandlerResult> reply) {
        if (inbox.isFull()) {
            reply.accept(CommandHandlerResult.refused(Errno.EAGAIN, "too many requests are waiting"));
            return;
        }
        inbox.execute(() -> {
            if (cluster.isActive()) {
                commands.run(call, allowed, reply);
            } else {
                reply.accept(LocalMonitorClient.NOT_READY);
            }
        });
    }

    @Override
    public void requestReport(boolean withPgDump, Consumer<ManagerReport> reply) {
        inbox.execute(() -> {
            // The monitor sends no further request before this one is answered, so even a failure needs a reply.
            inbox.runIfOpen(() -> {
                if (failure == null) {
                    reply.accept(sender.requested(withPgDump));
                }
            });
            if (failure != null) {
                reply.accept(ManagerReport.ofFailure(failure));
            }
        });
    }

    private Duration untilTick() {
        Duration configured = context.monitorConfig().get(MON_TICK_INTERVAL);
        return configured.isPositive() ? configured : TICK;
    }

    private void tick() {
        timer.set(untilTick(), this::tick);
        if (failure != null) {
            failure = null;
            apply(assigned);
        }
        server.tick();
        if (cluster.isActive()) {
            reports.pgMap().markUnmappedStale(env.reactor().clock().steadyNow());
            reports.pgMap().sample(env.reactor().clock().steadyNow());
            reports.services()
                    .expire(Duration.ofMillis(Math.round(1000 * context.config().get(MGR_SERVICE_BEACON_GRACE))));
            if (!monitor.isCommittingInBackground()) {
                modules.tick();
            }
        }
    }

    @Override
    public void stop() {
        inbox.close(() -> {
            timer.cancel();
            server.deactivate();
            modules.forEach(ManagerModule::pause);
            monitor.abort();
            modules.forEach(ManagerModule::deactivate);
            modules.forEach(ManagerModule::stop);
            messenger.shutdown();
        });
    }

    // The remaining methods let simulators and tests inspect the manager. They must be called on its reactor.

    public DaemonReports reports() {
        return reports;
    }

    public ModuleConfigKeyStore store() {
        return new ModuleConfigKeyStore(cluster, monitor);
    }

    public ProgressTracker progress() {
        return progress;
    }

    public PrometheusModule prometheus() {
        return prometheus;
    }
}
