package io.spirula.mgr.osd;

import io.spirula.common.command.Json;
import io.spirula.common.deployment.S3Pools;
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
import io.spirula.mgr.stats.PgMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines how stopping some OSDs would affect the PGs, for {@code osd ok-to-stop}. Ceph:
 * DaemonServer::_check_offlines_pgs, offline_pg_report. Unlike Ceph, also considers OSDs that are still recovering, and
 * whether the remaining erasure-coded shards can be decoded.
 *
 * @param groups the affected PGs by category
 */
public record OkToStopReport(NavigableSet<Integer> osds, Map<PgImpact, List<PgId>> groups) {
    /**
     * The effect that stopping the OSDs would have on a PG. For {@link #UNKNOWN_PGS} and all later constants, the
     * lowercase name is a field in the output of {@code osd ok-to-stop}.
     */
    public enum PgImpact {
        OK,
        /** The PG would become inactive, or is inactive now. */
        NOT_OK,
        /** The PG's state is unknown, because no OSD has reported it. */
        UNKNOWN_PGS,
        BAD_NO_POOL_PGS,
        BAD_ALREADY_INACTIVE,
        BAD_BECOME_INACTIVE,
        OK_BECOME_DEGRADED,
        OK_BECOME_MORE_DEGRADED
    }

    public static OkToStopReport without(NavigableSet<Integer> osds, OsdMap map, PgMap pgMap) {
        return without(osds, map, pgMap.pgStats());
    }

    /** Returns whether clients would notice nothing, because gateways write around the PGs that serve only reads. */
    public boolean isOkWithHandoff(OsdMap map, PgMap pgMap) {
        return count(PgImpact.UNKNOWN_PGS) == 0
                && groups.getOrDefault(PgImpact.NOT_OK, List.of()).stream()
                        .allMatch(pg -> S3Pools.hasHandoff(map, pg.pool())
                                && staysReadable(
                                        pgMap.pgStats().getOrDefault(pg, PgStats.EMPTY),
                                        map.dataShards(Objects.requireNonNull(map.pool(pg.pool())))));
    }

    private boolean staysReadable(PgStats stats, int needed) {
        List<PgShard> acting = acting(stats, true);
        List<PgShard> complete = (stats.state() & PgState.DEGRADED) != 0 ? stats.availNoMissing() : acting;
        return (stats.state() & (PgState.ACTIVE | PgState.PEERED)) != 0
                && left(complete).filter(acting::contains).count() >= needed;
    }

    private static OkToStopReport without(NavigableSet<Integer> osds, OsdMap map, Map<PgId, PgStats> pgs) {
        OkToStopReport report = new OkToStopReport(osds, new EnumMap<>(PgImpact.class));
        Map<Long, ErasureCode> codes = new HashMap<>();
        map.pools().forEach((id, pool) -> {
            if (pool.isErasure()) {
                codes.put(id, ErasureCode.of(map.erasureCodeProfile(pool)));
            }
        });
        pgs.forEach((pg, stats) -> report.take(pg, stats, map.pool(pg.pool()), codes.get(pg.pool())));
        return report;
    }

    /**
     * Determines how stopping the OSDs would affect one PG, and adds the PG to the matching categories of this report.
     *
     * @param code the pool's erasure code, or null if it has none
     */
    private void take(PgId pg, PgStats stats, @Nullable PgPool pool, @Nullable ErasureCode code) {
        if (stats.state() == 0) {
            note(pg, PgImpact.UNKNOWN_PGS, true);
            return;
        }
        boolean degraded = (stats.state() & PgState.DEGRADED) != 0;
        if (!degraded && Collections.disjoint(osds, stats.mapping().acting())) {
            return;
        }
        List<PgShard> acting = acting(stats, code != null);
        // If no OSD is reported to have all objects, a replicated PG counts its acting set; an EC PG cannot.
        List<PgShard> complete =
                degraded && (code != null || !stats.availNoMissing().isEmpty()) ? stats.availNoMissing() : acting;
        if (!stopsAny(acting) && !stopsAny(complete)) {
            return;
        }
        boolean inactive = (stats.state() & PgState.ACTIVE) == 0;
        boolean tooFew = pool != null
                && (isBelowMinSize(acting, pool)
                        || isBelowMinSize(complete, pool)
                        || code != null && !isDecodable(left(complete), code));
        boolean ok = pool != null && !inactive && !tooFew;
        note(pg, PgImpact.OK, ok);
        note(pg, PgImpact.NOT_OK, !ok);
        note(pg, PgImpact.BAD_NO_POOL_PGS, pool == null);
        note(pg, PgImpact.BAD_ALREADY_INACTIVE, inactive);
        note(pg, PgImpact.BAD_BECOME_INACTIVE, tooFew);
        note(pg, degraded ? PgImpact.OK_BECOME_MORE_DEGRADED : PgImpact.OK_BECOME_DEGRADED, ok);
    }

