package io.spirula.osd.peering;

import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgShard;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Hides an activation of an erasure-coded PG that has reached only some members, and so has served nobody. Its
 * last_epoch_started would outrank a later read-only interval, which raises none, although the other members may have
 * shown or undone a write in it.
 */
final class UnfinishedActivation {
    private UnfinishedActivation() {}

    /** Returns the infos with the last_epoch_started from before such activations. */
    static SortedMap<PgShard, PgInfo> hidden(SortedMap<PgShard, PgInfo> infos, PastIntervals past) {
        int completed = infos.values().stream()
                .mapToInt(info -> info.history().lastEpochStarted())
                .max()
                .orElse(0);
        int newest = newestBefore(infos, Integer.MAX_VALUE);
        if (completed == 0 || newest <= completed || !isOverruled(infos, past, newest, completed)) {
            return infos;
        }
        int former = Math.max(completed, newestBefore(infos, newest));
        SortedMap<PgShard, PgInfo> lowered = new TreeMap<>(infos);
        lowered.replaceAll((_, info) -> info.lastEpochStarted() == newest
                ? PgInfoUpdates.withStarted(info, former, info.lastIntervalStarted())
                : info);
        return hidden(lowered, past);
    }

    private static int newestBefore(SortedMap<PgShard, PgInfo> infos, int epoch) {
        return infos.values().stream()
                .filter(info -> !info.isIncomplete())
                .mapToInt(PgInfo::lastEpochStarted)
                .filter(started -> started < epoch)
                .max()
                .orElse(0);
    }

    /**
     * Returns whether a member has missed an activation, no shard has a write of it, and the PG has been read-only
     * since the last complete one.
     */
    private static boolean isOverruled(
            SortedMap<PgShard, PgInfo> infos, PastIntervals past, int activation, int completed) {
        return past.intervals().stream().anyMatch(interval -> interval.isReadOnly() && interval.last() >= completed)
                && infos.values().stream().allMatch(info -> info.lastUpdate().epoch() < activation)
                && past.intervals().stream()
                        .filter(interval -> interval.first() <= activation && activation <= interval.last())
                        .flatMap(interval -> interval.acting().stream())
                        .flatMap(member -> Stream.ofNullable(infos.get(member)))
                        .anyMatch(info -> info.lastEpochStarted() >= completed && info.lastEpochStarted() < activation);
    }
}
