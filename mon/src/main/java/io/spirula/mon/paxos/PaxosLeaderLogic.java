package io.spirula.mon.paxos;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.invariant.Invariant;
import io.spirula.mon.paxos.PaxosEvent.TimeoutKind;
import io.spirula.mon.store.StoreTransaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Handles the events of a quorum's leader. */
record PaxosLeaderLogic(Paxos paxos, long now) {

    private PersistentPaxosState record() {
        return paxos.record();
    }

    /** Starts the recovery after an election, with a proposal number that is higher than all known ones. */
    List<PaxosEffect> collect(PaxosPhase.LeaderState before, long seen) {
        long highest = Math.max(seen, Math.max(record().lastPn(), record().acceptedPn()));
        long pn = (highest / 100 + 1) * 100 + before.rank();
        paxos.become(new PaxosPhase.Recovering(
                new PaxosPhase.LeaderState(before.rank(), pn, before.quorum(), before.leases()), new TreeMap<>()));
        StoreTransaction promise = new StoreTransaction()
                .put(PersistentPaxosState.PREFIX, PersistentPaxosState.LAST_PN, pn)
                .put(PersistentPaxosState.PREFIX, PersistentPaxosState.ACCEPTED_PN, pn);
        return List.of(new PaxosEffect.Persist(promise, new PaxosEvent.ProposalNumberStored(pn)));
    }

    List<PaxosEffect> pnStored(long pn) {
        paxos.remember(record().proposing(pn));
        if (!(paxos.phase() instanceof PaxosPhase.Recovering r) || r.lead().pn() != pn) {
            return List.of();
        }
        List<PaxosEffect> effects = new ArrayList<>();
        toPeons(r.lead(), new PaxosMessage.Collect(pn, record().firstCommitted(), record().lastCommitted()), effects);
        effects.add(
                new PaxosEffect.StartTimer(TimeoutKind.COLLECT, paxos.settings().acceptTimeout()));
        effects.addAll(collected(r, r.lead().rank()));
        return effects;
    }

    private void toPeons(PaxosPhase.LeaderState lead, PaxosMessage message, List<PaxosEffect> effects) {
        for (int member : lead.quorum()) {
            if (member != lead.rank()) {
                effects.add(new PaxosEffect.Send(member, message, new LeaseTimestamps(now, 0)));
            }
        }
    }

    List<PaxosEffect> last(int from, PaxosMessage.Last m, LeaseTimestamps stamps) {
        if (!(paxos.phase() instanceof PaxosPhase.Recovering r)
                || !r.lead().quorum().contains(from)) {
            return List.of();
        }
        if (m.firstCommitted() > record().lastCommitted() + 1) {
            return List.of(new PaxosEffect.Bootstrap("rank " + from + " has trimmed versions that this monitor lacks"));
        }
        if (m.lastCommitted() > record().lastCommitted()) {
            return paxos.store(m.values(), Optional.of(new PaxosEvent.Received(from, m, stamps)));
        }
        if (m.pn() > r.lead().pn()) {
            return collect(r.lead(), m.pn());
        }
        if (m.pn() < r.lead().pn()) {
            return List.of();
        }
        PersistentPaxosState.UncommittedValue theirs = m.uncommitted();
        PersistentPaxosState.UncommittedValue ours = record().uncommitted();
        if (theirs != null
                && theirs.version() == record().lastCommitted() + 1
                && (ours == null || theirs.pn() > ours.pn())) {
            paxos.remember(record().accepting(theirs));
        }
        SortedMap<Integer, PaxosPhase.CommittedRange> last = new TreeMap<>(r.last());
        last.put(from, new PaxosPhase.CommittedRange(m.firstCommitted(), m.lastCommitted()));
        return collected(
                new PaxosPhase.Recovering(
                        r.lead().with(r.lead().leases().answered(from, stamps)),
                        Collections.unmodifiableSortedMap(last)),
                from);
    }

