package io.spirula.mds.rank;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.invariant.Invariant;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.Message;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientCapRelease;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.common.message.cephfs.ClientLease;
import io.spirula.common.message.cephfs.ClientMetrics;
import io.spirula.common.message.cephfs.ClientReclaim;
import io.spirula.common.message.cephfs.ClientReconnect;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.mon.MdsHealthMetric;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.msgr.Connection;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.mds.caps.CoherenceServices;
import io.spirula.mds.data.SnapshotPurge;
import io.spirula.mds.hook.FsHook;
import io.spirula.mds.request.FsChangeHookInvoker;
import io.spirula.mds.request.FsEventLog;
import io.spirula.mds.request.RequestServer;
import io.spirula.mds.state.Cap;
import io.spirula.mds.state.CephxKeyResourceUsage;
import io.spirula.mds.state.CephxKeyUsageTable;
import io.spirula.mds.state.ClientWorkQueue;
import io.spirula.mds.state.ExportedSubtree;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.MdsSession;
import io.spirula.mds.state.MdsSettings;
import io.spirula.mds.state.MessageMemoryEstimator;
import io.spirula.mds.state.RankClusterAccess;
import io.spirula.mds.store.Journal;
import io.spirula.mds.store.MetadataPoolIo;
import io.spirula.mds.store.OmapTable;
import io.spirula.mds.store.RankStorage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A rank of a file system, or a standby-replay daemon that follows one. {@link RankState} lists its states. */
public final class Rank {
    /** The rank's access to the daemon's beacon, with which it asks the monitors for its next MDS state. */
    public interface BeaconControl {
        void want(MdsState state);

        /** Returns whether the monitors have not answered for so long that clients may be cut off, too. */
        boolean isLaggy();
    }

    private record DeferredMessage(CephxKeyResourceUsage account, Connection client, Message message) {}

    final CoherenceServices coherence;
    final SessionMap sessions;
    final RequestServer server;
    final FsEventLog events;
    final SubtreeMigrator migrator;
    final QuiesceService quiescer;

    /** The scrub that a command has started, or null. */
    @Nullable
    MetadataScrub runningScrub;

    private final MdsSettings settings;
    private final Reactor reactor;
    private final RankClusterAccess cluster;
    private final BeaconControl beacon;
    private final RankStorage storage;
    private final CephxKeyUsageTable accounts;
    private final ClientWorkQueue scheduler;
    private final FileTree tree;
    private final UnfinishedRepairFlag repairMark;
    private final MetadataIoHealth ioHealth;
    private final ClientStateRecovery recovery;
    private final JournalRecovery journalRecovery;
    private final SessionWatchdog watchdog;
    private final SnapshotPurge snapshotPurge;
    private final List<DeferredMessage> deferred = new ArrayList<>();
    private RankState state = new RankState.Standby();
    private int blocklistEpoch;

