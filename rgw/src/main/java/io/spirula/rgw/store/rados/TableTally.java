package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.Attempt;
import io.spirula.rgw.stream.Loop;
import io.spirula.rgw.stream.Step;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sums the per-gateway counters of all shards of a table. */
final class TableTally {
    private static final int PARALLEL_READS = 32;

    private final RadosStoreContext context;
    private final ShardMap shards;
    private final ShardTallyReader reader;
    private final Map<Bytes, ShardTallyReader.Sum> sums = new HashMap<>();
    private ShardTally total = ShardTally.ZERO;

    TableTally(RadosStoreContext context, ShardMap shards) {
        this.context = context;
        this.shards = shards;
        reader = new ShardTallyReader(shards.objects(), context.random());
    }

    /** Reads the table's counters. Completes with {@link Attempt.Again} if a shard was merged away meanwhile. */
    CompletableFuture<Attempt<ShardTally>> read() {
        Function<Shard, CompletableFuture<?>> prefetch = shard -> read(shard)
                .thenApply(sum -> true)
                .exceptionallyCompose(RadosErrors.ifMissing(() -> ConditionalSteps.done(false)));
        return Loop.inBatches(shards.all().iterator(), PARALLEL_READS, prefetch).thenCompose(v -> inOrder());
    }

    private CompletableFuture<ShardTallyReader.Sum> read(Shard shard) {
        return reader.shard(shard.object).thenApply(sum -> {
            sums.put(shard.object, sum);
            return sum;
        });
    }

    /**
     * Sums the counters along the shards' links from the first shard on, and reads the shards that were not prefetched.
     */
    private CompletableFuture<Attempt<ShardTally>> inOrder() {
        return Loop.iterate(
                shards.first(),
                shard -> add(shard).exceptionallyCompose(RadosErrors.ifMissing(() -> endAtMissing(shard))));
    }

    /** Adds a shard's counters to the total, and continues with the next shard if there is one. */
    private CompletableFuture<Step<Shard, Attempt<ShardTally>>> add(Shard shard) {
        ShardTallyReader.Sum known = sums.get(shard.object);
        return (known == null ? read(shard) : CompletableFuture.completedFuture(known)).thenApply(sum -> {
            total = total.plus(sum.tally());
            ShardState.Link next = sum.state().next();
            return next == null ? Step.last(Attempt.done(total)) : Step.next(shards.follow(next));
        });
    }

    private CompletableFuture<Step<Shard, Attempt<ShardTally>>> endAtMissing(Shard shard) {
        return shard.row.isEmpty()
                ? CompletableFuture.failedFuture(new StoreException.Missing("the first shard is missing"))
                : context.resharder().lost(shards, shard).thenApply(v -> Step.last(Attempt.again()));
    }
}
