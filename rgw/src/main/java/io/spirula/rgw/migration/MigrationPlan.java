package io.spirula.rgw.migration;

import io.spirula.common.deployment.LayoutRequest;
import io.spirula.common.deployment.S3Pools;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.StoragePools;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StorageClassPlacement.SourceState;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.GatewayPools;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The placement towards which a migration works.
 *
 * @param target the pool that the administrator has named
 */
record MigrationPlan(StorageClassPlacement placement, String target) {
    /**
     * Returns the plan that gives a storage class another pool. STANDARD takes all classes that share its pool along.
     */
    static MigrationPlan of(StorageClassPlacement present, String storageClass, String target) {
        MigrationPlan before = new MigrationPlan(present, target);
        SortedMap<String, String> pools = new TreeMap<>(present.pools());
        Set<String> left = new TreeSet<>(Set.of(before.poolOf(storageClass)));
        boolean isDefault = storageClass.equals(PoolMigration.STANDARD);
        if (isDefault) {
            left.add(before.defaultPool());
            pools.replaceAll((name, pool) -> left.contains(pool) ? target : pool);
        } else {
            pools.put(storageClass, target);
        }
        var after = new StorageClassPlacement(
                pools, isDefault ? target : present.defaultPool(), present.sources(), present.request());
        return new MigrationPlan(after, target).with(left, SourceState.OPEN).with(Set.of(target), null);
    }

    /** Returns the plan for the manager's request, which also empties the pools that the manager has retired. */
    static MigrationPlan of(StorageClassPlacement present, LayoutRequest request, List<String> retired) {
        MigrationPlan plan = present.request() == request.number()
                ? new MigrationPlan(present, request.pool())
                : of(present, PoolMigration.STANDARD, request.pool());
        StorageClassPlacement next = plan.with(
                        retired.stream()
                                .filter(pool -> !plan.placement.sources().containsKey(pool))
                                .toList(),
                        SourceState.OPEN)
                .placement;
        return new MigrationPlan(
                new StorageClassPlacement(next.pools(), next.defaultPool(), next.sources(), request.number()),
                request.pool());
    }

    /** Returns this plan with another state of some source pools, or without them if that is null. */
    MigrationPlan with(Collection<String> pools, @Nullable SourceState state) {
        SortedMap<String, SourceState> sources = new TreeMap<>(placement.sources());
        pools.forEach(pool -> sources.compute(pool, (name, old) -> state));
        return new MigrationPlan(
                new StorageClassPlacement(placement.pools(), placement.defaultPool(), sources, placement.request()),
                target);
    }

    String poolOf(String storageClass) {
        return GatewayPools.ofPlace(placement.place(storageClass));
    }

    String defaultPool() {
        return Objects.requireNonNullElse(placement.defaultPool(), GatewayPools.DATA);
    }

    /** Returns the pools that data still has to leave, including those of interrupted migrations. */
    List<String> sources() {
        return placement.sources().keySet().stream().filter(this::isSource).toList();
    }

    boolean isSource(String pool) {
        return placement.sources().getOrDefault(pool, SourceState.EMPTY) != SourceState.EMPTY;
    }

    /** Returns the source pools that must end empty, because no storage class has them any more. */
    List<String> retired() {
        return sources().stream()
                .filter(pool ->
                        !pool.equals(defaultPool()) && !placement.pools().containsValue(pool))
                .toList();
    }

    /** Returns whether data of a storage class has to leave a placement target. */
    boolean isMisplaced(String storageClass, String place) {
        String from = GatewayPools.ofPlace(place);
        String to = poolOf(storageClass);
        return !from.equals(to) && (to.equals(target) || isSource(from) || from.equals(S3Pools.HANDOFF));
    }

    /**
     * Stores this plan in place of another placement, atomically.
     *
     * @return a future that fails with a {@link StoreException} if the stored placement is no longer {@code before}
     */
    CompletableFuture<Void> store(GatewayStore store, StoragePools pools, StorageClassPlacement before) {
        Map<String, String> old = before.settings();
        Map<String, String> now = placement.settings();
        List<NamedDocumentStore.Edit> edits = Stream.of(
                        old.keySet(), now.keySet(), Set.of(StorageClassPlacement.DEFAULT_SETTING))
                .flatMap(Set::stream)
                .distinct()
                .map(name -> new NamedDocumentStore.Edit(name, old.get(name), now.get(name)))
                .toList();
        // These settings are neither cached nor replicated.
        return new NamedDocumentStore(store.table(GatewayMetadata.ROOT))
                .replace(GatewayMetadata.GLOBAL, edits)
                .thenCompose(held -> requireStored(pools));
    }

    /** Fails with a {@link StoreException} unless this plan is the stored one. */
    CompletableFuture<Void> requireStored(StoragePools pools) {
        return pools.refresh().thenAccept(stored -> {
            if (!stored.equals(placement)) {
                throw new StoreException("another command has changed the pools of the storage classes meanwhile");
            }
        });
    }
}
