package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.Loop;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Adds up the tallies of all shards of a table. */
final class TableTally {
    private static final int PARALLEL_READS = 32;

    private final StoreContext context;
    private final ShardMap shards;
    private final TallyReader reader;
    private final Map<Bytes, TallyReader.Sum> sums = new HashMap<>();
    private Tally total = Tally.ZERO;

    TableTally(StoreContext context, ShardMap shards) {
        this.context = context;
        this.shards = shards;
        reader = new TallyReader(shards.objects(), context.random());
    }

    /** Returns nothing if it must be tried again, because a shard was merged into another one. */
    CompletableFuture<Optional<Tally>> read() {
        Function<Shard, CompletableFuture<?>> prefetch = shard -> read(shard)
                .thenApply(sum -> true)
                .exceptionallyCompose(StoreFailure.ifMissing(() -> Steps.done(false)));
        return Loop.inBatches(shards.all().iterator(), PARALLEL_READS, prefetch).thenCompose(v -> inOrder());
    }

    private CompletableFuture<TallyReader.Sum> read(Shard shard) {
        return reader.shard(shard.object).thenApply(sum -> {
            sums.put(shard.object, sum);
            return sum;
        });
    }

    /** Follows the shards from the first one on, and reads those that were not known. */
    private CompletableFuture<Optional<Tally>> inOrder() {
        Shard[] at = {shards.first()};
        return Loop.whileTrue(() -> {
                    TallyReader.Sum known = sums.get(at[0].object);
                    return (known == null ? read(at[0]) : CompletableFuture.completedFuture(known)).thenApply(sum -> {
                        total = total.plus(sum.tally());
                        ShardState.Link next = sum.state().next();
                        if (next != null) {
                            at[0] = shards.follow(next);
                        }
                        return next != null;
                    });
                })
                .thenApply(v -> Optional.of(total))
                .exceptionallyCompose(StoreFailure.ifMissing(() -> at[0].row.isEmpty()
                        ? CompletableFuture.failedFuture(new StoreException.Missing("the first shard is missing"))
                        : context.care().lost(shards, at[0]).thenApply(v -> Optional.empty())));
    }
}
