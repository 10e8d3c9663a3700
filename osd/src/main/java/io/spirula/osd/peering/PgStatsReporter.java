package io.spirula.osd.peering;

import io.spirula.common.pg.LastPgStatsReport;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.PgScrubAndSnapTrimStats;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.pglog.MissingSet;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The state and the statistics that a primary reports to the manager: Ceph's PG_STATE_* bits, and the object counters
 * including degraded and misplaced copies. Ceph: PeeringState::prepare_stats_for_publish.
 */
public final class PgStatsReporter {
    /** The counters that only scrubs and repairs change. */
    static final List<Counter> SCRUB_COUNTERS = List.of(
            Counter.SCRUB_ERRORS,
            Counter.SHALLOW_SCRUB_ERRORS,
            Counter.DEEP_SCRUB_ERRORS,
            Counter.LARGE_OMAP_OBJECTS,
            Counter.OMAP_BYTES,
            Counter.OMAP_KEYS,
            Counter.OBJECTS_REPAIRED);

    private static final int MOST_LOCATED = 1000;

    private final PgPeeringData core;
    private final PeeringState state;

    PgStatsReporter(PgPeeringData core, PeeringState state) {
        this.state = state;
        this.core = core;
    }

    /** Returns the PG's PG_STATE_* bits. */
    public long stateBits() {
        long bits = core.map.up().equals(core.map.acting()) ? 0 : PgState.REMAPPED;
        if (state instanceof PeeringState.Active && !(state instanceof PeeringState.Activating)) {
            bits |= core.lease.isWaiting() ? PgState.WAIT : 0;
            // Laggy means that a replica does not renew the lease. Too few members for writes are another problem.
            bits |= core.isWriteable() && core.lease.isLaggy() ? PgState.LAGGY : 0;
        }
        if (state instanceof PeeringState.Active) {
            bits |= core.isFullSize() ? 0 : PgState.UNDERSIZED;
            bits |= copies().degraded() > 0 ? PgState.DEGRADED : 0;
        }
        long settled = core.map.isPendingMerge()
                ? PgState.PREMERGE | PgState.PEERED
                : core.isWriteable() ? PgState.ACTIVE : PgState.PEERED;
        return bits
                | switch (state) {
                    case PeeringState.Down s -> creatingOr(PgState.DOWN);
                    case PeeringState.Incomplete s -> creatingOr(PgState.INCOMPLETE);
                    case PeeringState.Peering s -> creatingOr(PgState.PEERING);
                    case PeeringState.Activating s -> creatingOr(PgState.ACTIVATING);
                    case RecoveryState s -> settled | forced() | recovery(s);
                    case PeeringState.Recovered s -> settled;
                    case PeeringState.Clean s -> settled | (core.isFullSize() ? PgState.CLEAN : 0);
                    case PeeringState.Reset s -> creatingOr(PgState.PEERING);
                    case PeeringState.Initial _, PeeringState.Stray _, PeeringState.ReplicaActive _ -> 0;
                };
    }

    private static long recovery(RecoveryState state) {
        return switch (state) {
            case RecoveryState.WaitLocalRecoveryReserved s -> PgState.RECOVERY_WAIT;
            case RecoveryState.WaitRemoteRecoveryReserved s -> PgState.RECOVERY_WAIT;
            case RecoveryState.Recovering s -> PgState.RECOVERING;
            case RecoveryState.NotRecovering s ->
                s.why() == RecoveryState.PauseReason.TOOFULL ? PgState.RECOVERY_TOOFULL : PgState.RECOVERY_UNFOUND;
            case RecoveryState.WaitLocalBackfillReserved s -> PgState.BACKFILL_WAIT;
            case RecoveryState.WaitRemoteBackfillReserved s -> PgState.BACKFILL_WAIT;
            case RecoveryState.Backfilling s -> PgState.BACKFILLING;
            case RecoveryState.NotBackfilling s ->
                s.why() == RecoveryState.PauseReason.TOOFULL ? PgState.BACKFILL_TOOFULL : PgState.BACKFILL_UNFOUND;
        };
    }

    private long forced() {
        return (core.forcedRecovery ? PgState.FORCED_RECOVERY : 0)
                | (core.forcedBackfill ? PgState.FORCED_BACKFILL : 0);
    }

    private long creatingOr(long otherwise) {
        return core.info.history().lastEpochStarted() == 0 ? PgState.CREATING | otherwise : otherwise;
    }

    private DegradedMisplacedCounts copies() {
        return isLackingSomething()
                ? DegradedMisplacedCounts.of(core, core.count(Counter.OBJECTS))
                : DegradedMisplacedCounts.NONE;
    }

    private boolean isWholeAndClean() {
        return state instanceof PeeringState.Clean
                && core.map.up().equals(core.map.acting())
                && core.map.shards(core.map.up()).size() >= core.map.size();
    }

