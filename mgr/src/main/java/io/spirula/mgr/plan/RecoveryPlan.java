package io.spirula.mgr.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.types.PgId;
import io.spirula.librados.AsyncRados;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The decisions of {@code spirula recover}, which lets a cluster serve without disks that it normally waits for. */
public final class RecoveryPlan {
    private RecoveryPlan() {}

    /**
     * Returns whether a PG needs no help. One of S3 data only has to serve reads, as the handoff pool takes its writes.
     */
    public static boolean serves(OsdMap map, PgSummary pg) {
        return pg.isActive()
                || pg.states().contains("peered")
                        && !pg.states().contains("stale")
                        && S3Pools.hasHandoff(map, pg.id().pool());
    }

    /** Returns the commands that are due until all PGs serve. None gives an acknowledged write up. */
    public static CompletableFuture<List<ClusterCommand>> next(
            AsyncRados rados, ClusterState state, List<Integer> lost, List<PgSummary> pgs) {
        OsdMap map = state.map();
        if (lost.stream().anyMatch(map::isUp)) {
            return CompletableFuture.completedFuture(lost.stream()
                    .map(osd -> ClusterCommand.forOsd("osd down", osd))
                    .toList());
        }
        List<PgSummary> unpeered = pgs.stream()
                .filter(pg -> !pg.isActive() && !pg.states().contains("peered"))
                .toList();
        boolean arePeering = pgs.stream().anyMatch(pg -> !Collections.disjoint(pg.acting(), lost))
                || unpeered.stream().anyMatch(pg -> Collections.disjoint(pg.states(), Set.of("down", "incomplete")));
        if (arePeering || pgs.stream().allMatch(pg -> serves(map, pg))) {
            return CompletableFuture.completedFuture(List.of());
        }
        List<Integer> awaited = lost.stream()
                .filter(osd ->
                        map.osd(osd).info().lostAt() <= map.osd(osd).info().upFrom())
                .toList();
        List<CompletableFuture<Boolean>> answers = unpeered.stream()
                .map(pg -> rados.pgCommand(
                                pg.id(),
                                ClusterCommand.of("query", "pgid", pg.id().toString())
                                        .json(),
                                Bytes.EMPTY)
                        .thenApply(query -> hasAllWrites(state, pg.id(), ClusterState.parse(query), lost)))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(_ -> !answers.isEmpty()
                                && !awaited.isEmpty()
                                && answers.stream().allMatch(CompletableFuture::join)
                        ? awaited.stream()
                                .map(osd -> ClusterCommand.of("osd lost", "id", osd, "yes_i_really_mean_it", true))
                                .toList()
                        : serveWithout(state, lost));
    }

    /**
     * Returns the commands that let a copy of the cluster in memory serve from any OSDs that can prove their state, and
     * keep it from moving data. Its gateways then refuse all changes.
     */
    public static List<ClusterCommand> forCopyInMemory(OsdMap map) {
        List<ClusterCommand> commands = new ArrayList<>();
        Stream.of("noout", "noin", "nobackfill", "norecover", "noscrub", "nodeep-scrub", "nosnaptrim")
                .forEach(flag -> commands.add(ClusterCommand.of("osd set", "key", flag)));
        List<String> up = IntStream.range(0, map.maxOsd())
                .filter(map::isUp)
                .mapToObj(Integer::toString)
                .toList();
        if (!up.isEmpty()) {
            commands.add(ClusterCommand.of("osd down", "ids", up, "definitely_dead", true));
        }
        map.pools().forEach((id, pool) -> {
            if (pool.applications().containsKey("rgw")
                    && !pool.has(PoolFlag.NOSIZECHANGE)) { // A gateway writes when it starts.
                commands.add(ClusterCommand.setPool(
                        String.valueOf(map.poolName(id)), "min_size", PoolPlan.needed(map, pool)));
            }
        });
        commands.add(LayoutPlan.tag(S3Pools.CONTROL, S3Pools.READ_ONLY_KEY, true));
        return commands;
    }

    /**
     * Returns the commands that let all pools serve without some OSDs. They give no data up, and {@link PoolPlan}
     * undoes them when the disks are back or replaced.
     */
    private static List<ClusterCommand> serveWithout(ClusterState state, List<Integer> lost) {
        OsdMap map = state.map();
        List<ClusterCommand> commands = new ArrayList<>();
        for (int osd : lost) {
            if (map.isIn(osd)) {
                commands.add(ClusterCommand.putRecord(PoolPlan.OUT + osd, true));
                commands.add(ClusterCommand.forOsd("osd out", osd));
            }
        }
        map.pools().forEach((id, pool) -> {
            int fewest = map.poolToUpActing(id).stream()
                    .mapToInt(pg -> (int) pg.acting().stream()
                            .filter(osd -> osd != UpActing.NONE && !lost.contains(osd))
                            .count())
                    .min()
                    .orElse(0);
            int minSize = Math.max(fewest, PoolPlan.needed(map, pool));
            if (minSize < pool.minSize() && !S3Pools.hasHandoff(map, id)) {
                if (!state.records().containsKey(PoolPlan.MIN_SIZE + id)) {
                    commands.add(ClusterCommand.putRecord(PoolPlan.MIN_SIZE + id, pool.minSize()));
                }
                commands.add(ClusterCommand.setPool(PoolPlan.name(state, id), "min_size", minSize));
            }
        });
        return commands;
    }

    /**
     * Returns whether a PG that is down has every acknowledged write, and only waits to learn the fate of one that was
     * in flight. That is so if enough shards were in its last active interval, and the lost OSDs cannot have begun a
     * later one, because every past interval has a member that still runs.
     *
     * @param query the answer of {@code ceph pg query}
     */
    private static boolean hasAllWrites(ClusterState state, PgId pg, JsonNode query, List<Integer> lost) {
        PgPool pool = state.map().pool(pg.pool());
        if (pool == null || !pool.isErasure()) {
            return false;
        }
        List<JsonNode> shards = Stream.concat(
                        Stream.of(query.path("info")), query.path("peer_info").valueStream())
                .toList();
        ToIntFunction<JsonNode> started =
                shard -> shard.path("last_epoch_started").asInt();
        int last = shards.stream().mapToInt(started).max().orElseThrow();
        long current = shards.stream()
                .filter(shard -> started.applyAsInt(shard) == last
                        && shard.path("incomplete").asInt() == 0)
                .map(shard -> shard.path("pgid").asText())
                .distinct()
                .count();
        // An acting set reads "0(1),3(0)", with each OSD's shard in parentheses.
        List<String> actingSets = query.path("recovery_state").findValuesAsText("acting");
        boolean isWitnessed = actingSets.stream()
                .allMatch(members -> Stream.of(members.split(","))
                        .anyMatch(member -> lost.stream().noneMatch(osd -> member.startsWith(osd + "("))));
        return !actingSets.isEmpty() && isWitnessed && last > 0 && current >= PoolPlan.needed(state.map(), pool);
    }
}
