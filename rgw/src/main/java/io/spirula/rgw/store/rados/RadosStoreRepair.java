package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.StoreRepair.DamageKind;
import io.spirula.rgw.store.StoreRepair.DamagedRange;
import io.spirula.rgw.store.StoreRepair.RangeRebuild;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.ShardInspection.DamagedShard;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.overflow.SegmentInventory;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds and replaces damaged shards on RADOS. The attributes of a blob are the extended attributes of its first piece.
 *
 * @param newShardMap returns a new, empty shard map of a table
 * @param shardMap returns the shard map that requests use
 * @param blobs returns the blob store of a placement target
 */
record RadosStoreRepair(
        RadosStoreContext context,
        Function<String, ShardMap> newShardMap,
        Function<String, ShardMap> shardMap,
        Function<String, BlobPool> blobs,
        Supplier<Set<String>> dataPools)
        implements StoreRepair {
    private ShardInspection inspection(String table, boolean deep, Runnable afterShard) {
        return new ShardInspection(context.resharder(), newShardMap.apply(table), deep, afterShard);
    }

    @Override
    public CompletableFuture<Boolean> isDamaged(String table, boolean deep) {
        return context.call(() -> inspection(table, deep, () -> {}).findsAny());
    }

    @Override
    public CompletableFuture<Boolean> isDamagedAt(String table, Bytes row, boolean deep) {
        return damagedRow(() -> {
                    ShardMap shards = shardMap.apply(table);
                    return new ShardRoutedCall<Bytes>(
                                    shards,
                                    row,
                                    context,
                                    shard -> ShardInspection.read(shards, shard, deep)
                                            .thenApply(state -> {
                                                context.resharder().recordState(shards, shard, state);
                                                return AttemptOutcome.doneIf(state.serves(row, table), shard.object);
                                            }))
                            .start()
                            .thenCompose(object -> deep
                                    ? new SegmentInventory(shards.objects())
                                            .findDamage(object)
                                            // The shard may have been merged since.
                                            .exceptionallyCompose(RadosErrors.ifMissing(
                                                    () -> CompletableFuture.completedFuture(List.of())))
                                    : CompletableFuture.completedFuture(List.of()))
                            .thenAccept(segments -> {
                                if (!segments.isEmpty()) {
                                    throw new StoreException.Damaged("an overflow segment is damaged", row);
                                }
                            });
                })
                .thenApply(Optional::isPresent);
    }

    @Override
    public CompletableFuture<Optional<Bytes>> scrubNextShards(String table) {
        return damagedRow(() -> new TableSummaryReader(context, shardMap.apply(table)).scrub());
    }

    /** Runs a read of a table that should exist, and returns a row of the damaged shard that fails it. */
    private <T> CompletableFuture<Optional<Bytes>> damagedRow(Supplier<CompletableFuture<T>> read) {
        return context.call(read)
                .thenApply(x -> Optional.<Bytes>empty())
                .exceptionallyCompose(error -> Futures.cause(error) instanceof StoreException.Damaged damage
                        ? CompletableFuture.completedFuture(Optional.of(damage.row()))
                        : CompletableFuture.failedFuture(error))
                .exceptionallyCompose(
                        RadosErrors.ifMissing(() -> CompletableFuture.completedFuture(Optional.of(Bytes.EMPTY))));
    }

    @Override
    public CompletableFuture<List<DamagedRange>> findDamage(String table, Runnable afterShard) {
        return context.call(() -> {
            ShardInspection inspection = inspection(table, true, afterShard).withSegments();
            return inspection
                    .findAll()
                    .thenApply(found -> Stream.concat(
                                    found.stream().map(DamagedShard::range),
                                    inspection.damagedSegments().stream().map(SegmentInventory.DamagedSegment::range))
                            .distinct()
                            .sorted(Comparator.comparing(DamagedRange::from))
                            .toList());
        });
    }

    @Override
    public CompletableFuture<Void> giveUpSegments(
            String table, boolean discardUnreadable, Supplier<CompletableFuture<?>> beforeLoss) {
        return context.call(() -> {
            ShardMap shards = newShardMap.apply(table);
            ShardInspection inspection = inspection(table, false, () -> {}).withSegments();
            return inspection
                    .findAll()
                    .thenCompose(found -> AsyncLoop.each(
                            inspection.damagedSegments(),
                            damaged -> (discardUnreadable || damaged.kind() == DamageKind.LOST
                                            ? CompletableFuture.allOf()
                                            : requireEmpty(
                                                    shards, damaged.segment().object()))
                                    .thenCompose(x -> beforeLoss.get())
                                    .thenCompose(x -> new SegmentInventory(shards.objects()).giveUp(damaged))));
        });
    }

    @Override
    public CompletableFuture<List<String>> withFurtherShards(List<String> tables) {
        if (tables.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Map<String, String> byPrefix = new HashMap<>();
        tables.forEach(table -> byPrefix.put(ShardMap.objectPrefix(table), table));
        Function<String, String> prefix = name -> name.substring(0, name.indexOf('/') + 1);
        return context.call(() -> newShardMap
                        .apply(tables.getFirst())
                        .objects()
                        .names(name -> byPrefix.containsKey(prefix.apply(name))))
                .thenApply(names -> names.stream()
                        .map(Bytes::utf8)
                        .map(prefix)
                        .distinct()
                        .map(byPrefix::get)
                        .toList());
    }

    @Override
    public CompletableFuture<List<RangeRebuild>> beginRebuild(
            String table, boolean discardUnreadable, Runnable afterShard) {
        return context.call(() -> {
            ShardMap shards = newShardMap.apply(table);
            ShardInspection inspection = inspection(table, true, afterShard);
            return inspection.findAll().thenCompose(found -> {
                Set<Bytes> unreadable = new TreeSet<>(inspection.searched().unreadable());
                Set<Bytes> abandoned = new TreeSet<>();
                for (DamagedShard damaged : found) {
                    if (damaged.kind() == DamageKind.UNREADABLE) {
                        unreadable.add(damaged.shard().object());
                    }
                    if (damaged.kind() != DamageKind.REBUILDING) {
                        abandoned.addAll(inspection.searched().unfinishedIn(damaged.range()));
                    }
                }
                long shardBytes = context.settings().shardBytes();
                return AsyncLoop.each(discardUnreadable ? Set.of() : unreadable, object -> requireEmpty(shards, object))
                        .thenCompose(x -> AsyncLoop.each(unreadable, shards.objects()::discard))
                        .thenCompose(x -> AsyncLoop.each(abandoned, shards.objects()::discard))
                        .thenCompose(x -> new SegmentInventory(shards.objects())
                                .orphansIn(
                                        table,
                                        found.stream().map(DamagedShard::range).toList()))
                        // Only the replacement of the shards proves that nothing refers to these segments.
                        .thenCompose(orphans -> AsyncLoop.map(
                                        found, damaged -> ShardRebuild.begin(shards, damaged, shardBytes))
                                .thenCompose(ranges -> AsyncLoop.each(orphans, shards.objects()::discard)
                                        .thenApply(x -> ranges)));
            });
        });
    }

    /** Fails unless an unreadable shard has no entries that its removal would destroy. */
    private static CompletableFuture<Void> requireEmpty(ShardMap shards, Bytes object) {
        return shards.objects().isEmpty(object).thenAccept(isEmpty -> {
            if (!isEmpty) {
                throw new StoreException.Damaged("the object " + object.utf8() + " in the pool "
                        + GatewayPools.ofTable(shards.table) + " cannot be read");
            }
        });
    }

    @Override
    public CompletableFuture<Void> recount(
            String table,
            Set<String> counters,
            Map<TableSection, Function<Bytes, Map<String, Long>>> amounts,
            Runnable afterShard) {
        return context.call(() -> new TableRecount(context, newShardMap.apply(table), counters, amounts)
                .correct(afterShard)
                .thenCompose(x -> shardMap.apply(table).publisher(context).invalidate()));
    }

    @Override
    public CompletableFuture<Boolean> isMiscounted(
            String table,
            Set<String> counters,
            Map<TableSection, Function<Bytes, Map<String, Long>>> amounts,
            Supplier<CompletableFuture<?>> afterShard) {
        return context.call(() ->
                new TableRecount(context, newShardMap.apply(table), counters, amounts).findsDifference(afterShard));
    }

    /** Includes the other pools of the application rgw, because a storage class may have had one of them before. */
    @Override
    public List<String> places(StorageClassPlacement placement) {
        Set<String> pools = new TreeSet<>(placement.pools().values());
        pools.add(GatewayPools.DATA);
        pools.addAll(dataPools.get());
        return pools.stream().map(StorageClassPlacement::placeOfPool).toList();
    }

    @Override
    public CompletableFuture<BlobPage> listBlobs(String place, String prefix, Bytes cursor) {
        return blobs.apply(place).list(prefix, cursor);
    }

    @Override
    public Reactor reactor() {
        return context.reactor();
    }

    @Override
    public CompletableFuture<RowRange> shardOf(String table, Bytes row) {
        return context.call(() -> {
            ShardMap shards = shardMap.apply(table);
            return new ShardRoutedCall<RowRange>(
                            shards,
                            row,
                            context,
                            shard -> shards.objects().state(shard.object).thenApply(state -> {
                                context.resharder().recordState(shards, shard, state);
                                ShardState.ShardRef next = state.next();
                                return AttemptOutcome.doneIf(
                                        state.serves(row, table),
                                        new RowRange(shard.row, next == null ? null : next.row()));
                            }))
                    .start();
        });
    }

    @Override
    public CompletableFuture<Boolean> createPiece(String place, String id, Bytes data, Map<String, Bytes> attributes) {
        return blobs.apply(place).create(id, data, attributes);
    }

    @Override
    public CompletableFuture<Boolean> removeFirstPiece(String place, String id, Map<String, Bytes> expected) {
        return blobs.apply(place).removeFirst(id, expected);
    }

    @Override
    public CompletableFuture<Map<String, Bytes>> attributes(String place, String id, long index) {
        return blobs.apply(place).attributes(id, index);
    }

    @Override
    public CompletableFuture<Boolean> changeAttributes(String place, String id, AttributeChange change) {
        return blobs.apply(place).change(id, null, change);
    }

    @Override
    public CompletableFuture<Boolean> replacePiece(String place, String id, Bytes data, AttributeChange change) {
        return blobs.apply(place).change(id, data, change);
    }
}
