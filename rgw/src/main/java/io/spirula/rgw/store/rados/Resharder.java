package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardState.Phase;
import io.spirula.rgw.store.rados.omap.ShardState.ShardRef;
import io.spirula.rgw.stream.BackgroundTasks;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Reshards tables, such as bucket indexes, in the background. Splits shards that are too large or too busy, merges
 * small ones, and finishes splits and merges that other gateways have abandoned. A failure is logged and counted, and a
 * later write to the shard triggers another attempt.
 *
 * <p>Two shards are merged if their total size is below a quarter of the split threshold. A busy shard is split only if
 * it has at least that size. These margins keep shards from being split and merged in turn.
 */
final class Resharder {
    private static final int PARALLEL = 2;

    private final RandomGenerator random;
    private final RadosStoreSettings settings;
    private final Reactor reactor;
    private final BackgroundTasks background;
    /**
     * The timers that wait before this gateway takes over another gateway's stalled split, merge or seal. They are
     * cancelled on close.
     */
    private final IdentityHashMap<CompletableFuture<Boolean>, Reactor.Timer> timers = new IdentityHashMap<>();

    private int running;
    private boolean closed;

    Resharder(Reactor reactor, RandomGenerator random, RadosStoreSettings settings) {
        this.random = random;
        this.settings = settings;
        this.reactor = reactor;
        background = new BackgroundTasks(reactor.clock());
    }

    /** Returns the log and the counter for failures of the store's background work. */
    BackgroundTasks background() {
        return background;
    }

    /** Reads a shard's state. */
    CompletableFuture<ShardState> refresh(ShardMap shards, TableShard shard) {
        return shards.objects().state(shard.object).thenApply(found -> {
            recordState(shards, shard, found);
            return found;
        });
    }

    /**
     * Caches the state that an operation has read from a shard. If a split, merge or seal is in progress, starts to
     * monitor it, to take it over if it stalls.
     *
     * @throws StoreException.TableOrBlobNotFound if the table is being removed
     */
    void recordState(ShardMap shards, TableShard shard, ShardState state) {
        if (state.phase() == Phase.DROPPED) {
            throw new StoreException.TableOrBlobNotFound("table '" + shards.table + "' is being removed");
        }
        shard.state = state;
        if (state.isTransient() && !shard.busy && !closed) {
            shard.busy = true;
            start("take over the resharding of table " + shards.table, () -> watch(shards, shard, state), () -> {
                shard.busy = false;
                changed(shards, shard, 0);
            });
        }
    }

    /**
     * Waits until another gateway's split, merge or seal of a shard has ended. Takes over the operation if that gateway
     * makes no progress.
     */
    CompletableFuture<Boolean> watch(ShardMap shards, TableShard shard, ShardState state) {
        return AsyncLoop.follow(
                        Bytes.EMPTY,
                        before -> pause().thenCompose(v -> progress(shards, shard, state))
                                .thenApply(now -> now.equals(before) ? Optional.empty() : Optional.of(now)))
                .thenCompose(v -> shards.objects().state(shard.object))
                .thenCompose(
                        found -> found.equals(state) ? takeOver(shards, shard, state) : ShortCircuitSteps.done(false));
    }

    private CompletableFuture<Boolean> pause() {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        timers.put(over, reactor.schedule(settings.takeover(), () -> {
            timers.remove(over);
            over.complete(true);
        }));
        return over;
    }

    /**
     * Returns a progress marker of another gateway's shard split. If the marker stops changing while entries are being
     * copied, the split has stalled. In all other phases the marker is empty, because taking over is harmless then.
     */
    private CompletableFuture<Bytes> progress(ShardMap shards, TableShard shard, ShardState state) {
        ShardRef target = state.moving();
        return target != null && state.isLogging()
                ? new ShardSplit(random, shards, shard).progress(target)
                : CompletableFuture.completedFuture(Bytes.EMPTY);
    }

    /** Finishes or rolls back a split, a merge or a seal that another gateway started, without waiting for it. */
    CompletableFuture<Boolean> takeOver(ShardMap shards, TableShard shard, ShardState state) {
        return switch (state.phase()) {
            case ABSORBING -> new ShardMerge(random, shards, shard).finish(state);
            case SEALING -> new TableSealer(this, shards).end(shard, state);
            case MERGING -> shards.predecessor(shard).thenCompose(lower -> finishMerge(shards, lower, shard, state));
            default -> new ShardSplit(random, shards, shard).finish(state);
        };
    }

