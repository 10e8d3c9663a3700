package io.spirula.rgw.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.ClusterAccess;
import io.spirula.rgw.store.StoreException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** The free space of each OSD, and the part of it that a byte in a pool takes. */
public final class ClusterSpace {
    /** The part of each OSD below its full ratio that a migration leaves to clients. */
    private static final double RESERVE = 0.03;

    private final OsdMap map;
    private final Map<Integer, Double> capacityBytes = new TreeMap<>();
    private final Map<Integer, Double> freeBytes = new TreeMap<>();

    /** The raw bytes on each OSD for one stored byte, by pool. */
    private final Map<String, Map<Integer, Double>> costs = new HashMap<>();

    private final Set<String> grownPools = new TreeSet<>();

    private ClusterSpace(OsdMap map, JsonNode osdDf) {
        this.map = map;
        for (JsonNode osd : osdDf.path("nodes")) {
            double capacity = osd.path("kb").asDouble() * 1024;
            if (capacity > 0) {
                capacityBytes.put(osd.path("id").asInt(), capacity);
                freeBytes.put(
                        osd.path("id").asInt(),
                        osd.path("kb_avail").asDouble() * 1024 - capacity * (1 - map.fullRatio() + RESERVE));
            }
        }
    }

    static CompletableFuture<ClusterSpace> read(AsyncRados rados) {
        return rados.mgrCommand("{\"prefix\":\"osd df\",\"format\":\"json\"}", Bytes.EMPTY)
                .thenCompose(df -> ClusterAccess.latestOsdMap(rados).thenApply(map -> {
                    try {
                        return new ClusterSpace(
                                map,
                                Jackson.mapper().readTree(df.orThrow().output().toArray()));
                    } catch (IOException e) {
                        throw new StoreException("cannot parse the output of 'osd df'", e);
                    }
                }));
    }

    OsdMap map() {
        return map;
    }

    /**
     * Estimates the costs of a pool unless it exists. Its shards spread over all OSDs by their sizes, except that no
     * OSD gets two shards of an object.
     *
     * @param shards the number of copies or shards of an object
     * @param shardBytes the size of each for one stored byte
     */
    public void assumePool(String name, int shards, double shardBytes) {
        if (map.poolId(name) >= 0) {
            return;
        }
        Map<Integer, Double> cost = new TreeMap<>();
        double shardsLeft = shards;
        double capacityLeft =
                capacityBytes.values().stream().mapToDouble(bytes -> bytes).sum();
        for (var osd : capacityBytes.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .toList()
                .reversed()) {
            double share = Math.min(1, shardsLeft * osd.getValue() / capacityLeft);
            cost.put(osd.getKey(), share * shardBytes);
            shardsLeft -= share;
            capacityLeft -= osd.getValue();
        }
        costs.put(name, cost);
    }

    private Map<Integer, Double> cost(String name) {
        return costs.computeIfAbsent(name, x -> {
            Map<Integer, Double> cost = new TreeMap<>();
            PgPool pool = map.pool(map.poolId(name));
            if (pool != null) {
                double ofShard = 1.0 / pool.pgNum() / (pool.isErasure() ? map.dataShards(pool) : 1);
                map.poolToUpActing(map.poolId(name)).stream()
                        .flatMap(pg -> pg.up().stream())
                        .filter(osd -> osd != UpActing.NONE)
                        .forEach(osd -> cost.merge(osd, ofShard, Double::sum));
            }
            return cost;
        });
    }

    /** Accounts for bytes that a pool gains, or loses if they are negative. */
    public void add(String pool, long bytes) {
        cost(pool).forEach((osd, cost) -> freeBytes.merge(osd, -cost * bytes, Double::sum));
        if (bytes > 0) {
            grownPools.add(pool);
        }
    }

    Set<String> grownPools() {
        return grownPools;
    }

    /** Returns the bytes that a pool can still take. The result is negative if it has too many. */
    long room(String pool) {
        return (long) cost(pool).entrySet().stream()
                .mapToDouble(osd -> freeBytes.getOrDefault(osd.getKey(), 0.0) / osd.getValue())
                .min()
                .orElse(0);
    }
}
