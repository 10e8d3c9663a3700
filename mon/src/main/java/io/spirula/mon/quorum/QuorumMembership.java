package io.spirula.mon.quorum;

import static io.spirula.common.config.MonConf.MON_ELECTION_TIMEOUT;
import static io.spirula.common.config.MonConf.MON_PROBE_TIMEOUT;
import static io.spirula.common.config.MonConf.MON_SYNC_TIMEOUT;

import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigDerivedValue;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.quorum.MonElection;
import io.spirula.common.message.quorum.MonJoin;
import io.spirula.common.message.quorum.MonPaxos;
import io.spirula.common.message.quorum.MonPing;
import io.spirula.common.message.quorum.MonProbe;
import io.spirula.common.message.quorum.MonSync;
import io.spirula.common.msgr.Connection;
import io.spirula.common.timer.SingleTaskTimer;
import io.spirula.common.types.EntityAddrs;
import io.spirula.mon.election.ConnectivityScoreStore;
import io.spirula.mon.election.ConnectivitySettings;
import io.spirula.mon.election.ElectionLogic;
import io.spirula.mon.election.Elector;
import io.spirula.mon.election.Electorate;
import io.spirula.mon.election.PeerMonitorPinger;
import io.spirula.mon.monmap.MkfsStoreData;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.paxos.PaxosSettings;
import io.spirula.mon.store.AsyncStoreCommitter;
import io.spirula.mon.store.ClusterCreationTime;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a monitor into the quorum. It probes the other monitors until it finds a quorum or enough monitors for one,
 * copies another monitor's store if its own is too old, takes part in elections, and then leads or follows. After a
 * failure it starts again. Ceph: Monitor::bootstrap and the following functions.
 */