    /** Creates and connects the parts of a rank. It does nothing until it {@linkplain #enter enters} a state. */
    public Rank(
            MdsSettings settings,
            Reactor reactor,
            RankClusterAccess cluster,
            MetadataPoolIo pool,
            BeaconControl beacon,
            List<FsHook> installed,
            PerfRegistry registry,
            ThrottleLedger tenants) {
        this.settings = settings;
        this.reactor = reactor;
        this.cluster = cluster;
        this.beacon = beacon;
        storage = RankStorage.of(reactor, pool, cluster.log(), settings.segmentBytes());
        Journal journal = storage.journal();
        accounts = new CephxKeyUsageTable(settings.limits());
        scheduler = new ClientWorkQueue(reactor, tenants, settings.limits().poolBytes() / 2, journal::isBehind);
        tree = FileTree.of(storage, reactor, settings, scheduler, accounts, cluster.log());
        ioHealth = new MetadataIoHealth(storage.pools(), cluster, reactor.clock());
        repairMark = new UnfinishedRepairFlag(tree.subtrees(), tree.damage(), journal);
        SortedMap<Long, MdsSession> byId = new TreeMap<>();
        events = new FsEventLog(journal, storage.tables(), cluster.log(), cluster.logLimit());
        var hooks = new FsChangeHookInvoker(tree.subtrees(), journal, reactor, events, installed);
        coherence = CoherenceServices.of(
                tree, storage, cluster, reactor, settings.limits(), scheduler, byId, hooks::written);
        var factory = new MdsSession.Factory(journal, cluster.audit(), scheduler, accounts);
        sessions = new SessionMap(
                tree.cache(), tree.numbers(), journal, cluster, reactor, settings, factory, coherence, byId);
        coherence.realms().setMemoryCheck(sessions::evictIfOverdrawn);

        server = new RequestServer(
                tree, storage, cluster, reactor, settings, scheduler, coherence, hooks, byId.values());
        var clients = new RankClients(sessions, coherence, server);
        quiescer = new QuiesceService(
                tree.cache(), tree.subtrees(), storage, cluster, reactor, coherence.caps(), this::isActive);
        migrator = new SubtreeMigrator(
                tree, storage, cluster, reactor, settings, clients, quiescer.agent, () -> runningScrub != null);
        server.setHandoverCheck(migrator::isHandingOverTo);
        recovery =
                new ClientStateRecovery(tree.cache(), tree.subtrees(), journal, reactor, coherence, server, sessions);
        journalRecovery = new JournalRecovery(tree, storage, cluster, reactor, settings, sessions, this::newScrub);
        watchdog = new SessionWatchdog(tree, journal, cluster, reactor.clock(), settings, accounts, clients);
        snapshotPurge = new SnapshotPurge(tree, storage, cluster, reactor);
        RankPerfGauges.register(tree.cache(), journal, clients, registry);
    }

    MetadataScrub newScrub(List<String> options) {
        return new MetadataScrub(tree, storage, cluster, reactor, settings.limits(), coherence, repairMark, options);
    }

    /** Returns the tree, for commands and inspection. */
    public FileTree tree() {
        return tree;
    }

    /** Returns the storage, for commands and inspection. */
    public RankStorage storage() {
        return storage;
    }

    /** Returns whether the rank serves clients. A rank that is stopping does so until it has returned its subtrees. */
    public boolean isActive() {
        return state.servesClients();
    }

    public int number() {
        return tree.subtrees().self;
    }

    /** Returns whether a subtree export or import of this rank is in progress. */
    public boolean isMigrating() {
        return !migrator.isIdle();
    }

    /** Returns the subtrees that rank 0 has exported, or that another rank has imported. */
    public List<ExportedSubtree> subtrees() {
        return List.copyOf(tree.subtrees().all());
    }

    /** Returns the sessions, for inspection. */
    public List<MdsSession> sessions() {
        return sessions.all();
    }

    /**
     * Handles a state that the MDS map assigns, once for each state.
     *
     * @return false if the transition is not legal, so that the daemon has to restart
     */
    public boolean enter(MdsState assigned) {
        RankState next = RankState.of(assigned, reactor.clock().nanoTime());
        if (next == null || !state.mayBecome(next)) {
            return false;
        }
        RankState previous = state;
        state = next;
        switch (next) {
            case RankState.StandbyReplay _ -> followJournal();
            case RankState.Loading _ -> {
                if (!previous.equals(new RankState.StandbyReplay(true))) {
                    beginLoading(); // Otherwise the read in flight does that when it ends.
                }
            }
            case RankState.Reconnect _ -> awaitClients();
            case RankState.Rejoin _ -> recovery.restore(() -> beacon.want(MdsState.ACTIVE));
            case RankState.Active _ -> activate();
            case RankState.Stopping _ -> beginStop();
            case RankState.Standby _, RankState.Stopped _ -> throw new AssertionError(next);
        }
        return true;
    }

    /** Enters a rank state that the MDS map does not show, such as the end of loading. */
    private void become(RankState next) {
        Invariant.check(state.mayBecome(next), "a rank makes only legal transitions", List.of(state, next));
        state = next;
    }

    /** Reads the journal batches that the active daemon has written since the last read, in standby-replay. */
    private void followJournal() {
        become(new RankState.StandbyReplay(true));
        storage.journal().catchUp(() -> {
            if (state instanceof RankState.StandbyReplay) {
                become(new RankState.StandbyReplay(false));
            } else {
                beginLoading();
            }
        });
    }

    private void beginLoading() {
        if (state instanceof RankState.Creating) {
            cluster.withNewestOsdMap(this::create);
        } else {
            takeOver();
        }
    }

