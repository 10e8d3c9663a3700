package io.spirula.mon.election;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.format.Formatter;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/**
 * One monitor's report about its links to the others. Reports are ordered by epoch and version. Ceph: ConnectionReport.
 *
 * @param rank the reporting monitor; -1 for none
 * @param epoch the reporter's election epoch
 * @param links the links by the other monitor's rank
 */
record ConnectionReport(int rank, int epoch, long version, SortedMap<Integer, Link> links) {
    static final Codec<ConnectionReport> CODEC = Codec.struct(1, 1, ConnectionReport::encode, ConnectionReport::decode);

    /**
     * The state of a link and its score.
     *
     * @param score the share of the time in which it was alive, from 0 to 1; older times count less
     */
    record Link(boolean alive, double score) {
        static final Link NEW = new Link(true, 1);
    }

    ConnectionReport {
        links = Collections.unmodifiableSortedMap(new TreeMap<>(links));
    }

    static ConnectionReport none(int rank) {
        return new ConnectionReport(rank, 0, 0, Collections.emptySortedMap());
    }

    boolean isNewerThan(ConnectionReport other) {
        return epoch != other.epoch ? epoch > other.epoch : version > other.version;
    }

    ConnectionReport at(int newEpoch, long newVersion) {
        return new ConnectionReport(rank, newEpoch, newVersion, links);
    }

    ConnectionReport with(int peer, Link link) {
        TreeMap<Integer, Link> changed = new TreeMap<>(links);
        changed.put(peer, link);
        return new ConnectionReport(rank, epoch, version, changed);
    }

    /**
     * Returns a copy of this report with all monitor ranks translated to those of a new monitor map. Drops the links to
     * removed monitors.
     */
    ConnectionReport renumbered(IntUnaryOperator newRank) {
        TreeMap<Integer, Link> moved = new TreeMap<>();
        links.forEach((peer, link) -> {
            int now = newRank.applyAsInt(peer);
            if (now >= 0) {
                moved.put(now, link);
            }
        });
        return new ConnectionReport(newRank.applyAsInt(rank), epoch, version, moved);
    }

    void dump(Formatter f) {
        f.put("rank", rank).put("epoch", epoch).put("version", version).openObject("peer_scores");
        links.forEach((peer, link) -> f.openObject("peer")
                .put("peer_rank", peer)
                .put("peer_score", link.score)
                .put("peer_alive", link.alive)
                .close());
        f.close();
    }

    private void encode(Encoder out) {
        out.u32(rank);
        out.map(links, (peer, e) -> e.u32((int) peer), (link, e) -> e.bool(link.alive));
        out.map(links, (peer, e) -> e.u32((int) peer), (link, e) -> e.f64(link.score));
        out.u32(epoch).u64(version);
    }

    private static ConnectionReport decode(Decoder in) {
        int rank = in.i32();
        TreeMap<Integer, Boolean> alive = new TreeMap<>(in.map(Decoder::i32, Decoder::bool));
        TreeMap<Integer, Double> scores = new TreeMap<>(in.map(Decoder::i32, Decoder::f64));
        if (!alive.keySet().equals(scores.keySet())) {
            throw new MalformedInput(
                    "a report has states for the links " + alive.keySet() + " and scores for " + scores.keySet());
        }
        TreeMap<Integer, Link> links = new TreeMap<>();
        scores.forEach(
                (peer, score) -> links.put(peer, new Link(Boolean.TRUE.equals(alive.get(peer)), checked(score))));
        return new ConnectionReport(rank, in.i32(), in.u64(), links);
    }

    private static double checked(double score) {
        if (!(score >= 0 && score <= 1)) {
            throw new MalformedInput("connectivity score out of range: " + score);
        }
        return score;
    }
}
