package io.spirula.rgw.store.rados;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair.DamageKind;
import io.spirula.rgw.store.StoreRepair.DamagedRange;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardState.Phase;
import io.spirula.rgw.store.rados.omap.ShardState.ShardRef;
import io.spirula.rgw.store.rados.overflow.SegmentInventory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One walk along the shards of a table that finds the damaged ones. */
final class ShardInspection {
    /** The maximum number of walks. A merge of the two shards at which a walk stands makes it start again. */
    private static final int MAX_WALKS = 20;

    /**
     * A damaged shard.
     *
     * @param next the next shard that is known to exist; null if there is none
     */
    record DamagedShard(ShardRef shard, @Nullable ShardRef next, DamageKind kind) {
        DamagedRange range() {
            return new DamagedRange(shard.row(), next == null ? null : next.row(), kind);
        }
    }

    private final Resharder resharder;
    private final ShardMap shards;
    private final boolean deep;
    private final Runnable afterShard;
    private final List<DamagedShard> damaged = new ArrayList<>();
    private final List<SegmentInventory.DamagedSegment> segments = new ArrayList<>();
    private @Nullable CompletableFuture<ShardSearch> search;
    private boolean readsSegments;

    /**
     * Prepares a walk.
     *
     * @param shards a map that nothing else uses
     * @param deep whether to read all entries, and not only the state of each shard
     */
    ShardInspection(Resharder resharder, ShardMap shards, boolean deep, Runnable afterShard) {
        this.resharder = resharder;
        this.shards = shards;
        this.deep = deep;
        this.afterShard = afterShard;
    }

    /** Returns whether a shard is damaged. Stops at the first one, and so never lists the pool. */
    CompletableFuture<Boolean> findsAny() {
        return walk(false).thenApply(found -> !found.isEmpty());
    }

    /** Returns all damaged shards in order. Adjacent lost shards count as one. */
    CompletableFuture<List<DamagedShard>> findAll() {
        return walk(true);
    }

    /** Returns the result of the search for the shards behind a damaged one; an empty one if none was needed. */
    ShardSearch searched() {
        return search == null ? new ShardSearch() : search.resultNow();
    }

    private CompletableFuture<List<DamagedShard>> walk(boolean toTheEnd) {
        return AsyncLoop.retry(number -> {
            if (number == MAX_WALKS) {
                throw new StoreException("the shards of table '" + shards.table + "' keep changing");
            }
            shards.reset();
            damaged.clear();
            segments.clear();
            search = null;
            return AsyncLoop.iterate(shards.first(), shard -> visit(shard, toTheEnd));
        });
    }

    private CompletableFuture<LoopStep<TableShard, AttemptOutcome<List<DamagedShard>>>> visit(
            TableShard shard, boolean toTheEnd) {
        afterShard.run();
        return read(shards, shard, deep)
                .thenCompose(state -> readSegments(shard).thenApply(x -> state))
                .thenApply(state -> {
                    shard.state = state; // If the next shard is missing, this link proves its loss.
                    if (state.phase() == Phase.REBUILDING) {
                        damaged.add(new DamagedShard(shard.link(), state.next(), DamageKind.REBUILDING));
                    }
                    return continueAt(toTheEnd || damaged.isEmpty() ? state.next() : null);
                })
                .exceptionallyCompose(FutureFailures.on(
                        StoreException.Damaged.class, () -> skip(shard, DamageKind.UNREADABLE, toTheEnd)))
                .exceptionallyCompose(RadosErrors.ifMissing(() -> isLost(shard)
                        .thenCompose(lost -> lost
                                ? skip(shard, DamageKind.LOST, toTheEnd)
                                : CompletableFuture.completedFuture(LoopStep.last(AttemptOutcome.again())))));
    }

    static CompletableFuture<ShardState> read(ShardMap shards, TableShard shard, boolean deep) {
        return deep ? shards.objects().readAll(shard.object) : shards.objects().state(shard.object);
    }

    private CompletableFuture<Boolean> isLost(TableShard shard) {
        return shard.row.isEmpty() ? ShortCircuitSteps.done(true) : resharder.handleMissingShard(shards, shard);
    }

    private CompletableFuture<LoopStep<TableShard, AttemptOutcome<List<DamagedShard>>>> skip(
            TableShard shard, DamageKind kind, boolean toTheEnd) {
        if (!toTheEnd) {
            damaged.add(new DamagedShard(shard.link(), null, kind));
            return CompletableFuture.completedFuture(continueAt(null));
        }
        if (search == null) {
            search = ShardSearch.run(shards.objects(), shards.table);
        }
        return search.thenApply(found -> {
            ShardRef next = found.after(shard.row);
            damaged.add(new DamagedShard(shard.link(), next, kind));
            return continueAt(next);
        });
    }

    private LoopStep<TableShard, AttemptOutcome<List<DamagedShard>>> continueAt(@Nullable ShardRef next) {
        return next == null ? LoopStep.last(AttemptOutcome.done(damaged)) : LoopStep.next(shards.follow(next));
    }

    /** Makes the walk read the overflow segments, too. */
    ShardInspection withSegments() {
        readsSegments = true;
        return this;
    }

    List<SegmentInventory.DamagedSegment> damagedSegments() {
        return segments;
    }

    private CompletableFuture<Void> readSegments(TableShard shard) {
        return readsSegments
                ? new SegmentInventory(shards.objects())
                        .findDamage(shard.object)
                        .thenAccept(segments::addAll)
                : CompletableFuture.allOf();
    }
}
