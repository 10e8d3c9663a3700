package io.spirula.mon.daemon;

import static io.spirula.common.config.MgrConf.MGR_NAME;

import io.spirula.common.admission.ClientRequestQueue;
import io.spirula.common.admission.CommandAuthorizer;
import io.spirula.common.auth.Keyring;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.CommandTable;
import io.spirula.common.config.Config;
import io.spirula.common.config.MgrConfigReportEncoder;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.mon.LogAck;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.message.mon.LogMessage;
import io.spirula.common.message.quorum.MonPaxos;
import io.spirula.common.mgrlink.ManagerReport;
import io.spirula.common.mgrlink.MonToMgrInterface;
import io.spirula.common.mgrlink.ReportedDaemonConfigs;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.msgr.TrafficCounters;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.mon.CommandRunner;
import io.spirula.mon.Monitor;
import io.spirula.mon.PaxosServices;
import io.spirula.mon.PeerMonitorDispatcher;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.backup.BackupCommand;
import io.spirula.mon.config.ConfigKeyService;
import io.spirula.mon.config.ConfigService;
import io.spirula.mon.health.HealthService;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mdsmap.FsHealth;
import io.spirula.mon.mdsmap.MdsBeaconHandler;
import io.spirula.mon.mdsmap.MdsRankAssigner;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgrmap.ManagerReportCache;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.monitors.ElectionAdminCommands;
import io.spirula.mon.monitors.MonAdminSocketCommands;
import io.spirula.mon.monitors.QuorumCommands;
import io.spirula.mon.monmap.MkfsStoreData;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdMessageHandler;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.pool.PoolQuotaEnforcer;
import io.spirula.mon.pool.PoolRequestHandler;
import io.spirula.mon.pool.RemovedSnapsPruner;
import io.spirula.mon.quorum.MonState;
import io.spirula.mon.quorum.PeerMonitorConnections;
import io.spirula.mon.quorum.QuorumMembership;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.quorum.StoreSync;
import io.spirula.mon.quorum.TimeCheck;
import io.spirula.mon.scrub.LeaderStoreScrub;
import io.spirula.mon.scrub.PeonStoreScrub;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.session.MonOpTracker;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.store.AsyncStoreCommitter;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreFailure;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A monitor with all of its components. It starts no threads: all code runs on its reactor, which is an event loop in
 * production and the simulator's event queue in simulations. {@link #start} and {@link #stop} must be called on the
 * reactor, too.
 */
public final class MonDaemon {
    /** The environment that a monitor needs: reactor, store, network, configuration and the manager in its process. */
    public record Env(
            Reactor reactor,
            RandomGenerator random,
            KeyValueStore store,
            AsyncStoreCommitter committer,
            MessengerFactory messengers,
            Config config,
            Map<String, String> metadata,
            MonToMgrInterface.Factory manager) {
        public Clock clock() {
            return reactor.clock();
        }
    }

    private final Env env;
    private final String name;
    private final LocalMonAddresses addresses;
    private final PaxosServices services;
    private final HealthService health;
    private final ManagerReportCache reports;
    private final MonSessionMap sessions;
    private final PaxosProposalQueue proposals;
    private final PaxosDriver paxos;
    private final MdsRankAssigner ranks;
    private final EmbeddedManagerHost manager;
    private final Monitor monitor;
    private final PeerMonitorDispatcher peers;
    private final LeaderStoreScrub scrub;
    private final CommandTable adminTable;
    private final MonNetwork network;
    private final MessagesToLeader toLeader;
    private final MonTicker ticker;

    private Consumer<String> whenOut = why -> stop();

    /**
     * Creates a monitor from its store.
     *
     * @throws StoreFailure if the store is not a monitor's, or if this monitor's address is unknown
     */
    public MonDaemon(String name, Env env) {
        this(name, env, null);
    }

