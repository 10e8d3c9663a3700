package io.spirula.rgw.lifecycle;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.ClockGuard;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.lifecycle.LifecycleProgress.Status;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.WorkDivision.Role;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Applies the lifecycle rules of all buckets. Several gateways may do so at the same time: each bucket is processed by
 * one of them, once a day. A gateway whose clock is not trusted begins no pass.
 *
 * @param day the length of a day, which tests shorten (rgw_lc_debug_interval)
 */
public record LifecycleWorker(
        GatewayMetadata metadata, ObjectStorage storage, IdGenerator ids, BackgroundTasks background, Duration day) {
    /** The bucket document that suspends the rules, because an import has copied only a part of the versions. */
    public static final String SUSPENDED = "lifecycle-suspended";

    private static final String KIND = "lifecycle";
    private static final String PROGRESS = "progress";

    /**
     * The duration of a gateway's lease on a bucket's lifecycle pass. Another gateway takes over if the stored progress
     * has not been renewed for this time.
     */
    private static final Duration LEASE = Duration.ofMinutes(10);

    /** Returns the time after which to call {@link #run} again. */
    public Duration period() {
        return day.dividedBy(50);
    }

    /** Processes the buckets of this gateway's share that are due today, unless another gateway is at work there. */
    public CompletableFuture<Void> run() {
        return metadata.division().each(Role.LIFECYCLE, bucket -> attempt(bucket, false));
    }

    /** Processes all buckets now, even if they have been processed today. */
    public CompletableFuture<Void> processAll() {
        return metadata.buckets().each(bucket -> attempt(bucket, true));
    }

    /** Applies a bucket's lifecycle rules. After a failure, the worker does the other buckets before it fails, too. */
    private CompletableFuture<Boolean> attempt(Bucket bucket, boolean now) {
        CompletableFuture<Boolean> pass = FutureFailures.attempt(
                        () -> process(bucket, now).thenApply(unused -> true))
                .exceptionally(BucketRegistry.ifRemoved(false));
        return background
                .run("apply the lifecycle of bucket " + bucket.name(), () -> pass)
                .thenCompose(ignored -> pass)
                .exceptionally(error -> {
                    throw new StoreException("bucket " + bucket.name() + ": " + BackgroundTasks.reason(error));
                });
    }

    /** Returns how far the rules of a bucket have been applied. */
    public CompletableFuture<LifecycleProgress> progress(Bucket bucket) {
        return storage.settings(bucket).find(KIND, PROGRESS).thenApply(LifecycleProgress::of);
    }

    /** Processes one bucket now, even if it has been processed today. */
    public CompletableFuture<Void> process(Bucket bucket) {
        return process(bucket, true);
    }

    private CompletableFuture<Void> process(Bucket bucket, boolean now) {
        if (bucket.document(LifecycleConfiguration.DOCUMENT) == null || bucket.document(SUSPENDED) != null) {
            return CompletableFuture.completedFuture(null);
        }
        if (!ids.clock().isTrusted()) {
            return now
                    ? CompletableFuture.failedFuture(new StoreException(
                            "nothing expires while this host's clock is in doubt: correct it, or see clock_jump_hold"))
                    : CompletableFuture.completedFuture(null);
        }
        NamedDocumentStore settings = storage.settings(bucket);
        return settings.find(KIND, PROGRESS).thenCompose(stored -> {
            LifecycleProgress begun = begin(LifecycleProgress.of(stored), now);
            if (begun == null) {
                return CompletableFuture.completedFuture(null);
            }
            BucketPassLease lease = new BucketPassLease(settings, begun);
            return settings.replace(KIND, PROGRESS, stored, begun.toDocument())
                    .thenCompose(won -> won ? process(bucket, lease) : CompletableFuture.completedFuture(null));
        });
    }

    private CompletableFuture<Void> process(Bucket bucket, BucketPassLease lease) {
        CompletableFuture<Void> pass =
                new BucketLifecyclePass(metadata, storage, ids, background, bucket, day, lease).run();
        return pass.handle((x, error) -> error == null ? Status.COMPLETE : Status.FAILED)
                .thenCompose(lease::end)
                .thenCompose(x -> pass);
    }

    /**
     * Returns the progress with which to start or resume a bucket's lifecycle pass, or null if none is due or another
     * gateway holds the lease.
     */
    private @Nullable LifecycleProgress begin(LifecycleProgress last, boolean evenIfDone) {
        Instant now = ids.clock().steadyNow();
        boolean unfinished = last.status() == Status.PROCESSING || last.status() == Status.FAILED;
        if (unfinished && !evenIfDone) {
            return ClockGuard.isPending(last.renewed().plus(LEASE), LEASE, now)
                    ? null
                    : last.with(Status.PROCESSING, now, last.cursor());
        }
        return evenIfDone || dayOf(last.started()) != dayOf(now)
                ? new LifecycleProgress(Status.PROCESSING, now, now, Bytes.EMPTY)
                : null;
    }

    private long dayOf(Instant time) {
        return Math.floorDiv(time.toEpochMilli(), day.toMillis());
    }

    /** This gateway's lease on a bucket's lifecycle pass. It ends when another gateway changes the stored progress. */
    final class BucketPassLease {
        private final NamedDocumentStore settings;
        private LifecycleProgress progress;

        private BucketPassLease(NamedDocumentStore settings, LifecycleProgress progress) {
            this.settings = settings;
            this.progress = progress;
        }

        Bytes cursor() {
            return progress.cursor();
        }

        /** Records the progress. Returns false if another gateway has taken over. */
        CompletableFuture<Boolean> renew(Bytes cursor) {
            return replace(progress.with(Status.PROCESSING, ids.clock().steadyNow(), cursor));
        }

        private CompletableFuture<Boolean> end(Status status) {
            return replace(progress.with(status, ids.clock().steadyNow(), progress.cursor()));
        }

        private CompletableFuture<Boolean> replace(LifecycleProgress next) {
            String before = progress.toDocument();
            progress = next;
            return settings.replace(KIND, PROGRESS, before, next.toDocument());
        }
    }
}
