package io.spirula.rgw.store.rados.summary;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.rados.omap.ShardState;

/**
 * The position of the circular walk that refreshes all records of a summary. The scrub moves it slowly, and a sweep
 * moves it quickly to a goal. A new goal does not move it back, so frequent crashes starve no shard.
 *
 * @param goals the number of goals so far
 * @param sinceMs the time from which changes may be missing until the goal is reached, in milliseconds since 1970
 */
record SweepCursor(Position at, Position goal, long goals, long sinceMs) {
    /** A row in one lap of the walk. */
    record Position(long lap, Bytes row) {
        static final Position START = new Position(0, Bytes.EMPTY);

        boolean isBefore(Position other) {
            return lap < other.lap || lap == other.lap && row.compareTo(other.row) < 0;
        }

        Position oneLapLater() {
            return new Position(lap + 1, row);
        }

        /** Returns the position behind the shard that has this row. */
        Position behind(ShardSummary shard) {
            ShardState.ShardRef next = shard.next();
            return next == null ? new Position(lap + 1, Bytes.EMPTY) : new Position(lap, next.row());
        }
    }

    static final SweepCursor START = new SweepCursor(Position.START, Position.START, 0, 0);

    boolean isSweeping() {
        return at.isBefore(goal);
    }

    /** Returns this cursor with a goal behind all shards, because changes since a time may be missing. */
    SweepCursor withNewGoal(long missingSinceMs) {
        return new SweepCursor(
                at, at.oneLapLater(), goals + 1, isSweeping() ? Math.min(sinceMs, missingSinceMs) : missingSinceMs);
    }

    SweepCursor behind(ShardSummary shard) {
        return new SweepCursor(at.behind(shard), goal, goals, sinceMs);
    }

    void encode(Encoder out) {
        out.u64(at.lap).bytes(at.row).u64(goal.lap).bytes(goal.row).u64(goals).u64(sinceMs);
    }

    static SweepCursor decode(Decoder in) {
        return new SweepCursor(
                new Position(in.u64(), in.name()), new Position(in.u64(), in.name()), in.u64(), in.u64());
    }
}