public final class QuorumMembership {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumMembership.class);
    /**
     * The number of versions that a monitor may lag behind and still catch up within the quorum. Ceph:
     * paxos_max_join_drift.
     */
    private static final long MAX_JOIN_DRIFT = 10;

    private static final int MAX_EXTRA_PROBE_PEERS = 16;
    private static final int MAX_EARLY = 100;

    /** The time for which a forced sync waits for a source. The other monitors may need this one for a quorum. */
    private static final Duration FORCED_SYNC_WAIT = Duration.ofMinutes(1);

    private record EarlyPaxosMessage(int from, MonPaxos message) {}

    /** Receives the events of a monitor's membership in the quorum. */
    public interface Listener {
        /** Called when this monitor has become the leader. */
        void leads(int epoch, SortedSet<Integer> quorum);

        void follows(int epoch, int leader, SortedSet<Integer> quorum);

        /** Called when this monitor calls an election with other monitors. */
        void callsElection();

        /** Called when this monitor has left the quorum. */
        void left();

        /** Called when the store has been replaced by another monitor's. */
        void storeReplaced();

        /** Called when the monitor map no longer contains this monitor. */
        void removed();

        /** Called when the monitor map has other addresses for this monitor than those that it listens on. */
        void moved(EntityAddrs there);

        /** Returns the names of the monitors in whose stores the last scrub has found errors. */
        Set<String> damagedMonitors();
    }

    private final String name;
    private final EntityAddrs addrs;
    private final KeyValueStore store;
    private final Reactor reactor;
    private final AsyncStoreCommitter committer;
    private final Duration probeTimeout;
    private final Duration pingInterval;
    private final MonmapService monmap;
    private final PeerMonitorConnections peers;
    private final ConnectivityScoreStore connectivity;
    private final PeerMonitorPinger pings;

    @SuppressWarnings("NullAway.Init")
    private Listener listener;

    private final Set<EntityAddrs> extraProbePeers = new LinkedHashSet<>();
    /** The messages of a new leader that arrived while its victory was still being persisted. */
    private final List<EarlyPaxosMessage> early = new ArrayList<>();

    private final Elector elector;
    private final PaxosDriver paxos;
    private final StoreSync sync;
    /** Null unless this monitor follows the DNS names of the monitors. */
    private @Nullable MovedMonitorFinder finder;

    private MonState state = MonState.PROBING;
    private SortedSet<Integer> quorum = Collections.emptySortedSet();
    private final TreeSet<String> outside = new TreeSet<>();
    private int leader = -1;
    private long sinceNanos;
    private boolean hasEverJoined;
    private boolean participating = true;

    /**
     * The Paxos version that the source of a forced sync must have, or 0 without such a sync. It includes any value
     * that this monitor has accepted, so that erasing the store loses no commit.
     */
    private long forcedSyncVersion;

    /** The creation time of the other cluster that was last reported in the log. */
    private Instant reportedCluster = Instant.EPOCH;

    private final SingleTaskTimer timer;

    /**
     * Creates the state machine that brings this monitor into the quorum.
     *
     * @param metadata the properties of this monitor, which it sends with its votes
     */
    public QuorumMembership(
            String name,
            EntityAddrs addrs,
            Map<String, String> metadata,
            Config config,
            KeyValueStore store,
            AsyncStoreCommitter committer,
            Reactor reactor,
            RandomGenerator random,
            MonmapService monmap,
            PeerMonitorConnections peers,
            PaxosDriver paxos) {
        this.name = name;
        this.addrs = addrs;
        this.store = store;
        this.committer = committer;
        this.reactor = reactor;
        this.monmap = monmap;
        this.peers = peers;
        this.paxos = paxos;
        timer = new SingleTaskTimer(reactor);
        probeTimeout = config.get(MON_PROBE_TIMEOUT);
        ConfigDerivedValue<ConnectivitySettings> links = ConfigDerivedValue.of(config, ConnectivitySettings::of);
        pingInterval = links.get().timeout().dividedBy(4);
        connectivity = new ConnectivityScoreStore(name, monmap::map, store, committer, links);
        pings = new PeerMonitorPinger(reactor, peers, connectivity, monmap::map, links);
        Duration electionTimeout = config.get(MON_ELECTION_TIMEOUT);
        Duration lease = PaxosSettings.of(config).lease();
        ElectionLogic logic = new ElectionLogic(Elector.storedEpoch(store), reactor.clock(), electionTimeout, lease);
        ElectorListener elections = new ElectorListener();
        elector = new Elector(
                logic,
                committer,
                reactor,
                peers,
                elections,
                monmap::map,
                this::clusterCreated,
                this::electorate,
                connectivity,
                metadata);
        Duration syncTimeout = config.get(MON_SYNC_TIMEOUT);
        Consumer<String> failed = why -> bootstrap("synchronizing failed: " + why);
        sync = new StoreSync(store, committer, reactor, random, paxos, this::copied, failed, syncTimeout);
    }

    /** Sets the listener. This must precede {@link #start}. */
    public void listen(Listener listener) {
        this.listener = listener;
    }

    public ConnectivityScoreStore connectivity() {
        return connectivity;
    }

    public Elector elector() {
        return elector;
    }

    /** Adds further addresses to probe for monitors, besides those in the monitor map. */
    public void hints(List<EntityAddrs> addresses) {
        addresses.stream().limit(MAX_EXTRA_PROBE_PEERS).forEach(extraProbePeers::add);
    }

    /**
     * Enables the search for monitors, and their acceptance, at other addresses than those of the monitor map.
     *
     * @param candidates returns the addresses at which monitors may be now, without blocking
     */
    public void followMoves(Supplier<List<EntityAddrs>> candidates) {
        finder = new MovedMonitorFinder(name, addrs, monmap, peers, candidates);
    }

    /** Closes the sessions with addresses that monitors have left. The monitor calls it at regular intervals. */
    public void tick() {
        if (finder != null) {
            finder.closeAbandoned();
        }
    }

    public void start() {
        sinceNanos = reactor.clock().nanoTime();
        hasEverJoined = store.number(Elector.PREFIX, "joined") != 0;
        pings.start();
        if (StoreSync.isForced(store) && !StoreSync.isUnfinished(store)) {
            forcedSyncVersion = paxos.lastCommitted() + 1;
            reactor.schedule(FORCED_SYNC_WAIT, this::giveUpForcedSync);
        }
        bootstrap("starting");
    }

    /** Returns whether the other members of the quorum are a majority of all monitors. */
    public boolean isDispensable() {
        return others().size() > monmap.map().size() / 2;
    }

    /** Marks the store, so that the next start replaces it with a copy. Ceph: {@code sync_force}. */
    public void forceSyncAtNextStart(Runnable whenDurable) {
        committer.commit(StoreSync.forcing(true), whenDurable);
    }

    private void giveUpForcedSync() {
        if (forcedSyncVersion > 0 && state == MonState.PROBING && !StoreSync.isUnfinished(store)) {
            LOG.warn("mon.{} keeps its store in spite of sync_force: the other monitors have no quorum", name);
            committer.commit(StoreSync.forcing(false), () -> {});
            copied();
        }
    }

    public void stop() {
        state = MonState.SHUTDOWN;
        leader = -1;
        quorum = Collections.emptySortedSet();
        timer.cancel();
        pings.stop();
        elector.cancel();
        sync.cancel();
        paxos.stop();
    }

    public MonState state() {
        return state;
    }

    public int rank() {
        return monmap.map().rank(name);
    }

    /** Returns the rank of the leader, or -1 if there is no quorum. */
    public int leader() {
        return leader;
    }

    /**
     * Returns the state of the quorum. After a commit that removes monitors from the map, the quorum may contain ranks
     * that no longer exist, until the next election. They are omitted.
     */
    public QuorumStatus status() {
        Duration age = Duration.ofNanos(reactor.clock().nanoTime() - sinceNanos);
        int size = monmap.map().size();
        int known = leader < size ? leader : -1;
        return new QuorumStatus(state, rank(), elector.epoch(), known, quorum.headSet(size), age, outside);
    }

    private Electorate electorate() {
        MonMap m = monmap.map();
        TreeSet<Integer> disallowed = new TreeSet<>();
        if (m.strategy() != MonMap.CLASSIC) {
            m.disallowedLeaders().forEach(n -> disallowed.add(m.rank(n)));
        }
        return new Electorate(
                rank(),
                m.size(),
                disallowed,
                quorum,
                leader,
                m.strategy() == MonMap.CONNECTIVITY ? Optional.of(connectivity.links()) : Optional.empty());
    }

    /**
     * Leaves the quorum, cancels any election or store sync, and probes the other monitors again. Ceph:
     * Monitor::bootstrap.
     */
    public void bootstrap(String why) {
        if (state == MonState.SHUTDOWN) {
            return;
        }
        leave();
        elector.cancel();
        sync.cancel();
        become(MonState.PROBING, why);
        MonMap m = monmap.map();
        int rank = m.rank(name);
        if (rank < 0 && hasEverJoined && m.epoch() > 0) {
            state = MonState.SHUTDOWN;
            listener.removed();
            return;
        }
        if (rank >= 0 && m.monitor(rank).isPlaced() && m.rank(addrs) != rank) {
            state = MonState.SHUTDOWN;
            listener.moved(m.monitor(rank).addrs());
            return;
        }
        peers.rankIs(rank);
        outside.clear();
        if (rank >= 0) {
            outside.add(name);
        }
        if (rank == 0 && m.size() == 1 && !StoreSync.isUnfinished(store) && forcedSyncVersion == 0) {
            startElection("this is the only monitor");
            return;
        }
        timer.set(probeTimeout, () -> bootstrap("not enough monitors answer" + missing()));
        for (int other = 0; other < m.size(); other++) {
            if (other != rank) {
                peers.tryNow(other);
                peers.send(other, probe(MonProbe.PROBE));
            }
        }
        if (finder != null) {
            finder.probe(probe(MonProbe.PROBE));
        }
        for (EntityAddrs stranger : extraProbePeers) {
            peers.connection(stranger).send(probe(MonProbe.PROBE));
        }
    }

    /** Returns the words that name the other monitors that probing has not found. */
    private String missing() {
        List<String> missing = monmap.map().members().stream()
                .filter(other -> !outside.contains(other.name()))
                .map(other ->
                        "mon." + other.name() + " at " + (other.isPlaced() ? other.addrs() : "an unknown address"))
                .toList();
        return missing.isEmpty() ? "" : "; missing: " + String.join(", ", missing);
    }

    private void become(MonState next, String why) {
        if (state != next || next == MonState.PROBING) {
            LOG.info("mon.{} {} -> {}: {}", name, state, next, why);
        }
        state = next;
        sinceNanos = reactor.clock().nanoTime();
    }

    private void leave() {
        timer.cancel();
        early.clear();
        boolean was = state.isInQuorum();
        leader = -1;
        quorum = Collections.emptySortedSet();
        if (was) {
            state = MonState.ELECTING;
            paxos.restart();
            listener.left();
        }
    }

    // ---- probing

    private MonProbe probe(int op) {
        MonMap m = monmap.map();
        boolean unfinished = StoreSync.isUnfinished(store);
        return new MonProbe(
                m.fsid(),
                op,
                name,
                List.copyOf(quorum),
                m.encoded(),
                hasEverJoined,
                unfinished ? 0 : paxos.firstCommitted(),
                unfinished ? 0 : paxos.lastCommitted(),
                0,
                CephRelease.PACIFIC.number(),
                leader,
                clusterCreated());
    }

    private Instant clusterCreated() {
        return ClusterCreationTime.of(store);
    }

    /** Reports a monitor whose store has another history. Answers its probe, so that it reports this one, too. */
    private void refuseOtherCluster(Connection connection, MonProbe m) {
        if (m.op() == MonProbe.PROBE) {
            connection.send(probe(MonProbe.REPLY));
        }
        if (!m.clusterCreated().equals(reportedCluster)) {
            reportedCluster = m.clusterCreated();
            LOG.error(
                    "mon.{} has the store of a cluster that was created at {}, and mon.{} that of another with the same"
                            + " fsid, created at {}: stop all monitors of the cluster that was created by mistake, most"
                            + " likely the later one, remove their stores, and see docs/operate/backup.md",
                    name,
                    clusterCreated(),
                    m.name(),
                    m.clusterCreated());
        }
    }

    public void receive(Connection connection, MonProbe m) {
        track(connection);
        MonMap ours = monmap.map();
        if (!m.fsid().equals(ours.fsid())) {
            LOG.warn("mon.{} at {} belongs to another cluster, {}", m.name(), connection.peerAddrs(), m.fsid());
            return;
        }
        if (m.op() != MonProbe.PROBE && m.op() != MonProbe.REPLY || state == MonState.SHUTDOWN) {
            return;
        }
        boolean isSameHistory = m.clusterCreated().equals(clusterCreated());
        boolean isPeerEmpty = m.clusterCreated().equals(Instant.EPOCH);
        if (!isSameHistory && !isPeerEmpty && !clusterCreated().equals(Instant.EPOCH)) {
            refuseOtherCluster(connection, m);
            return;
        }
        pings.heard(peers.rank(connection));
        if (m.op() == MonProbe.PROBE) {
            if (ours.rank(m.name()) < 0 && extraProbePeers.size() < MAX_EXTRA_PROBE_PEERS) {
                extraProbePeers.add(connection.peerAddrs());
            }
            if (!leavesProbeToOthers(m.name())) {
                connection.send(probe(MonProbe.REPLY));
            }
        }
        if (!isSameHistory && isPeerEmpty) {
            return; // The other monitor counts only when it has copied a store.
        }
        MonMap theirs = MonMap.CODEC.fromBytes(m.monMap());
        if (theirs.epoch() > ours.epoch() && m.hasEverJoined()) {
            monmap.adopt(theirs);
            bootstrap("mon." + m.name() + " has map " + theirs.epoch());
            return;
        }
        if (finder != null && isSameHistory && finder.learn(connection, m.name(), theirs)) {
            bootstrap("mon." + m.name() + " has moved");
            return;
        }
        if (isSeed(ours) && isSeed(theirs) && !state.isInQuorum()) {
            MonMap more = SeedMonMap.merged(ours, theirs, m.name(), connection.peerAddrs());
            if (more != ours) {
                monmap.expect(more);
                bootstrap("mon." + m.name() + " knows more of the initial monitors: " + more.ranks());
                return;
            }
            if (!theirs.ranks().equals(ours.ranks())) {
                return; // The other monitor learns the names from this one's message and probes again.
            }
        }
        if (state == MonState.PROBING) {
            found(connection, m);
        } else if (!isSameHistory && state != MonState.SYNCHRONIZING) {
            bootstrap("mon." + m.name() + " has a store, and this monitor's is empty");
        }
    }

    private void track(Connection connection) {
        if (finder != null) {
            finder.track(connection);
        }
    }

    /**
     * Returns whether this monitor's store is damaged, and a member of the quorum with an intact store can answer a
     * probe. The prober copies the store of the first monitor that answers, if it needs one.
     */
    private boolean leavesProbeToOthers(String prober) {
        if (!state.isInQuorum()) {
            return false;
        }
        Set<String> damaged = listener.damagedMonitors();
        List<String> names = monmap.map().ranks();
        return damaged.contains(name)
                && quorum.headSet(names.size()).stream()
                        .map(names::get)
                        .anyMatch(member -> !member.equals(prober) && !damaged.contains(member));
    }

    /** Returns whether a monitor map is the provisional one of a new cluster, from before its first quorum. */
    private static boolean isSeed(MonMap map) {
        return map.epoch() == 0;
    }

    private void found(Connection connection, MonProbe m) {
        boolean unfinished = StoreSync.isUnfinished(store);
        long first = m.paxosFirstVersion();
        long last = m.paxosLastVersion();
        // An empty store is always filled by a copy. In an election, it could join monitors of two histories.
        boolean lacksHistory = !m.clusterCreated().equals(clusterCreated());
        boolean behind =
                lacksHistory || paxos.lastCommitted() + 1 < first || paxos.lastCommitted() + MAX_JOIN_DRIFT < last;
        if (last < forcedSyncVersion) {
            return;
        }
        if (last > 0 && (unfinished || behind || forcedSyncVersion > 0)) {
            become(MonState.SYNCHRONIZING, "behind mon." + m.name());
            timer.cancel();
            StoreTransaction kept =
                    new StoreTransaction().put("mkfs", "monmap", monmap.map().encoded());
            sync.start(connection, kept);
            timer.set(pingInterval, this::ping);
            return;
        }
        if (unfinished || lacksHistory) {
            return;
        }
        if (!m.quorum().isEmpty()) {
            if (rank() >= 0 && monmap.map().monitor(rank()).isPlaced()) {
                startElection("joining an existing quorum");
            } else {
                connection.send(new MonJoin(monmap.map().fsid(), name, addrs));
            }
            return;
        }
        if (monmap.map().rank(m.name()) >= 0) {
            outside.add(m.name());
        }
        if (rank() >= 0 && outside.size() > monmap.map().size() / 2) {
            startElection("found enough monitors");
        }
    }

    private void copied() {
        forcedSyncVersion = 0;
        paxos.reload();
        listener.storeReplaced();
        bootstrap("synchronized");
    }

    // ---- electing

    private void startElection(String why) {
        leave();
        become(MonState.ELECTING, why);
        if (!participating) {
            return;
        }
        if (monmap.map().size() > 1) {
            listener.callsElection();
        }
        elector.start();
    }

    /** Leaves the quorum, and takes part in no election until {@link #enterQuorum}. Ceph: {@code quorum exit}. */
    public void exitQuorum() {
        startElection("leaving the quorum on request");
        participating = false;
    }

    /** Takes part in elections again. Ceph: {@code quorum enter}. */
    public void enterQuorum() {
        participating = true;
        startElection("entering the quorum on request");
    }

    private final class ElectorListener implements Elector.Listener {
        @Override
        public void electing() {
            if (state.isInQuorum()) {
                leave();
                become(MonState.ELECTING, "another monitor called an election");
            }
        }

        @Override
        public void won(int epoch, SortedSet<Integer> members) {
            if (state == MonState.ELECTING) {
                enter(MonState.LEADER, rank(), members);
                paxos.lead(epoch, rank(), members, monmap.map().size());
                listener.leads(epoch, members);
            }
        }

        @Override
        public void lost(int epoch, int newLeader, SortedSet<Integer> members) {
            if (state == MonState.ELECTING) {
                enter(MonState.PEON, newLeader, members);
                paxos.follow(epoch, newLeader);
                listener.follows(epoch, newLeader, members);
                timer.set(pingInterval, QuorumMembership.this::ping);
                List<EarlyPaxosMessage> waiting = List.copyOf(early);
                early.clear();
                waiting.forEach(e -> paxos.receive(e.from, e.message));
            }
        }

        @Override
        public void bootstrap(String why) {
            QuorumMembership.this.bootstrap(why);
        }
    }

    private void enter(MonState next, int newLeader, SortedSet<Integer> members) {
        become(next, "epoch " + elector.epoch() + ", quorum " + members);
        leader = newLeader;
        quorum = members;
        extraProbePeers.clear();
        if (!hasEverJoined) {
            hasEverJoined = true;
            // The committed map may not have this monitor yet. With that one, the next start would take it for removed.
            committer.commit(MkfsStoreData.seen(monmap.map()).put(Elector.PREFIX, "joined", 1), () -> {});
        }
    }

    /**
     * Sends a periodic keepalive to the leader, or to the monitor whose store this one is copying. A monitor that only
     * receives would otherwise not notice a broken link.
     */
    private void ping() {
        if (state == MonState.PEON) {
            timer.set(pingInterval, this::ping);
            peers.ping(leader);
        } else if (state == MonState.SYNCHRONIZING) {
            timer.set(pingInterval, this::ping);
            sync.ping();
        }
    }

    public void receive(Connection connection, MonElection m) {
        track(connection);
        if (!m.fsid().equals(monmap.map().fsid()) || state == MonState.SHUTDOWN) {
            return;
        }
        if (!m.clusterCreated().equals(clusterCreated())) {
            connection.send(probe(MonProbe.PROBE)); // The probe and its reply tell both monitors what to do.
            return;
        }
        MonMap theirs = MonMap.CODEC.fromBytes(m.monMap());
        if (theirs.epoch() > monmap.map().epoch()) {
            monmap.adopt(theirs);
            bootstrap("a newer map arrived with an election");
            return;
        }
        boolean otherSeed =
                isSeed(theirs) && !theirs.ranks().equals(monmap.map().ranks());
        if (theirs.epoch() < monmap.map().epoch() || otherSeed) {
            connection.send(probe(MonProbe.REPLY));
            return;
        }
        int from = peers.rank(connection);
        if (theirs.rank(connection.peerAddrs()) != from || theirs.rank(addrs) != rank()) {
            // One of the two monitors has moved, and the other takes it for a third. Its vote could count twice.
            if (finder != null) {
                connection.send(probe(MonProbe.PROBE));
            }
            return;
        }
        pings.heard(from);
        if (m.op() == MonElection.PROPOSE && isEnoughFor(from)) {
            startElection("rank " + from + " may find enough monitors");
        }
        if (from >= 0 && participating && rank() >= 0 && (state == MonState.ELECTING || state.isInQuorum())) {
            elector.receive(from, m);
        }
    }

    /**
     * Returns whether this monitor may vote for a candidate while it is still probing and has not reached a majority
     * itself. That is allowed with the election strategy {@code connectivity}, where only the candidate needs links to
     * a majority. Probing must already have found the candidate, which shows that this monitor's store is recent
     * enough.
     */
    private boolean isEnoughFor(int candidate) {
        return state == MonState.PROBING
                && monmap.map().strategy() == MonMap.CONNECTIVITY
                && rank() >= 0
                && candidate >= 0
                && outside.contains(monmap.map().ranks().get(candidate));
    }

    public void receive(Connection connection, MonPing m) {
        track(connection);
        if (state != MonState.SHUTDOWN) {
            pings.receive(peers.rank(connection), m, connection::send);
        }
    }

    public void receive(Connection connection, MonPaxos m) {
        int from = peers.rank(connection);
        if (state == MonState.ELECTING && m.epoch() > elector.epoch() && early.size() < MAX_EARLY) {
            early.add(new EarlyPaxosMessage(from, m));
        } else if (state.isInQuorum() && quorum.contains(from)) {
            if (m.epoch() > elector.epoch()) {
                bootstrap("rank " + from + " is in election epoch " + m.epoch());
            } else {
                paxos.receive(from, m);
            }
        }
    }

    public void receive(Connection connection, MonSync m) {
        sync.receive(connection, m);
    }

    /** Handles a refused connection, which means that the process of the other monitor has ended. */
    public void refused(Connection connection) {
        sync.lost(connection);
        int gone = peers.rank(connection);
        if (gone < 0 || state == MonState.SHUTDOWN) {
            return;
        }
        elector.refused(gone);
        if (state == MonState.LEADER && quorum.contains(gone) || state == MonState.PEON && gone == leader) {
            startElection("the process of rank " + gone + " has ended");
        }
    }

    /** Handles the restart of another monitor, which has lost its state. */
    public void restarted(Connection connection) {
        sync.lost(connection);
    }

    /** Returns the ranks of the other monitors in the quorum. */
    public List<Integer> others() {
        int self = rank();
        return quorum.stream().filter(member -> member != self).toList();
    }
}