    /**
     * Creates a monitor from its store.
     *
     * @param followed the monitors' current addresses, or null if this monitor keeps its address of the monitor map
     * @throws StoreFailure if the store is not a monitor's, or if this monitor's address is unknown
     */
    public MonDaemon(String name, Env env, @Nullable FollowedAddresses followed) {
        this.name = name;
        this.env = env;
        KeyValueStore store = env.store();
        Config config = env.config();
        Config managerConfig =
                config.as(new EntityName(EntityType.MGR, config.ifSet(MGR_NAME).orElse("x")));
        Clock clock = env.clock();
        Reactor reactor = env.reactor();
        MonStartupState startup = MonStartupState.read(name, store, config, followed);
        addresses = startup.addresses();
        sessions = new MonSessionMap();

        var links = new ReplicatedState.Links(
                new AuthService.QuorumLink(this::isInQuorum, this::askForGlobalIds),
                new LogService.LeaderLink(this::isInQuorum, this::submitLog),
                this::sendPaxos,
                this::minLastEpochClean);
        ReplicatedState state = ReplicatedState.open(startup, env, managerConfig, sessions, links);
        services = state.services();
        paxos = state.paxos();
        proposals = state.proposals();
        MonmapService monmap = services.monmap();
        OsdmapService osdmap = services.osdmap();
        MdsmapService mdsmap = services.mdsmap();
        MgrmapService mgrmap = services.mgrmap();
        AuthService auth = services.auth();
        ConfigService options = services.options();
        ConfigKeyService configKeys = services.configKeys();
        LogService log = services.log();

        reports = new ManagerReportCache(reactor, this::requestReport, osdmap::created);
        health = new HealthService(osdmap, mgrmap, reports, log, state.healthMutes(), config, clock);
        OsdMessageHandler osdReports = new OsdMessageHandler(osdmap, proposals, log, clock, config);

        network = MonNetwork.create(startup, env, followed, state);
        QuorumMembership membership = network.membership();
        TimeCheck timeCheck = network.timeCheck();
        PeerMonitorConnections reach = network.reach();
        Messenger messenger = network.messenger();
        Supplier<QuorumStatus> quorum = membership::status;
        Supplier<TimeCheck.SkewsAndLatencies> clocks = timeCheck::status;
        ReportedDaemonConfigs monitorConfigs = new ReportedDaemonConfigs();

        CommandTable table = new CommandTable();
        adminTable = new CommandTable();
        ThrottleLedger tenants = new ThrottleLedger(clock).follow(config);
        CommandRunner commands = new CommandRunner(
                table,
                proposals,
                log,
                this::runInManager,
                reports,
                this::auditManager,
                new ClientRequestQueue(reactor, tenants, sessions::count, paxos::lastCommitted),
                clock);
        var checks = new MonHealthSources(name, env, state, network, sessions, reports, osdReports);
        scrub = new LeaderStoreScrub(store, reactor, config, log, proposals, monmap::map, quorum, reach::send);
        PeonStoreScrub peonScrub = new PeonStoreScrub(store, this::tellLeader);
        peers = new PeerMonitorDispatcher(
                membership,
                reach,
                timeCheck,
                monmap,
                auth,
                log,
                monitorConfigs,
                proposals,
                checks.disks,
                checks.daemons,
                scrub,
                peonScrub);
        MonOpTracker ops = new MonOpTracker(config, clock);
        ranks = new MdsRankAssigner(mdsmap, proposals, log, config, reactor);
        MdsBeaconHandler beacons = new MdsBeaconHandler(
                mdsmap, proposals, ranks, log, startup.initialMap().fsid());
        health.addChecks(add -> FsHealth.check(mdsmap.map(), beacons, add));
        PoolRequestHandler poolRequests = new PoolRequestHandler(
                osdmap,
                mdsmap,
                auth,
                proposals,
                reports,
                store,
                clock,
                (call, reply) -> commands.run(call, CommandAuthorizer.EVERYTHING, reply),
                commands::denied);
        var handlers = new Monitor.LeaderRequestHandlers(osdReports, poolRequests, beacons);
        monitor = new Monitor(
                services,
                health,
                sessions,
                proposals,
                paxos,
                network.authServer(),
                commands,
                adminTable,
                handlers,
                peers,
                ops,
                clock);
        messenger.setDispatcher(monitor);

        TrafficCounters traffic = new TrafficCounters();
        messenger.countIn(traffic);
        messenger.reportTo(tenants);
        MonAdminSocketCommands admin = new MonAdminSocketCommands(
                monmap,
                osdmap,
                reports,
                sessions,
                table,
                ops,
                List.of(paxos.counters().group(), traffic.perfCounters(), tenants.counters()));
        admin.register(adminTable, config, tenants);
        new ElectionAdminCommands(membership.connectivity(), membership).register(adminTable);
        manager = new EmbeddedManagerHost(
                name,
                env,
                managerConfig,
                monmap,
                mgrmap,
                log,
                reports,
                monitorConfigs,
                proposals,
                new MonitorStateSnapshotter(
                        monmap, osdmap, mdsmap, mgrmap, auth, options, configKeys, health, monitorConfigs, quorum),
                new ManagerChangeApplier(osdmap, mdsmap, mgrmap, auth, options, configKeys, proposals, commands),
                admin.counters(),
                new QuorumCommands(name, monmap, sessions, quorum, clocks)::monStatus,
                new OsdMapPreview(osdmap, table));
        CommandCatalog catalog = new CommandCatalog(MonDaemon.class);
        var local = new MonCommandRegistrar.LocalMonitorView(name, env.metadata(), quorum, clocks);
        new MonCommandRegistrar(local, services, health, reports, sessions, paxos, config, clock).register(catalog);
        catalog.on("mon backup", new BackupCommand(store, osdmap, clock)::handle);
        catalog.on("mon scrub", _ -> scrub.start());
        manager.describe(table);
        catalog.addTo(table);
        proposals.listen(() -> {
            manager.committed();
            peonScrub.committed();
        });
        osdmap.listen(map -> messenger.requireFeatures(map.requiredFeatures()));
        osdmap.listen(map -> options.crushMapChanged());

        ClusterMapLogger mapLogger = new ClusterMapLogger(monmap, osdmap, mdsmap, mgrmap, log, health, proposals);
        toLeader = new MessagesToLeader(
                name, peers, checks.members, new MgrConfigReportEncoder(config), auth, proposals, clock);
        health.addChecks(new QuorumHealth(name, monmap, monitorConfigs, quorum, clocks, config)::check);
        checks.register(health, scrub);

        var leaderTicks = new LeaderTicks(
                proposals,
                state.all(),
                osdReports,
                scrub,
                checks.versions,
                checks.known,
                reports,
                new PoolQuotaEnforcer(osdmap, reports, log),
                new RemovedSnapsPruner(osdmap, reports, config),
                checks.unreachable,
                health,
                manager);
        ticker = new MonTicker(env, monitor, membership, timeCheck, manager, toLeader, state, leaderTicks);
        var takeover = new LeaderTakeover(
                name,
                env.metadata(),
                membership,
                proposals,
                sessions,
                osdReports,
                ranks,
                manager,
                timeCheck,
                monmap,
                auth,
                log,
                mapLogger,
                reports,
                health);
        var departure = new MonDeparture(
                name, addresses.announced(), monmap, env.committer(), reactor, why -> whenOut.accept(why));
        membership.listen(new QuorumTransitions(
                name,
                membership,
                monitor,
                proposals,
                auth,
                log,
                manager,
                timeCheck,
                scrub,
                ranks,
                checks.versions,
                admin.elections(),
                toLeader,
                ticker,
                takeover,
                departure));
        monmap.listen(() -> reactor.execute(() -> membership.bootstrap("the monitor map changed")));
    }