    /** Returns the statistics to send to the manager, and stores them as the PG's last report. */
    public PgStats stats(Instant now) {
        PgStats mine = core.info.stats();
        LastPgStatsReport report = LastPgStatsReport.of(mine).next(core.map.epoch(), stateBits(), now);
        core.reported(report);
        return new PgStats(
                core.info.lastUpdate(),
                report.sequence(),
                report.epoch(),
                report.state(),
                core.log.tail(),
                core.log.tail(),
                core.info.history().epochCreated(),
                core.info.history().lastEpochClean(),
                mine.parent(),
                mine.parentSplitBits(),
                core.info.history().scrub(),
                counted(mine.stats()),
                core.log.size(),
                core.log.size(),
                mapping(core.map, core.interval()),
                report.stamps(),
                mine.invalid(),
                blockedBy(),
                0,
                mine.purgedSnaps(),
                complete(),
                locations(),
                PgScrubAndSnapTrimStats.NONE.withLogDups(core.log.dupCount()));
    }

    private static PgStats.UpActingMapping mapping(PgOsdMapView map, int since) {
        return new PgStats.UpActingMapping(map.up(), map.upPrimary(), map.acting(), map.actingPrimary(), since);
    }

    private boolean isLackingSomething() {
        return state instanceof PeeringState.Active && !isWholeAndClean();
    }

    /**
     * Returns the OSDs that have all objects of the PG (Ceph: avail_no_missing), or an empty list if the PG is clean.
     */
    private List<PgShard> complete() {
        if (!isLackingSomething()) {
            return List.of();
        }
        return core.participants.stream().filter(this::lacksNothing).toList();
    }

    private boolean lacksNothing(PgShard shard) {
        if (shard.equals(core.self)) {
            return core.missing.isEmpty();
        }
        MissingSet theirs = core.peerMissing.get(shard);
        PgInfo info = core.peerInfo.get(shard);
        return theirs != null && theirs.isEmpty() && info != null && !info.isIncomplete();
    }

    /**
     * Returns the number of objects by the set of OSDs that have them, for the PG's statistics. The result is empty if
     * no objects are missing, or more than {@link #MOST_LOCATED}, which would take too long for each report. Ceph:
     * MissingLoc's missing_by_count.
     */
    private Map<SortedSet<PgShard>, Integer> locations() {
        Map<SortedSet<PgShard>, Integer> counts = new LinkedHashMap<>();
        TreeMap<ObjectId, EVersion> lacked = isLackingSomething() ? lacked() : new TreeMap<>();
        if (lacked.isEmpty() || lacked.size() > MOST_LOCATED) {
            return counts;
        }
        lacked.forEach((object, need) -> {
            TreeSet<PgShard> have = new TreeSet<>(core.unfound.having(object, need));
            if (!core.missing.contains(object)) {
                have.add(core.self);
            }
            counts.merge(have, 1, Integer::sum);
        });
        long rest = core.count(Counter.OBJECTS) - lacked.size();
        if (rest > 0) {
            counts.merge(core.map.shards(core.map.acting()), (int) rest, Integer::sum);
        }
        return counts;
    }

    /** Returns the objects that some member lacks, with their needed versions: at most {@link #MOST_LOCATED} + 1. */
    private TreeMap<ObjectId, EVersion> lacked() {
        TreeMap<ObjectId, EVersion> lacked = new TreeMap<>();
        for (MissingSet set : core.missingSets()) {
            for (Map.Entry<ObjectId, PgMissing.Item> e : set.items().entrySet()) {
                if (lacked.size() > MOST_LOCATED) {
                    return lacked;
                }
                lacked.put(e.getKey(), e.getValue().need());
            }
        }
        return lacked;
    }

    private List<Integer> blockedBy() {
        return switch (state) {
            case PeeringState.GetInfo s ->
                s.awaited().stream().map(PgShard::osd).toList();
            case PeeringState.GetMissing s ->
                s.awaited().stream().map(PgShard::osd).toList();
            case PeeringState.GetLog s -> List.of(s.authority().osd());
            case PeeringState.Down s -> List.copyOf(s.prior().blockedBy().keySet());
            case PeeringState.Incomplete s -> List.copyOf(s.prior().down());
            default -> List.of();
        };
    }

    private ObjectStats counted(ObjectStats stats) {
        long objects = stats.get(Counter.OBJECTS);
        DegradedMisplacedCounts copies = copies();
        return stats.with(Counter.OBJECT_COPIES, objects * core.map.size())
                .with(Counter.OBJECTS_MISSING_ON_PRIMARY, core.missing.size())
                .with(
                        Counter.OBJECTS_UNFOUND,
                        state instanceof PeeringState.Active
                                ? core.unfound.objects().size()
                                : 0)
                .with(Counter.OBJECTS_DEGRADED, copies.degraded())
                .with(Counter.OBJECTS_MISPLACED, copies.misplaced());
    }

    /** Returns the statistics with the PG's up and acting sets from {@code map}. */
    static PgStats withMapping(PgStats s, PgOsdMapView map) {
        return s.with(b -> b.mapping = mapping(map, map.epoch()));
    }
}
