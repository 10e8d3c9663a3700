package io.spirula.osd.heartbeat;

import io.spirula.common.pg.stats.OsdStat;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The round-trip times of heartbeats to one peer on one network: averages, minima and maxima over the last 1, 5 and 15
 * minutes, in microseconds. Ceph: HeartbeatInfo's hb_* vectors.
 */
final class RoundTripStats {
    private static final int MOST_MINUTES = 15;
    private static final List<Integer> SPANS = List.of(1, 5, MOST_MINUTES);

    private record MinuteStats(int average, int least, int most) {}

    /** The round-trip statistics of each completed minute, newest first. */
    private final ArrayDeque<MinuteStats> minutes = new ArrayDeque<>();

    private int last;
    private long total;
    private int count;
    private int least;
    private int most;

    void add(int micros) {
        last = micros;
        total += micros;
        least = count == 0 ? micros : Math.min(least, micros);
        most = Math.max(most, micros);
        count++;
    }

    /** Adds the current minute's round-trip statistics to the history, and starts a new minute. */
    void close() {
        if (count == 0) {
            return;
        }
        minutes.addFirst(new MinuteStats((int) (total / count), least, most));
        if (minutes.size() > MOST_MINUTES) {
            minutes.removeLast();
        }
        total = 0;
        count = 0;
        most = 0;
    }

    /**
     * Returns the round-trip averages, minima and maxima over 1, 5 and 15 minutes, with zeros for periods that have not
     * passed yet.
     */
    OsdStat.NetworkPingTimes summary() {
        List<Integer> averages = new ArrayList<>(List.of(0, 0, 0));
        List<Integer> minima = new ArrayList<>(averages);
        List<Integer> maxima = new ArrayList<>(averages);
        long sum = 0;
        int min = Integer.MAX_VALUE;
        int max = 0;
        int seen = 0;
        for (MinuteStats minute : minutes) {
            sum += minute.average;
            min = Math.min(min, minute.least);
            max = Math.max(max, minute.most);
            int span = SPANS.indexOf(++seen);
            if (span >= 0) {
                averages.set(span, (int) (sum / seen));
                minima.set(span, min);
                maxima.set(span, max);
            }
        }
        return new OsdStat.NetworkPingTimes(averages, minima, maxima, last);
    }
}