    private List<PaxosEffect> collected(PaxosPhase.Recovering r, int member) {
        SortedMap<Integer, PaxosPhase.CommittedRange> last = new TreeMap<>(r.last());
        if (member == r.lead().rank()) {
            last.put(member, new PaxosPhase.CommittedRange(record().firstCommitted(), record().lastCommitted()));
        }
        paxos.become(new PaxosPhase.Recovering(r.lead(), last));
        if (!r.lead().isAll(new TreeSet<>(last.keySet()))) {
            return List.of();
        }
        List<PaxosEffect> effects = new ArrayList<>();
        effects.add(new PaxosEffect.CancelTimer(TimeoutKind.COLLECT));
        for (Map.Entry<Integer, PaxosPhase.CommittedRange> e : last.entrySet()) {
            long has = e.getValue().lastCommitted();
            if (has + 1 < record().firstCommitted()) {
                effects.add(new PaxosEffect.Bootstrap(
                        "rank " + e.getKey() + " lacks versions that this monitor has trimmed"));
                return effects;
            }
            if (e.getKey() != r.lead().rank() && has < record().lastCommitted()) {
                PaxosMessage share =
                        new PaxosMessage.Commit(r.lead().pn(), record().lastCommitted(), paxos.valuesAfter(has));
                effects.add(new PaxosEffect.Send(e.getKey(), share, new LeaseTimestamps(now, 0)));
            }
        }
        PersistentPaxosState.UncommittedValue value = record().uncommitted();
        if (value != null && value.version() == record().lastCommitted() + 1) {
            effects.addAll(begin(r.lead(), value.value(), true));
        } else {
            effects.addAll(finish(r.lead()));
        }
        return effects;
    }

    List<PaxosEffect> propose(Bytes value) {
        if (!(paxos.phase() instanceof PaxosPhase.IdleLeader a)) {
            throw new IllegalStateException(
                    "proposed in phase " + paxos.phase().getClass().getSimpleName());
        }
        return begin(a.lead(), value, false);
    }

    private List<PaxosEffect> begin(PaxosPhase.LeaderState lead, Bytes value, boolean previous) {
        long version = record().lastCommitted() + 1;
        Invariant.check(lead.pn() >= record().acceptedPn(), "a leader keeps its own promise", lead.pn());
        Invariant.check(
                previous || record().uncommitted() == null,
                "a new value never replaces one that may be committed",
                version);
        paxos.become(new PaxosPhase.Updating(lead, version, value, new TreeSet<>(), previous));
        paxos.remember(record().accepting(new PersistentPaxosState.UncommittedValue(version, lead.pn(), value)));
        List<PaxosEffect> effects = new ArrayList<>();
        toPeons(lead, new PaxosMessage.Begin(lead.pn(), version, value), effects);
        if (lead.quorum().size() > 1) {
            effects.add(new PaxosEffect.StartTimer(
                    TimeoutKind.ACCEPT, paxos.settings().acceptTimeout()));
        }
        effects.add(new PaxosEffect.Persist(
                acceptance(lead.pn(), version, value), new PaxosEvent.BeginStored(lead.pn(), version)));
        return effects;
    }

    /** Returns the changes that persist an accepted value. */
    static StoreTransaction acceptance(long pn, long version, Bytes value) {
        return new StoreTransaction()
                .put(PersistentPaxosState.PREFIX, Long.toString(version), value)
                .put(PersistentPaxosState.PREFIX, PersistentPaxosState.PENDING_V, version)
                .put(PersistentPaxosState.PREFIX, PersistentPaxosState.PENDING_PN, pn);
    }

    List<PaxosEffect> beginStored(long pn, long version) {
        return paxos.phase() instanceof PaxosPhase.Updating u && u.lead().pn() == pn && u.version() == version
                ? accepted(u, u.lead().rank())
                : List.of();
    }

    List<PaxosEffect> accept(int from, PaxosMessage.Accept m, LeaseTimestamps stamps) {
        if (!(paxos.phase() instanceof PaxosPhase.Updating u)
                || u.lead().pn() != m.pn()
                || u.version() != m.version()
                || !u.lead().quorum().contains(from)) {
            return List.of();
        }
        PaxosPhase.LeaderState lead = u.lead().with(u.lead().leases().answered(from, stamps));
        return accepted(new PaxosPhase.Updating(lead, u.version(), u.value(), u.accepted(), u.previous()), from);
    }

    private List<PaxosEffect> accepted(PaxosPhase.Updating u, int member) {
        SortedSet<Integer> accepted = new TreeSet<>(u.accepted());
        accepted.add(member);
        paxos.become(new PaxosPhase.Updating(
                u.lead(), u.version(), u.value(), Collections.unmodifiableSortedSet(accepted), u.previous()));
        return u.lead().isAll(accepted) ? commit(u) : List.of();
    }

