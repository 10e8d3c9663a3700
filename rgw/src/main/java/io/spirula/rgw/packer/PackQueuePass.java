package io.spirula.rgw.packer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.stream.DeferredFailure;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Works through the due tasks of one bucket. Continues after the failure of a task, and then fails at the end. */
final class PackQueuePass {
    private static final int PAGE = 32;
    private static final int PARALLEL = 4;

    /** The metadata of inspected packs, in sizes of a pack, from which they are compacted before more are read. */
    private static final int METADATA_IN_MEMORY = 2;

    private final BucketPacks bucket;
    private final boolean evenIfNotDue;
    private final Instant start;

    /** A task that fails stays in the queue, and is tried again when its lease has ended. */
    private final DeferredFailure failure = new DeferredFailure();

    /** The leased tasks of the present page, by the ids of their packs. */
    private final Map<String, List<PackTask>> leased = new TreeMap<>();

    private final List<PackInspection> sparse = new ArrayList<>();
    private final List<PackInspection> small = new ArrayList<>();
    private final List<PackCompaction> compactions = new ArrayList<>();
    private long metadataBytes;

    /** Prepares a pass. With {@code evenIfNotDue}, it ignores leases, and compacts each pack that has any garbage. */
    PackQueuePass(BucketPacks bucket, boolean evenIfNotDue) {
        this.bucket = bucket;
        this.evenIfNotDue = evenIfNotDue;
        start = bucket.now();
    }

    CompletableFuture<Void> run() {
        return failure.after(PackTask.FIRST
                .eachPageWhile(
                        bucket.index(),
                        PAGE,
                        entry -> evenIfNotDue || !PackTask.of(entry).due().isAfter(start),
                        this::runPage)
                .thenCompose(
                        unused -> evenIfNotDue || !bucket.isAnyPoolFull() ? CompletableFuture.allOf() : eraseEarly()));
    }

    private CompletableFuture<Void> runPage(List<Table.Entry> page) {
        leased.clear();
        return AsyncLoop.each(page, PAGE, entry -> lease(PackTask.of(entry))).thenCompose(unused -> {
            Queue<List<PackTask>> left = new ArrayDeque<>(leased.values());
            return AsyncLoop.whileTrue(() -> runSome(left).thenApply(done -> !left.isEmpty()));
        });
    }

    /** Takes and runs the tasks of as many packs as the memory allows. */
    private CompletableFuture<Void> runSome(Queue<List<PackTask>> left) {
        sparse.clear();
        small.clear();
        compactions.clear();
        metadataBytes = 0;
        long limit = (long) METADATA_IN_MEMORY * bucket.settings().packBytes();
        return AsyncLoop.whileTrue(() -> AsyncLoop.each(
                                Stream.generate(left::remove)
                                        .limit(Math.min(PARALLEL, left.size()))
                                        .toList(),
                                PARALLEL,
                                tasks -> failure.run(() -> inspect(tasks)))
                        .thenApply(unused -> !left.isEmpty() && metadataBytes < limit))
                .thenCompose(unused -> AsyncLoop.each(small, this::mergeUnlessAlone))
                .thenCompose(unused -> AsyncLoop.each(
                        bucket.settings().inPacks(compactions, PackCompaction::weight),
                        run -> failure.run(() -> compact(run))));
    }

    private CompletableFuture<Void> lease(PackTask task) {
        // A compaction could not remove a pack from a pool that takes no writes.
        if (bucket.isHandedOff(task.pack().place()) || !evenIfNotDue && bucket.isLeased(task.leasedUntil())) {
            return CompletableFuture.allOf();
        }
        PackTask own = task.leased(bucket.now().plus(bucket.settings().lease()));
        return bucket.index().commit(task.replacement(own)).thenAccept(held -> {
            if (held) {
                leased.computeIfAbsent(task.pack().id(), unused -> new ArrayList<>())
                        .add(own);
            }
        });
    }

    private CompletableFuture<Void> inspect(List<PackTask> tasks) {
        return PackInspection.of(bucket, tasks.getFirst().pack()).thenCompose(found -> {
            if (found.isEmpty()) {
                return AsyncLoop.each(tasks, bucket::dequeue);
            }
            PackInspection pack = found.get();
            Predicate<PackTask.Kind> isDue =
                    kind -> evenIfNotDue || tasks.stream().anyMatch(task -> task.kind() == kind);
            if (pack.isSparse()
                    || isDue.test(PackTask.Kind.ERASE) && pack.state().hasGarbage()) {
                sparse.add(pack);
                compactions.add(new PackCompaction(pack));

            } else if (pack.isSmall() && isDue.test(PackTask.Kind.MERGE)) {
                small.add(pack);
            } else {
                return postpone(pack);
            }
            metadataBytes += pack.metadataBytes();
            return CompletableFuture.allOf();
        });
    }

    /** Frees the garbage that was too little for a compaction before its pool became full. */
    private CompletableFuture<Void> eraseEarly() {
        return PackTask.FIRST.eachPageWhile(
                bucket.index(),
                PAGE,
                entry -> bucket.isAnyPoolFull(),
                page -> runPage(page.stream()
                        .filter(entry -> isNeededEarly(PackTask.of(entry)))
                        .toList()));
    }

    /** The task of a pack that was shrunk in the full pool is due sooner, and so is not repeated in each pass. */
    private boolean isNeededEarly(PackTask task) {
        Instant latestRetry = bucket.now().plus(bucket.settings().lease().multipliedBy(PackCompaction.RETRY_IF_FULL));
        return task.kind() == PackTask.Kind.ERASE
                && task.due().isAfter(latestRetry)
                && bucket.isFull(task.pack().place());
    }

    private CompletableFuture<Void> mergeUnlessAlone(PackInspection pack) {
        if (Stream.concat(sparse.stream(), small.stream())
                        .filter(other -> bucket.storage()
                                .store()
                                .isSamePool(
                                        other.address().place(), pack.address().place()))
                        .count()
                == 1) {
            return postpone(pack);
        }
        compactions.add(new PackCompaction(pack));
        return CompletableFuture.allOf();
    }

    private CompletableFuture<Void> postpone(PackInspection pack) {
        PackSettings settings = bucket.settings();
        return CompletableFuture.allOf(
                        pack.state().hasGarbage()
                                ? bucket.queueEvery(settings.eraseWithin(), pack.address(), PackTask.Kind.ERASE)
                                : completedFuture(false),
                        pack.isSmall()
                                ? bucket.queueEvery(
                                        settings.lease().multipliedBy(MoveCompletion.LATER_MERGES),
                                        pack.address(),
                                        PackTask.Kind.MERGE)
                                : completedFuture(false))
                .thenCompose(unused -> end(pack.address()));
    }

    private CompletableFuture<Void> compact(List<PackCompaction> run) {
        return PackCompaction.runAll(bucket, run)
                .thenCompose(unused -> AsyncLoop.each(run, PARALLEL, done -> end(done.address())));
    }

    /** Removes the tasks of a pack, except those that have been queued again since they were leased. */
    private CompletableFuture<Void> end(BlobAddress pack) {
        return AsyncLoop.each(leased.getOrDefault(pack.id(), List.of()), bucket::dequeue);
    }
}
