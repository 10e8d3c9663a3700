package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardState.Phase;
import io.spirula.rgw.store.rados.omap.ShardState.ShardRef;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import io.spirula.rgw.store.rados.summary.SummaryKeys;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Merges a shard into its predecessor, the lower shard:
 *
 * <ol>
 *   <li>The next shard becomes MERGING: from here on, writes to it wait. Its state has a unique name for this merge.
 *   <li>The lower one becomes ABSORBING, with the same name. It gets the other one's entries, which are not visible
 *       there as long as that one is the next shard, and its tallies.
 *   <li>The lower one records that it has all entries, and the next shard is removed. A gateway that finds it missing
 *       reads the lower shard, and completes the merge.
 *   <li>The lower one becomes OPEN with a larger range.
 * </ol>
 *
 * Each step is a conditional write of one object, so any gateway can go on where another one has stopped, and several
 * can do so at the same time. A shard that is MERGING can become OPEN again at any time. Then it never has the same
 * name again, so the merge is over, and the lower shard returns to its old state.
 */
record ShardMerge(RandomGenerator random, ShardMap shards, ShardOmapStore objects, TableShard lower) {
    private static final List<Bytes> MERGED =
            List.of(OmapKeys.MERGED_STATE, OmapKeys.MERGED_TALLY, OmapKeys.MERGED_COMPLETELY);

    ShardMerge(RandomGenerator random, ShardMap shards, TableShard lower) {
        this(random, shards, shards.objects(), lower);
    }

    /**
     * Merges two open shards. Returns false if one of them has changed.
     *
     * @param state the lower shard's state
     * @param upper the lower shard's link to the next shard
     * @param upperState the state of the next shard
     */
    CompletableFuture<Boolean> merge(ShardState state, ShardRef upper, ShardState upperState) {
        ShardRef name = new ShardRef(upper.row(), shards.newObject());
        ShardState merging = new ShardState(Phase.MERGING, upperState.next(), name);
        ShardState absorbing = new ShardState(Phase.ABSORBING, upper, name);
        return ShortCircuitSteps.run(
                () -> objects.write(upper.object(), ShardWrite.of(upperState).state(merging)),
                () -> absorb(state, absorbing, upper)
                        .thenCompose(begun -> begun ? ShortCircuitSteps.done(true) : reopen(upper.object(), merging)),
                () -> finish(absorbing));
    }

    private CompletableFuture<Boolean> absorb(ShardState state, ShardState absorbing, ShardRef upper) {
        return new ShardCountersReader(objects, random).shard(upper.object()).thenCompose(sum -> {
            ShardState merged = new ShardState(Phase.OPEN, sum.state().next(), null);
            return objects.write(
                    lower.object,
                    ShardWrite.of(state)
                            .state(absorbing)
                            .put(OmapKeys.MERGED_STATE, merged.encode())
                            .put(OmapKeys.MERGED_TALLY, sum.tally().encode()));
        });
    }

    /**
     * Cancels a merge of two shards: reopens the upper shard, which was to be merged away, for writes. Always returns
     * false, for "not merged".
     */
    CompletableFuture<Boolean> reopen(Bytes upper, ShardState merging) {
        ShardState open = new ShardState(Phase.OPEN, merging.next(), null);
        return objects.write(upper, ShardWrite.of(merging).state(open)).thenApply(done -> false);
    }

    /** Continues a merge that any gateway has started. Returns false if another gateway has advanced it first. */
    CompletableFuture<Boolean> finish(ShardState absorbing) {
        ShardRef upper = absorbing.next();
        if (upper == null) {
            return ShortCircuitSteps.done(false);
        }
        return objects.state(upper.object())
                .thenCompose(merging -> merging.phase() == Phase.MERGING && merging.hasSameMove(absorbing)
                        ? move(absorbing, upper, merging)
                        : cancel(absorbing, upper))
                .exceptionallyCompose(RadosErrors.ifMissing(() -> complete(absorbing, upper)));
    }

    private CompletableFuture<Boolean> move(ShardState absorbing, ShardRef upper, ShardState merging) {
        ShardEntryCopier copy = new ShardEntryCopier(objects, lower.object, absorbing, null);
        return ShortCircuitSteps.run(
                () -> copy.write(ShardEntryReader.ofEntries(objects, upper.object(), merging, Bytes.EMPTY))
                        .exceptionallyCompose(
                                FutureFailures.on(StoreException.Full.class, () -> abort(absorbing, upper, merging))),
                () -> objects.write(
                        lower.object, ShardWrite.of(absorbing).put(OmapKeys.MERGED_COMPLETELY, upper.object())),
                () -> objects.remove(upper.object(), merging),
                () -> complete(absorbing, upper));
    }

    /**
     * Cancels a merge of two shards because the pool is full. The upper shard accepts no writes during the merge, so
     * cancelling lets clients delete its entries again.
     */
    private CompletableFuture<Boolean> abort(ShardState absorbing, ShardRef upper, ShardState merging) {
        return reopen(upper.object(), merging).thenCompose(x -> finish(absorbing));
    }

    /**
     * Completes a merge after the upper shard's object was removed: the lower shard becomes OPEN with the combined
     * range.
     */
    private CompletableFuture<Boolean> complete(ShardState absorbing, ShardRef upper) {
        return objects.read(lower.object, MERGED).thenCompose(found -> {
            if (!found.state().equals(absorbing)) {
                return ShortCircuitSteps.done(false);
            }
            if (found.get(OmapKeys.MERGED_COMPLETELY).isEmpty()) { // No merge has removed the upper shard: it is lost.
                return cancel(absorbing, upper);
            }
            ShardState merged = ShardState.decode(found.get(OmapKeys.MERGED_STATE));
            ShardWrite write = ShardWrite.of(absorbing)
                    .state(merged)
                    .remove(MERGED)
                    .put(ShardCounters.newKey(random), found.get(OmapKeys.MERGED_TALLY));
            if (lower.isOnlyShard(merged)) { // Its writers will no longer maintain the summary.
                SummaryKeys.removeSummary(write);
            }
            return become(merged, write)
                    .whenComplete((done, error) -> shards.resharded(lower.row))
                    .thenCompose(done -> shards.forget(upper).thenApply(v -> done));
        });
    }

    private CompletableFuture<Boolean> cancel(ShardState absorbing, ShardRef upper) {
        ShardState open = new ShardState(Phase.OPEN, upper, null);
        ShardWrite write = ShardWrite.of(absorbing).state(open).remove(MERGED).removeRows(upper.row());
        return become(open, write).thenApply(done -> false);
    }

    private CompletableFuture<Boolean> become(ShardState to, ShardWrite write) {
        return objects.write(lower.object, write).thenApply(done -> {
            if (done) {
                lower.state = to;
            }
            return done;
        });
    }
}
