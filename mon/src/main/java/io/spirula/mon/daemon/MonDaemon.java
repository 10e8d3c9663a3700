package io.spirula.mon.daemon;

import static io.spirula.common.config.GlobalConf.AUTH_ALLOW_INSECURE_GLOBAL_ID_RECLAIM;
import static io.spirula.common.config.MgrConf.MGR_NAME;
import static io.spirula.common.config.MonConf.MON_CLOCK_DRIFT_ALLOWED;
import static io.spirula.common.config.MonConf.MON_INITIAL_MEMBERS;
import static io.spirula.common.config.MonConf.MON_MIN_OSDMAP_EPOCHS;
import static io.spirula.common.config.MonConf.MON_TICK_INTERVAL;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.admission.ClientRequestQueue;
import io.spirula.common.admission.CommandAuthorizer;
import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.Keyring;
import io.spirula.common.auth.MonAuthClient;
import io.spirula.common.auth.MonAuthServer;
import io.spirula.common.auth.TicketLifetimes;
import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.command.CommandTable;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigDerivedValue;
import io.spirula.common.config.MgrConfigReportEncoder;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.lookup.OsdIdParser;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.mgr.MgrReport;
import io.spirula.common.message.mon.LogAck;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.message.mon.LogMessage;
import io.spirula.common.message.quorum.MonGlobalId;
import io.spirula.common.message.quorum.MonPaxos;
import io.spirula.common.mgrlink.ManagerReport;
import io.spirula.common.mgrlink.MonToMgrInterface;
import io.spirula.common.mgrlink.ReportedDaemonConfigs;
import io.spirula.common.msgr.LocalAddresses;
import io.spirula.common.msgr.Messenger;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.msgr.TrafficCounters;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.common.timer.SingleTaskTimer;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.mon.CommandRunner;
import io.spirula.mon.Monitor;
import io.spirula.mon.PaxosServices;
import io.spirula.mon.PeerMonitorDispatcher;
import io.spirula.mon.auth.AuthService;
import io.spirula.mon.auth.RevokedOsdCaps;
import io.spirula.mon.backup.BackupCommand;
import io.spirula.mon.config.ConfigKeyService;
import io.spirula.mon.config.ConfigService;
import io.spirula.mon.health.DaemonSessionHealth;
import io.spirula.mon.health.HealthMutes;
import io.spirula.mon.health.HealthService;
import io.spirula.mon.health.MaintenanceHealth;
import io.spirula.mon.health.MonDiskHealth;
import io.spirula.mon.health.OldVersionHealth;
import io.spirula.mon.health.UnreachableOsdHealth;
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
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdMessageHandler;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.paxos.PaxosSettings;
import io.spirula.mon.pool.PoolQuotaEnforcer;
import io.spirula.mon.pool.PoolRequestHandler;
import io.spirula.mon.pool.RemovedSnapsPruner;
import io.spirula.mon.quorum.MonState;
import io.spirula.mon.quorum.PeerMonitorConnections;
import io.spirula.mon.quorum.QuorumMembership;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.quorum.SeedMonMap;
import io.spirula.mon.quorum.StoreSync;
import io.spirula.mon.quorum.TimeCheck;
import io.spirula.mon.scrub.LeaderStoreScrub;
import io.spirula.mon.scrub.PeonStoreScrub;
import io.spirula.mon.service.PaxosProposalQueue;
import io.spirula.mon.service.PaxosService;
import io.spirula.mon.session.MonOpTracker;
import io.spirula.mon.session.MonSessionMap;
import io.spirula.mon.store.AsyncStoreCommitter;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreFailure;
import io.spirula.mon.store.StoreTransaction;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A monitor with all of its components. It starts no threads: all code runs on its reactor, which is an event loop in
 * production and the simulator's event queue in simulations. {@link #start} and {@link #stop} must be called on the
 * reactor, too.
 */
