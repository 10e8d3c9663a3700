package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;

/** A placement group's history, on which its members agree. All numbers are epochs. Ceph: pg_history_t. */
public record PgHistory(
        int epochCreated,
        int lastEpochStarted,
        int lastEpochClean,
        int lastEpochSplit,
        int sameIntervalSince,
        int sameUpSince,
        int samePrimarySince,
        LastScrubStamps scrub,
        int lastEpochMarkedFull,
        int lastIntervalStarted,
        int lastIntervalClean,
        int epochPoolCreated,
        Duration priorReadableUntilUpperBound) {
    public static final PgHistory EMPTY =
            new PgHistory(0, 0, 0, 0, 0, 0, 0, LastScrubStamps.NEVER, 0, 0, 0, 0, Duration.ZERO);
    public static final Codec<PgHistory> CODEC = Codec.struct(10, 4, PgHistory::encode, PgHistory::decode);

    /**
     * Returns the history of a placement group that is created in {@code epoch}, in a pool that was created in
     * {@code poolCreated}.
     */
    public static PgHistory created(int epoch, int poolCreated, Instant stamp) {
        LastScrubStamps scrub = new LastScrubStamps(EVersion.ZERO, stamp, EVersion.ZERO, stamp, stamp);
        return new PgHistory(epoch, 0, 0, 0, epoch, epoch, epoch, scrub, 0, 0, 0, poolCreated, Duration.ZERO);
    }

    /** Returns a copy of this PG history with the changes that {@code change} makes to a builder. */
    public PgHistory with(Consumer<Builder> change) {
        Builder b = new Builder();
        change.accept(b);
        return b.build();
    }

    /** The mutable fields of a PG history, for {@link #with}. */
    public final class Builder {
        public int epochCreated = PgHistory.this.epochCreated;
        private int lastEpochStarted = PgHistory.this.lastEpochStarted;
        private int lastEpochClean = PgHistory.this.lastEpochClean;
        public int lastEpochSplit = PgHistory.this.lastEpochSplit;
        public int sameIntervalSince = PgHistory.this.sameIntervalSince;
        public int sameUpSince = PgHistory.this.sameUpSince;
        public int samePrimarySince = PgHistory.this.samePrimarySince;
        public LastScrubStamps scrub = PgHistory.this.scrub;

        /** The epoch in which the pool was last marked full. */
        public int lastEpochMarkedFull = PgHistory.this.lastEpochMarkedFull;

        private int lastIntervalStarted = PgHistory.this.lastIntervalStarted;
        private int lastIntervalClean = PgHistory.this.lastIntervalClean;
        public Duration priorReadableUntilUpperBound = PgHistory.this.priorReadableUntilUpperBound;

        private Builder() {}

        /** Sets last_epoch_started and last_interval_started: when the PG last went active. */
        public void started(int epoch, int interval) {
            lastEpochStarted = epoch;
            lastIntervalStarted = interval;
        }

        /** Sets last_epoch_clean and last_interval_clean: when the PG was last clean. */
        public void clean(int epoch, int interval) {
            lastEpochClean = epoch;
            lastIntervalClean = interval;
        }

        private PgHistory build() {
            return new PgHistory(
                    epochCreated,
                    lastEpochStarted,
                    lastEpochClean,
                    lastEpochSplit,
                    sameIntervalSince,
                    sameUpSince,
                    samePrimarySince,
                    scrub,
                    lastEpochMarkedFull,
                    lastIntervalStarted,
                    lastIntervalClean,
                    epochPoolCreated,
                    priorReadableUntilUpperBound);
        }
    }

    private void encode(Encoder out) {
        out.u32(epochCreated)
                .u32(lastEpochStarted)
                .u32(lastEpochClean)
                .u32(lastEpochSplit)
                .u32(sameIntervalSince)
                .u32(sameUpSince)
                .u32(samePrimarySince)
                .put(EVersion.CODEC, scrub.lastScrub())
                .time(scrub.lastScrubStamp())
                .put(EVersion.CODEC, scrub.lastDeepScrub())
                .time(scrub.lastDeepScrubStamp())
                .time(scrub.lastCleanScrubStamp())
                .u32(lastEpochMarkedFull)
                .u32(lastIntervalStarted)
                .u32(lastIntervalClean)
                .u32(epochPoolCreated)
                .span(priorReadableUntilUpperBound);
    }

    private static PgHistory decode(Decoder in, int version) {
        return new PgHistory(
                in.i32(),
                in.i32(),
                in.i32(),
                in.i32(),
                in.i32(),
                in.i32(),
                in.i32(),
                new LastScrubStamps(in.get(EVersion.CODEC), in.time(), in.get(EVersion.CODEC), in.time(), in.time()),
                in.i32(),
                in.i32(),
                in.i32(),
                in.i32(),
                version >= 10 ? in.span() : Duration.ZERO);
    }
}
