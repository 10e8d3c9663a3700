package io.spirula.rgw.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.env.Futures;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The one way in which a change of a version reaches a bucket's index: through a list of steps, into one transaction.
 * {@link ObjectStorage#steps} has the steps of every change, and {@link ObjectStorage#objects} adds those of requests.
 */
public record CommitSteps(List<CommitStep> steps) {
    /** Returns these steps and a further one. */
    public CommitSteps and(CommitStep step) {
        return new CommitSteps(Stream.concat(steps.stream(), Stream.of(step)).toList());
    }

    /**
     * Commits a change like {@link Table#commit}. A failure after the commit is a plain {@link StoreException}, so that
     * nobody takes it for a refusal.
     */
    public CompletableFuture<Boolean> commit(
            VersionChange change, Function<RowCompareAndSet, CompletableFuture<Boolean>> index) {
        List<CommitStep.FollowUp> followUps =
                steps.stream().map(step -> step.prepare(change)).toList();
        return index.apply(change.row())
                .thenCompose(held -> !held
                        ? completedFuture(false)
                        : CompletableFuture.allOf(followUps.stream()
                                        .map(CommitStep.FollowUp::run)
                                        .toArray(CompletableFuture[]::new))
                                .handle((x, error) -> {
                                    if (error != null) {
                                        throw new StoreException(
                                                "a change has taken effect, but " + BackgroundTasks.reason(error),
                                                Futures.cause(error));
                                    }
                                    return true;
                                }));
    }

    /** The step that keeps the counters of the bucket, which its quotas limit. */
    static CommitStep.FollowUp countUsage(VersionChange change) {
        ObjectVersion before = change.before();
        ObjectVersion after = change.after();
        if (before != null) {
            BucketIndexEntry.count(change.row(), before, -1);
        }
        if (after != null) {
            BucketIndexEntry.count(change.row(), after, 1);
        }
        return CommitStep.FollowUp.NONE;
    }

    /**
     * Returns the step that lists what a change makes unreachable. No download depends on a slot, so it is due at once.
     */
    static CommitStep listGarbage(IdGenerator ids, Duration delay) {
        return change -> {
            PackSlot slot = change.releasedSlot();
            if (slot != null) {
                new GarbageEntry(
                                Instant.EPOCH,
                                List.of(BlobRef.of(slot)),
                                change.version().name())
                        .addTo(change.row());
            } else if (!change.released().isEmpty()) {
                new GarbageEntry(
                                ids.steadyNow().plus(delay),
                                change.released(),
                                change.version().name())
                        .addTo(change.row());
            }
            return CommitStep.FollowUp.NONE;
        };
    }
}