    /**
     * Resolves an abandoned merge of this shard into the preceding shard. Finishes the merge if the preceding shard has
     * begun to absorb this one. Otherwise cancels the merge and reopens this shard for writes.
     */
    private CompletableFuture<Boolean> finishMerge(
            ShardMap shards, TableShard lower, TableShard shard, ShardState state) {
        ShardMerge merge = new ShardMerge(random, shards, lower);
        return shards.objects()
                .state(lower.object)
                .thenCompose(
                        found -> found.hasSameMove(state) ? merge.finish(found) : merge.reopen(shard.object, state))
                .exceptionallyCompose(RadosErrors.ifMissing(() -> merge.reopen(shard.object, state)));
    }

    /**
     * Handles a shard whose RADOS object is missing. Returns true if the shard is lost: its predecessor still links to
     * it, and is not merging it. If the shard was merged into its predecessor, finishes the merge if necessary. If the
     * predecessor is missing, too, handles that one first.
     */
    CompletableFuture<Boolean> handleMissingShard(ShardMap shards, TableShard shard) {
        return shards.predecessor(shard).thenCompose(before -> handleMissingShard(shards, before, shard));
    }

    private CompletableFuture<Boolean> handleMissingShard(ShardMap shards, TableShard before, TableShard shard) {
        return refresh(shards, before)
                .thenCompose(state -> {
                    boolean isLinked = shard.link().equals(state.next());
                    return isLinked && state.phase() == Phase.ABSORBING
                            ? new ShardMerge(random, shards, before)
                                    .finish(state)
                                    .thenApply(v -> false)
                            : ShortCircuitSteps.done(isLinked);
                })
                .exceptionallyCompose(RadosErrors.ifMissing(() -> {
                    if (!before.row.isEmpty()) {
                        shards.forgetState(before); // Its cached link would lead here again.
                        return handleMissingShard(shards, before).thenApply(lost -> false);
                    }
                    shards.reset();
                    return ShortCircuitSteps.done(false);
                }))
                .thenCompose(lost -> lost
                        ? ShortCircuitSteps.done(true)
                        : shards.forget(shard.link())
                                .thenApply(v -> false)
                                .exceptionallyCompose(
                                        RadosErrors.ifMissingOrDamaged(() -> ShortCircuitSteps.done(false))));
    }

    /**
     * Accounts for a write that has changed a shard's estimated size by {@code weight} bytes. After enough growth or
     * shrinkage, checks the shard's size, and splits or merges it if necessary.
     */
    void changed(ShardMap shards, TableShard shard, long weight) {
        long limit = settings.shardBytes();
        shard.bytesUntilSplitCheck -= Math.max(0, weight);
        shard.bytesRemoved = Math.max(0, shard.bytesRemoved - weight);
        if (shard.busy || running >= PARALLEL || closed) {
            if (shard.bytesUntilSplitCheck < 0 || shard.bytesRemoved > limit / 16) {
                shards.deferred.add(shard);
            }
            return;
        }
        if (shard.bytesUntilSplitCheck < 0) {
            shard.bytesUntilSplitCheck = limit / 4;
            inBackground("split", shards, shard, () -> splitIfLarge(shards, shard, limit));
        } else if (shard.bytesRemoved > limit / 16) {
            shard.bytesRemoved = 0;
            inBackground("merge", shards, shard, () -> mergeIfSmall(shards, shard, limit / 4));
        }
    }

    /** Splits a busy shard at the row that halves its write load, unless the shard is small. */
    void overloaded(ShardMap shards, TableShard shard, Bytes row) {
        if (!shard.busy && running < PARALLEL && !closed) {
            inBackground("split", shards, shard, () -> splitUnlessSmall(shards, shard, row));
        }
    }

    private CompletableFuture<Boolean> splitUnlessSmall(ShardMap shards, TableShard shard, Bytes row) {
        return new ShardCountersReader(shards.objects(), random)
                .shard(shard.object)
                .thenCompose(sum -> {
                    ShardState state = sum.state();
                    return state.phase() == Phase.OPEN
                                    && state.covers(row)
                                    && sum.tally().weight() >= settings.shardBytes() / 4
                            ? new ShardSplit(random, shards, shard).splitAt(state, row)
                            : ShortCircuitSteps.done(false);
                });
    }

