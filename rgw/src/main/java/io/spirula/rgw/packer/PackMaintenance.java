package io.spirula.rgw.packer;

import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.journal.JournalCompaction;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.WorkDivision.Role;
import io.spirula.rgw.store.StoreException;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The periodic work on packs: packs and journals what stopped gateways have left in the indexes, completes their moves,
 * and compacts and merges packs. Does nothing on a store whose format has no packs.
 */
public record PackMaintenance(BucketRegistry buckets, ObjectStorage storage, IdGenerator ids, PackSettings settings) {
    public PackMaintenance(BucketRegistry buckets, ObjectStorage storage, IdGenerator ids) {
        this(buckets, storage, ids, PackSettings.DEFAULT);
    }

    /**
     * Does the due work of this gateway's share. If that fails for some buckets, the others are served nevertheless.
     */
    public CompletableFuture<Void> run() {
        return eachOwn(Role.GARBAGE, bucket -> run(bucket, false));
    }

    /** Packs and journals what stopped gateways have left, like {@link #run}, but frees no space. */
    public CompletableFuture<Void> sweepMarks() {
        return eachOwn(Role.COMMON, bucket -> new MarkPass(bucket, false).run());
    }

    /** Packs all small versions, and compacts each pack that has any garbage, without waiting for either to be due. */
    public CompletableFuture<Void> runAllNow() {
        return eachBucket(bucket -> storage.journal(bucket.bucketId())
                .completeIfNeeded()
                .exceptionallyCompose(FutureFailures.ignoring(StoreException.Full.class))
                .thenCompose(unused -> run(bucket, true))
                // The first pass may have queued tasks before its own position.
                .thenCompose(unused -> new PackQueuePass(bucket, true).run())
                .thenCompose(unused -> storage.journal(bucket.bucketId()).current())
                .thenCompose(journal -> new JournalCompaction(journal)
                        .trim(Instant.MAX)
                        .thenAccept(merged -> {})
                        .exceptionallyCompose(FutureFailures.ignoring(StoreException.Full.class))));
    }

    /**
     * Moves the versions of a pack to the pools that their storage classes have now, and removes the pack. It stays if
     * the pool is full, or if it has versions that are damaged or doubtful.
     */
    public CompletableFuture<Void> relocate(String bucketId, BlobAddress pack) {
        BucketPacks bucket = new BucketPacks(storage, ids, bucketId, settings);
        PackTask task = new PackTask(pack, PackTask.Kind.CHANGED, bucket.now().plus(settings.lease()));
        return bucket.queue(task)
                .thenCompose(queued -> PackInspection.of(bucket, pack))
                .thenCompose(found -> PackCompaction.runAll(
                        bucket, found.stream().map(it -> new PackCompaction(it)).toList()))
                .thenCompose(unused -> bucket.dequeue(task))
                .thenAccept(dequeued -> {});
    }

    /**
     * Moves the readable versions of a bucket out of packs that are too damaged for a compaction. Returns their number.
     */
    public CompletableFuture<Long> rescue(Bucket bucket) {
        return new PackRescue(new BucketPacks(storage, ids, bucket.id(), settings)).run();
    }

    private CompletableFuture<Void> eachBucket(Function<BucketPacks, CompletableFuture<Void>> work) {
        return storage.store().keepsPacks()
                ? buckets.each(bucket -> work.apply(new BucketPacks(storage, ids, bucket.id(), settings)))
                : CompletableFuture.allOf();
    }

    private CompletableFuture<Void> eachOwn(Role role, Function<BucketPacks, CompletableFuture<Void>> work) {
        return storage.store().keepsPacks()
                ? storage.division()
                        .each(role, bucket -> work.apply(new BucketPacks(storage, ids, bucket.id(), settings)))
                : CompletableFuture.allOf();
    }

    /** The queue is served even if the marks fail, because packing may need the space that compaction frees. */
    private CompletableFuture<Void> run(BucketPacks bucket, boolean evenIfNotDue) {
        // A full pool cannot wait for the next collection of garbage.
        CompletableFuture<Void> marks = (evenIfNotDue || bucket.isAnyPoolFull()
                        ? storage.garbageCollector().collectSlots(bucket.bucketId())
                        : CompletableFuture.allOf())
                .thenCompose(unused -> new MarkPass(bucket, evenIfNotDue).run());
        return marks.handle((unused, error) -> true)
                .thenCompose(unused -> new PackQueuePass(bucket, evenIfNotDue).run())
                .thenCompose(unused -> marks);
    }
}
