package io.spirula.osd.peering;

import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.EVersion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The authoritative log of a PG, and the acting set that its primary wants. Ceph: find_best_info,
 * calc_replicated_acting, choose_async_recovery_replicated, calc_ec_acting.
 *
 * @param authority the OSD with the newest log. An erasure-coded PG keeps this log up to its {@link EcCommonLogHead}.
 * @param want the wanted acting set: the primary first, or in an erasure-coded pool each at its shard's position, with
 *     {@link PgOsdMapView#NONE} for a shard that no OSD has
 * @param backfill the OSDs, acting or only up, that need backfill; they receive writes without being in the wanted
 *     acting set
 * @param asyncRecovery the async recovery targets: OSDs that miss too many objects to join the acting set yet; they
 *     receive writes, too
 */
record ActingSetChoice(
        PgShard authority, List<Integer> want, SortedSet<PgShard> backfill, SortedSet<PgShard> asyncRecovery) {

    /**
     * Returns all OSDs that receive writes: the acting set, plus the backfill and async recovery targets. Ceph:
     * acting_recovery_backfill.
     */
    SortedSet<PgShard> participants(PgOsdMapView map) {
        TreeSet<PgShard> all = map.shards(want);
        all.addAll(backfill);
        all.addAll(asyncRecovery);
        return all;
    }

    /**
     * Chooses the acting set. Returns null if no OSD has a complete copy of the PG with all writes that may have been
     * acknowledged, or if too few shards are left to reconstruct the objects.
     */
    static @Nullable ActingSetChoice of(
            PgShard self, PgOsdMapView map, SortedMap<PgShard, PgInfo> infos, ActingSetThresholds costs) {
        SortedMap<PgShard, PgInfo> candidates = candidates(infos);
        if (candidates.isEmpty()) {
            return null;
        }
        PgShard authority =
                Collections.max(candidates.entrySet(), byAuthority(self)).getKey();
        // An OSD that was declared lost may have trimmed the entries of divergent writes. Only backfill undoes those.
        EVersion head = Objects.requireNonNull(candidates.get(authority)).lastUpdate();
        TreeMap<PgShard, PgInfo> usable = new TreeMap<>(infos);
        usable.values().removeIf(info -> info.logTail().compareTo(head) > 0);
        return map.redundancy().isReplicated()
                ? choose(authority, map, usable, costs)
                : chooseShards(authority, map, usable);
    }

    /**
     * Returns whether a peer's PG history records a later activation (last_epoch_started) than any complete copy of the
     * PG has taken part in. No copy can then supply the authoritative log. Ceph: history_les_bound.
     */
    static boolean isBoundByHistory(SortedMap<PgShard, PgInfo> infos) {
        int byHistory = 0;
        int byCopies = 0;
        for (PgInfo info : infos.values()) {
            byHistory = Math.max(byHistory, info.history().lastEpochStarted());
            byCopies = info.isIncomplete() ? byCopies : Math.max(byCopies, info.lastEpochStarted());
        }
        return byHistory > byCopies;
    }

    /**
     * Returns the PG infos of the candidates for the authoritative log: the OSDs that need no backfill and have all
     * writes that may have been acknowledged.
     */
    static SortedMap<PgShard, PgInfo> candidates(SortedMap<PgShard, PgInfo> infos) {
        int started = 0;
        for (PgInfo info : infos.values()) {
            started = Math.max(started, info.history().lastEpochStarted());
            if (!info.isIncomplete()) {
                started = Math.max(started, info.lastEpochStarted());
            }
        }
        // Every member of the last active interval has all writes that were acknowledged before. So a write beyond the
        // least of them was not acknowledged, and may be kept or not.
        EVersion acceptable = EVersion.MAX;
        for (PgInfo info : infos.values()) {
            if (started <= info.lastEpochStarted() && info.lastUpdate().compareTo(acceptable) < 0) {
                acceptable = info.lastUpdate();
            }
        }
        TreeMap<PgShard, PgInfo> candidates = new TreeMap<>();
        for (Map.Entry<PgShard, PgInfo> e : infos.entrySet()) {
            PgInfo info = e.getValue();
            if (info.lastUpdate().compareTo(acceptable) >= 0
                    && info.lastEpochStarted() >= started
                    && !info.isIncomplete()) {
                candidates.put(e.getKey(), info);
            }
        }
        return candidates;
    }

    private static Comparator<Map.Entry<PgShard, PgInfo>> byAuthority(PgShard self) {
        Comparator<PgInfo> byLog = Comparator.comparing(PgInfo::lastUpdate)
                .thenComparing(PgInfo::logTail, Comparator.reverseOrder()) // prefer the longer log
                .thenComparing(info -> !info.hasMissing());
        return Map.Entry.<PgShard, PgInfo>comparingByValue(byLog).thenComparing(e -> self.equals(e.getKey()));
    }

    private static ActingSetChoice choose(
            PgShard authority, PgOsdMapView map, SortedMap<PgShard, PgInfo> infos, ActingSetThresholds costs) {
        PgInfo best = Objects.requireNonNull(infos.get(authority), "the authority has no info");
        EVersion oldest = best.logTail();
        PgShard upPrimary = PgShard.replica(map.upPrimary());
        PgInfo ofUpPrimary = infos.get(upPrimary);
        boolean upPrimaryWorks = ofUpPrimary != null
                && isLogContiguous(ofUpPrimary, oldest)
                && ActingSetThresholds.of(ofUpPrimary, best) <= costs.primary();
        PgShard primary = upPrimaryWorks ? upPrimary : authority;
        if (upPrimaryWorks && ofUpPrimary != null && ofUpPrimary.logTail().compareTo(oldest) < 0) {
            // The primary's log goes further back, and the older entries are added in front.
            oldest = ofUpPrimary.logTail();
        }
        List<Integer> want = new ArrayList<>(List.of(primary.osd()));
        TreeSet<PgShard> backfill = new TreeSet<>();
        for (PgShard shard : inOrder(map.up())) {
            if (!shard.equals(primary)) {
                if (isLogContiguous(infos.get(shard), oldest)) {
                    want.add(shard.osd());
                } else {
                    backfill.add(shard);
                }
            }
        }
        List<PgShard> others = new ArrayList<>(inOrder(map.acting()));
        others.addAll(infos.keySet());
        for (PgShard shard : others) {
            if (want.size() >= map.size()) {
                break;
            }
            if (!want.contains(shard.osd())
                    && !map.up().contains(shard.osd())
                    && isLogContiguous(infos.get(shard), oldest)) {
                want.add(shard.osd());
            }
        }
        SortedSet<PgShard> later = chooseAsyncRecovery(want, best, map, infos, costs);
        want.removeIf(osd -> later.contains(PgShard.replica(osd)));
        while (want.size() > map.size()) {
            want.removeLast();
        }
        return new ActingSetChoice(authority, List.copyOf(want), backfill, later);
    }

    /**
     * Chooses the acting set of an erasure-coded PG. For each shard it prefers the OSD of the up set, then that of the
     * current acting set, then any other that has the shard. An OSD of the up set that lacks its shard is backfilled.
     *
     * <p>An OSD gets no second shard while it keeps one for which the up set has no OSD. Otherwise marking OSDs out
     * could gather more than m shards on one disk.
     */
    private static @Nullable ActingSetChoice chooseShards(
            PgShard authority, PgOsdMapView map, SortedMap<PgShard, PgInfo> infos) {
        EVersion oldest = Objects.requireNonNull(infos.get(authority), "the authority has no info")
                .logTail();
        SortedSet<PgShard> targets = map.shards(map.up());
        ActingSetChoice choice = chooseShards(authority, map, infos, targets, oldest);
        for (PgShard spared = choice.needlessSecondShard(map, infos, targets, oldest);
                spared != null;
                spared = choice.needlessSecondShard(map, infos, targets, oldest)) {
            targets.remove(spared);
            choice = chooseShards(authority, map, infos, targets, oldest);
        }
        return map.redundancy().isRecoverable(map.shards(choice.want)) ? choice : null;
    }

    /**
     * Returns a target whose OSD also keeps a shard that has no target, and without which the acting set is no smaller.
     * Returns null if there is none.
     */
    private @Nullable PgShard needlessSecondShard(
            PgOsdMapView map, SortedMap<PgShard, PgInfo> infos, SortedSet<PgShard> targets, EVersion oldest) {
        for (PgShard target : targets) {
            PgShard now = at(target.shard(), map.shards(map.acting()));
            boolean isNeedless = backfill.contains(target)
                    || now != null && !now.equals(target) && isLogContiguous(infos.get(now), oldest);
            if (isNeedless
                    && map.shards(want).stream()
                            .anyMatch(kept -> kept.osd() == target.osd() && at(kept.shard(), targets) == null)) {
                return target;
            }
        }
        return null;
    }

    /** Chooses an OSD for each shard, given the members of the up set that are to get their shards. */
    private static ActingSetChoice chooseShards(
            PgShard authority,
            PgOsdMapView map,
            SortedMap<PgShard, PgInfo> infos,
            SortedSet<PgShard> targets,
            EVersion oldest) {
        SortedSet<PgShard> acting = map.shards(map.acting());
        TreeSet<PgShard> backfill = new TreeSet<>();
        List<Integer> want = new ArrayList<>();
        for (int shard = 0; shard < map.size(); shard++) {
            PgShard target = at(shard, targets);
            if (target != null && !isLogContiguous(infos.get(target), oldest)) {
                backfill.add(target);
                target = null;
            }
            PgShard now = at(shard, acting);
            if (target == null && now != null && isLogContiguous(infos.get(now), oldest)) {
                target = now;
            }
            want.add(target == null ? PgOsdMapView.NONE : target.osd());
        }
        infos.forEach((other, info) -> {
            boolean isLacking = other.shard() < map.size() && want.get(other.shard()) == PgOsdMapView.NONE;
            if (isLacking && !want.contains(other.osd()) && isLogContiguous(info, oldest)) {
                want.set(other.shard(), other.osd());
            }
        });
        return new ActingSetChoice(authority, List.copyOf(want), backfill, new TreeSet<>());
    }

    private static @Nullable PgShard at(int shard, SortedSet<PgShard> members) {
        return members.stream().filter(m -> m.shard() == shard).findFirst().orElse(null);
    }

    /**
     * Chooses the async recovery targets: OSDs that miss too many objects are taken out of the acting set, the worst
     * first, as long as min_size OSDs remain.
     */
    private static SortedSet<PgShard> chooseAsyncRecovery(
            List<Integer> want,
            PgInfo best,
            PgOsdMapView map,
            SortedMap<PgShard, PgInfo> infos,
            ActingSetThresholds costs) {
        TreeMap<Long, TreeSet<PgShard>> byCost = new TreeMap<>();
        for (PgShard shard : inOrder(want)) {
            PgInfo info = infos.get(shard);
            // An OSD that is not up would not be a member any more.
            if (info != null && map.up().contains(shard.osd())) {
                byCost.computeIfAbsent(ActingSetThresholds.of(info, best), c -> new TreeSet<>())
                        .add(shard);
            }
        }
        TreeSet<PgShard> later = new TreeSet<>();
        byCost.tailMap(costs.member(), false).descendingMap().forEach((cost, shards) -> {
            for (PgShard shard : shards.descendingSet()) {
                if (want.size() - later.size() > map.minSize()) {
                    later.add(shard);
                }
            }
        });
        return later;
    }

    private static boolean isLogContiguous(@Nullable PgInfo info, EVersion oldest) {
        return info != null && !info.isIncomplete() && info.lastUpdate().compareTo(oldest) >= 0;
    }

    private static List<PgShard> inOrder(List<Integer> osds) {
        return osds.stream()
                .filter(o -> o != PgOsdMapView.NONE && o >= 0)
                .map(PgShard::replica)
                .toList();
    }
}
