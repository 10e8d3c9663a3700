package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardState.Phase;
import io.spirula.rgw.store.rados.omap.ShardState.ShardRef;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Moves the upper half of a shard's rows to a new shard, in these phases of the old one:
 *
 * <ol>
 *   <li>COPYING: the new shard is created, and gets all entries. Meanwhile changes are also written to a log.
 *   <li>REPLAYING: the new shard gets the changes in that log, while new ones are written to a second log.
 *   <li>SPLITTING: writes to the upper half wait. The new shard gets the second log, which is short, and is opened.
 *   <li>TRIMMING: the new shard is the next one, and the writes go on there. The moved entries are removed, and the new
 *       shard is added to the table's summary.
 * </ol>
 *
 * In the first two phases the entries change while they are copied, so only the gateway that has begun the split can go
 * on, and only if it knows the outcome of all its writes. Otherwise another one cancels the split. (If the cluster
 * creates the new shard only after that, and the first gateway is dead, an unused object remains.) From then on, each
 * step is a conditional write of one object with the same result for all, so any gateway can go on where another one
 * has stopped, and several can do so at the same time.
 */
record ShardSplit(RandomGenerator random, ShardMap shards, ShardOmapStore objects, TableShard shard) {
    /** The number of sampled rows whose median becomes the split point. */
    private static final int SAMPLES = 256;

    /** The omap key in the new shard of a split that records the estimated bytes copied into it so far. */
    private static final Bytes COPIED = Bytes.of("\0ccopied");

    ShardSplit(RandomGenerator random, ShardMap shards, TableShard shard) {
        this(random, shards, shards.objects(), shard);
    }

    /**
     * Splits an open shard at its median row. If the shard turns out to be below the limit, only corrects its size
     * estimate. If the versions of one row take half of the limit, spills them to overflow segments instead.
     *
     * @param presumed the shard's estimated size in bytes, from its counters
     * @param limit the size in bytes at which a shard is split
     */
    CompletableFuture<Boolean> split(ShardState state, long presumed, long limit) {
        ShardEntryReader reader = ShardEntryReader.ofEntries(objects, shard.object, state, Bytes.EMPTY);
        SplitPointFinder middle = new SplitPointFinder(limit / SAMPLES);
        return AsyncLoop.whileTrue(() -> reader.next().thenApply(middle::add)).thenCompose(v -> {
            Bytes row = middle.get();
            Bytes large = middle.rowOfVersions(limit / 2);
            boolean needsSplit = middle.weight() >= limit && (large == null || !shard.spill(large));
            shard.indivisibleBytes = row == null && middle.weight() >= limit ? middle.weight() : 0;
            if (row == null || !needsSplit) {
                // The estimate may be too high, because changes do not always know what they replace.
                return objects.write(shard.object, change(state, state, middle.weight() - presumed));
            }
            return splitAt(state, row);
        });
    }

    /** Splits an open shard before a row, which lies in its range and is not its first one. */
    CompletableFuture<Boolean> splitAt(ShardState state, Bytes row) {
        ShardRef target = new ShardRef(row, shards.newObject());
        return copy(new ShardState(Phase.COPYING, state.next(), target), state, target);
    }

    /** Returns a write that changes a shard's state and adds {@code weight} bytes to its estimated size. */
    private ShardWrite change(ShardState from, ShardState to, long weight) {
        ShardWrite write = ShardWrite.of(from).state(to);
        if (weight != 0) {
            write.put(ShardCounters.newKey(random), new ShardCounters(weight, Map.of()).encode());
        }
        return write;
    }

    private CompletableFuture<Boolean> become(ShardState from, ShardState to, ShardWrite write) {
        return objects.write(shard.object, write).thenApply(done -> {
            if (done && from.equals(shard.state)) {
                shard.state = to;
            }
            return done;
        });
    }

    private CompletableFuture<Boolean> copy(ShardState copying, ShardState open, ShardRef target) {
        ShardState replaying = copying.in(Phase.REPLAYING);
        ShardState splitting = copying.in(Phase.SPLITTING);
        ShardEntryCopier copy = new ShardEntryCopier(objects, target.object(), ShardState.EMPTY_TARGET, COPIED);
        return ShortCircuitSteps.run(
                        () -> become(open, copying, change(open, copying, 0)),
                        () -> objects.create(
                                target.object(),
                                Map.of(
                                        OmapKeys.STATE,
                                        ShardState.EMPTY_TARGET.encode(),
                                        OmapKeys.FIRST_ROW,
                                        target.row())),
                        () -> copy.write(ShardEntryReader.ofEntries(objects, shard.object, copying, target.row())),
                        () -> become(copying, replaying, change(copying, replaying, 0)),
                        () -> copy.write(ShardEntryReader.ofLog(objects, shard.object, replaying, OmapKeys.FIRST_LOG)),
                        () -> become(replaying, splitting, change(replaying, splitting, 0)))
                .exceptionallyCompose(error -> abandon(target, RadosErrors.of(error)))
                .thenCompose(copied -> copied ? finish(splitting) : ShortCircuitSteps.done(false));
    }

