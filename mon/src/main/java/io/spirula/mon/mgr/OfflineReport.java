package io.spirula.mon.mgr;

import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.PgShard;
import io.spirula.common.pg.PgState;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.crush.Bucket;
import io.spirula.crush.CrushMap;
import io.spirula.erasure.ErasureCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines how stopping some OSDs would affect the placement groups. Ceph: DaemonServer::_check_offlines_pgs,
 * offline_pg_report. Ceph ignores members that still recover, and does not ask whether the shards can be decoded.
 *
 * @param notOk the placement groups that would become inactive, or are inactive now
 * @param unknown the placement groups without a report
 */
public record OfflineReport(
        NavigableSet<Integer> osds,
        List<PgId> ok,
        List<PgId> notOk,
        List<PgId> unknown,
        List<PgId> noPool,
        List<PgId> alreadyInactive,
        List<PgId> becomeInactive,
        List<PgId> becomeDegraded,
        List<PgId> becomeMoreDegraded) {

    public static OfflineReport without(NavigableSet<Integer> osds, OsdMap map, PgMap pgMap) {
        OfflineReport report = new OfflineReport(
                osds,
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>());
        Map<Long, ErasureCode> codes = new HashMap<>();
        map.pools().forEach((id, pool) -> {
            if (pool.isErasure()) {
                codes.put(id, ErasureCode.of(map.erasureCodeProfile(pool)));
            }
        });
        pgMap.pgs().forEach((pg, stats) -> report.take(pg, stats, map.pool(pg.pool()), codes.get(pg.pool())));
        return report;
    }

    /** @param code the pool's erasure code, or null if it has none */
    private void take(PgId pg, PgStats stats, @Nullable PgPool pool, @Nullable ErasureCode code) {
        if (stats.state() == 0) {
            unknown.add(pg);
            return;
        }
        boolean degraded = (stats.state() & PgState.DEGRADED) != 0;
        List<PgShard> acting = acting(stats, code != null);
        // If no OSD is reported to have all objects, copies are counted as they are. Shards depend on each other.
        List<PgShard> complete =
                degraded && (code != null || !stats.availNoMissing().isEmpty()) ? stats.availNoMissing() : acting;
        if (!stopsAny(acting) && !stopsAny(complete)) {
            return;
        }
        boolean inactive = (stats.state() & PgState.ACTIVE) == 0;
        boolean tooFew = pool != null
                && (isBelowMinSize(acting, pool)
                        || isBelowMinSize(complete, pool)
                        || code != null && !isDecodable(complete, code));
        if (pool == null) {
            noPool.add(pg);
        }
        if (inactive) {
            alreadyInactive.add(pg);
        }
        if (tooFew) {
            becomeInactive.add(pg);
        }
        if (pool == null || inactive || tooFew) {
            notOk.add(pg);
        } else {
            ok.add(pg);
            (degraded ? becomeMoreDegraded : becomeDegraded).add(pg);
        }
    }

    /** Returns the acting set with the shards as the OSDs name them. */
    private static List<PgShard> acting(PgStats stats, boolean hasShards) {
        List<Integer> acting = stats.mapping().acting();
        return IntStream.range(0, acting.size())
                .filter(i -> acting.get(i) >= 0 && acting.get(i) != UpActing.NONE)
                .mapToObj(i -> new PgShard(acting.get(i), hasShards ? i : ShardPgId.NO_SHARD))
                .toList();
    }

    private boolean stopsAny(List<PgShard> members) {
        return members.stream().anyMatch(member -> osds.contains(member.osd()));
    }

    private Stream<PgShard> left(List<PgShard> members) {
        return members.stream().filter(member -> !osds.contains(member.osd()));
    }

    /** Returns whether some of the members stop, and too few are left. A shard that two OSDs have counts once. */
    private boolean isBelowMinSize(List<PgShard> members, PgPool pool) {
        long left = left(members)
                .map(member -> pool.isErasure() ? member.shard() : member.osd())
                .distinct()
                .count();
        return stopsAny(members) && left < pool.minSize();
    }

    /** Returns whether the shards that are left restore the data. With lrc and shec, their number does not tell. */
    private boolean isDecodable(List<PgShard> members, ErasureCode code) {
        Set<Integer> data = new TreeSet<>();
        IntStream.range(0, code.dataChunks()).forEach(i -> data.add(code.position(i)));
        return code.isRecoverable(data, left(members).map(PgShard::shard).collect(Collectors.toSet()));
    }

    public boolean isOk() {
        return notOk.isEmpty() && unknown.isEmpty();
    }

    /**
     * Returns the result for up to {@code max} OSDs that can be stopped together without harm. Adds neighbours in the
     * CRUSH hierarchy first.
     */
    public OfflineReport grown(int max, OsdMap map, PgMap pgMap) {
        OfflineReport best = this;
        CrushMap crush = map.crushMap();
        Bucket parent = osds.isEmpty() ? null : crush.parent(osds.first());
        while (parent != null && best.osds.size() < max) {
            for (int osd : crush.leaves(parent.id())) {
                if (best.osds.size() < max && map.isUp(osd) && !best.osds.contains(osd)) {
                    TreeSet<Integer> more = new TreeSet<>(best.osds);
                    more.add(osd);
                    OfflineReport wider = without(more, map, pgMap);
                    best = wider.isOk() ? wider : best;
                }
            }
            parent = crush.parent(parent.id());
        }
        return best;
    }

    public Json json() {
        Json json = Json.object()
                .put("ok_to_stop", isOk())
                .put("osds", List.copyOf(osds))
                .put("num_ok_pgs", ok.size())
                .put("num_not_ok_pgs", notOk.size());
        List<Map.Entry<String, List<PgId>>> details = List.of(
                Map.entry("unknown_pgs", unknown),
                Map.entry("bad_no_pool_pgs", noPool),
                Map.entry("bad_already_inactive", alreadyInactive),
                Map.entry("bad_become_inactive", becomeInactive),
                Map.entry("ok_become_degraded", becomeDegraded),
                Map.entry("ok_become_more_degraded", becomeMoreDegraded));
        for (Map.Entry<String, List<PgId>> e : details) {
            if (!e.getValue().isEmpty()) {
                json.put(e.getKey(), Json.list(e.getValue(), PgId::toString));
            }
        }
        return json;
    }
}
