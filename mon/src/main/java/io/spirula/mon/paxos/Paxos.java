package io.spirula.mon.paxos;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.invariant.Invariant;
import io.spirula.mon.store.KeyValueStore;
import io.spirula.mon.store.StoreTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The Paxos protocol of one member of the monitors' quorum, as a state machine that receives events and returns
 * effects. A proposal number is persisted before it is used. A value is persisted at every member of the quorum before
 * it is committed. A value that any member has accepted is proposed again before new ones. While a write to the store
 * is in progress, the caller must hold back all events except that write's completion. Source: Ceph's mon/Paxos.h.
 *
 * <p>{@link PaxosLeaderLogic} contains the leader's part and {@link PaxosPeonLogic} the peon's. This class contains
 * what both need.
 */
public final class Paxos {
    private final KeyValueStore store;
    private final Clock clock;
    private final PaxosSettings settings;
    private PersistentPaxosState record;
    private PaxosPhase phase = new PaxosPhase.Inactive();

    public Paxos(KeyValueStore store, Clock clock, PaxosSettings settings) {
        this.store = store;
        this.clock = clock;
        this.settings = settings;
        record = PersistentPaxosState.load(store);
    }

    public PaxosPhase phase() {
        return phase;
    }

    public PersistentPaxosState record() {
        return record;
    }

    /** Returns whether a value may be proposed. */
    public boolean isWriteable() {
        return phase instanceof PaxosPhase.IdleLeader;
    }

    /** Returns whether the committed data of this monitor is current, so that it may answer reads. */
    public boolean isReadable() {
        long now = clock.nanoTime();
        return record.lastCommitted() > 0
                && switch (phase) {
                    case PaxosPhase.Inactive p -> false;
                    case PaxosPhase.Recovering p -> false;
                    case PaxosPhase.IdleLeader p -> leads(p, now);
                    case PaxosPhase.Updating p -> !p.previous() && leads(p, now);
                    case PaxosPhase.WritingCommit p -> !p.previous() && leads(p, now);
                    case PaxosPhase.Following p ->
                        p.leaseUntil() != PaxosPhase.Following.NO_LEASE && now < p.leaseUntil();
                };
    }

    private static boolean leads(PaxosPhase.Leading leading, long now) {
        long until = leading.lead().leases().leadsUntil(now);
        return until != Long.MIN_VALUE && now < until;
    }

    /** Handles an event and returns its effects. Events of an earlier leader or proposal number are ignored. */
    public List<PaxosEffect> on(PaxosEvent event) {
        return switch (event) {
            case PaxosEvent.LeaderInit e -> {
                PeonLeaseTracker leases =
                        PeonLeaseTracker.none(e.monitors(), settings.lease().toNanos());
                yield leader().collect(new PaxosPhase.LeaderState(e.rank(), 0, new TreeSet<>(e.quorum()), leases), 0);
            }
            case PaxosEvent.PeonInit e -> {
                phase = new PaxosPhase.Following(e.leader(), PaxosPhase.Following.NO_LEASE);
                yield List.of(new PaxosEffect.StartTimer(PaxosEvent.TimeoutKind.LEASE, settings.leaseTimeout()));
            }
            case PaxosEvent.QuorumEnded e -> restart();
            case PaxosEvent.ProposalNumberStored e -> leader().pnStored(e.pn());
            case PaxosEvent.PromiseStored e -> peon().promised(e);
            case PaxosEvent.Propose e -> leader().propose(e.value());
            case PaxosEvent.BeginStored e -> leader().beginStored(e.pn(), e.version());
            case PaxosEvent.AcceptStored e -> peon().accepted(e);
            case PaxosEvent.CommitStored e -> leader().commitStored(e.pn(), e.version());
            case PaxosEvent.CatchUpValuesStored e -> valuesStored(e);
            case PaxosEvent.Received e -> received(e);
            case PaxosEvent.TimedOut e -> timedOut(e.which());
        };
    }

    private List<PaxosEffect> received(PaxosEvent.Received e) {
        return switch (e.message()) {
            case PaxosMessage.Last m -> leader().last(e.from(), m, e.stamps());
            case PaxosMessage.Accept m -> leader().accept(e.from(), m, e.stamps());
            case PaxosMessage.LeaseAck m -> leader().leaseAck(e.from(), e.stamps());
            case PaxosMessage.Collect m -> peon().collect(e.from(), m, e.stamps());
            case PaxosMessage.Begin m -> peon().begin(e.from(), m, e.stamps());
            case PaxosMessage.Commit m -> peon().commit(e.from(), m);
            case PaxosMessage.Lease m -> peon().lease(e.from(), m, e.stamps());
        };
    }

    private List<PaxosEffect> timedOut(PaxosEvent.TimeoutKind which) {
        return switch (which) {
            case RENEW -> leader().renew();
            case COLLECT ->
                List.of(new PaxosEffect.Bootstrap("not all members of the quorum replied to the collect in time"));
            case ACCEPT -> List.of(new PaxosEffect.Bootstrap("not all members of the quorum accepted a value in time"));
            case LEASE -> List.of(new PaxosEffect.Bootstrap("the leader has not renewed the lease in time"));
        };
    }