    /**
     * Creates the journal of a new rank. If an earlier file system has used the metadata pool, rank 0 first applies the
     * journals that its other ranks have left there, and takes over their subtrees.
     */
    private void create() {
        Runnable own = () -> storage.journal().create(this::takeOver);
        // A recovery has to see the damage in those journals before it takes them over.
        if (number() == 0 && !journalRecovery.isPermitted()) {
            storage.journal().dissolveHigherRanks(Set.of(), false, own);
        } else {
            own.run();
        }
    }

    private void beginStop() {
        if (!coherence.caps().isActive()) {
            activate(); // The daemon has missed the map in which it was active.
        }
        if (number() == 0) {
            coherence
                    .caps()
                    .stopWrites(writeCaps().map(cap -> cap.inode).distinct().toList());
        } else {
            migrator.stop();
        }
    }

    /** Returns the caps under which clients may have changes that they have not flushed. */
    private Stream<Cap> writeCaps() {
        return sessions.all().stream()
                .flatMap(session -> session.caps().values().stream())
                .filter(cap -> (cap.held() & CapBits.ANY_WRITE) != 0);
    }

    private void stop() {
        become(new RankState.Stopped());
        // Clients count the flushes and requests as lost that are unconfirmed when their session ends.
        storage.journal().sync(() -> {
            sessions.all().forEach(sessions::dismiss);
            storage.journal().flush(() -> beacon.want(MdsState.STOPPED));
        });
    }

    /**
     * Starts a new or cleanly stopped rank, which has no clients to reconnect. Creates the root directory of a new file
     * system, unless the metadata pool already has one.
     */
    private void start() {
        sessions.all().forEach(sessions::dismiss);
        tree.cache().find(FilePath.ROOT_INO, found -> {
            if (found == null && createsFileSystem()) {
                tree.namespace()
                        .createRoot(cluster.defaultLayout(), reactor.clock().now());
            }
            Runnable ready = () -> beacon.want(MdsState.ACTIVE);
            if (number() == 0) {
                storage.journal().sync(ready);
            } else {
                storage.journal().flush(ready); // The limit in the table tells from now on that the rank has a journal.
            }
        });
    }

    /**
     * Replays the journal and becomes its writer. Fetches the newest OSD map first: the reads then carry its epoch, so
     * every OSD that answers knows that the previous daemon is blocklisted.
     */
    private void takeOver() {
        cluster.withNewestOsdMap(() -> journalRecovery.takeOverJournal(createsFileSystem(), this::loadSubtrees));
    }

    private void loadSubtrees() {
        if (createsFileSystem()) {
            storage.journal().drop(tree.subtrees().table);
        }
        storage.backedUpTables().read(tree.subtrees().table, key -> true, records -> {
            journalRecovery.requireTable(tree.subtrees().table, records, !(state instanceof RankState.Replay));
            migrator.load(records);
            quiescer.load(this::load);
        });
    }

    private void load() {
        storage.backedUpTables().read(OmapTable.GLOBALS, journalRecovery::ownsGlobal, globals -> {
            if (number() == 0) {
                journalRecovery.requireTable(OmapTable.GLOBALS, globals, createsFileSystem());
            }
            tree.snapshots().load(globals);
            tree.numbers().load(globals, state instanceof RankState.Creating || journalRecovery.isRunning());
            events.load(globals);
            tree.cache().reads().load(globals);
            repairMark.load(globals);
            storage.backedUpTables().read(MdsSession.tableOf(storage.journal()), key -> true, records -> {
                sessions.load(records);
                sessions.endBlocklisted();
                recoverIfNeeded();
            });
        });
    }

    private void recoverIfNeeded() {
        if (journalRecovery.isRunning()) {
            journalRecovery.repair(this::loaded);
        } else if (createsFileSystem() && storage.journal().isNew()) {
            tree.cache().find(FilePath.ROOT_INO, root -> {
                if (root == null) {
                    loaded();
                } else {
                    journalRecovery.begin(List.of("the metadata pool has a tree, but no journal"));
                    recoverIfNeeded();
                }
            });
        } else {
            loaded();
        }
    }

