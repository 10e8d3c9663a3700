package io.spirula.simulator.run;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.event.WriteEventObjectNames;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.pg.ObjectStats;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgStats;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.librados.Rados;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.simulator.MonCommandJson;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.nemesis.FaultContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates an administrator who runs {@code mark_unfound_lost} after all faults are healed, if a replica was damaged
 * and a PG has long had unfound objects. The primary refuses the command until it has queried all OSDs that might have
 * the objects, and no acknowledged write may be lost in this way.
 */
final class UnfoundObjectResolver {
    /** The time for which a PG must have unfound objects before they are marked lost. */
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private final SimCluster cluster;
    private final CompletableFuture<Rados> rados;
    private final FaultContext context;
    private final Consumer<List<PgLogEntry>> onMarkedLost;
    /** The time since when each PG has had unfound objects, or since they were last marked lost. */
    private final TreeMap<PgId, Long> lacking = new TreeMap<>();

    /**
     * @param onMarkedLost called each time that unfound objects are marked lost, with the writes whose events may be
     *     lost
     */
    UnfoundObjectResolver(
            CompletableFuture<Rados> rados, FaultContext context, Consumer<List<PgLogEntry>> onMarkedLost) {
        cluster = context.cluster();
        this.rados = rados;
        this.context = context;
        this.onMarkedLost = onMarkedLost;
    }

    void poll() {
        Map<PgId, PgStats> pgs = cluster.pgMap().pgStats();
        lacking.keySet().removeIf(pg -> !context.hasDamagedReplicas() || !hasUnfoundObjects(pgs.get(pg)));
        if (!context.hasDamagedReplicas()) {
            return; // objects that are unfound although all replicas were good must not be marked lost
        }
        long now = cluster.simulation().nowNanos();
        for (Map.Entry<PgId, PgStats> e : pgs.entrySet()) {
            if (hasUnfoundObjects(e.getValue())
                    && now - lacking.computeIfAbsent(e.getKey(), pg -> now) > PATIENCE.toNanos()) {
                lacking.put(e.getKey(), now);
                markUnfoundLost(e.getKey());
            }
        }
    }

    private static boolean hasUnfoundObjects(@Nullable PgStats stats) {
        return stats != null && stats.stats().get(ObjectStats.Counter.OBJECTS_UNFOUND) > 0;
    }

    /** Returns a PG's log entries for its unfound objects, and those whose events an unfound object may hold. */
    private List<PgLogEntry> writesWithDoubtfulEvents(PgId id) {
        List<PgLogEntry> writes = new ArrayList<>();
        for (SimOsd osd : cluster.osds()) {
            PlacementGroup pg = osd.pg(cluster.osdMap().primaryShard(id));
            if (pg == null || !pg.isPrimary()) {
                continue;
            }
            for (ObjectId object : pg.members().unfound().objects()) {
                boolean holdsEvents = object.namespace().equals(WriteEventObjectNames.NAMESPACE);
                pg.log().after(pg.members().unfound().newestAvailable(object)).stream()
                        .filter(entry -> holdsEvents || entry.object().equals(object))
                        .forEach(writes::add);
            }
        }
        return writes;
    }

    private void markUnfoundLost(PgId pg) {
        context.note("the operator marks the unfound objects of " + pg + " as lost");
        onMarkedLost.accept(writesWithDoubtfulEvents(pg));
        PgPool pool = cluster.osdMap().pool(pg.pool());
        String mode = pool != null && pool.isErasure() ? "delete" : "revert";
        String json = MonCommandJson.json("pg", "pgid", pg, "cmd", "mark_unfound_lost", "mulcmd", mode);
        var answer = rados.thenCompose(client -> client.async()
                .waitForLatestOsdMap()
                .thenCompose(map -> client.async().pgCommand(pg, json, Bytes.EMPTY)));
        cluster.simulation()
                .whenDone(
                        answer,
                        (result, error) -> context.note(
                                error == null ? result.code() + ": " + result.status() : error.toString()));
    }
}