    private void note(PgId pg, PgImpact finding, boolean applies) {
        if (applies) {
            groups.computeIfAbsent(finding, f -> new ArrayList<>()).add(pg);
        }
    }

    public int count(PgImpact finding) {
        return groups.getOrDefault(finding, List.of()).size();
    }

    /** Returns a PG's acting set as pairs of OSD and shard, without holes. Replicated pools use {@code NO_SHARD}. */
    static List<PgShard> acting(PgStats stats, boolean hasShards) {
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

    /**
     * Returns whether stopping the OSDs takes a PG's {@code members} below the pool's min_size. A shard that two OSDs
     * hold counts once.
     */
    private boolean isBelowMinSize(List<PgShard> members, PgPool pool) {
        long left = left(members)
                .map(member -> pool.isErasure() ? member.shard() : member.osd())
                .distinct()
                .count();
        return stopsAny(members) && left < pool.minSize();
    }

    /** Returns whether the data can be decoded from these shards. With lrc and shec, counting shards is not enough. */
    static boolean isDecodable(Stream<PgShard> members, ErasureCode code) {
        Set<Integer> data = new TreeSet<>();
        IntStream.range(0, code.dataChunks()).forEach(i -> data.add(code.position(i)));
        return code.isRecoverable(data, members.map(PgShard::shard).collect(Collectors.toSet()));
    }

    public boolean isOk() {
        return count(PgImpact.NOT_OK) == 0 && count(PgImpact.UNKNOWN_PGS) == 0;
    }

    /**
     * Extends the set of OSDs to at most {@code max} that are ok to stop together, and returns the report for that set.
     * Adds neighbours in the CRUSH hierarchy first. A further OSD can only harm its own PGs, so only those are checked.
     */
    public OkToStopReport grown(int max, OsdMap map, PgMap pgMap) {
        if (osds.isEmpty() || osds.size() >= max || !isOk()) {
            return this;
        }
        Map<Integer, List<PgId>> byOsd = pgsByMember(pgMap);
        TreeSet<Integer> more = new TreeSet<>(osds);
        Set<Integer> tried = new HashSet<>(osds);
        CrushMap crush = map.crushMap();
        for (Bucket parent = crush.parent(osds.first());
                parent != null && more.size() < max;
                parent = crush.parent(parent.id())) {
            for (int osd : crush.leaves(parent.id())) {
                if (more.size() < max && map.isUp(osd) && tried.add(osd)) {
                    Map<PgId, PgStats> own = new HashMap<>();
                    byOsd.getOrDefault(osd, List.of())
                            .forEach(pg -> own.put(pg, pgMap.pgStats().get(pg)));
                    more.add(osd);
                    if (!without(more, map, own).isOk()) {
                        more.remove(osd);
                    }
                }
            }
        }
        return without(more, map, pgMap);
    }

    private static Map<Integer, List<PgId>> pgsByMember(PgMap pgMap) {
        Map<Integer, List<PgId>> byOsd = new HashMap<>();
        pgMap.pgStats()
                .forEach((pg, stats) -> Stream.concat(
                                stats.mapping().acting().stream(),
                                stats.availNoMissing().stream().map(PgShard::osd))
                        .forEach(osd -> byOsd.computeIfAbsent(osd, _ -> new ArrayList<>())
                                .add(pg)));
        return byOsd;
    }

    public Json json() {
        Json json = Json.object()
                .put("ok_to_stop", isOk())
                .put("osds", List.copyOf(osds))
                .put("num_ok_pgs", count(PgImpact.OK))
                .put("num_not_ok_pgs", count(PgImpact.NOT_OK));
        groups.forEach((finding, pgs) -> {
            if (finding != PgImpact.OK && finding != PgImpact.NOT_OK) {
                json.put(finding.name().toLowerCase(Locale.ROOT), pgs);
            }
        });
        return json;
    }
}