    private void loaded() {
        if (state instanceof RankState.Replay) {
            become(new RankState.Replay(true));
            beacon.want(MdsState.RECONNECT);
            return;
        }
        become(state instanceof RankState.Creating ? new RankState.Creating(true) : new RankState.Starting(true));
        if (createsFileSystem() && !journalRecovery.hasEnded()) {
            new LeftoverObjectScan(tree, storage, cluster, reactor).avoid(this::start);
        } else {
            start();
        }
    }

    private boolean createsFileSystem() {
        return state instanceof RankState.Creating && number() == 0;
    }

    private void awaitClients() {
        if (!(state instanceof RankState.Reconnect(long sinceNanos))) {
            return;
        }
        Duration timeout = settings.reconnectTimeout();
        for (MdsSession session : sessions.all()) {
            if (session.state() == MdsSession.State.RECONNECTING
                    && reactor.clock().nanoTime() - sinceNanos > timeout.toNanos()) {
                sessions.evict(
                        session,
                        "which has not reconnected within " + timeout.toSeconds() + " seconds",
                        this::awaitClients);
            }
        }
        if (sessions.all().stream().allMatch(MdsSession::isOpen)) {
            beacon.want(MdsState.REJOIN);
        }
    }

    /**
     * Starts serving clients, and handles the messages that were deferred during the recovery. Cap flushes are applied
     * before any new caps are issued, because a flushing client may no longer hold the caps under which it made the
     * change.
     */
    private void activate() {
        List<DeferredMessage> waiting = List.copyOf(deferred);
        deferred.clear();

        waiting.stream().filter(d -> d.message instanceof ClientCaps).forEach(this::resume);
        coherence.caps().activate();
        if (tree.snapshots().seq() > 1) {
            coherence.realms().announceAll();
        }
        recovery.settle();
        waiting.stream()
                .filter(d -> !(d.message instanceof ClientCaps))
                .forEach(d -> scheduler.submit(d.account, 0, () -> resume(d)));
    }

    private void resume(DeferredMessage waiting) {
        waiting.account.charge(-MessageMemoryEstimator.of(waiting.message));
        if (isActive()) {
            serve(waiting.client, waiting.message);
        }
    }

    public void dispatch(Connection client, Message message) {
        if (!AcceptedClientMessage.existsFor(message.getClass())) {
            cluster.audit().denied(client, () -> message.getClass().getSimpleName());
            return;
        }
        if (message instanceof ClientMetrics) {
            return;
        }
        if (isActive()) {
            schedule(client, message);
            return;
        }
        if (!state.isLoaded() || state instanceof RankState.Stopped) {
            return;
        }
        MdsSession session = sessions.of(client);
        boolean returns = session != null && session.state() == MdsSession.State.RECONNECTING;
        boolean isSuspect = session != null && session.hasExpired(); // A renewal would validate its outdated cache.
        if (session != null && returns && cluster.mdsMap().has(MdsMap.REFUSE_CLIENT_SESSION)) {
            sessions.evict(session, "which cannot reconnect, because refuse_client_session is set", this::awaitClients);
        } else if (session != null && returns && message instanceof ClientReconnect reconnect) {
            recovery.reconnect(session, reconnect);
            awaitClients();
        } else if (session != null
                && returns
                && message instanceof ClientRequest request
                && ClientStateRecovery.takes(request)) {
            recovery.replay(session, request);
        } else if (message instanceof ClientSession m && m.op() == ClientSession.REQUEST_RENEWCAPS && !isSuspect) {
            serve(client, message);
        } else {
            defer(client, message);
        }
    }

    private void defer(Connection client, Message message) {
        CephxKeyResourceUsage account = sessions.accountOf(client);
        if (account.isOverdrawn()) {
            client.close();
            return;
        }
        account.charge(MessageMemoryEstimator.of(message));
        deferred.add(new DeferredMessage(account, client, message));
    }

