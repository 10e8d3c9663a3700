package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardState;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sums the per-gateway counters of all shards of a table. */
final class TableCountersReader {
    private static final int PARALLEL_READS = 32;

    private final RadosStoreContext context;
    private final ShardMap shards;
    private final ShardCountersReader reader;
    private final Map<Bytes, ShardCountersReader.ShardTotals> sums = new HashMap<>();
    private ShardCounters total = ShardCounters.ZERO;

    TableCountersReader(RadosStoreContext context, ShardMap shards) {
        this.context = context;
        this.shards = shards;
        reader = new ShardCountersReader(shards.objects(), context.random());
    }

    /** Reads the table's counters. Completes with {@link AttemptOutcome.Again} if a shard was merged away meanwhile. */
    CompletableFuture<AttemptOutcome<ShardCounters>> read() {
        Function<TableShard, CompletableFuture<?>> prefetch = shard -> read(shard)
                .thenApply(sum -> true)
                .exceptionallyCompose(RadosErrors.ifMissing(() -> ShortCircuitSteps.done(false)));
        return AsyncLoop.inBatches(shards.all().iterator(), PARALLEL_READS, prefetch)
                .thenCompose(v -> inOrder());
    }

    private CompletableFuture<ShardCountersReader.ShardTotals> read(TableShard shard) {
        return reader.shard(shard.object).thenApply(sum -> {
            sums.put(shard.object, sum);
            return sum;
        });
    }

    /**
     * Sums the counters along the shards' links from the first shard on, and reads the shards that were not prefetched.
     */
    private CompletableFuture<AttemptOutcome<ShardCounters>> inOrder() {
        return AsyncLoop.iterate(
                shards.first(),
                shard -> add(shard).exceptionallyCompose(RadosErrors.ifMissing(() -> endAtMissing(shard))));
    }

    /** Adds a shard's counters to the total, and continues with the next shard if there is one. */
    private CompletableFuture<LoopStep<TableShard, AttemptOutcome<ShardCounters>>> add(TableShard shard) {
        ShardCountersReader.ShardTotals known = sums.get(shard.object);
        return (known == null ? read(shard) : CompletableFuture.completedFuture(known)).thenApply(sum -> {
            sum.state().requireIntact(shards.table);
            shard.state = sum.state(); // If the next shard is missing, this link proves its loss.
            total = total.plus(sum.tally());
            ShardState.ShardRef next = sum.state().next();
            return next == null ? LoopStep.last(AttemptOutcome.done(total)) : LoopStep.next(shards.follow(next));
        });
    }

    private CompletableFuture<LoopStep<TableShard, AttemptOutcome<ShardCounters>>> endAtMissing(TableShard shard) {
        return shard.row.isEmpty()
                ? CompletableFuture.failedFuture(new StoreException.TableOrBlobNotFound("the first shard is missing"))
                : context.resharder().handleMissingShard(shards, shard).thenApply(lost -> {
                    if (lost) {
                        throw shards.lost(shard);
                    }
                    return LoopStep.last(AttemptOutcome.again());
                });
    }
}
