package io.spirula.mon.paxos;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.message.quorum.MonPaxos;
import io.spirula.mon.store.AsyncStoreCommitter;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Executes the effects of {@link Paxos}: writes, messages, timers, and callbacks to the monitor. Events that arrive
 * during a write wait in a queue. Used only on the monitor's reactor.
 */
public final class PaxosDriver {
    /** The number of Paxos versions that are kept for members that lag behind. Ceph: paxos_min. */
    private static final int KEPT_VERSIONS = 500;

    private static final int TRIM_BATCH_SIZE = 250;

    /** Receives notifications from Paxos, such as commits. All methods do nothing by default. */
    public interface Listener {
        /** Called when the versions up to {@code version} have been committed and stored. */
        default void committed(long version) {}

        /** Called when a value may be proposed. */
        default void writeable() {}

        /** Called when reads may be answered again. */
        default void readable() {}
    }

    /**
     * The link to the other monitors. A peon attaches a report on its client sessions to each lease acknowledgement.
     *
     * @param send sends a message to the monitor of a rank
     * @param ownReport encodes this monitor's report while it is a peon
     * @param peonReported receives a peon's rank and report while this monitor is the leader
     */
    public record PeerLink(
            BiConsumer<Integer, MonPaxos> send, Supplier<Bytes> ownReport, BiConsumer<Integer, Bytes> peonReported) {}

    private final PaxosCounters counters = new PaxosCounters();
    private final Paxos paxos;
    private final AsyncStoreCommitter committer;
    private final Reactor reactor;
    private final PeerLink peers;
    private final ArrayDeque<PaxosEvent> queue = new ArrayDeque<>();
    private final Map<PaxosEvent.TimeoutKind, Reactor.Timer> timers = new EnumMap<>(PaxosEvent.TimeoutKind.class);
    private Listener listener = new Listener() {};
    private Consumer<String> whenFailed = why -> {};
    /**
     * The election epoch that incoming Paxos messages must carry. Outgoing messages carry {@link #sendingEpoch}, which
     * lags behind while the event that starts a new epoch is still queued.
     */
    private int epoch;

    private int sendingEpoch;
    private long proposedNanos = -1;
    private boolean persisting;
    private long persistingNanos;
    private boolean busy;
    /**
     * The number of queued events that will change the state of Paxos: the start or end of a quorum, or a proposal.
     * While there are any, Paxos is neither readable nor writeable.
     */
    private int unsettled;

    private int proposing;
    private boolean stopped;

    public PaxosDriver(
            KeyValueStore store,
            AsyncStoreCommitter committer,
            Reactor reactor,
            PaxosSettings settings,
            PeerLink peers) {
        paxos = new Paxos(store, reactor.clock(), settings);
        this.committer = committer;
        this.reactor = reactor;
        this.peers = peers;
    }

    public PaxosCounters counters() {
        return counters;
    }

    private void counted() {
        counters.commit.increment();
        if (proposedNanos >= 0) {
            counters.commitLatency.add(reactor.clock().nanoTime() - proposedNanos);
            proposedNanos = -1;
        }
    }

    /** Sets the listener, and the callback that gets the reason when the quorum has failed. */
    public void listen(Listener to, Consumer<String> failed) {
        listener = to;
        whenFailed = failed;
    }

    private void send(int rank, MonPaxos message) {
        boolean hasReport = message.op() == MonPaxos.LEASE_ACK;
        peers.send()
                .accept(
                        rank,
                        hasReport ? message.withFeatureMap(peers.ownReport().get()) : message);
    }

    /** Starts as the leader after this monitor has won an election. */
    public void lead(int electionEpoch, int rank, SortedSet<Integer> quorum, int monitors) {
        counters.startLeader.increment();
        settle(new PaxosEvent.LeaderInit(electionEpoch, rank, quorum, monitors), electionEpoch);
    }

    /** Starts as a peon after another monitor has won an election. */
    public void follow(int electionEpoch, int leader) {
        counters.startPeon.increment();
        settle(new PaxosEvent.PeonInit(electionEpoch, leader), electionEpoch);
    }

    /** Stops Paxos because the quorum has ended. */
    public void restart() {
        counters.restart.increment();
        settle(new PaxosEvent.QuorumEnded(), 0);
    }

    private void settle(PaxosEvent event, int electionEpoch) {
        epoch = electionEpoch;
        unsettled++;
        on(event);
    }

    /** Reads the store again after its contents were replaced without a quorum. */
    public void reload() {
        paxos.reload();
    }

