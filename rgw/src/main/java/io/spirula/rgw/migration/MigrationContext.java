package io.spirula.rgw.migration;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The services that the steps of a migration share. */
record MigrationContext(
        GatewayMetadata metadata,
        ObjectStorage storage,
        IdGenerator ids,
        BackgroundTasks background,
        RadosStore store,
        RepairProgress progress,
        MovePace pace) {
    /** Runs an action for each bucket that may have objects, and stops at the first failure. */
    CompletableFuture<Void> eachBucket(Function<Bucket, CompletableFuture<?>> action) {
        Function<List<Bucket>, CompletableFuture<?>> visit = page -> AsyncLoop.each(
                page,
                bucket -> action.apply(bucket).thenApply(x -> true).exceptionally(BucketRegistry.ifRemoved(false)));
        BucketRegistry buckets = metadata.buckets();
        return buckets.orphans()
                .thenCompose(visit::apply)
                .thenCompose(x -> AsyncLoop.<Bucket>pages(
                        last -> buckets.list(last == null ? "" : last.tenant(), last == null ? "" : last.name(), 100),
                        visit));
    }

    /** Passes all moves that a plan needs to a visitor, a few at a time. */
    CompletableFuture<Void> scan(MigrationPlan plan, Function<List<PendingMove>, CompletableFuture<?>> visitor) {
        return eachBucket(bucket ->
                        new MisplacedDataScan(metadata, storage, ids, bucket, plan, progress, visitor).run(Bytes.EMPTY))
                .thenCompose(x -> new MisplacedPackScan(metadata.buckets(), storage, ids, plan).run(progress, visitor));
    }

    /**
     * Repeats a check until it returns an empty text, and reports any other as the reason for the wait. Returns false
     * if the time is up before.
     */
    CompletableFuture<Boolean> await(Duration most, Supplier<CompletableFuture<String>> check) {
        long startNanos = ids.clock().nanoTime();
        return AsyncLoop.retry(attempt -> check.get().thenCompose(reason -> {
            Duration waited = Duration.ofNanos(ids.clock().nanoTime() - startNanos);
            if (reason.isEmpty() || waited.compareTo(most) >= 0) {
                return completedFuture(AttemptOutcome.done(reason.isEmpty()));
            }
            pace.requireGoingOn();
            progress.say("waiting for " + reason);
            Duration pause = Duration.ofSeconds(Math.clamp(waited.toSeconds() / 4, 10, 300));
            return AsyncLoop.pause(store.reactor(), pause).thenApply(x -> AttemptOutcome.again());
        }));
    }
}
