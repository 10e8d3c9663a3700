package io.spirula.mon.paxos;

import io.spirula.common.encoding.Bytes;
import io.spirula.mon.paxos.PaxosEvent.TimeoutKind;
import io.spirula.mon.store.StoreTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Handles the events of a peon. Ignores the messages of all monitors except its leader. */
record PaxosPeonLogic(Paxos paxos, long now) {

    private PersistentPaxosState record() {
        return paxos.record();
    }

    private boolean follows(int leader) {
        return paxos.phase() instanceof PaxosPhase.Following f && f.leader() == leader;
    }

    private void dropLease(int leader) {
        paxos.become(new PaxosPhase.Following(leader, PaxosPhase.Following.NO_LEASE));
    }

    List<PaxosEffect> collect(int from, PaxosMessage.Collect m, LeaseTimestamps stamps) {
        if (!follows(from)) {
            return List.of();
        }
        dropLease(from);
        if (m.firstCommitted() > record().lastCommitted() + 1) {
            return List.of(new PaxosEffect.Bootstrap("the leader has trimmed versions that this monitor lacks"));
        }
        PaxosEvent.PromiseStored then = new PaxosEvent.PromiseStored(from, m, stamps.sent());
        if (m.pn() <= record().acceptedPn()) {
            return promised(then);
        }
        paxos.remember(record().promising(m.pn()));
        StoreTransaction promise =
                new StoreTransaction().put(PersistentPaxosState.PREFIX, PersistentPaxosState.ACCEPTED_PN, m.pn());
        return List.of(new PaxosEffect.Persist(promise, then));
    }

    List<PaxosEffect> promised(PaxosEvent.PromiseStored e) {
        if (!follows(e.leader())) {
            return List.of();
        }
        SortedMap<Long, Bytes> lacking = paxos.valuesAfter(e.collect().lastCommitted());
        PaxosMessage last = new PaxosMessage.Last(
                record().acceptedPn(),
                record().firstCommitted(),
                record().lastCommitted(),
                lacking,
                record().uncommitted());
        return List.of(
                new PaxosEffect.StartTimer(TimeoutKind.LEASE, paxos.settings().leaseTimeout()),
                new PaxosEffect.Send(e.leader(), last, new LeaseTimestamps(now, e.echo())));
    }

    /**
     * Handles the leader's {@code begin} message on a peon by accepting the proposed value. The peon then answers no
     * reads until it learns that the value is committed.
     */
    List<PaxosEffect> begin(int from, PaxosMessage.Begin m, LeaseTimestamps stamps) {
        if (!follows(from) || m.pn() < record().acceptedPn()) {
            return List.of();
        }
        if (m.pn() != record().acceptedPn() || m.version() != record().lastCommitted() + 1) {
            return List.of(new PaxosEffect.Bootstrap(
                    "the leader proposes version " + m.version() + ", we have " + record().lastCommitted()));
        }
        dropLease(from);
        paxos.remember(record().accepting(new PersistentPaxosState.UncommittedValue(m.version(), m.pn(), m.value())));
        return List.of(new PaxosEffect.Persist(
                PaxosLeaderLogic.acceptance(m.pn(), m.version(), m.value()),
                new PaxosEvent.AcceptStored(from, m.pn(), m.version(), stamps.sent())));
    }

    List<PaxosEffect> accepted(PaxosEvent.AcceptStored e) {
        return follows(e.leader())
                ? List.of(new PaxosEffect.Send(
                        e.leader(), new PaxosMessage.Accept(e.pn(), e.version()), new LeaseTimestamps(now, e.echo())))
                : List.of();
    }

    List<PaxosEffect> commit(int from, PaxosMessage.Commit m) {
        return follows(from) ? paxos.store(m.values(), Optional.empty()) : List.of();
    }

    List<PaxosEffect> lease(int from, PaxosMessage.Lease m, LeaseTimestamps stamps) {
        if (!follows(from) || m.lastCommitted() != record().lastCommitted()) {
            return List.of();
        }
        paxos.become(new PaxosPhase.Following(from, m.until()));
        List<PaxosEffect> effects = new ArrayList<>();
        effects.add(
                new PaxosEffect.StartTimer(TimeoutKind.LEASE, paxos.settings().leaseTimeout()));
        PaxosMessage ack = new PaxosMessage.LeaseAck(record().firstCommitted(), record().lastCommitted());
        effects.add(new PaxosEffect.Send(from, ack, new LeaseTimestamps(now, stamps.sent())));
        if (paxos.isReadable()) {
            effects.add(new PaxosEffect.MayRead());
        }
        return effects;
    }
}