    private CompletableFuture<Boolean> splitIfLarge(ShardMap shards, TableShard shard, long limit) {
        return new ShardCountersReader(shards.objects(), random)
                .shard(shard.object)
                .thenCompose(sum -> {
                    long size = sum.tally().weight();
                    shard.indivisibleBytes = size < limit ? 0 : Math.min(size, shard.indivisibleBytes);
                    // Reading a shard of one row again only when it has doubled keeps the cost of a write constant.
                    long due = Math.max(limit, 2 * shard.indivisibleBytes);
                    if (size < due || sum.state().phase() != Phase.OPEN || shard.isSpilling()) {
                        shard.bytesUntilSplitCheck = Math.max(limit / 64, Math.min(limit, due - size) / 4);
                        return ShortCircuitSteps.done(false);
                    }
                    return new ShardSplit(random, shards, shard).split(sum.state(), size, limit);
                });
    }

    /** Packing removes bodies all the time, so after it a shard is read only if its size estimate is small. */
    private CompletableFuture<Boolean> mergeIfSmall(ShardMap shards, TableShard shard, long limit) {
        if (shard.hasDeletions) {
            shard.hasDeletions = false;
            return mergeWhileSmall(shards, shard, limit);
        }
        return new ShardCountersReader(shards.objects(), random)
                .shard(shard.object)
                .thenCompose(sum -> sum.tally().weight() < limit / 2
                        ? mergeWhileSmall(shards, shard, limit)
                        : ShortCircuitSteps.done(false));
    }

    /** Merges a shard with adjacent shards as long as the estimated size of a pair is below {@code limit} bytes. */
    private CompletableFuture<Boolean> mergeWhileSmall(ShardMap shards, TableShard shard, long limit) {
        return AsyncLoop.iterate(
                shard,
                small -> mergeNext(shards, small, limit).thenCompose(merged -> {
                    if (merged) {
                        return CompletableFuture.completedFuture(LoopStep.next(small));
                    }
                    return shards.predecessor(small)
                            .thenCompose(lower -> mergeNext(shards, lower, limit)
                                    .thenApply(done -> done ? LoopStep.next(lower) : LoopStep.last(true)));
                }));
    }

    private CompletableFuture<Boolean> mergeNext(ShardMap shards, TableShard lower, long limit) {
        ShardOmapStore objects = shards.objects();
        return refresh(shards, lower).thenCompose(state -> {
            ShardRef upper = state.next();
            if (upper == null || state.phase() != Phase.OPEN) {
                return ShortCircuitSteps.done(false);
            }
            return objects.state(upper.object()).thenCompose(upperState -> {
                ShardEntryReader first = ShardEntryReader.ofEntries(objects, lower.object, state, Bytes.EMPTY);
                ShardEntryReader second = ShardEntryReader.ofEntries(objects, upper.object(), upperState, Bytes.EMPTY);
                return ShortCircuitSteps.run(
                        () -> ShortCircuitSteps.done(upperState.phase() == Phase.OPEN),
                        () -> first.remainingBelow(limit)
                                .thenCompose(second::remainingBelow)
                                .thenApply(remaining -> remaining > 0),
                        () -> new ShardMerge(random, shards, lower).merge(state, upper, upperState));
            });
        });
    }

    private void inBackground(
            String verb, ShardMap shards, TableShard shard, Supplier<CompletableFuture<Boolean>> work) {
        running++;
        shard.busy = true;
        start(verb + " shards of table " + shards.table, work, () -> {
            running--;
            shard.busy = false;
            for (int left = shards.deferred.size();
                    left > 0 && running < PARALLEL && !shards.deferred.isEmpty();
                    left--) {
                changed(shards, shards.deferred.removeFirst(), 0);
            }
        });
    }

    private void start(String task, Supplier<CompletableFuture<Boolean>> work, Runnable afterwards) {
        background.start(
                task,
                () -> work.get()
                        .exceptionallyCompose(error -> isHarmless(error)
                                ? ShortCircuitSteps.done(false)
                                : CompletableFuture.failedFuture(error)),
                afterwards);
    }

    /**
     * Returns whether a resharding error can be ignored: another gateway has taken over, the shard is gone, or the
     * store is closed.
     */
    private boolean isHarmless(Throwable error) {
        Throwable cause = Futures.cause(error);
        return closed
                || cause instanceof ShardEntryReader.ShardStateChangedException
                || cause instanceof StoreException.TableOrBlobNotFound;
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        timers.values().forEach(Reactor.Timer::cancel);
        timers.clear();
    }
}
