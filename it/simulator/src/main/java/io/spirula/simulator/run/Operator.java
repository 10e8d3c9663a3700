package io.spirula.simulator.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.PgId;
import io.spirula.librados.Rados;
import io.spirula.simulator.Commands;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.nemesis.Stage;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's administrator after all faults are over. If a copy was damaged, and a group has long had unfound
 * objects, the administrator has them revert to the newest existing version. The group's primary refuses that as long
 * as an OSD that may have a newer one was not queried, and no acknowledged write may be given up in this way.
 */
final class Operator {
    /** The time after which a group does not find missing objects by itself any more. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private final SimCluster cluster;
    private final CompletableFuture<Rados> rados;
    private final Stage stage;
    private final Runnable givingUp;
    /** The time since when each group has had unfound objects, or was last told to give them up. */
    private final TreeMap<PgId, Long> lacking = new TreeMap<>();

    /** @param givingUp called each time that objects are given up */
    Operator(CompletableFuture<Rados> rados, Stage stage, Runnable givingUp) {
        cluster = stage.cluster();
        this.rados = rados;
        this.stage = stage;
        this.givingUp = givingUp;
    }

    void look() {
        Map<PgId, PgStats> groups = cluster.pgMap().pgs();
        lacking.keySet().removeIf(pg -> !stage.hasDamagedCopies() || !hasUnfoundObjects(groups.get(pg)));
        if (!stage.hasDamagedCopies()) {
            return; // objects that are unfound although all copies were good must not be given up
        }
        long now = cluster.simulation().nowNanos();
        for (Map.Entry<PgId, PgStats> e : groups.entrySet()) {
            if (hasUnfoundObjects(e.getValue())
                    && now - lacking.computeIfAbsent(e.getKey(), pg -> now) > PATIENCE.toNanos()) {
                lacking.put(e.getKey(), now);
                giveUp(e.getKey());
            }
        }
    }

    private static boolean hasUnfoundObjects(@Nullable PgStats stats) {
        return stats != null && stats.stats().get(ObjectStats.Counter.OBJECTS_UNFOUND) > 0;
    }

    private void giveUp(PgId pg) {
        stage.note("the operator marks the unfound objects of " + pg + " as lost");
        givingUp.run();
        PgPool pool = cluster.osdMap().pool(pg.pool());
        String mode = pool != null && pool.isErasure() ? "delete" : "revert";
        String json = Commands.json("pg", "pgid", pg, "cmd", "mark_unfound_lost", "mulcmd", mode);
        var answer = rados.thenCompose(client -> client.async()
                .waitForLatestOsdMap()
                .thenCompose(map -> client.async().pgCommand(pg, json, Bytes.EMPTY)));
        cluster.simulation()
                .whenDone(
                        answer,
                        (result, error) ->
                                stage.note(error == null ? result.code() + ": " + result.status() : error.toString()));
    }
}
