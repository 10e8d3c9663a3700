package io.spirula.osd.peering;

import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgShard;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The OSDs whose infos a primary needs before it knows the PG's history. Ceph: PastIntervals::PriorSet.
 *
 * @param probe the OSDs that are up and may know of writes
 * @param down the OSDs that may know of writes and are down
 * @param replaced the OSDs whose former stores may know of writes, and have not been declared lost
 * @param blockedBy the OSDs whose return, or loss, could unblock the PG, with the epoch in which each was last declared
 *     lost
 */
public record PriorSet(
        SortedSet<PgShard> probe,
        SortedSet<Integer> down,
        SortedSet<Integer> replaced,
        boolean pgDown,
        SortedMap<Integer, Integer> blockedBy) {

    static PriorSet of(PgOsdMapView map, PastIntervals past, int lastEpochStarted) {
        TreeSet<PgShard> probe = map.shards(map.acting());
        probe.addAll(map.shards(map.up()));
        TreeSet<Integer> down = new TreeSet<>();
        TreeSet<Integer> replaced = new TreeSet<>();
        TreeMap<Integer, Integer> blockedBy = new TreeMap<>();
        boolean pgDown = false;
        List<PastIntervals.Interval> newestFirst = past.intervals().reversed();
        for (PastIntervals.Interval interval : newestFirst) {
            if (interval.last() < lastEpochStarted) {
                break; // the PG has been active since
            }
            List<PgShard> witnesses = interval.acting().stream()
                    .filter(shard -> vouches(map, shard.osd(), interval))
                    .toList();
            // One shard is not enough, because a partial write may have skipped it. Each member of a read-only interval
            // has all that its clients have seen, and ends its lease by answering.
            boolean isKnown = interval.isReadOnly()
                    ? !witnesses.isEmpty()
                    : map.redundancy().isRecoverable(witnesses);
            for (PgShard shard : interval.acting()) {
                int osd = shard.osd();
                if (map.isUp(osd)) {
                    probe.add(shard);
                } else {
                    down.add(osd);
                }
                if (witnesses.contains(shard) || map.lostAt(osd) > interval.first()) {
                    continue;
                }
                if (map.hadOtherStore(osd, interval.first())) {
                    if (interval.isReadOnly()) {
                        continue; // The former store can neither serve nor have had the only copy of a write.
                    }
                    replaced.add(osd);
                }
                // Release 0.1.0 has left no trace of a purged OSD, so that nobody could declare it lost.
                if (!isKnown && (map.exists(osd) || replaced.contains(osd))) {
                    pgDown = true;
                    blockedBy.put(osd, map.lostAt(osd));
                }
            }
        }
        return new PriorSet(
                Collections.unmodifiableSortedSet(probe),
                Collections.unmodifiableSortedSet(down),
                Collections.unmodifiableSortedSet(replaced),
                pgDown,
                Collections.unmodifiableSortedMap(blockedBy));
    }

    /**
     * Returns whether a member of an interval can tell which writes it had. Unlike in Ceph, an OSD with a new store
     * cannot: it would report that there were none.
     */
    private static boolean vouches(PgOsdMapView map, int osd, PastIntervals.Interval interval) {
        return map.isUp(osd) && !map.hadOtherStore(osd, interval.first());
    }

    /**
     * Returns a copy of this prior set that is blocked by every down OSD, except those marked lost after epoch
     * {@code since}.
     */
    PriorSet waitingForAll(PgOsdMapView map, int since) {
        TreeMap<Integer, Integer> mayReturn = new TreeMap<>();
        for (int osd : down) {
            if (map.exists(osd) && map.lostAt(osd) <= since) {
                mayReturn.put(osd, map.lostAt(osd));
            }
        }
        return new PriorSet(probe, down, replaced, !mayReturn.isEmpty(), Collections.unmodifiableSortedMap(mayReturn));
    }

    /** Returns a copy of this prior set that is also blocked by the OSDs whose stores were replaced. */
    PriorSet waitingForReplaced(PgOsdMapView map) {
        TreeMap<Integer, Integer> all = new TreeMap<>(blockedBy);
        replaced.forEach(osd -> all.put(osd, map.lostAt(osd)));
        return new PriorSet(probe, down, replaced, !all.isEmpty(), Collections.unmodifiableSortedMap(all));
    }

    /**
     * Returns whether a new OSD map invalidates this prior set, because one of its OSDs went down, came up, was removed
     * or was marked lost.
     */
    boolean isAffectedBy(PgOsdMapView map) {
        return probe.stream().anyMatch(shard -> !map.isUp(shard.osd()))
                || down.stream()
                        .anyMatch(osd -> map.isUp(osd)
                                || !map.exists(osd) && blockedBy.containsKey(osd) && !replaced.contains(osd))
                || blockedBy.entrySet().stream().anyMatch(e -> map.lostAt(e.getKey()) != e.getValue());
    }
}
