package io.spirula.mon.election;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.format.Formatter;
import io.spirula.mon.election.ConnectionReport.Link;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;

/**
 * The states of the links between all monitors: this monitor's own report, and the newest report of each other one.
 * Monitors exchange all reports, so connected monitors soon have the same ones. Ceph: ConnectionTracker.
 *
 * <p>A link's score is a decaying average: {@code t} seconds in which the link is alive change {@code s} to {@code s (1
 * - x) + x}, and {@code t} seconds in which it is dead to {@code s (1 - x) - x}, where {@code x} is {@code t} divided
 * by twice the half-life.
 *
 * @param rank this monitor's rank; -1 while it has none and reports nothing
 * @param version the version of this monitor's report within the epoch
 * @param halfLife the half-life in seconds. Ceph: mon_con_tracker_score_halflife
 * @param reports the reports by reporter, including this monitor's
 */
public record ConnectionTracker(
        int rank, int epoch, long version, double halfLife, SortedMap<Integer, ConnectionReport> reports) {
    public static final Codec<ConnectionTracker> CODEC =
            Codec.struct(1, 1, ConnectionTracker::encode, ConnectionTracker::decode);

    /**
     * The connectivity of a monitor, according to the reports of the monitors that this monitor can reach.
     *
     * @param alive the number of monitors with a working link to it
     * @param total the sum of those links' scores
     */
    record Score(int alive, double total) {}

    public ConnectionTracker {
        reports = Collections.unmodifiableSortedMap(new TreeMap<>(reports));
    }

    public static ConnectionTracker empty(int rank, double halfLife) {
        return new ConnectionTracker(rank, 0, 0, halfLife, Collections.emptySortedMap());
    }

    /** Returns this connectivity tracker without any reports. */
    ConnectionTracker forgetting(int ourRank) {
        return new ConnectionTracker(ourRank, epoch, version, halfLife, Collections.emptySortedMap());
    }

    ConnectionTracker withHalfLife(double newHalfLife) {
        return new ConnectionTracker(rank, epoch, version, newHalfLife, reports);
    }

    private ConnectionReport own() {
        return reports.getOrDefault(rank, ConnectionReport.none(rank));
    }

    private ConnectionTracker with(ConnectionReport own, int newEpoch, long newVersion) {
        TreeMap<Integer, ConnectionReport> all = new TreeMap<>(reports);
        all.put(rank, own);
        return new ConnectionTracker(rank, newEpoch, newVersion, halfLife, all);
    }

    /** Returns this monitor's report about its own links. */
    SortedMap<Integer, Link> ownLinks() {
        return linksOf(rank);
    }

    private SortedMap<Integer, Link> linksOf(int reporter) {
        ConnectionReport report = reports.get(reporter);
        return report == null ? Collections.emptySortedMap() : report.links();
    }

    /**
     * Returns a copy of this tracker which records that the link to another monitor was alive for {@code span}. A link
     * that is recorded for the first time gets a perfect score.
     */
    ConnectionTracker alive(int peer, Duration span) {
        double x = share(span);
        return reporting(peer, new Link(true, Math.min(1, score(peer) * (1 - x) + x)));
    }

    ConnectionTracker dead(int peer, Duration span) {
        double x = share(span);
        return reporting(peer, new Link(false, Math.max(0, score(peer) * (1 - x) - x)));
    }

    private double share(Duration span) {
        return span.toNanos() / 1e9 / (2 * halfLife);
    }

    private double score(int peer) {
        return own().links().getOrDefault(peer, Link.NEW).score();
    }

    private ConnectionTracker reporting(int peer, Link link) {
        if (rank < 0 || peer < 0 || peer == rank) {
            return this;
        }
        ConnectionReport own = own().with(peer, link);
        return with(own.at(own.epoch(), version + 1), epoch, version + 1);
    }

    /**
     * Returns a copy of this tracker in which this monitor's own connectivity report has the given, later election
     * epoch.
     */
    ConnectionTracker inEpoch(int newEpoch) {
        return newEpoch > epoch && rank >= 0 ? with(own().at(newEpoch, 0), newEpoch, 0) : this;
    }

    /**
     * Returns a copy merged with the newer reports of another monitor's tracker. Ignores reports for this monitor's own
     * rank and for unknown ranks.
     */
    ConnectionTracker learning(ConnectionTracker other, int monitors) {
        TreeMap<Integer, ConnectionReport> all = new TreeMap<>(reports);
        other.reports.forEach((reporter, report) -> {
            if (reporter != rank && reporter >= 0 && reporter < monitors) {
                all.merge(reporter, report, (ours, theirs) -> theirs.isNewerThan(ours) ? theirs : ours);
            }
        });
        return new ConnectionTracker(rank, epoch, version, halfLife, all);
    }

    /**
     * Returns a copy of this tracker with all monitor ranks translated to those of a new monitor map.
     *
     * @param newRank maps an old rank to the new one, or to -1 for a removed monitor
     * @param ourRank this monitor's new rank; it may not have had one before
     */
    ConnectionTracker renumbered(IntUnaryOperator newRank, int ourRank) {
        TreeMap<Integer, ConnectionReport> all = new TreeMap<>();
        reports.forEach((reporter, report) -> {
            int now = newRank.applyAsInt(reporter);
            if (now >= 0) {
                all.put(now, report.renumbered(newRank));
            }
        });
        ConnectionTracker moved = new ConnectionTracker(ourRank, epoch, version, halfLife, all);
        return ourRank < 0 ? moved : moved.with(moved.own().at(moved.own().epoch(), version + 1), epoch, version + 1);
    }

    /**
     * Returns whether this tracker is valid for a map with {@code monitors} monitors in which this monitor has the rank
     * {@code ourRank}.
     */
    boolean fits(int ourRank, int monitors) {
        return rank == ourRank && (reports.isEmpty() || reports.lastKey() < monitors);
    }

    /**
     * Returns the ranks of the monitors that this monitor can reach, directly or through other monitors, including its
     * own rank. Only their reports count for connectivity scores. Ceph also counts the reports of unreachable monitors,
     * but these may be outdated and would penalize a candidate that has restarted since.
     */
    private SortedSet<Integer> present() {
        TreeSet<Integer> found = new TreeSet<>(List.of(rank));
        ArrayDeque<Integer> next = new ArrayDeque<>(found);
        for (Integer reporter = next.poll(); reporter != null; reporter = next.poll()) {
            linksOf(reporter).forEach((peer, link) -> {
                if (link.alive() && found.add(peer)) {
                    next.add(peer);
                }
            });
        }
        return found;
    }

    /** Returns the connectivity of a monitor. */
    Score scoreOf(int candidate) {
        int alive = 0;
        double total = 0;
        for (int reporter : present()) {
            Link link = reporter == candidate ? null : linksOf(reporter).get(candidate);
            if (link != null && link.alive()) {
                alive++;
                total += link.score();
            }
        }
        return new Score(alive, total);
    }

    /**
     * Returns whether both this monitor and another one report that there is no link between them. Messages may then
     * arrive in one direction only.
     */
    boolean isApart(int peer) {
        return isDead(rank, peer) && isDead(peer, rank);
    }

    private boolean isDead(int reporter, int peer) {
        Link link = linksOf(reporter).get(peer);
        return link != null && !link.alive();
    }

    /** Writes the output of {@code connection scores dump}. */
    public void dump(Formatter f, int persistInterval) {
        f.put("rank", rank).put("epoch", epoch).put("version", version).put("half_life", halfLife);
        f.put("persist_interval", persistInterval).openObject("reports");
        reports.values().forEach(report -> {
            f.openObject("report");
            report.dump(f);
            f.close();
        });
        f.close();
    }

    private void encode(Encoder out) {
        out.u32(rank).u32(epoch).u64(version).f64(halfLife);
        out.map(reports, (reporter, e) -> e.u32((int) reporter), (report, e) -> e.put(ConnectionReport.CODEC, report));
    }

    private static ConnectionTracker decode(Decoder in) {
        return new ConnectionTracker(
                in.i32(),
                in.i32(),
                in.u64(),
                in.f64(),
                new TreeMap<>(in.map(Decoder::i32, e -> e.get(ConnectionReport.CODEC))));
    }
}