    /**
     * Creates the contents of a new monitor's store, which are durable when this method returns.
     *
     * @param keyring the keys that a new cluster starts with, including {@code mon.}
     */
    public static void makeStore(KeyValueStore store, MonMap map, Keyring keyring) {
        store.apply(MkfsStoreData.contents(map, keyring));
    }

    /**
     * Starts listening, and connects to the other monitors.
     *
     * @throws UncheckedIOException if the address is not available
     */
    public void start() {
        if (!StoreSync.isUnfinished(env.store()) && !StoreSync.isForced(env.store())) {
            proposals.load();
        }
        services.auth().started(true);
        env.config().started();
        addresses.bind(network.messenger(), name);
        manager.start(addresses.managerHost());
        ticker.quorumLost();
        network.membership().start();
        ticker.start();
    }

    /**
     * Sets the listener that is called after this monitor has stopped itself. That happens if the monitor map no longer
     * contains the monitor, or lists it with another address. The listener receives the reason.
     */
    public void whenOut(Consumer<String> listener) {
        whenOut = why -> {
            stop();
            listener.accept(why);
        };
    }

    // The parts call each other in cycles. These methods reach the parts that the constructor creates later.

    private boolean isInQuorum() {
        return network.membership().state().isInQuorum();
    }

    private long minLastEpochClean() {
        return reports.digest().minLastEpochClean();
    }

