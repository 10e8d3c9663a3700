package io.spirula.mon.election;

import io.spirula.common.env.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The election of a leader, from the view of one monitor. Epochs are odd during an election and even while there is a
 * quorum. They never decrease, and are persisted before they are sent. Depending on the strategy, the allowed
 * participant with the lowest rank or with the best connectivity wins (see {@link Electorate#prefers}). Every monitor
 * has one vote in an epoch, so an epoch has at most one leader, even if monitors see each other's connectivity
 * differently. Source: Ceph's mon/ElectionLogic.cc. Ceph instead keeps leaders unique by freezing the scores during an
 * election, and by letting a monitor change its vote only to a candidate that its previous choice would also vote for.
 *
 * <p>Unlike in Ceph, a victory without every monitor's vote waits until all leases of an earlier leader have ended: one
 * lease's duration after the last vote (see {@code paxos.Leases}). If the processes of all missing monitors are known
 * to have ended, the winner waits neither for their votes nor for their leases. The failure of a process therefore
 * interrupts service for a fraction of a second, and the failure of a host for the election timeout.
 */
public final class ElectionLogic {
    private sealed interface VoteState {
        /** The state of a monitor that neither is a candidate nor has voted. */
        record NotVoted() implements VoteState {}

        /**
         * The state of a monitor that is a candidate.
         *
         * @param acked the arrival time of each vote by rank, including this monitor's own, in monotonic nanoseconds
         */
        record Candidate(long since, SortedMap<Integer, Long> acked) implements VoteState {}

        /** The state of a monitor that has voted for another one. Ceph: leader_acked. */
        record Deferring(int to) implements VoteState {}
    }

    /** Ceph's default timeout and lease. A candidate may have them, whatever this monitor has. */
    private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(5);

    private final Clock clock;
    private final Duration timeout;
    private final Duration lease;
    private int epoch;
    /** True if this monitor has voted in the current epoch, for itself or another monitor. */
    private boolean voted;

    private VoteState ballot = new VoteState.NotVoted();
    private final SortedMap<Integer, Long> refused = new TreeMap<>();
    /**
     * The last election proposal from outside the quorum that this monitor has ignored, or null. It is kept so that it
     * can be handled if this monitor later joins that election.
     */
    private ElectionEvent.@Nullable ProposalReceived ignoredProposal;

    /**
     * @param epoch the persisted epoch, or 0 for a new monitor
     * @param timeout the time for which a candidate waits for all votes. Ceph: mon_election_timeout
     * @param lease the duration of a leader's leases
     */
    public ElectionLogic(int epoch, Clock clock, Duration timeout, Duration lease) {
        this.epoch = epoch;
        // Votes are not persisted. After a restart in an election's epoch, this monitor does not vote in that epoch.
        voted = epoch % 2 == 1;
        this.clock = clock;
        this.timeout = timeout;
        this.lease = lease;
    }

    public int epoch() {
        return epoch;
    }

    /** Handles an event of the election and returns its effects. */
    public List<ElectionEffect> on(ElectionEvent event, Electorate us) {
        return switch (event) {
            case ElectionEvent.Start e -> start();
            case ElectionEvent.CandidacyPersisted e -> stand(us);
            case ElectionEvent.ProposalReceived e -> proposed(e, us);
            case ElectionEvent.OutsiderProposalPersisted e -> invited(e, us);
            case ElectionEvent.VoteReceived e -> acknowledged(e, us);
            case ElectionEvent.PeerDeclaredVictory e -> claimed(e);
            case ElectionEvent.DefeatPersisted e -> defeated(e);
            case ElectionEvent.ConnectionRefused e -> refused(e.rank(), us);
            case ElectionEvent.TimedOut e -> timedOut(us);
            case ElectionEvent.VictoryPersisted e -> declared(e.quorum());
            case ElectionEvent.EpochStored e -> stored(e, us);
        };
    }

    /** Resets the election after the quorum has ended for another reason. */
    public void reset() {
        ballot = new VoteState.NotVoted();
    }

    private List<ElectionEffect> bump(int newEpoch, Optional<ElectionEvent> then) {
        if (newEpoch < epoch) {
            throw new IllegalStateException("the election epoch goes from " + epoch + " back to " + newEpoch);
        }
        return List.of(new ElectionEffect.PersistEpoch(newEpoch, new ElectionEvent.EpochStored(newEpoch, then)));
    }

    private List<ElectionEffect> stored(ElectionEvent.EpochStored e, Electorate us) {
        voted &= epoch == e.epoch();
        epoch = e.epoch();
        ballot = new VoteState.NotVoted();
        List<ElectionEffect> effects = new ArrayList<>();
        if (epoch % 2 == 1) {
            effects.add(new ElectionEffect.ElectionStarted());
        }
        e.then().ifPresent(next -> effects.addAll(on(next, us)));
        ElectionEvent.ProposalReceived heard = ignoredProposal;
        if (heard != null && heard.epoch() <= epoch) {
            ignoredProposal = null;
            if (heard.epoch() == epoch) {
                effects.addAll(on(heard, us));
            }
        }
        return effects;
    }

    private List<ElectionEffect> start() {
        int next = epoch % 2 == 0 ? epoch + 1 : voted ? epoch + 2 : epoch;
        return bump(next, Optional.of(new ElectionEvent.CandidacyPersisted()));
    }

    private List<ElectionEffect> stand(Electorate us) {
        long now = clock.nanoTime();
        ballot = new VoteState.Candidate(now, new TreeMap<>(Map.of(us.rank(), now)));
        voted = true;
        List<ElectionEffect> effects = new ArrayList<>();
        effects.add(new ElectionEffect.SendPropose(epoch));
        effects.add(new ElectionEffect.StartTimer(timeout));
        effects.addAll(decide(us));
        return effects;
    }

    private List<ElectionEffect> proposed(ElectionEvent.ProposalReceived e, Electorate us) {
        if (e.epoch() % 2 == 0) {
            return List.of();
        }
        refused.remove(e.from());
        if (epoch % 2 == 0 && us.ignoresProposalFrom(e.from())) {
            ignoredProposal = e;
            return List.of();
        }
        if (e.epoch() > epoch) {
            boolean toldByUs = us.links().isPresent() && us.leader() == us.rank() && us.isOutsider(e.from());
            return bump(e.epoch(), Optional.of(toldByUs ? new ElectionEvent.OutsiderProposalPersisted(e) : e));
        }
        if (e.epoch() < epoch) {
            if (ballot instanceof VoteState.Candidate) {
                return List.of(new ElectionEffect.ResendPropose(e.from(), epoch));
            }
            // A monitor outside of the quorum proposes itself, which lets it join.
            return epoch % 2 == 0 && us.isOutsider(e.from()) ? start() : List.of();
        }
        if (us.prefers(us.rank(), e.from())) {
            return ballot instanceof VoteState.NotVoted ? start() : List.of();
        }
        if (!us.mayLead(e.from())) {
            // Neither of the two monitors may lead, so wait for one that may.
            return ballot instanceof VoteState.NotVoted ? List.of(victoryTimeout()) : List.of();
        }
        return switch (ballot) {
            // This monitor stops being a candidate, so its vote for itself does not count any more.
            case VoteState.Candidate b -> defer(e.from());
            case VoteState.Deferring b when b.to() == e.from() -> defer(e.from());
            case VoteState.Deferring b -> us.prefers(b.to(), e.from()) ? List.of() : askAgain(e.from());
            case VoteState.NotVoted b -> voted ? askAgain(e.from()) : defer(e.from());
        };
    }

    /**
     * Starts an election, on the leader, to admit a monitor from outside the quorum. The peons have ignored that
     * monitor's own proposal, so the leader proposes itself and then handles the proposal.
     */
    private List<ElectionEffect> invited(ElectionEvent.OutsiderProposalPersisted e, Electorate us) {
        List<ElectionEffect> effects = new ArrayList<>(stand(us));
        effects.addAll(proposed(e.outsider(), us));
        return effects;
    }

    private List<ElectionEffect> defer(int to) {
        ballot = new VoteState.Deferring(to);
        voted = true;
        return List.of(new ElectionEffect.SendAck(to, epoch), victoryTimeout());
    }

    /**
     * Returns the effect that starts the election timer after this monitor has voted for another one. The timeout
     * includes the winner's wait for earlier leases, and extra time for its victory message to arrive.
     */
    private ElectionEffect victoryTimeout() {
        return new ElectionEffect.StartTimer(
                Collections.max(List.of(timeout, lease, USUAL_TIMEOUT)).plusSeconds(1));
    }

    /**
     * Handles a proposal from a better candidate after this monitor has already voted in the current epoch. A second
     * vote could give the epoch two leaders. This monitor instead replies with the next (even) epoch, which makes the
     * candidate start a new election.
     */
    private List<ElectionEffect> askAgain(int candidate) {
        return List.of(new ElectionEffect.SendAck(candidate, epoch + 1));
    }

    private List<ElectionEffect> acknowledged(ElectionEvent.VoteReceived e, Electorate us) {
        if (e.epoch() > epoch) {
            return bump(e.epoch() | 1, Optional.of(new ElectionEvent.Start()));
        }
        if (e.epoch() < epoch || !(ballot instanceof VoteState.Candidate s)) {
            return List.of();
        }
        TreeMap<Integer, Long> acked = new TreeMap<>(s.acked());
        acked.putIfAbsent(e.from(), clock.nanoTime());
        ballot = new VoteState.Candidate(s.since(), Collections.unmodifiableSortedMap(acked));
        return decide(us);
    }

    private List<ElectionEffect> refused(int rank, Electorate us) {
        refused.put(rank, clock.nanoTime());
        return decide(us);
    }

    private List<ElectionEffect> timedOut(Electorate us) {
        if (!(ballot instanceof VoteState.Candidate s)
                || !us.isMajority(s.acked().size())
                || !us.mayLead(us.rank())) {
            return List.of(new ElectionEffect.Bootstrap());
        }
        List<ElectionEffect> decision = decide(us);
        long left = Math.max(1_000_000, lastVoteNanos(s) + lease.toNanos() - clock.nanoTime());
        return decision.isEmpty() ? List.of(new ElectionEffect.StartTimer(Duration.ofNanos(left))) : decision;
    }

    private static long lastVoteNanos(VoteState.Candidate s) {
        return Collections.max(s.acked().values());
    }

    /** Declares victory if there are enough votes. */
    private List<ElectionEffect> decide(Electorate us) {
        if (!(ballot instanceof VoteState.Candidate s)
                || epoch % 2 == 0
                || !us.mayLead(us.rank())
                || !us.isMajority(s.acked().size())) {
            return List.of();
        }
        long last = lastVoteNanos(s);
        long now = clock.nanoTime();
        boolean timeIsUp = now - s.since() >= timeout.toNanos() && now - last >= lease.toNanos();
        for (int rank = 0; rank < us.size() && !timeIsUp; rank++) {
            boolean gone = refused.containsKey(rank) && refused.get(rank) - last > 0;
            if (!s.acked().containsKey(rank) && !gone) {
                return List.of();
            }
        }
        SortedSet<Integer> quorum =
                Collections.unmodifiableSortedSet(new TreeSet<>(s.acked().keySet()));
        return bump(epoch + 1, Optional.of(new ElectionEvent.VictoryPersisted(quorum)));
    }

    private List<ElectionEffect> declared(SortedSet<Integer> quorum) {
        return List.of(
                new ElectionEffect.CancelTimer(),
                new ElectionEffect.SendVictory(epoch, quorum),
                new ElectionEffect.BecomeLeader(epoch, quorum));
    }

    private List<ElectionEffect> claimed(ElectionEvent.PeerDeclaredVictory e) {
        if (e.epoch() <= epoch || e.epoch() % 2 == 1) {
            return List.of();
        }
        boolean ours = e.epoch() == epoch + 1 && ballot instanceof VoteState.Deferring d && d.to() == e.from();
        // If the election took place without this monitor, it adopts the epoch and calls another election.
        ElectionEvent then = ours ? new ElectionEvent.DefeatPersisted(e.from(), e.quorum()) : new ElectionEvent.Start();
        return bump(e.epoch(), Optional.of(then));
    }

    private List<ElectionEffect> defeated(ElectionEvent.DefeatPersisted e) {
        return List.of(new ElectionEffect.CancelTimer(), new ElectionEffect.BecomePeon(epoch, e.leader(), e.quorum()));
    }
}
