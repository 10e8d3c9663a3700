package io.spirula.mon.election;

import io.spirula.mon.election.ConnectionTracker.Score;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The monitors that may take part in an election, and the order of preference among them.
 *
 * @param rank this monitor's rank
 * @param size the number of monitors
 * @param disallowed the ranks that may not lead under any strategy but the classic one
 * @param quorum the ranks of the current quorum; empty if there is none
 * @param leader the current quorum's leader; -1 if there is none
 * @param links the monitors' connectivity if the strategy is connectivity, otherwise null
 */
public record Electorate(
        int rank,
        int size,
        Set<Integer> disallowed,
        Set<Integer> quorum,
        int leader,
        Optional<ConnectivityScores> links) {
    /**
     * The connectivity of the monitors.
     *
     * @param margin how much better connected than the leader a monitor must be to justify an election
     */
    public record ConnectivityScores(ConnectionTracker tracker, double margin) {}

    public Electorate {
        disallowed = Collections.unmodifiableSet(new TreeSet<>(disallowed));
        quorum = Collections.unmodifiableSet(new TreeSet<>(quorum));
    }

    boolean isMajority(int members) {
        return members > size / 2;
    }

    boolean mayLead(int monitor) {
        return !disallowed.contains(monitor);
    }

    boolean isOutsider(int monitor) {
        return !quorum.contains(monitor);
    }

    /**
     * Returns whether monitor {@code a} is preferred to {@code b} as the leader. The criteria are, in this order:
     * whether it may lead; with the strategy connectivity, whether it has links to a majority, and then the quality of
     * its links; the lower rank. Ceph does not check for a majority, but links that have just returned after many hours
     * have scores close to zero.
     */
    boolean prefers(int a, int b) {
        if (mayLead(a) != mayLead(b)) {
            return mayLead(a);
        }
        Score ofA = score(a);
        Score ofB = score(b);
        boolean majority = isMajority(ofA.alive() + 1);
        if (majority != isMajority(ofB.alive() + 1)) {
            return majority;
        }
        int order = Double.compare(ofA.total(), ofB.total());
        return order == 0 ? a < b : order > 0;
    }

    private Score score(int monitor) {
        return links.map(l -> l.tracker.scoreOf(monitor)).orElse(new Score(0, 0));
    }

    /**
     * Returns whether to ignore a proposal from outside of the quorum, because it would only disturb the quorum. With
     * the strategy connectivity, the leader decides whether a monitor joins, unless the two have no link. The other
     * members ignore monitors that the leader cannot reach, unless one is so much better connected that it should lead.
     */
    boolean ignoresProposalFrom(int outsider) {
        if (links.isEmpty() || quorum.isEmpty() || !isOutsider(outsider)) {
            return false;
        }
        if (leader == rank) {
            return links.get().tracker.isApart(outsider);
        }
        int best =
                IntStream.range(0, size).reduce((a, b) -> prefers(a, b) ? a : b).orElse(leader);
        return best == leader || score(best).total() - score(leader).total() < links.get().margin;
    }
}