    private List<PaxosEffect> commit(PaxosPhase.Updating u) {
        Invariant.check(
                u.version() == record().lastCommitted() + 1, "versions are committed without a gap", u.version());
        Invariant.check(
                2 * u.lead().quorum().size() > u.lead().leases().monitors(),
                "only a majority commits",
                u.lead().quorum());
        paxos.become(new PaxosPhase.WritingCommit(u.lead(), u.version(), u.value(), u.previous()));
        StoreTransaction commit = new StoreTransaction();
        if (record().firstCommitted() == 0) {
            commit.put(PersistentPaxosState.PREFIX, PersistentPaxosState.FIRST_COMMITTED, u.version());
        }
        commit.put(PersistentPaxosState.PREFIX, PersistentPaxosState.LAST_COMMITTED, u.version())
                .append(StoreTransaction.CODEC.fromBytes(u.value()))
                .erase(PersistentPaxosState.PREFIX, PersistentPaxosState.PENDING_V)
                .erase(PersistentPaxosState.PREFIX, PersistentPaxosState.PENDING_PN);
        List<PaxosEffect> effects = new ArrayList<>();
        effects.add(new PaxosEffect.CancelTimer(TimeoutKind.ACCEPT));
        effects.add(new PaxosEffect.Persist(
                commit, new PaxosEvent.CommitStored(u.lead().pn(), u.version())));
        return effects;
    }

    List<PaxosEffect> commitStored(long pn, long version) {
        paxos.committed();
        if (!(paxos.phase() instanceof PaxosPhase.WritingCommit w) || w.lead().pn() != pn || w.version() != version) {
            return List.of(new PaxosEffect.Committed(version));
        }
        List<PaxosEffect> effects = new ArrayList<>();
        SortedMap<Long, Bytes> values = new TreeMap<>(Map.of(version, w.value()));
        toPeons(w.lead(), new PaxosMessage.Commit(pn, version, values), effects);
        effects.add(new PaxosEffect.Committed(version));
        effects.addAll(finish(w.lead()));
        return effects;
    }

    /** Ends a proposal: grants leases for reads, and allows the next proposal. Ceph: finish_round. */
    private List<PaxosEffect> finish(PaxosPhase.LeaderState lead) {
        paxos.become(new PaxosPhase.IdleLeader(lead));
        List<PaxosEffect> effects = new ArrayList<>(extend(lead));
        effects.add(new PaxosEffect.MayRead());
        effects.add(new PaxosEffect.MayWrite());
        return effects;
    }

    private List<PaxosEffect> extend(PaxosPhase.LeaderState lead) {
        List<PaxosEffect> effects = new ArrayList<>();
        if (lead.quorum().size() == 1 && lead.leases().monitors() == 1) {
            return effects;
        }
        for (int member : lead.quorum()) {
            if (member != lead.rank()) {
                PaxosMessage lease = new PaxosMessage.Lease(
                        record().firstCommitted(),
                        record().lastCommitted(),
                        lead.leases().until(member, now));
                effects.add(new PaxosEffect.Send(member, lease, new LeaseTimestamps(now, 0)));
            }
        }
        effects.add(
                new PaxosEffect.StartTimer(TimeoutKind.RENEW, paxos.settings().renewal()));
        return effects;
    }

    List<PaxosEffect> leaseAck(int from, LeaseTimestamps stamps) {
        if (paxos.phase() instanceof PaxosPhase.Leading l && l.lead().quorum().contains(from)) {
            boolean was = paxos.isReadable();
            become(l, l.lead().with(l.lead().leases().answered(from, stamps)));
            return !was && paxos.isReadable() ? List.of(new PaxosEffect.MayRead()) : List.of();
        }
        return List.of();
    }

    private void become(PaxosPhase.Leading same, PaxosPhase.LeaderState lead) {
        paxos.become(
                switch (same) {
                    case PaxosPhase.Recovering p -> new PaxosPhase.Recovering(lead, p.last());
                    case PaxosPhase.IdleLeader p -> new PaxosPhase.IdleLeader(lead);
                    case PaxosPhase.Updating p ->
                        new PaxosPhase.Updating(lead, p.version(), p.value(), p.accepted(), p.previous());
                    case PaxosPhase.WritingCommit p ->
                        new PaxosPhase.WritingCommit(lead, p.version(), p.value(), p.previous());
                });
    }

    /**
     * Renews the peons' leases, or ends the quorum if a peon has been silent for too long. Grants no lease while a
     * value is being committed: a peon may not know of the commit yet, and would serve stale reads.
     */
    List<PaxosEffect> renew() {
        if (!(paxos.phase() instanceof PaxosPhase.Leading l)) {
            return List.of();
        }
        int silent = l.lead().leases().silentFor(paxos.settings().leaseTimeout().toNanos(), now);
        if (silent >= 0) {
            return List.of(new PaxosEffect.Bootstrap("rank " + silent + " has not acknowledged a lease in time"));
        }
        return l instanceof PaxosPhase.IdleLeader a
                ? extend(a.lead())
                : List.of(new PaxosEffect.StartTimer(
                        TimeoutKind.RENEW, paxos.settings().renewal()));
    }
}
