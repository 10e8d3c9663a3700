package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.StoreException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Adds up the tallies of a shard. */
record ShardTallyReader(ShardObjects objects, RandomGenerator random) {
    /** The number of tallies from which they are merged. Each gateway leaves some when it ends. */
    private static final int MANY_TALLIES = 256;

    /** A shard's state and the sum of its tallies. */
    record Sum(ShardState state, ShardTally tally) {}

    CompletableFuture<Sum> shard(Bytes object) {
        Map<Bytes, Bytes> found = new HashMap<>();
        return objects.listAll(object, OmapKeys.TALLIES, page -> {
                    if (page.state().phase() == ShardState.Phase.DROPPED) {
                        throw new StoreException.Missing("the table is being removed");
                    }
                    page.pairs().forEach(pair -> found.put(pair.getKey(), pair.getValue()));
                })
                .thenCompose(state -> {
                    ShardTally sum =
                            found.values().stream().map(ShardTally::decode).reduce(ShardTally.ZERO, ShardTally::plus);
                    Sum result = new Sum(state, sum);
                    return found.size() < MANY_TALLIES || state.phase() != ShardState.Phase.OPEN
                            ? CompletableFuture.completedFuture(result)
                            : merge(object, state, found, sum).thenApply(done -> result);
                });
    }

    /** Replaces tallies by their sum, unless one of them has changed. Gateways that use one of them take a new one. */
    private CompletableFuture<Boolean> merge(
            Bytes object, ShardState state, Map<Bytes, Bytes> tallies, ShardTally sum) {
        return objects.write(
                object,
                ShardWrite.of(state)
                        .expect(tallies)
                        .remove(tallies.keySet())
                        .put(ShardTally.newKey(random), sum.encode()));
    }
}
