package io.spirula.rgw.store.rados;

import io.spirula.common.command.Json;
import io.spirula.common.deployment.LayoutRequest;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.format.ShellWords;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.ClusterAccess;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Creates and protects the gateway's {@link S3Pools}. */
public final class GatewayPools {
    public static final String META = S3Pools.META;
    public static final String INDEX = S3Pools.INDEX;
    public static final String DATA = S3Pools.DATA;
    static final String CONTROL = S3Pools.CONTROL;

    public static final String HANDOFF_PLACE = StorageClassPlacement.placeOfPool(S3Pools.HANDOFF);

    /** The pools that keep the key of the metadata's copy, in case the metadata and control pools are both lost. */
    static final List<String> OF_SPARE_KEYS = List.of(".rgw.root", "default.rgw.log");

    private GatewayPools() {}

    /** Returns the pool of a table: the index pool for bucket indexes, and the metadata pool for all others. */
    static String ofTable(String table) {
        return table.startsWith("bucket.") ? INDEX : META;
    }

    /** Returns whether a storage class could have had a pool: it is none of the gateway's pools for metadata. */
    public static boolean mayHoldBlobs(String pool) {
        return !List.of(".rgw.root", "default.rgw.log", CONTROL, META, INDEX).contains(pool)
                && StorageClassPlacement.isValidPool(pool);
    }

    /** Returns the existing pools of the application rgw that may hold blobs, with their numbers of PGs. */
    static Map<String, Integer> dataPools(OsdMap map) {
        Map<String, Integer> pgNums = new TreeMap<>();
        map.pools().forEach((id, pool) -> {
            String name = String.valueOf(map.poolName(id));
            if (name.equals(DATA) || pool.applications().containsKey("rgw") && mayHoldBlobs(name)) {
                pgNums.put(name, pool.pgNum());
            }
        });
        return pgNums;
    }

    /** Returns the pool of a placement target. */
    public static String ofPlace(String place) {
        return StorageClassPlacement.poolOfPlace(place, DATA);
    }

    /** Publishes {@link StorageClassPlacement#defaultPool} in the OSD map. */
    public static CompletableFuture<Boolean> publishDefaultDataPool(AsyncRados rados, String pool) {
        return publish(rados, S3Pools.DEFAULT_DATA_KEY, pool, "the default data pool");
    }

    /** Tells the manager that it may delete the retired pools. */
    public static CompletableFuture<Boolean> publishDone(AsyncRados rados, LayoutRequest request) {
        return publish(rados, LayoutRequest.DONE_KEY, Long.toString(request.number()), "the end of the move");
    }

    private static CompletableFuture<Boolean> publish(AsyncRados rados, String key, String value, String what) {
        Json set = Json.object()
                .put("prefix", "osd pool application set")
                .put("pool", CONTROL)
                .put("app", "rgw")
                .put("key", key)
                .put("value", value);
        return run(rados, set, what + " could not be published: ");
    }

    /** Gives an existing pool the application rgw if it has none, and the protection that the metadata pool has. */
    public static CompletableFuture<Void> adopt(AsyncRados rados, OsdMap map, String pool) {
        requireAdoptable(map, pool);
        PgPool meta = map.pool(map.poolId(META));
        return create(rados, map, Map.entry(pool, S3Pools.DATA_PGS))
                .thenCompose(
                        x -> protect(rados, meta != null && meta.has(PoolFlag.NODELETE) ? List.of(pool) : List.of()));
    }

    /**
     * Returns a pool that has the application rgw, or none yet.
     *
     * @throws StoreException if the pool is missing or belongs only to other applications
     */
    public static PgPool requireAdoptable(OsdMap map, String name) {
        PgPool pool = map.pool(map.poolId(name));
        if (pool == null
                || !pool.applications().isEmpty() && !pool.applications().containsKey("rgw")) {
            throw new StoreException("the pool '" + name + "' does not belong to the application rgw");
        }
        return pool;
    }

    /**
     * Refuses a pool that a gateway's records name, unless it is missing or has the application rgw.
     *
     * @param named the pool that the operator has named, which may have no application yet
     */
    static void requireOwn(OsdMap map, String name, String named) {
        PgPool pool = map.pool(map.poolId(name));
        if (name.equals(named) && pool != null) {
            requireAdoptable(map, name);
        } else if (pool != null && !name.equals(DATA) && !pool.applications().containsKey("rgw")) {
            throw new StoreException("the gateway's records name a pool without the application rgw, so it was not"
                    + " touched. If it does hold S3 data, run: ceph osd pool application enable "
                    + ShellWords.quoted(name) + " rgw");
        }
    }

    /** Creates the gateway's pools that do not exist yet. A failure names the pool and the reason. */
    static CompletableFuture<Void> create(AsyncRados rados) {
        return ClusterAccess.latestOsdMap(rados)
                .thenCompose(map -> AsyncLoop.each(S3Pools.pgNums().entrySet(), pool -> create(rados, map, pool)));
    }

    private static CompletableFuture<Boolean> create(AsyncRados rados, OsdMap map, Map.Entry<String, Integer> pool) {
        String name = pool.getKey();
        PgPool known = map.pool(map.poolId(name));
        boolean isReplaced = name.equals(DATA) && !S3Pools.defaultDataPool(map).equals(DATA);
        if (known == null ? isReplaced : !known.applications().isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        Json enable = Json.object()
                .put("prefix", "osd pool application enable")
                .put("pool", name)
                .put("app", "rgw");
        // OSDs check the application in the map that a request names, or in a newer one.
        Supplier<CompletableFuture<Boolean>> tag = () -> run(rados, name, enable)
                .thenCompose(x -> ClusterAccess.latestOsdMap(rados))
                .thenApply(x -> true);
        if (known != null) {
            return tag.get();
        }
        // Without the confirmation, Ceph since quincy refuses a name that starts with a dot, but answers with code 0.
        // The second command fails if the first one had no effect.
        Json create =
                Json.object().put("prefix", "osd pool create").put("pool", name).put("pg_num", pool.getValue());
        if (name.startsWith(".")) {
            create.put("yes_i_really_mean_it", true);
        }
        return run(rados, name, create).thenCompose(created -> tag.get());
    }

    /** Sets the flag {@code nodelete} on the pools that the gateway uses. */
    static CompletableFuture<Void> protect(AsyncRados rados) {
        return ClusterAccess.latestOsdMap(rados)
                .thenCompose(map -> protect(rados, List.of(META, INDEX, S3Pools.defaultDataPool(map), CONTROL)));
    }

    private static CompletableFuture<Void> protect(AsyncRados rados, List<String> pools) {
        return AsyncLoop.each(pools, pool -> set(rados, pool, "nodelete", "true"));
    }

    /** Sets a property of a pool, as {@code ceph osd pool set} does. */
    public static CompletableFuture<Boolean> set(AsyncRados rados, String pool, String property, String value) {
        Json set = Json.object()
                .put("prefix", "osd pool set")
                .put("pool", pool)
                .put("var", property)
                .put("val", value);
        return run(rados, set, "the gateway's pool '" + pool + "' could not get its " + property + ": ");
    }

    private static CompletableFuture<Boolean> run(AsyncRados rados, String pool, Json command) {
        return run(rados, command, "the gateway's pool '" + pool + "' could not be created: ");
    }

    private static CompletableFuture<Boolean> run(AsyncRados rados, Json command, String failure) {
        return rados.monCommand(Json.render(command, "json").utf8()).thenApply(result -> {
            if (result.code() < 0) {
                throw new StoreException(failure + result.status());
            }
            return true;
        });
    }
}
