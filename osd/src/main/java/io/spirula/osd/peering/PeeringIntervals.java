package io.spirula.osd.peering;

import io.spirula.common.maps.PgSplitMerge;
import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgHistory;
import io.spirula.common.pg.PgShard;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Decides when an OSD map starts a new peering interval, and adds the ended one to the past intervals. Ceph:
 * PastIntervals::is_new_interval, check_new_interval.
 */
public final class PeeringIntervals {
    private PeeringIntervals() {}

    /** Returns whether {@code after} begins a new interval for the PG {@code seed} of its pool. */
    public static boolean isNew(int seed, PgOsdMapView before, PgOsdMapView after) {
        return before.actingPrimary() != after.actingPrimary()
                || before.upPrimary() != after.upPrimary()
                || !before.acting().equals(after.acting())
                || !before.up().equals(after.up())
                || before.size() != after.size()
                || before.minSize() != after.minSize()
                || changes(seed, before.pgNum(), after.pgNum())
                || changes(seed, before.pgNumPending(), after.pgNumPending())
                || PgSplitMerge.isMergeSource(seed, after.pgNumPending(), before.pgNumPending());
    }

    /**
     * Returns whether the PG {@code seed} splits or takes part in a merge when pg_num changes from {@code before} to
     * {@code after}.
     */
    private static boolean changes(int seed, int before, int after) {
        return PgSplitMerge.splits(seed, before, after)
                || PgSplitMerge.isMergeSource(seed, before, after)
                || PgSplitMerge.isMergeTarget(seed, before, after);
    }

    /** Returns the past intervals with the interval appended that ended with the OSD map {@code last}. */
    static PastIntervals extend(PastIntervals past, PgHistory history, PgOsdMapView last, int nextEpoch) {
        int first = history.sameIntervalSince();
        int end = nextEpoch - 1;
        TreeSet<PgShard> acting = last.shards(last.acting());
        TreeSet<PgShard> all = new TreeSet<>(past.allParticipants());
        all.addAll(acting);
        List<PastIntervals.Interval> intervals = new ArrayList<>(past.intervals());
        boolean isReadOnly = last.isReadOnly();
        if ((isReadOnly || acting.size() >= Math.max(1, last.minSize())) && mayHaveServed(history, last, first, end)) {
            intervals.add(new PastIntervals.Interval(first, end, acting, isReadOnly));
        }
        return new PastIntervals(past.isEmpty() ? first : past.first(), end, all, intervals);
    }

    private static boolean mayHaveServed(PgHistory history, PgOsdMapView last, int first, int end) {
        int primary = last.actingPrimary();
        if (primary < 0) {
            return false;
        }
        if (last.upThru(primary) >= first && last.upFrom(primary) <= first) {
            return true;
        }
        // The PG was clean in this interval, so it was active, even if the map does not show its primary as alive.
        return history.lastEpochClean() >= first && history.lastEpochClean() <= end;
    }
}
