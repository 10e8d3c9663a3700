package io.spirula.mon.election;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.CephRelease;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.message.Message;
import io.spirula.common.message.quorum.MonElection;
import io.spirula.common.message.quorum.MonFeatures;
import io.spirula.common.timer.SingleTaskTimer;
import io.spirula.mon.service.DaemonMetadata;
import io.spirula.mon.store.AsyncStoreCommitter;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the effects of {@link ElectionLogic} and notifies the monitor. Events that arrive while an epoch is being
 * persisted wait. Used only on the monitor's reactor. Ceph: Elector.
 */
public final class Elector {
    private static final Logger LOG = LoggerFactory.getLogger(Elector.class);

    public static final String PREFIX = "monitor";
    public static final String EPOCH = "election_epoch";

    /** The feature bits of the release pacific that this monitor supports. */
    public static final long FEATURES = 0x3f01cfbffffdffffL;

    /** Receives the events of elections. */
    public interface Listener {
        /** Called when an election has begun, which ends any quorum. */
        void electing();

        void won(int epoch, SortedSet<Integer> quorum);

        void lost(int epoch, int leader, SortedSet<Integer> quorum);

        /** Called when the election cannot be won. */
        void bootstrap(String why);
    }

    /** Sends messages to the other monitors. */
    public interface ElectionMessageSender {
        void send(int rank, Message message);

        /** Tries to reconnect to a monitor immediately, to find out whether it is reachable. */
        void tryNow(int rank);

        boolean isConnected(int rank);
    }

    private final ElectionLogic logic;
    private final AsyncStoreCommitter committer;
    private final ElectionMessageSender network;
    private final Listener listener;
    private final Supplier<MonMap> map;
    private final Supplier<Instant> clusterCreated;
    private final Supplier<Electorate> electorate;
    private final ConnectivityScoreStore connectivity;
    private final Map<String, String> metadata;
    private final ArrayDeque<ElectionEvent> queue = new ArrayDeque<>();
    private final SortedMap<Integer, Map<String, String>> peerMetadata = new TreeMap<>();
    private final SortedMap<Integer, MonFeatures> peerFeatures = new TreeMap<>();

    /** The names of the monitors whose release is too old. They get no proposals, which would end their own quorum. */
    private final Set<String> refused = new TreeSet<>();

    private final SingleTaskTimer timer;
    private boolean persisting;
    private boolean busy;

    public Elector(
            ElectionLogic logic,
            AsyncStoreCommitter committer,
            Reactor reactor,
            ElectionMessageSender network,
            Listener listener,
            Supplier<MonMap> map,
            Supplier<Instant> clusterCreated,
            Supplier<Electorate> electorate,
            ConnectivityScoreStore connectivity,
            Map<String, String> metadata) {
        this.logic = logic;
        this.committer = committer;
        timer = new SingleTaskTimer(reactor);
        this.network = network;
        this.listener = listener;
        this.map = map;
        this.clusterCreated = clusterCreated;
        this.electorate = electorate;
        this.connectivity = connectivity;
        this.metadata = metadata;
    }

    /** Returns the epoch of the last election in a store. */
    public static int storedEpoch(KeyValueStore store) {
        return (int) store.number(PREFIX, EPOCH);
    }

    public int epoch() {
        return logic.epoch();
    }

    /** Returns the metadata that the members of the quorum sent with their votes, by rank. */
    public SortedMap<Integer, Map<String, String>> peerMetadata() {
        return peerMetadata;
    }

    /** Returns the features that another monitor announced in its last message. */
    public MonFeatures featuresOf(int rank) {
        return peerFeatures.getOrDefault(rank, MonFeatures.NONE);
    }

    public void start() {
        peerMetadata.clear();
        on(new ElectionEvent.Start());
    }

    /** Stops taking part in elections until the next {@link #start}. */
    public void cancel() {
        timer.cancel();
        queue.clear();
        logic.reset();
    }