    /** Handles a message of the current quorum. Drops messages of other elections. */
    public void receive(int from, MonPaxos message) {
        if (message.epoch() == epoch && epoch != 0) {
            if (message.op() == MonPaxos.LEASE_ACK) {
                peers.peonReported().accept(from, message.featureMap());
            }
            on(new PaxosEvent.Received(from, PaxosMessageCodec.fromWire(message), PaxosMessageCodec.stamps(message)));
        }
    }

    /**
     * Returns whether this monitor may propose a value now. This also requires that its data is known to be current: a
     * leader that has lost contact with its peons may have been replaced.
     */
    public boolean isWriteable() {
        boolean isNew = paxos.record().lastCommitted() == 0;
        return unsettled == 0 && proposing == 0 && paxos.isWriteable() && (isNew || paxos.isReadable());
    }

    public boolean isReadable() {
        return unsettled == 0 && paxos.isReadable();
    }

    /** Returns the nanoseconds for which Paxos has waited for the disk. Even its timeouts wait meanwhile. */
    public long stalledNanos() {
        return persisting ? reactor.clock().nanoTime() - persistingNanos : 0;
    }

    public long firstCommitted() {
        return paxos.record().firstCommitted();
    }

    public long lastCommitted() {
        return paxos.record().lastCommitted();
    }

    /** Proposes a value. Allowed only while {@linkplain #isWriteable() writeable}. */
    public void propose(StoreTransaction value) {
        value.append(paxos.trim(KEPT_VERSIONS, TRIM_BATCH_SIZE));
        Bytes encoded = StoreTransaction.CODEC.toBytes(value);
        counters.begin.increment();
        counters.beginBytes.add(encoded.size());
        proposedNanos = reactor.clock().nanoTime();
        proposing++;
        on(new PaxosEvent.Propose(encoded));
    }

    private void on(PaxosEvent event) {
        if (!stopped) {
            queue.add(event);
            drain();
        }
    }

    private void drain() {
        if (busy) {
            return;
        }
        busy = true;
        try {
            while (!persisting && !queue.isEmpty()) {
                take(queue.remove());
            }
        } finally {
            busy = false;
        }
    }

    private void take(PaxosEvent event) {
        switch (event) {
            case PaxosEvent.LeaderInit e -> settled(e.epoch());
            case PaxosEvent.PeonInit e -> settled(e.epoch());
            case PaxosEvent.QuorumEnded e -> settled(0);
            case PaxosEvent.Propose e -> {
                proposing--;
                if (!paxos.isWriteable()) {
                    return; // The quorum has ended, and the request will be repeated.
                }
            }
            default -> {}
        }
        for (PaxosEffect effect : paxos.on(event)) {
            switch (effect) {
                case PaxosEffect.Persist p -> persist(p);
                case PaxosEffect.Send s -> {
                    if (sendingEpoch != 0) {
                        send(s.rank(), PaxosMessageCodec.toWire(sendingEpoch, s.message(), s.stamps()));
                    }
                }
                case PaxosEffect.Committed c -> {
                    counted();
                    listener.committed(c.version());
                }
                case PaxosEffect.MayWrite w -> {
                    if (isWriteable()) {
                        listener.writeable();
                    }
                }
                case PaxosEffect.MayRead r -> {
                    if (unsettled == 0) {
                        listener.readable();
                    }
                }
                case PaxosEffect.StartTimer a -> arm(a);
                case PaxosEffect.CancelTimer d -> disarm(d.which());
                case PaxosEffect.Bootstrap b -> whenFailed.accept(b.why());
            }
        }
    }

    private void settled(int newEpoch) {
        unsettled--;
        sendingEpoch = newEpoch;
    }

    private void persist(PaxosEffect.Persist p) {
        persisting = true;
        persistingNanos = reactor.clock().nanoTime();
        committer.commit(p.transaction(), () -> {
            if (stopped) {
                return;
            }
            persisting = false;
            queue.addFirst(p.then());
            drain();
        });
    }

    private void arm(PaxosEffect.StartTimer a) {
        disarm(a.which());
        timers.put(a.which(), reactor.schedule(a.after(), () -> {
            timers.remove(a.which());
            on(new PaxosEvent.TimedOut(a.which()));
        }));
    }

    private void disarm(PaxosEvent.TimeoutKind which) {
        Reactor.Timer timer = timers.remove(which);
        if (timer != null) {
            timer.cancel();
        }
    }

    /** Stops permanently. The completion of a write in progress is ignored, too. */
    public void stop() {
        stopped = true;
        timers.values().forEach(Reactor.Timer::cancel);
        queue.clear();
        epoch = 0;
    }
}
