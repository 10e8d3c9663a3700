package io.spirula.common.pg;

import static java.time.Instant.EPOCH;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.PgId;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * The statistics of a placement group, which its primary reports. Ceph: pg_stat_t.
 *
 * @param state the state, bits of {@link PgState}
 * @param parent the PG that this one was split from; unused for many releases
 */
public record PgStats(
        EVersion version,
        long reportedSequence,
        int reportedEpoch,
        long state,
        EVersion logStart,
        EVersion ondiskLogStart,
        int created,
        int lastEpochClean,
        PgId parent,
        int parentSplitBits,
        LastScrubStamps scrub,
        ObjectStats stats,
        long logSize,
        long ondiskLogSize,
        UpActingMapping mapping,
        StateTimestamps stamps,
        InvalidFlags invalid,
        List<Integer> blockedBy,
        int snapTrimQueueLength,
        IntervalSet purgedSnaps,
        List<PgShard> availNoMissing,
        Map<SortedSet<PgShard>, Integer> objectLocationCounts,
        PgScrubAndSnapTrimStats activity) {

    /**
     * Returns the newest epoch in which the placement group is known to have been clean, which is this report's epoch
     * if the PG is clean now. The PG needs no older maps. Ceph: get_effective_last_epoch_clean.
     */
    public int knownCleanIn() {
        return (state & PgState.CLEAN) != 0 ? reportedEpoch : lastEpochClean;
    }

    /** The mapping of the placement group to OSDs, and the epoch since which it applies. */
    public record UpActingMapping(List<Integer> up, int upPrimary, List<Integer> acting, int actingPrimary, int epoch) {
        public static final UpActingMapping NONE = new UpActingMapping(List.of(), -1, List.of(), -1, 0);

        public UpActingMapping {
            up = List.copyOf(up);
            acting = List.copyOf(acting);
        }
    }

    /**
     * The times when the placement group was last in each state, and when it last entered some of them. Ceph:
     * last_fresh and so on.
     */
    public record StateTimestamps(
            Instant fresh,
            Instant change,
            Instant active,
            Instant peered,
            Instant clean,
            Instant unstale,
            Instant undegraded,
            Instant fullsized,
            Instant becameActive,
            Instant becamePeered) {
        public static final StateTimestamps NEVER =
                new StateTimestamps(EPOCH, EPOCH, EPOCH, EPOCH, EPOCH, EPOCH, EPOCH, EPOCH, EPOCH, EPOCH);
    }

    /** Marks statistics that are invalid until a scrub has counted the objects again. */
    public record InvalidFlags(
            boolean stats,
            boolean dirtyStats,
            boolean omapStats,
            boolean hitSetStats,
            boolean hitSetBytesStats,
            boolean pinStats,
            boolean manifestStats) {
        public static final InvalidFlags NOTHING = new InvalidFlags(false, false, false, false, false, false, false);

        public InvalidFlags withStats(boolean invalid) {
            return new InvalidFlags(
                    invalid, dirtyStats, omapStats, hitSetStats, hitSetBytesStats, pinStats, manifestStats);
        }
    }

    public static final PgStats EMPTY = new PgStats(
            EVersion.ZERO,
            0,
            0,
            0,
            EVersion.ZERO,
            EVersion.ZERO,
            0,
            0,
            new PgId(0, 0),
            0,
            LastScrubStamps.NEVER,
            ObjectStats.ZERO,
            0,
            0,
            UpActingMapping.NONE,
            StateTimestamps.NEVER,
            InvalidFlags.NOTHING,
            List.of(),
            0,
            IntervalSet.EMPTY,
            List.of(),
            Map.of(),
            PgScrubAndSnapTrimStats.NONE);

    /**
     * The first version of the encoding that includes all fields of {@link PgScrubAndSnapTrimStats}. Statistics on disk
     * use an older version.
     */
    private static final int WITH_ACTIVITY = 29;

    public static final Codec<PgStats> CODEC = Codec.of(
            (stats, out) -> out.struct(stats.hasActivity() ? WITH_ACTIVITY : 26, 22, stats::encode),
            in -> in.struct(WITH_ACTIVITY, PgStats::decode));

    public PgStats {
        blockedBy = List.copyOf(blockedBy);
        availNoMissing = List.copyOf(availNoMissing);
        objectLocationCounts = objectLocationCounts.isEmpty()
                ? Map.of()
                : Collections.unmodifiableMap(new LinkedHashMap<>(objectLocationCounts));
    }

    /** Returns a copy of these PG statistics with the changes that {@code change} makes to a builder. */
    public PgStats with(Consumer<Builder> change) {
        Builder b = new Builder();
        change.accept(b);
        return b.build();
    }

    public PgStats withStats(ObjectStats sums) {
        return withStats(sums, invalid.stats);
    }

    /**
     * Returns a copy with other sums over the objects.
     *
     * @param estimated whether the sums are estimates until a scrub has counted the objects
     */
    public PgStats withStats(ObjectStats sums, boolean estimated) {
        Builder b = new Builder();
        b.stats = sums;
        b.invalid = estimated == invalid.stats ? invalid : invalid.withStats(estimated);
        return b.build();
    }

    /** The mutable fields of the PG statistics, for {@link #with}. */
    public final class Builder {
        public long reportedSequence = PgStats.this.reportedSequence;
        public int reportedEpoch = PgStats.this.reportedEpoch;
        public long state = PgStats.this.state;
        public int created = PgStats.this.created;
        public int lastEpochClean = PgStats.this.lastEpochClean;
        public LastScrubStamps scrub = PgStats.this.scrub;
        public ObjectStats stats = PgStats.this.stats;
        public UpActingMapping mapping = PgStats.this.mapping;
        public StateTimestamps stamps = PgStats.this.stamps;
        private InvalidFlags invalid = PgStats.this.invalid;
        public List<Integer> blockedBy = PgStats.this.blockedBy;
        public int snapTrimQueueLength = PgStats.this.snapTrimQueueLength;

        /** The removed snapshots whose data has been deleted. */
        public IntervalSet purgedSnaps = PgStats.this.purgedSnaps;

        /** The shards that have no missing objects. Ceph: avail_no_missing. */
        public List<PgShard> availNoMissing = PgStats.this.availNoMissing;

        public PgScrubAndSnapTrimStats activity = PgStats.this.activity;

        Builder() {}

        PgStats build() {
            return new PgStats(
                    version,
                    reportedSequence,
                    reportedEpoch,
                    state,
                    logStart,
                    ondiskLogStart,
                    created,
                    lastEpochClean,
                    parent,
                    parentSplitBits,
                    scrub,
                    stats,
                    logSize,
                    ondiskLogSize,
                    mapping,
                    stamps,
                    invalid,
                    blockedBy,
                    snapTrimQueueLength,
                    purgedSnaps,
                    availNoMissing,
                    objectLocationCounts,
                    activity);
        }
    }

    private boolean hasActivity() {
        return !activity.equals(PgScrubAndSnapTrimStats.NONE);
    }

    private void encode(Encoder out) {
        out.put(EVersion.CODEC, version).u64(reportedSequence).u32(reportedEpoch);
        out.u32((int) state);
        out.put(EVersion.CODEC, logStart).put(EVersion.CODEC, ondiskLogStart);
        out.u32(created).u32(lastEpochClean).put(PgId.CODEC, parent).u32(parentSplitBits);
        out.put(EVersion.CODEC, scrub.lastScrub()).time(scrub.lastScrubStamp());
        out.put(ObjectStats.COLLECTION_CODEC, stats).u64(logSize).u64(ondiskLogSize);
        out.list(mapping.up, (v, l) -> l.u32(v)).list(mapping.acting, (v, l) -> l.u32(v));
        out.time(stamps.fresh).time(stamps.change).time(stamps.active);
        out.time(stamps.clean).time(stamps.unstale).u32(mapping.epoch);
        out.put(EVersion.CODEC, scrub.lastDeepScrub()).time(scrub.lastDeepScrubStamp());
        out.bool(invalid.stats).time(scrub.lastCleanScrubStamp()).time(stamps.becameActive);
        out.bool(invalid.dirtyStats).u32(mapping.upPrimary).u32(mapping.actingPrimary);
        out.bool(invalid.omapStats).bool(invalid.hitSetStats);
        out.list(blockedBy, (v, l) -> l.u32(v));
        out.time(stamps.undegraded).time(stamps.fullsized).bool(invalid.hitSetBytesStats);
        out.time(stamps.peered).time(stamps.becamePeered).bool(invalid.pinStats);
        out.u32(snapTrimQueueLength).u32((int) (state >>> 32));
        out.put(IntervalSet.CODEC, purgedSnaps).bool(invalid.manifestStats);
        out.list(availNoMissing, (s, l) -> l.put(PgShard.CODEC, s));
        out.map(objectLocationCounts, (set, m) -> m.list(set, (s, l) -> l.put(PgShard.CODEC, s)), (n, m) -> m.u32(n));
        if (hasActivity()) {
            activity.encode(out);
        }
    }

    private static PgStats decode(Decoder in, int structVersion) {
        EVersion version = in.get(EVersion.CODEC);
        long reportedSequence = in.u64();
        int reportedEpoch = in.i32();
        long lowState = in.u32();
        EVersion logStart = in.get(EVersion.CODEC);
        EVersion ondiskLogStart = shared(in.get(EVersion.CODEC), logStart);
        int created = in.i32();
        int lastEpochClean = in.i32();
        PgId parent = shared(in.get(PgId.CODEC), EMPTY.parent);
        int parentSplitBits = in.i32();
        EVersion lastScrub = in.get(EVersion.CODEC);
        Instant lastScrubStamp = in.time();
        ObjectStats stats = in.get(ObjectStats.COLLECTION_CODEC);
        long logSize = in.u64();
        long ondiskLogSize = in.u64();
        List<Integer> up = in.list(4, Decoder::i32);
        List<Integer> acting = shared(in.list(4, Decoder::i32), up);
        Instant fresh = in.time();
        Instant change = in.time();
        Instant active = shared(in.time(), fresh);
        Instant clean = shared(in.time(), fresh);
        Instant unstale = shared(in.time(), fresh);
        int mappingEpoch = in.i32();
        EVersion lastDeepScrub = in.get(EVersion.CODEC);
        Instant lastDeepScrubStamp = in.time();
        boolean statsInvalid = in.bool();
        Instant lastCleanScrubStamp = shared(in.time(), lastScrubStamp);
        Instant becameActive = in.time();
        boolean dirtyInvalid = in.bool();
        int upPrimary = in.i32();
        int actingPrimary = in.i32();
        boolean omapInvalid = in.bool();
        boolean hitSetInvalid = in.bool();
        List<Integer> blockedBy = in.list(Decoder::i32);
        Instant undegraded = shared(in.time(), fresh);
        Instant fullsized = shared(in.time(), fresh);
        boolean hitSetBytesInvalid = in.bool();
        Instant peered = shared(in.time(), fresh);
        Instant becamePeered = shared(in.time(), becameActive);
        boolean pinInvalid = in.bool();
        int snapTrimQueueLength = in.i32();
        long state = in.u32() << 32 | lowState;
        IntervalSet purgedSnaps = shared(in.get(IntervalSet.CODEC), IntervalSet.EMPTY);
        boolean manifestInvalid = in.bool();
        return new PgStats(
                version,
                reportedSequence,
                reportedEpoch,
                state,
                logStart,
                ondiskLogStart,
                created,
                lastEpochClean,
                parent,
                parentSplitBits,
                new LastScrubStamps(lastScrub, lastScrubStamp, lastDeepScrub, lastDeepScrubStamp, lastCleanScrubStamp),
                stats,
                logSize,
                ondiskLogSize,
                new UpActingMapping(up, upPrimary, acting, actingPrimary, mappingEpoch),
                new StateTimestamps(
                        fresh,
                        change,
                        active,
                        peered,
                        clean,
                        unstale,
                        undegraded,
                        fullsized,
                        becameActive,
                        becamePeered),
                new InvalidFlags(
                        statsInvalid,
                        dirtyInvalid,
                        omapInvalid,
                        hitSetInvalid,
                        hitSetBytesInvalid,
                        pinInvalid,
                        manifestInvalid),
                blockedBy,
                snapTrimQueueLength,
                purgedSnaps,
                structVersion >= 26 ? in.list(d -> d.get(PgShard.CODEC)) : List.of(),
                structVersion >= 26 ? in.map(PastIntervals::shards, Decoder::i32) : Map.of(),
                structVersion >= WITH_ACTIVITY ? PgScrubAndSnapTrimStats.decode(in) : PgScrubAndSnapTrimStats.NONE);
    }

    /** Returns {@code usual} in place of an equal value, because a manager may keep the statistics of a million PGs. */
    private static <T> T shared(T decoded, T usual) {
        return decoded.equals(usual) ? usual : decoded;
    }
}
