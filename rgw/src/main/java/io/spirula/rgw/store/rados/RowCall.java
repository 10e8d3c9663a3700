package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.Failures;
import io.spirula.rgw.stream.Loop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call that concerns one row: finds the row's shard and tries again while the shard is another one than this gateway
 * knew, or cannot be written.
 */
final class RowCall<T> {
    private static final int QUICK_ATTEMPTS = 3;
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final int LONGEST_PAUSE = 20;

    private final ShardMap shards;
    private final Bytes row;
    private final Reactor reactor;
    private final ShardCare care;
    private final long deadline;
    private final Duration timeout;
    private final Function<Shard, CompletableFuture<Optional<T>>> attempt;
    private int attempts;
    private @Nullable T result;

    /** @param attempt returns the result, or nothing if it must be tried again with the shard's newer state */
    RowCall(ShardMap shards, Bytes row, StoreContext context, Function<Shard, CompletableFuture<Optional<T>>> attempt) {
        this.shards = shards;
        this.row = row;
        reactor = context.reactor();
        care = context.care();
        timeout = context.settings().timeout();
        this.attempt = attempt;
        deadline = reactor.clock().nanoTime() + timeout.toNanos();
    }

    @SuppressWarnings("NullAway") // the loop ends with a result
    CompletableFuture<T> start() {
        return Loop.whileTrue(this::next).thenApply(v -> result);
    }

    private CompletableFuture<Boolean> next() {
        if (reactor.clock().nanoTime() - deadline > 0) {
            return CompletableFuture.failedFuture(new StoreException("table '" + shards.table + "': a row could not be "
                    + "reached for " + timeout.toSeconds() + " s, because its shard is busy or keeps changing"));
        }
        Shard shard = shards.find(row);
        if (shards.isBehind()) {
            return shards.synchronize().thenApply(v -> true);
        }
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        attempt.apply(shard).whenComplete((found, error) -> {
            if (error != null) {
                failed(shard, StoreFailure.of(error), done);
            } else if (found.isPresent()) {
                result = found.get();
                done.complete(false);
            } else if (attempts++ < QUICK_ATTEMPTS) {
                done.complete(true);
            } else {
                reactor.schedule(
                        PAUSE.multipliedBy(Math.min(attempts - QUICK_ATTEMPTS, LONGEST_PAUSE)),
                        () -> done.complete(true));
            }
        });
        return done;
    }

    /** If only a later shard is missing, it was merged into another one, or the table was dropped. */
    private void failed(Shard shard, StoreException error, CompletableFuture<Boolean> done) {
        if (!(error instanceof StoreException.Missing)) {
            done.completeExceptionally(error);
        } else if (shard.row.isEmpty()) {
            shards.reset();
            done.completeExceptionally(new StoreException.Missing("table '" + shards.table + "' does not exist"));
        } else {
            care.lost(shards, shard).whenComplete((v, failure) -> Failures.settle(done, true, failure));
        }
    }
}
