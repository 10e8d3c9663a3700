package io.spirula.osd.peering;

import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgHistory;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import java.time.Instant;

/** Static helpers that copy a {@link PgInfo} or {@link PgHistory} with some fields replaced. */
final class PgInfoUpdates {
    private PgInfoUpdates() {}

    /**
     * Returns the info of a new PG. Its time stamps are its time of creation, so a PG that was never active counts as
     * inactive since then.
     */
    static PgInfo created(ShardPgId pg, Instant at) {
        Instant never = Instant.EPOCH;
        PgStats.StateTimestamps stamps = new PgStats.StateTimestamps(at, at, at, at, at, at, at, at, never, never);
        return withStats(PgInfo.empty(pg), PgStats.EMPTY.with(b -> b.stamps = stamps));
    }

    static PgInfo withUpdate(PgInfo i, EVersion lastUpdate, EVersion lastComplete, long lastUserVersion) {
        return i.toBuilder()
                .lastUpdate(lastUpdate)
                .lastComplete(lastComplete)
                .lastUserVersion(lastUserVersion)
                .build();
    }

    static PgInfo withLogTail(PgInfo i, EVersion logTail) {
        return i.toBuilder().logTail(logTail).build();
    }

    static PgInfo withStarted(PgInfo i, int epoch, int interval) {
        return i.toBuilder().started(epoch, interval).build();
    }

    static PgInfo withBackfill(PgInfo i, ObjectId lastBackfill) {
        return i.toBuilder().lastBackfill(lastBackfill).build();
    }

    static PgInfo withStats(PgInfo i, PgStats stats) {
        return i.toBuilder().stats(stats).build();
    }

    static PgInfo withCounters(PgInfo i, ObjectStats counters) {
        return withStats(i, i.stats().withStats(counters));
    }

    static PgInfo withMissing(PgInfo i, long missing) {
        ObjectStats stats = i.stats().stats();
        return stats.get(Counter.OBJECTS_MISSING) == missing
                ? i
                : withCounters(i, stats.with(Counter.OBJECTS_MISSING, missing));
    }

    static PgInfo withHistory(PgInfo i, PgHistory history) {
        return i.toBuilder().history(history).build();
    }

    static PgHistory withIntervals(PgHistory h, int sameInterval, int sameUp, int samePrimary) {
        return h.with(b -> {
            b.sameIntervalSince = sameInterval;
            b.sameUpSince = sameUp;
            b.samePrimarySince = samePrimary;
        });
    }

    /** Returns the union of two histories: the later value of each field. Ceph: pg_history_t::merge. */
    static PgHistory merge(PgHistory mine, PgHistory other) {
        return mine.with(b -> {
            b.epochCreated = Math.max(mine.epochCreated(), other.epochCreated());
            b.started(
                    Math.max(mine.lastEpochStarted(), other.lastEpochStarted()),
                    Math.max(mine.lastIntervalStarted(), other.lastIntervalStarted()));
            b.clean(
                    Math.max(mine.lastEpochClean(), other.lastEpochClean()),
                    Math.max(mine.lastIntervalClean(), other.lastIntervalClean()));
            b.lastEpochSplit = Math.max(mine.lastEpochSplit(), other.lastEpochSplit());
            b.lastEpochMarkedFull = Math.max(mine.lastEpochMarkedFull(), other.lastEpochMarkedFull());
            b.scrub = mine.scrub().merge(other.scrub());
        });
    }
}