    /**
     * Fails a split with {@code error}. Removes the new shard first if the source shard is gone or its state has
     * changed.
     */
    private CompletableFuture<Boolean> abandon(ShardRef target, StoreException error) {
        CompletableFuture<Boolean> failed = CompletableFuture.failedFuture(error);
        return error instanceof StoreException.TableOrBlobNotFound
                        || error instanceof ShardEntryReader.ShardStateChangedException
                ? objects.remove(target.object(), ShardState.EMPTY_TARGET).thenCompose(removed -> failed)
                : failed;
    }

    /** Returns the new shard's count of copied bytes, which shows whether the splitting gateway makes progress. */
    CompletableFuture<Bytes> progress(ShardRef target) {
        return objects.read(target.object(), Set.of(COPIED))
                .thenApply(found -> found.get(COPIED))
                .exceptionallyCompose(RadosErrors.ifMissing(() -> CompletableFuture.completedFuture(Bytes.EMPTY)));
    }

    /** Continues a split that any gateway has started. Returns false if another gateway has advanced it first. */
    CompletableFuture<Boolean> finish(ShardState state) {
        ShardRef target = state.moving();
        if (state.phase() == Phase.TRIMMING) {
            return trim(state);
        }
        if (target == null) {
            return ShortCircuitSteps.done(false);
        }
        return state.phase() == Phase.SPLITTING ? open(state, target) : cancel(state, target);
    }

    /**
     * Cancels a shard split and reopens the source shard for writes. The new shard's object is removed twice. The first
     * removal happens while the source shard still names the object, so that a crash cannot leak it. The second removal
     * follows the reopening, because the splitting gateway may have created the object in between. If that gateway
     * continues, it finds the new shard missing.
     */
    private CompletableFuture<Boolean> cancel(ShardState state, ShardRef target) {
        ShardState open = new ShardState(Phase.OPEN, state.next(), null);
        return remove(target)
                .thenCompose(removed -> become(state, open, withoutLogs(change(state, open, 0))))
                .thenCompose(opened -> opened ? remove(target).thenApply(v -> true) : ShortCircuitSteps.done(false));
    }

    private CompletableFuture<Boolean> remove(ShardRef target) {
        return objects.remove(target.object(), ShardState.EMPTY_TARGET)
                .exceptionallyCompose(RadosErrors.ifMissing(() -> ShortCircuitSteps.done(false)));
    }

    private static ShardWrite withoutLogs(ShardWrite write) {
        return write.removeRange(OmapKeys.FIRST_LOG, OmapKeys.END_OF_LOGS);
    }

    private CompletableFuture<Boolean> open(ShardState state, ShardRef target) {
        ShardState open = new ShardState(Phase.OPEN, state.next(), null);
        ShardState trimming = new ShardState(Phase.TRIMMING, target, null);
        ShardEntryCopier copy = new ShardEntryCopier(objects, target.object(), ShardState.EMPTY_TARGET, null);
        return copy.write(ShardEntryReader.ofLog(objects, shard.object, state, OmapKeys.SECOND_LOG))
                .thenCompose(copied -> copied
                        ? objects.write(target.object(), change(ShardState.EMPTY_TARGET, open, copy.weight()))
                        : ShortCircuitSteps.done(false)) // Another gateway has opened the new shard.
                .thenCompose(v -> new ShardCountersReader(objects, random).shard(target.object()))
                .thenCompose(moved -> {
                    long weight = moved.tally().weight();
                    return become(state, trimming, withoutLogs(change(state, trimming, -weight)));
                })
                .exceptionallyCompose(
                        RadosErrors.ifMissing(() -> cancel(state, target).thenApply(done -> false)))
                .thenCompose(done -> done ? trim(trimming) : ShortCircuitSteps.done(false));
    }

    private CompletableFuture<Boolean> trim(ShardState state) {
        ShardRef next = state.next();
        if (next == null) {
            throw new StoreException("shard " + shard.object + " has a damaged state");
        }
        ShardState open = new ShardState(Phase.OPEN, next, null);
        return become(state, open, change(state, open, 0).removeRows(next.row()))
                .thenApply(trimmed -> {
                    shards.follow(next);
                    shards.resharded(shard.row);
                    shards.resharded(next.row());
                    return trimmed;
                });
    }
}
