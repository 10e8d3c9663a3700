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
 * @param disallowed the ranks that may not lead; the classic strategy ignores this set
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
     * The scores of the links between the monitors, for the election strategy {@code connectivity}.
     *
     * @param margin by how much a monitor's score must exceed the leader's to justify a new election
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
     * Returns whether monitor {@code a} is a better leader than {@code b}. A monitor that is allowed to lead comes
     * first. With the strategy {@code connectivity}, a monitor with links to a majority comes next, and then the higher
     * score. The lower rank breaks ties.
     *
     * <p>Ceph does not check for a majority. The check is needed because a link that was down for hours still scores
     * near zero after it has returned.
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
     * Returns whether to ignore an election proposal from a monitor outside the quorum, because the election would only
     * disturb the quorum. Only the strategy {@code connectivity} ignores proposals. The leader ignores one if it has no
     * link to the sender. A peon ignores one unless some monitor's score exceeds the leader's by the configured margin.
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
