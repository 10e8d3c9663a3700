package io.spirula.rgw.store.rados;

import io.spirula.common.env.Reactor;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The tables of one driver, whose shards are objects in a cluster or in a simulation of one. */
public final class ShardedTables {
    private static final int KNOWN_TABLES = 10_000;
    private static final int PARALLEL_FLUSHES = 16;

    final RadosStoreContext context;
    private final Function<String, ShardOmapStore> objects;
    private final Map<String, ShardMap> known = new LruMap<>(KNOWN_TABLES);

    /** @param objects returns the pool of a table, given the table's name */
    public ShardedTables(
            Reactor reactor,
            RandomGenerator random,
            RadosStoreSettings settings,
            Function<String, ShardOmapStore> objects) {
        this.context = new RadosStoreContext(reactor, random, settings, new Resharder(reactor, random, settings));
        this.objects = objects;
    }

    public CompletableFuture<Void> create(String name) {
        return context.call(() -> new RadosTableLifecycle(objects.apply(name), name).create());
    }

    public CompletableFuture<Void> drop(String name) {
        return context.call(() -> {
            known.remove(name);
            return new RadosTableLifecycle(objects.apply(name), name).drop();
        });
    }

    public Table table(String name) {
        return new RadosTable(context, () -> shardMap(name));
    }

    /**
     * Returns the means to repair these tables.
     *
     * @param blobs returns the pool of a placement target
     * @param dataPools returns the names of the existing pools that may hold blobs
     */
    public StoreRepair repair(Function<String, BlobPool> blobs, Supplier<Set<String>> dataPools) {
        return new RadosStoreRepair(context, this::newShardMap, this::shardMap, blobs, dataPools);
    }

    CompletableFuture<Void> flushSummaries() {
        return AsyncLoop.each(List.copyOf(known.values()), PARALLEL_FLUSHES, ShardMap::flushSummary);
    }

    private ShardMap shardMap(String table) {
        return known.computeIfAbsent(table, this::newShardMap);
    }

    private ShardMap newShardMap(String table) {
        return new ShardMap(
                table,
                objects.apply(table),
                context.random(),
                context.settings().shardBytes());
    }
}