public final class MonDaemon {
    private static final Duration TICK = Duration.ofSeconds(5);
    private static final Duration SHUTDOWN_DELAY = Duration.ofSeconds(1);

    /**
     * The options of the monitor's messenger. Received messages are throttled to 20 MiB in total. Their number needs no
     * limit of its own, because even an empty message counts for some bytes.
     */
    private static final MessengerOptions MESSENGERS = MessengerOptions.mon().withHeldMax(20L << 20, 0);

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
    private final MonmapService monmap;
    private final OsdmapService osdmap;
    private final AuthService auth;
    private final MgrmapService mgrmap;
    private final MdsmapService mdsmap;
    private final ConfigService options;
    private final LogService log;
    private final HealthService health;
    private final ManagerReportCache reports;
    private final MonSessionMap sessions;
    private final PaxosProposalQueue proposals;
    private final PaxosDriver paxos;
    private final List<PaxosService> all;
    private final OsdMessageHandler osdReports;
    private final PoolQuotaEnforcer poolQuotas;
    private final RemovedSnapsPruner removedSnaps;
    private final MdsRankAssigner ranks;
    private final EmbeddedManagerHost manager;
    private final Monitor monitor;
    private final PeerMonitorDispatcher peers;
    private final PeerMonitorConnections reach;
    private final QuorumMembership membership;
    private final TimeCheck timeCheck;
    private final MonDiskHealth disks;
    private final DaemonSessionHealth daemons;
    private final OldVersionHealth versions;
    private final LeaderStoreScrub scrub;
    private final CommandTable adminTable;
    private final Messenger messenger;
    private final MgrConfigReportEncoder configReport;
    private final ClusterMapLogger mapLogger;
    private final MonAdminSocketCommands.ElectionCounters elections;

    private Consumer<String> whenOut = why -> stop();
    private final SingleTaskTimer timer;
    private long leftNanos;
    private long askedForIdsNanos = Long.MIN_VALUE;
    private boolean stopped;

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
        timer = new SingleTaskTimer(reactor);
        MonMap stored = MkfsStoreData.map(store);
        Keyring initialKeyring = MkfsStoreData.keyring(store);
        boolean followsOwn = followed != null && !followed.own().isEmpty();
        addresses = LocalMonAddresses.of(name, stored, config, followed == null ? EntityAddrs.NONE : followed.own());
        EntityAddrs addrs = addresses.announced();
        UnaryOperator<MonMap> withOwnAddrs = map -> followsOwn ? map.withMoved(name, addrs) : map;
        MonMap initialMap =
                stored.epoch() == 0 ? SeedMonMap.expecting(stored, firstMembers(config), name, addrs) : stored;
        Uuid fsid = initialMap.fsid();
        sessions = new MonSessionMap();
        EntityName self = new EntityName(EntityType.MON, name);

        monmap = new MonmapService(store, reactor, sessions, initialMap, withOwnAddrs);
        var trimLimits = new OsdmapService.TrimLimits(this::minLastEpochClean, () -> config.get(MON_MIN_OSDMAP_EPOCHS));
        osdmap = new OsdmapService(
                store, reactor, fsid, sessions, () -> InitialMaps.osdMap(fsid, config, clock), trimLimits);
        ConfigKeyService configKeys = new ConfigKeyService(store, sessions);
        auth = new AuthService(
                name,
                store,
                clock,
                env.random(),
                ConfigDerivedValue.of(config, TicketLifetimes::of),
                () -> monmap.map().keyPolicy(),
                initialKeyring,
                new AuthService.QuorumLink(this::isInQuorum, this::askForGlobalIds),
                new RevokedOsdCaps(configKeys, osdmap::map),
                sessions);
        mgrmap = new MgrmapService(store, clock, sessions);
        mdsmap = new MdsmapService(store, clock, config, sessions, osdmap);
        options = new ConfigService(store, configKeys, sessions, clock, osdmap::map, List.of(config, managerConfig));
        options.preload();
        var leader = new LogService.LeaderLink(this::isInQuorum, this::submitLog);
        log = new LogService(
                store, reactor, fsid, sessions, self, () -> monmap.map().rank(name), addrs, config, leader);
        HealthMutes healthMutes = new HealthMutes(store, clock, log);
        all = List.of(monmap, osdmap, auth, mgrmap, mdsmap, options, configKeys, healthMutes, log);
        var paxosPeers = new PaxosDriver.PeerLink(this::sendPaxos, sessions::report, sessions::reported);
        paxos = new PaxosDriver(store, env.committer(), reactor, PaxosSettings.of(config), paxosPeers);
        proposals = new PaxosProposalQueue(paxos, reactor, all);
        reports = new ManagerReportCache(reactor, this::requestReport, osdmap::created);
        health = new HealthService(osdmap, mgrmap, reports, log, healthMutes, config, clock);
        poolQuotas = new PoolQuotaEnforcer(osdmap, reports, log);
        removedSnaps = new RemovedSnapsPruner(osdmap, reports, config);
        osdReports = new OsdMessageHandler(osdmap, proposals, log, clock, config);