    private void tellLeader(Message message) {
        peers.tellLeader(message);
    }

    private void sendPaxos(int rank, MonPaxos message) {
        network.reach().send(rank, message);
    }

    /** Passes this monitor's entries for the cluster log to the leader. */
    private void submitLog(LogMessage lines, Consumer<LogAck> acknowledge) {
        if (proposals.isLeading()) {
            monitor.log(lines, acknowledge);
        } else {
            peers.tellLeader(lines);
        }
    }

    private void runInManager(
            CommandInvocation call, Predicate<Map<String, String>> allowed, Consumer<CommandHandlerResult> reply) {
        manager.run(call, allowed, reply);
    }

    private void requestReport(boolean withPgDump, Consumer<ManagerReport> reply) {
        manager.requestReport(withPgDump, reply);
    }

    private void auditManager(LogEntry.Level level, String text) {
        manager.audit(level, text);
    }

    private void askForGlobalIds() {
        toLeader.askForGlobalIds();
    }

    public void stop() {
        ticker.stop();
        network.timeCheck().stop();
        scrub.cancel();
        network.membership().stop();
        ranks.stop();
        manager.stop();
        network.messenger().shutdown();
    }

    /** Returns the addresses that this monitor listens on. */
    public EntityAddrs addrs() {
        return network.messenger().addrs();
    }

    /** Returns the commands for this particular monitor, for its admin socket. */
    public CommandTable adminCommands() {
        return adminTable;
    }

    /** Returns the monitors' commands. */
    public static Stream<CommandSpec> commands() {
        return new CommandCatalog(MonDaemon.class).specs();
    }

    // The remaining methods let simulators and tests inspect the monitor. They must be called on its reactor.

    public QuorumStatus quorum() {
        return network.membership().status();
    }

    /** Returns the election epoch in which this monitor leads, or nothing if it does not lead. */
    public OptionalInt leaderEpoch() {
        return network.membership().state() == MonState.LEADER
                ? OptionalInt.of(network.membership().elector().epoch())
                : OptionalInt.empty();
    }

    public PaxosDriver paxos() {
        return paxos;
    }

    public MonmapService monmap() {
        return services.monmap();
    }

    public OsdmapService osdmap() {
        return services.osdmap();
    }

    public MdsmapService mdsmap() {
        return services.mdsmap();
    }

    public MgrmapService mgrmap() {
        return services.mgrmap();
    }

    public AuthService auth() {
        return services.auth();
    }

    public ConfigService options() {
        return services.options();
    }

    public LogService log() {
        return services.log();
    }

    public HealthService health() {
        return health;
    }

    public MonSessionMap sessions() {
        return sessions;
    }
}