    /**
     * Queues a client's message in the {@link ClientWorkQueue}, under the client's cephx key. A session renewal is
     * served at once instead, so that an otherwise idle key does not count as competing for time.
     */
    private void schedule(Connection client, Message message) {
        CephxKeyResourceUsage account = sessions.accountOf(client);
        if (message instanceof ClientSession m && m.op() == ClientSession.REQUEST_RENEWCAPS && keeps(client)) {
            serve(client, message);
            return;
        }
        if (scheduler.isFull(account)) {
            client.close();
            return;
        }
        long bytes = MessageMemoryEstimator.of(message);
        int held = scheduler.isPaused(account) ? client.hold((int) Math.min(bytes, 1 << 28)) : 0;
        scheduler.submit(account, bytes, () -> {
            client.release(held);
            if (isActive() && !client.isClosed()) {
                serve(client, message);
            }
        });
    }

    /** Handles a message from the daemon that holds another rank. */
    public void fromRank(int rank, Bytes message) {
        if (isActive()) {
            migrator.handle(rank, message);
        }
    }

    private void serve(Connection client, Message message) {
        if (message instanceof ClientSession m && m.op() == ClientSession.REQUEST_OPEN) {
            sessions.open(client, m);
            return;
        }
        MdsSession session = sessions.of(client);
        if (session == null) {
            sessions.answerUnknown(client, message);
        } else if (session.isOpen()) {
            switch (message) {
                case ClientRequest m -> server.handle(session, m, () -> {});
                // The protocol cannot refuse a flush, and an acknowledgement would hide the loss of the data.
                case ClientCaps m
                when coherence.updates().hasExcessInlineData(session, m) ->
                    sessions.evict(session, "which flushes more inline data than an inode can take", () -> {});
                case ClientCaps m -> {
                    coherence
                            .updates()
                            .handle(
                                    session,
                                    m,
                                    AcceptedClientMessage.flushable(
                                            session, m, coherence.caps().isActive()));
                    if (m.cap().dirty() != 0 || m.op() == ClientCaps.FLUSHSNAP) {
                        sessions.evictIfOverdrawn(session);
                    }
                }
                case ClientCapRelease m -> coherence.updates().handle(session, m);
                case ClientLease m -> coherence.leases().handle(session, m);
                case ClientReclaim m -> sessions.reclaim(session, m);
                case ClientSession m -> serve(session, m);
                case ClientReconnect _ -> sessions.refuseReconnect(session);
                default -> {}
            }
        }
    }

    private void serve(MdsSession session, ClientSession message) {
        switch (message.op()) {
            case ClientSession.REQUEST_RENEWCAPS -> {
                session.renew(reactor.clock().nanoTime());
                session.send(ClientSession.of(ClientSession.RENEWCAPS, message.seq()));
            }
            case ClientSession.REQUEST_CLOSE -> sessions.close(session);
            case ClientSession.FLUSHMSG_ACK -> {
                if (coherence.realms().barrier().confirm(session, message.seq())) {
                    migrator.advance();
                }
            }
            case ClientSession.REQUEST_FLUSH_MDLOG ->
                storage.journal().hurry(storage.journal().newestBatch());
            default -> {}
        }
    }

    /** Does the periodic work, once a second. */
    public void tick() {
        if (state instanceof RankState.StandbyReplay(boolean isReading) && !isReading) {
            followJournal();
        }
        if (state.isLoaded() && blocklistEpoch != cluster.osdMap().epoch()) {
            blocklistEpoch = cluster.osdMap().epoch();
            sessions.endBlocklisted();
        }
        awaitClients();
        if (isActive()) {
            watchdog.tick(beacon.isLaggy());
            server.tick();
            accounts.tick();
            coherence.leases().tick();
            coherence.realms().tick();
            coherence.caps().purgeQueue().pump();
            migrator.tick();
            if (tree.subtrees().self == 0) {
                snapshotPurge.tick();
                if (state instanceof RankState.Stopping && writeCaps().findAny().isEmpty()) {
                    stop();
                }
            } else if (migrator.hasStopped()) {
                stop();
            }
        }
    }

    public List<MdsHealthMetric> health() {
        List<MdsHealthMetric> metrics = new ArrayList<>(watchdog.health());
        ioHealth.check(metrics::add);
        return metrics;
    }

    /**
     * Refreshes a session's permissions after its client has connected again, perhaps with another ticket or from
     * another network.
     */
    public void accepted(Connection client) {
        sessions.renewAccess(client);
    }

    /** Returns whether a client's connection belongs to a session, so that it must be kept while its socket is down. */
    public boolean keeps(Connection client) {
        return sessions.uses(client);
    }
}
