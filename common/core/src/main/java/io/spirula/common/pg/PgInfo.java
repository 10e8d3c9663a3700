package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;

/**
 * One OSD's summary of its replica or shard of a placement group. Ceph: pg_info_t.
 *
 * @param lastUpdate the version of the log's newest entry
 * @param lastComplete the version up to which no object is missing
 * @param logTail the version before the log's oldest entry
 * @param lastBackfill the first object that backfill has not copied yet; {@link ObjectId#MAX} if backfill is complete
 * @param settled the version up to which a shard of an erasure-coded PG can no longer roll back writes, because they
 *     were committed on all shards. Only peering's messages have it. Ceph's info has no such field.
 */
public record PgInfo(
        ShardPgId pg,
        EVersion lastUpdate,
        EVersion lastComplete,
        int lastEpochStarted,
        int lastIntervalStarted,
        long lastUserVersion,
        EVersion logTail,
        ObjectId lastBackfill,
        IntervalSet purgedSnaps,
        PgStats stats,
        PgHistory history,
        EVersion settled) {
    public static final Codec<PgInfo> CODEC = Codec.struct(32, 26, PgInfo::encode, PgInfo::decode);

    /** Returns the info of a new placement group, which has no objects. */
    public static PgInfo empty(ShardPgId pg) {
        return new PgInfo(
                pg,
                EVersion.ZERO,
                EVersion.ZERO,
                0,
                0,
                0,
                EVersion.ZERO,
                ObjectId.MAX,
                IntervalSet.EMPTY,
                PgStats.EMPTY,
                PgHistory.EMPTY,
                EVersion.ZERO);
    }

    /** Returns whether this replica of the PG contains no writes. Ceph: is_empty. */
    public boolean isEmpty() {
        return lastUpdate.version() == 0;
    }

    /** Returns whether the PG does not exist on this OSD. Ceph: dne. */
    public boolean doesNotExist() {
        return history.epochCreated() == 0;
    }

    public boolean hasMissing() {
        return !lastComplete.equals(lastUpdate);
    }

    public boolean isIncomplete() {
        return !lastBackfill.max();
    }

    public Builder toBuilder() {
        return new Builder();
    }

    /** Builds the info of a placement group from an existing one. */
    public final class Builder {
        private ShardPgId pg = PgInfo.this.pg;
        private EVersion lastUpdate = PgInfo.this.lastUpdate;
        private EVersion lastComplete = PgInfo.this.lastComplete;
        private int lastEpochStarted = PgInfo.this.lastEpochStarted;
        private int lastIntervalStarted = PgInfo.this.lastIntervalStarted;
        private long lastUserVersion = PgInfo.this.lastUserVersion;
        private EVersion logTail = PgInfo.this.logTail;
        private ObjectId lastBackfill = PgInfo.this.lastBackfill;
        private PgStats stats = PgInfo.this.stats;
        private PgHistory history = PgInfo.this.history;
        private EVersion settled = PgInfo.this.settled;

        private Builder() {}

        public Builder pg(ShardPgId value) {
            pg = value;
            return this;
        }

        public Builder lastUpdate(EVersion value) {
            lastUpdate = value;
            return this;
        }

        public Builder lastComplete(EVersion value) {
            lastComplete = value;
            return this;
        }

        public Builder lastUserVersion(long value) {
            lastUserVersion = value;
            return this;
        }

        public Builder logTail(EVersion value) {
            logTail = value;
            return this;
        }

        public Builder lastBackfill(ObjectId value) {
            lastBackfill = value;
            return this;
        }

        public Builder stats(PgStats value) {
            stats = value;
            return this;
        }

        public Builder history(PgHistory value) {
            history = value;
            return this;
        }

        public Builder settled(EVersion value) {
            settled = value;
            return this;
        }

        /** Sets last_epoch_started and last_interval_started: when the PG last went active on this OSD. */
        public Builder started(int epoch, int interval) {
            lastEpochStarted = epoch;
            lastIntervalStarted = interval;
            return this;
        }

        public PgInfo build() {
            return new PgInfo(
                    pg,
                    lastUpdate,
                    lastComplete,
                    lastEpochStarted,
                    lastIntervalStarted,
                    lastUserVersion,
                    logTail,
                    lastBackfill,
                    purgedSnaps,
                    stats,
                    history,
                    settled);
        }
    }

    private void encode(Encoder out) {
        out.put(PgId.CODEC, pg.pg());
        out.put(EVersion.CODEC, lastUpdate).put(EVersion.CODEC, lastComplete).put(EVersion.CODEC, logTail);
        out.put(ObjectId.CODEC, ObjectId.MIN); // Releases before jewel read lastBackfill here.
        out.put(PgStats.CODEC, stats).put(PgHistory.CODEC, history);
        out.put(IntervalSet.CODEC, purgedSnaps).u32(lastEpochStarted).u64(lastUserVersion);
        HitSetHistory.encodeEmpty(out);
        // The objects are sorted by their bit-reversed hash.
        out.u8(pg.shard()).put(ObjectId.CODEC, lastBackfill).bool(true);
        out.u32(lastIntervalStarted);
        if (!settled.equals(EVersion.ZERO)) {
            out.put(EVersion.CODEC, settled);
        }
    }

    private static PgInfo decode(Decoder in, int version) {
        PgId pg = in.get(PgId.CODEC);
        EVersion lastUpdate = in.get(EVersion.CODEC);
        EVersion lastComplete = in.get(EVersion.CODEC);
        EVersion logTail = in.get(EVersion.CODEC);
        in.get(ObjectId.CODEC);
        PgStats stats = in.get(PgStats.CODEC);
        PgHistory history = in.get(PgHistory.CODEC);
        IntervalSet purgedSnaps = in.get(IntervalSet.CODEC);
        int lastEpochStarted = in.i32();
        long lastUserVersion = in.u64();
        HitSetHistory.skip(in);
        ShardPgId shard = new ShardPgId(pg, (byte) in.u8());
        ObjectId lastBackfill = in.get(ObjectId.CODEC);
        in.bool();
        int lastIntervalStarted = version >= 32 ? in.i32() : lastEpochStarted;
        EVersion settled = version == 32 && in.hasRemaining() ? in.get(EVersion.CODEC) : EVersion.ZERO;
        return new PgInfo(
                shard,
                lastUpdate,
                lastComplete,
                lastEpochStarted,
                lastIntervalStarted,
                lastUserVersion,
                logTail,
                lastBackfill,
                purgedSnaps,
                stats,
                history,
                settled);
    }
}
