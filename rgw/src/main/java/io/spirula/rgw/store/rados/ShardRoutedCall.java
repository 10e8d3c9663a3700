package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.ShardState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A read or write of one row. Routes it to the row's shard, and retries until a deadline while resharding has moved the
 * row or blocks writes.
 */
final class ShardRoutedCall<T> {
    private static final int QUICK_ATTEMPTS = 3;
    private static final RetryBackoff RETRY = new RetryBackoff(Duration.ofMillis(10), Duration.ofMillis(200), 1.17);

    private final ShardMap shards;
    private final Bytes row;
    private final Reactor reactor;
    private final Resharder resharder;
    private final RetryBackoff.Retries retries;
    private final Duration timeout;
    private final Function<TableShard, CompletableFuture<AttemptOutcome<T>>> attempt;
    private int refusals;
    private boolean hasLookedUp;

    /** The first row of the closest shard so far. */
    private Bytes closest = Bytes.EMPTY;

    /**
     * Creates a read or write of one table row that is retried until it reaches the right shard.
     *
     * @param attempt makes one attempt on the shard that holds the row according to the cached shard map
     */
    ShardRoutedCall(
            ShardMap shards,
            Bytes row,
            RadosStoreContext context,
            Function<TableShard, CompletableFuture<AttemptOutcome<T>>> attempt) {
        this.shards = shards;
        this.row = row;
        reactor = context.reactor();
        resharder = context.resharder();
        timeout = context.settings().timeout();
        this.attempt = attempt;
        retries = RETRY.start(reactor.clock(), context.random(), timeout);
    }

    CompletableFuture<T> start() {
        return AsyncLoop.retry(number -> next());
    }

    private CompletableFuture<AttemptOutcome<T>> next() {
        if (retries.isExpired()) {
            return CompletableFuture.failedFuture(new StoreException("table '" + shards.table + "': a row could not be "
                    + "reached for " + timeout.toSeconds() + " s, because its shard is busy or keeps changing"));
        }
        if (!hasLookedUp && shards.needsLookUp(row)) {
            hasLookedUp = true; // A stale directory would lead to the same shard again.
            return shards.lookUp(row).thenApply(v -> AttemptOutcome.again());
        }
        TableShard shard = shards.find(row);
        if (shard.row.compareTo(closest) > 0) { // Following links needs no pauses.
            closest = shard.row;
            refusals = 0;
        }
        return attempt.apply(shard)
                .thenCompose(this::pauseIfRefusedOften)
                .exceptionallyCompose(RadosErrors.ifMissing(() -> missing(shard)))
                .exceptionallyCompose(error -> Futures.cause(error) instanceof StoreException.Damaged damage
                        ? bypass(
                                shard,
                                damage.row().isEmpty()
                                        ? new StoreException.Damaged(String.valueOf(damage.getMessage()), shard.row)
                                        : damage)
                        : CompletableFuture.failedFuture(error));
    }

    private CompletableFuture<AttemptOutcome<T>> pauseIfRefusedOften(AttemptOutcome<T> outcome) {
        if (outcome instanceof AttemptOutcome.Done || refusals++ < QUICK_ATTEMPTS) {
            return CompletableFuture.completedFuture(outcome);
        }
        return AsyncLoop.pause(reactor, retries.next()).thenApply(v -> outcome);
    }

    /**
     * Handles a missing shard object. If it is the first shard, the table does not exist or has lost that shard. A
     * later shard is lost, or else it was merged or its table was dropped, and the call is retried.
     */
    private CompletableFuture<AttemptOutcome<T>> missing(TableShard shard) {
        if (shard.row.isEmpty()) {
            shards.reset();
            return bypass(shard, new StoreException.TableOrBlobNotFound("table '" + shards.table + "' does not exist"));
        }
        return resharder.handleMissingShard(shards, shard).thenApply(lost -> {
            if (lost) {
                throw shards.lost(shard);
            }
            return AttemptOutcome.again();
        });
    }

    /** Retries the call if the row belongs to an intact shard behind a damaged one, and fails it otherwise. */
    private CompletableFuture<AttemptOutcome<T>> bypass(TableShard damaged, StoreException error) {
        ShardState state = damaged.state;
        if (row.equals(damaged.row) || state != null && state.phase() == ShardState.Phase.REBUILDING) {
            return CompletableFuture.failedFuture(error);
        }
        return shards.addShardsInPool(reactor.clock().nanoTime())
                .thenCompose(v -> shards.find(row).object.equals(damaged.object)
                        ? CompletableFuture.failedFuture(error)
                        : CompletableFuture.completedFuture(AttemptOutcome.again()));
    }
}