    private List<PaxosEffect> restart() {
        phase = new PaxosPhase.Inactive();
        List<PaxosEffect> effects = new ArrayList<>();
        for (PaxosEvent.TimeoutKind which : PaxosEvent.TimeoutKind.values()) {
            effects.add(new PaxosEffect.CancelTimer(which));
        }
        return effects;
    }

    private PaxosLeaderLogic leader() {
        return new PaxosLeaderLogic(this, clock.nanoTime());
    }

    private PaxosPeonLogic peon() {
        return new PaxosPeonLogic(this, clock.nanoTime());
    }

    PaxosSettings settings() {
        return settings;
    }

    void become(PaxosPhase next) {
        phase = next;
    }

    void remember(PersistentPaxosState next) {
        Invariant.check(next.acceptedPn() >= record.acceptedPn(), "no promise is taken back", next.acceptedPn());
        Invariant.check(
                next.lastCommitted() == record.lastCommitted(),
                "only the store tells what is committed",
                next.lastCommitted());
        record = next;
    }

    /** Reads the persistent state of Paxos again after a commit. */
    void committed() {
        long before = record.lastCommitted();
        reload();
        Invariant.check(record.lastCommitted() >= before, "no commit is undone", record.lastCommitted());
    }

    /** Reads the persistent state of Paxos again, which a synchronization may have replaced with an older one. */
    void reload() {
        PersistentPaxosState stored = PersistentPaxosState.load(store);
        record = new PersistentPaxosState(
                stored.firstCommitted(),
                stored.lastCommitted(),
                record.acceptedPn(),
                record.lastPn(),
                stored.uncommitted());
    }

    /** Returns the committed values after a version, for a member that lacks them. */
    SortedMap<Long, Bytes> valuesAfter(long version) {
        TreeMap<Long, Bytes> values = new TreeMap<>();
        for (long v = Math.max(version + 1, record.firstCommitted()); v <= record.lastCommitted(); v++) {
            Bytes value = store.get(PersistentPaxosState.PREFIX, Long.toString(v));
            if (value == null) {
                throw new IllegalStateException("the store lacks the committed version " + v);
            }
            values.put(v, value);
        }
        return values;
    }

    /**
     * Returns the effects that persist the committed values which another monitor has sent. Takes only the versions
     * that directly follow this monitor's last committed one. Ceph: store_state.
     */
    List<PaxosEffect> store(SortedMap<Long, Bytes> values, Optional<PaxosEvent> then) {
        StoreTransaction t = new StoreTransaction();
        long last = record.lastCommitted();
        for (Map.Entry<Long, Bytes> e : values.entrySet()) {
            if (e.getKey() == last + 1) {
                last++;
                if (record.firstCommitted() == 0 && last == 1) {
                    t.put(PersistentPaxosState.PREFIX, PersistentPaxosState.FIRST_COMMITTED, 1);
                }
                t.put(PersistentPaxosState.PREFIX, Long.toString(last), e.getValue());
                t.append(StoreTransaction.CODEC.fromBytes(e.getValue()));
            }
        }
        if (t.isEmpty()) {
            return then.map(this::on).orElse(List.of());
        }
        t.put(PersistentPaxosState.PREFIX, PersistentPaxosState.LAST_COMMITTED, last);
        if (record.uncommitted() != null) {
            t.erase(PersistentPaxosState.PREFIX, PersistentPaxosState.PENDING_V);
            t.erase(PersistentPaxosState.PREFIX, PersistentPaxosState.PENDING_PN);
        }
        return List.of(new PaxosEffect.Persist(t, new PaxosEvent.CatchUpValuesStored(last, then)));
    }

    private List<PaxosEffect> valuesStored(PaxosEvent.CatchUpValuesStored e) {
        committed();
        List<PaxosEffect> effects = new ArrayList<>(List.of(new PaxosEffect.Committed(e.lastCommitted())));
        e.then().ifPresent(event -> effects.addAll(on(event)));
        return effects;
    }

    /**
     * Returns the transaction that trims the oldest {@code most} Paxos versions. The transaction is empty if fewer than
     * {@code keep} versions would remain. It must be proposed together with other changes.
     */
    public StoreTransaction trim(int keep, int most) {
        StoreTransaction t = new StoreTransaction();
        long first = record.firstCommitted();
        long end = Math.min(record.lastCommitted() - keep, first + most);
        if (first == 0 || end - first < most) {
            return t;
        }
        for (long v = first; v < end; v++) {
            t.erase(PersistentPaxosState.PREFIX, Long.toString(v));
        }
        return t.put(PersistentPaxosState.PREFIX, PersistentPaxosState.FIRST_COMMITTED, end);
    }
}
