package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Sums the per-gateway counters ({@link ShardCounters}) of one shard. */
record ShardCountersReader(ShardOmapStore objects, RandomGenerator random) {
    /**
     * The number of per-gateway counter records in a shard at which they are compacted into one. They accumulate
     * because each gateway process leaves its records behind when it exits.
     */
    static final int MANY_TALLIES = 256;

    /** A shard's state and the sum of its per-gateway counters. */
    record ShardTotals(ShardState state, ShardCounters tally) {}

    CompletableFuture<ShardTotals> shard(Bytes object) {
        Map<Bytes, Bytes> found = new HashMap<>();
        return objects.listAll(object, OmapKeys.TALLIES, page -> {
                    if (page.state().phase() == ShardState.Phase.DROPPED) {
                        throw new StoreException.TableOrBlobNotFound("the table is being removed");
                    }
                    page.pairs().forEach(pair -> found.put(pair.getKey(), pair.getValue()));
                })
                .thenCompose(state -> {
                    ShardCounters sum = found.values().stream()
                            .map(ShardCounters::decode)
                            .reduce(ShardCounters.ZERO, ShardCounters::plus);
                    ShardTotals result = new ShardTotals(state, sum);
                    return found.size() < MANY_TALLIES || state.phase() != ShardState.Phase.OPEN
                            ? CompletableFuture.completedFuture(result)
                            : merge(object, state, found, sum).thenApply(done -> result);
                });
    }

    /**
     * Compacts a shard's per-gateway counter records into one, unless any of them has changed since it was read. A
     * gateway whose record is removed starts a new record under a new omap key.
     */
    private CompletableFuture<Boolean> merge(
            Bytes object, ShardState state, Map<Bytes, Bytes> tallies, ShardCounters sum) {
        return objects.write(
                object,
                ShardWrite.of(state)
                        .expect(tallies)
                        .remove(tallies.keySet())
                        .put(ShardCounters.newKey(random), sum.encode()));
    }
}