        AuthSettings settings = AuthSettings.configured(EntityType.MON, config);
        MonAuthServer authServer = new MonAuthServer(
                settings,
                auth.keyServer(),
                auth,
                () -> config.get(AUTH_ALLOW_INSECURE_GLOBAL_ID_RECLAIM),
                env.random());
        MonAuthClient authClient =
                new MonAuthClient(settings, new EntityName(EntityType.MON, ""), auth.keyServer(), env.random());
        EntityId id = new EntityId(EntityType.MON, initialMap.rank(name));
        messenger = env.messengers().make(id, MESSENGERS, authClient, authServer);
        reach = new PeerMonitorConnections(messenger, monmap::map);
        membership = new QuorumMembership(
                name,
                addrs,
                env.metadata(),
                config,
                store,
                env.committer(),
                reactor,
                env.random(),
                monmap,
                reach,
                paxos,
                new QuorumListener());
        membership.hints(stored.members().stream()
                .map(MonInfo::addrs)
                .filter(a -> initialMap.rank(a) < 0)
                .toList());
        if (followed != null) {
            membership.followMoves(followed.others());
        }
        timeCheck = new TimeCheck(reactor, reach::send, () -> config.get(MON_CLOCK_DRIFT_ALLOWED));
        paxos.listen(proposals, membership::bootstrap);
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
        disks = new MonDiskHealth(name, store::diskUsage, config);
        daemons = new DaemonSessionHealth(name, clock, sessions, this::exists);
        authServer.observeLogins(daemons::loginEnded);
        versions = new OldVersionHealth(config, clock);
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
                disks,
                daemons,
                scrub,
                peonScrub);
        MonOpTracker ops = new MonOpTracker(config, clock);
        ranks = new MdsRankAssigner(mdsmap, proposals, log, config, reactor);
        MdsBeaconHandler beacons = new MdsBeaconHandler(mdsmap, proposals, ranks, log, fsid);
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
        PaxosServices services = new PaxosServices(monmap, osdmap, mdsmap, mgrmap, auth, options, configKeys, log);
        var handlers = new Monitor.LeaderRequestHandlers(osdReports, poolRequests, beacons);
        monitor = new Monitor(
                services,
                health,
                sessions,
                proposals,
                paxos,
                authServer,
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
        elections = admin.elections();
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

        mapLogger = new ClusterMapLogger(monmap, osdmap, mdsmap, mgrmap, log, health, proposals);
        configReport = new MgrConfigReportEncoder(config);
        health.addChecks(new QuorumHealth(name, monmap, monitorConfigs, quorum, clocks, config)::check);
        health.addChecks(add -> {
            List<String> members =
                    QuorumCommands.names(monmap.map(), quorum.get().quorum());
            disks.check(members, add);
            daemons.check(members, add);
        });
        health.addChecks(versions::check);
        health.addChecks(scrub::check);
        health.addChecks(new MaintenanceHealth(configKeys)::check);
        health.addChecks(this::checkUnreachableOsds);
        monmap.listen(() -> reactor.execute(() -> membership.bootstrap("the monitor map changed")));
    }

    /**
     * Returns the names in {@code mon_initial_members}: the monitors that must form the first quorum of a new cluster.
     * If the list is empty, the monitor map determines them.
     */
    static List<String> firstMembers(Config config) {
        return Stream.of(config.get(MON_INITIAL_MEMBERS).split("[,;\\s]+"))
                .filter(member -> !member.isEmpty())
                .distinct()
                .toList();
    }

    /** Returns whether the monitor map in a store contains the address of this monitor. */
    static boolean isPlaced(KeyValueStore store, String name) {
        MonInfo self = MkfsStoreData.map(store).monitors().get(name);
        return self != null && self.isPlaced();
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
        auth.started(true);
        env.config().started();
        listen();
        leftNanos = env.clock().nanoTime();
        membership.start();
        timer.set(untilTick(), this::tick);
    }

    private void listen() {
        EntityAddr at = addresses.listening();
        EntityAddr announced = Objects.requireNonNull(addresses.announced().msgr2());
        try {
            messenger.bind(at, announced);
        } catch (UncheckedIOException e) {
            if (LocalAddresses.contains(at.toSocketAddress().getAddress())) {
                throw e;
            }
            throw new UncheckedIOException(
                    e.getMessage() + ": the monitor map has mon." + name
                            + " there, and this host is elsewhere: if it has"
                            + " moved, change the map (--extract-monmap, monmaptool, --inject-monmap),"
                            + " or list the monitors by DNS names in mon_host",
                    e.getCause());
        }
        boolean anywhere = at.withPort(0).isBlank();
        manager.start(anywhere ? announced.host() : at.host());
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

    /** Notifies the other parts of this monitor when it joins or leaves the quorum. */
    private final class QuorumListener implements QuorumMembership.Listener {
        @Override
        public Set<String> damagedMonitors() {
            return scrub.lastFindings().keySet();
        }

        @Override
        public void leads(int epoch, SortedSet<Integer> quorum) {
            elections.all().increment();
            elections.won().increment();
            proposals.lead();
            sessions.clearPeonReports();
            osdReports.begin();
            ranks.begin();
            manager.elected();
            timeCheck.lead(epoch, membership.rank(), membership.others());
            proposals.whenWriteable(() -> lead(quorum));
            inQuorum(epoch);
        }

        private void lead(SortedSet<Integer> elected) {
            // A change by the previous leader may have removed monitors from the map.
            SortedSet<Integer> quorum = elected.headSet(monmap.map().size());
            manager.activate();
            manager.publish();
            monmap.bringUpToDate();
            StoreTransaction metadata = new StoreTransaction();
            monmap.rememberMetadata(name, env.metadata(), metadata);
            membership.elector().peerMetadata().forEach((rank, m) -> {
                if (quorum.contains(rank)) {
                    monmap.rememberMetadata(monmap.map().ranks().get(rank), m, metadata);
                }
            });
            proposals.commitUnversioned(metadata);
            auth.tick();
            List<String> names = QuorumCommands.names(monmap.map(), quorum);
            log.info("mon." + name + " is new leader, mons " + String.join(",", names) + " in quorum (ranks "
                    + CommandOutputFormats.joined(quorum) + ")");
            mapLogger.begin();
            if (quorum.size() > 1) {
                reports.refresh(false, nanos -> health.logOverallHealth());
            }
        }

        @Override
        public void callsElection() {
            elections.called().increment();
            log.info("mon." + name + " calling monitor election");
        }

        @Override
        public void follows(int epoch, int leader, SortedSet<Integer> quorum) {
            elections.all().increment();
            elections.lost().increment();
            manager.deactivate();
            timeCheck.stop();
            versions.reset();
            inQuorum(epoch);
            if (auth.needsGlobalIds()) {
                askForGlobalIds();
            }
            reportConfig(configReport.whole());
        }

        private void inQuorum(int epoch) {
            int leader = membership.leader();
            monitor.quorum(
                    epoch,
                    leader,
                    membership.state() == MonState.LEADER,
                    membership.elector().featuresOf(leader));
            log.quorumFormed();
            manager.quorumFormed();
            reportOwnHealth();
        }

        @Override
        public void left() {
            leftNanos = env.clock().nanoTime();
            proposals.lost();
            ranks.stop();
            manager.pause();
            timeCheck.stop();
            scrub.cancel();
            monitor.noQuorum();
        }

        @Override
        public void storeReplaced() {
            auth.started(false);
            proposals.load();
            auth.started(true);
            manager.sendState();
        }

        @Override
        public void removed() {
            String why = "not in monmap and have been in a quorum before; mon." + name + " must have been removed from"
                    + " it: to add it again, remove its store and make a new one (--mkfs)";
            leave(why);
        }

        /**
         * Stops this monitor, which no longer belongs to the cluster, after a short delay. The delay lets the other
         * monitors receive the new monitor map, and lets the client that changed the map receive its reply.
         */
        private void leave(String why) {
            env.reactor().schedule(SHUTDOWN_DELAY, () -> whenOut.accept(why));
        }

        @Override
        public void moved(EntityAddrs there) {
            String why = "mon." + name + " listens at " + addresses.announced() + " and the monitor map has it at "
                    + there + " now: start it again, and it listens there";
            // The map may have come from another monitor. It must be in the store, because the next start may find no
            // other monitor.
            env.committer().commit(MkfsStoreData.seen(monmap.map()), () -> leave(why));
        }
    }

    private boolean isInQuorum() {
        return membership.state().isInQuorum();
    }

    private long minLastEpochClean() {
        return reports.digest().minLastEpochClean();
    }

    private void tellLeader(Message message) {
        peers.tellLeader(message);
    }

    private void reportOwnHealth() {
        tellLeader(daemons.measure(disks.measure()));
    }

    /** Returns whether the cluster has a key or an OSD of this name. */
    private boolean exists(EntityName entity) {
        OsdMap osds = osdmap.map();
        return auth.entities().containsKey(entity)
                || entity.type() == EntityType.OSD
                        && entity.id().matches("0|[1-9][0-9]{0,8}")
                        && osds.isUp(Integer.parseInt(entity.id()));
    }

    /** Returns the metadata of the monitors and of the running OSDs and metadata servers, by the daemons' names. */
    private Map<String, Map<String, String>> daemonMetadata() {
        Map<String, Map<String, String>> all = new LinkedHashMap<>();
        monmap.map().ranks().forEach(mon -> all.put("mon." + mon, monmap.metadata(mon)));
        OsdMap osds = osdmap.map();
        OsdIdParser.existing(osds, osds::isUp).forEach(osd -> all.put("osd." + osd, osdmap.metadata(osd)));
        mdsmap.map().daemons().forEach((gid, mds) -> all.put("mds." + mds.name(), mdsmap.metadata(gid)));
        reports.latest()
                .serviceMap()
                .gatewayVersions()
                .forEach((gateway, version) ->
                        all.put(gateway, Map.of(ReportedCephVersion.SPIRULA_VERSION_KEY, version)));
        return all;
    }

    private void sendPaxos(int rank, MonPaxos message) {
        reach.send(rank, message);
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
        long now = env.clock().nanoTime();
        if (askedForIdsNanos != Long.MIN_VALUE
                && now - askedForIdsNanos < Duration.ofSeconds(1).toNanos()) {
            return;
        }
        askedForIdsNanos = now;
        if (proposals.isLeading()) {
            proposals.whenWriteable(() -> auth.reserveGlobalIds(name));
        } else {
            peers.tellLeader(new MonGlobalId(auth.lastGlobalId()));
        }
    }

    /** Reports this monitor's configuration to the manager, which runs in the leader's process. */
    private void reportConfig(Bytes options) {
        if (!options.isEmpty()) {
            peers.tellLeader(new MgrReport(
                    name,
                    List.of(),
                    Bytes.EMPTY,
                    List.of(),
                    EntityType.MON.toString(),
                    null,
                    List.of(),
                    options,
                    MgrReport.NO_METRICS));
        }
    }

    private Duration untilTick() {
        Duration configured = env.config().get(MON_TICK_INTERVAL);
        return configured.isPositive() ? configured : TICK;
    }

    private void tick() {
        if (stopped) {
            return;
        }
        timer.set(untilTick(), this::tick);
        monitor.tick();
        membership.tick();
        timeCheck.tick();
        manager.tick();
        reportOwnHealth();
        long lease = PaxosSettings.of(env.config()).lease().toNanos();
        // The others go on without a monitor whose disk hangs, and its clients must follow them.
        boolean isStalled = paxos.stalledNanos() > 2 * lease && monmap.map().size() > 2;
        if (isStalled && isInQuorum()) {
            membership.bootstrap("its disk does not answer");
        }
        if (isStalled || !isInQuorum() && env.clock().nanoTime() - leftNanos > 2 * lease) {
            monitor.dropSessions();
        }
        if (proposals.isLeading()) {
            proposals.whenWriteable(() -> {
                all.forEach(PaxosService::tick);
                osdReports.tick();
                scrub.tick();
                versions.tick(this::daemonMetadata);
            });
            reports.refresh(
                    false,
                    nanos -> proposals.whenWriteable(() -> {
                        poolQuotas.tick();
                        removedSnaps.tick();
                        osdReports
                                .unreachable()
                                .tick(
                                        osdmap.map(),
                                        reports.digest().osds(),
                                        !answeringManager().isEmpty(),
                                        env.clock().nanoTime());
                        health.tick();
                        manager.sendState();
                    }));
        } else if (membership.state() == MonState.PEON) {
            reportConfig(configReport.changes());
            if (auth.needsGlobalIds()) {
                askForGlobalIds();
            }
        }
    }

    private EntityAddrs answeringManager() {
        return reports.isOverdue() ? EntityAddrs.NONE : mgrmap.map().activeAddrs();
    }

    private void checkUnreachableOsds(Consumer<HealthCheck> add) {
        if (proposals.isLeading()) {
            UnreachableOsdHealth.check(
                    osdReports.unreachable(),
                    osdmap.map(),
                    answeringManager(),
                    osd -> osdmap.metadata(osd).getOrDefault("hostname", "an unknown host"),
                    env.config(),
                    add);
        }
    }

    public void stop() {
        stopped = true;
        timer.cancel();
        timeCheck.stop();
        scrub.cancel();
        membership.stop();
        ranks.stop();
        manager.stop();
        messenger.shutdown();
    }

    /** Returns the addresses that this monitor listens on. */
    public EntityAddrs addrs() {
        return messenger.addrs();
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
        return membership.status();
    }

    /** Returns the election epoch in which this monitor leads, or nothing if it does not lead. */
    public OptionalInt leaderEpoch() {
        return membership.state() == MonState.LEADER
                ? OptionalInt.of(membership.elector().epoch())
                : OptionalInt.empty();
    }

    public PaxosDriver paxos() {
        return paxos;
    }

    public MonmapService monmap() {
        return monmap;
    }

    public OsdmapService osdmap() {
        return osdmap;
    }

    public MdsmapService mdsmap() {
        return mdsmap;
    }

    public MgrmapService mgrmap() {
        return mgrmap;
    }

    public AuthService auth() {
        return auth;
    }

    public ConfigService options() {
        return options;
    }

    public LogService log() {
        return log;
    }

    public HealthService health() {
        return health;
    }

    public MonSessionMap sessions() {
        return sessions;
    }
}