    public void receive(int from, MonElection m) {
        String refusal = DaemonMetadata.refusal(m.metadata());
        if (refusal != null) {
            if (refused.add(nameOf(from))) {
                LOG.error("mon.{} may not join a quorum with this monitor: {}", nameOf(from), refusal);
            }
            return;
        }
        refused.remove(nameOf(from));
        connectivity.learn(m.scoring());
        peerFeatures.put(from, m.monFeatures());
        switch (m.op()) {
            case MonElection.PROPOSE -> on(new ElectionEvent.ProposalReceived(from, m.epoch()));
            case MonElection.ACK -> {
                peerMetadata.put(from, m.metadata());
                on(new ElectionEvent.VoteReceived(from, m.epoch()));
            }
            case MonElection.VICTORY ->
                on(new ElectionEvent.PeerDeclaredVictory(from, m.epoch(), new TreeSet<>(m.quorum())));
            default -> {}
        }
    }

    /** Records that a monitor's address refuses connections. */
    public void refused(int rank) {
        on(new ElectionEvent.ConnectionRefused(rank));
    }

    private void on(ElectionEvent event) {
        queue.add(event);
        drain();
    }

    private void drain() {
        if (busy) {
            return;
        }
        busy = true;
        try {
            while (!persisting && !queue.isEmpty()) {
                ElectionEvent event = queue.remove();
                Electorate us = electorate.get();
                List<ElectionEffect> effects = logic.on(event, us);
                LOG.debug("rank {}: {} -> {}", us.rank(), event, effects);
                effects.forEach(this::execute);
            }
        } finally {
            busy = false;
        }
    }

    private void execute(ElectionEffect effect) {
        switch (effect) {
            case ElectionEffect.PersistEpoch p -> {
                persisting = true;
                connectivity.epochIs(p.epoch());
                StoreTransaction epoch = new StoreTransaction().put(PREFIX, EPOCH, p.epoch());
                committer.commit(connectivity.storedIn(epoch), () -> {
                    persisting = false;
                    queue.addFirst(p.then());
                    drain();
                });
            }
            case ElectionEffect.ElectionStarted j -> listener.electing();
            case ElectionEffect.SendPropose s -> propose(s.epoch());
            case ElectionEffect.ResendPropose r ->
                network.send(r.to(), message(MonElection.PROPOSE, r.epoch(), List.of()));
            case ElectionEffect.SendAck s -> network.send(s.to(), message(MonElection.ACK, s.epoch(), List.of()));
            case ElectionEffect.SendVictory s -> {
                MonElection victory = message(MonElection.VICTORY, s.epoch(), List.copyOf(s.quorum()));
                int self = electorate.get().rank();
                s.quorum().stream().filter(rank -> rank != self).forEach(rank -> network.send(rank, victory));
            }
            case ElectionEffect.BecomeLeader w -> listener.won(w.epoch(), w.quorum());
            case ElectionEffect.BecomePeon l -> listener.lost(l.epoch(), l.leader(), l.quorum());
            case ElectionEffect.StartTimer a -> timer.set(a.after(), () -> on(new ElectionEvent.TimedOut()));
            case ElectionEffect.CancelTimer d -> timer.cancel();
            case ElectionEffect.Bootstrap b -> {
                timer.cancel();
                listener.bootstrap("the election failed");
            }
        }
    }

    private String nameOf(int rank) {
        return map.get().ranks().get(rank);
    }

    private void propose(int epoch) {
        Electorate us = electorate.get();
        MonElection proposal = message(MonElection.PROPOSE, epoch, List.of());
        for (int rank = 0; rank < us.size(); rank++) {
            if (rank != us.rank() && !refused.contains(nameOf(rank))) {
                network.tryNow(rank);
                network.send(rank, proposal);
            }
        }
    }

    private MonElection message(int op, int epoch, List<Integer> quorum) {
        MonMap m = map.get();
        Bytes scores = connectivity.encoded();
        boolean shared = op == MonElection.PROPOSE && m.strategy() == MonMap.CONNECTIVITY;
        return new MonElection(
                m.fsid(),
                op,
                epoch,
                m.encoded(),
                quorum,
                FEATURES,
                shared ? scores : Bytes.EMPTY,
                new MonFeatures(MonMap.PACIFIC_FEATURES | MonFeatures.FILE_SYSTEMS),
                metadata,
                CephRelease.PACIFIC.number(),
                scores,
                m.strategy(),
                clusterCreated.get());
    }
}
