package io.spirula.rgw.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.storage.WorkDivision.Role;
import io.spirula.rgw.store.ActiveDownloads.Row;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.IntactShardScan;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.SparseScanTable;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.stream.DeferredFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RGW garbage collection: removes object data that no object refers to once its grace period has passed, and the
 * indexes of deleted buckets. Several gateways may collect at the same time. The data of a download in progress is
 * kept.
 */
public record GarbageCollector(ObjectStorage storage, BucketRegistry buckets, IdGenerator ids) {
    private static final Logger LOG = LoggerFactory.getLogger(GarbageCollector.class);
    private static final int PAGE = 1000;
    private static final int FORGOTTEN_AT_ONCE = 100;

    /** The number of entries that are collected at the same time. */
    private static final int CONCURRENT = 8;

    /** The result of a garbage collection pass: the number of blobs removed, and of blobs that are not due yet. */
    public record Result(long removed, long waiting) {}

    /** Collects the garbage of all buckets. If that fails for some of it, the rest is collected nevertheless. */
    public CompletableFuture<Result> collect(boolean evenIfNotDue) {
        return collect(evenIfNotDue ? Instant.MAX : ids.steadyNow(), false);
    }

    /** Collects the due garbage of this gateway's share, but reads only the shards that are known to list some. */
    public CompletableFuture<Result> collectKnown() {
        return collect(ids.steadyNow(), true);
    }

    /** Frees the slots of packs that the versions of a bucket have left. */
    public CompletableFuture<Void> collectSlots(String bucketId) {
        return new BucketGarbage(
                        storage,
                        ids.clock(),
                        abandoned(),
                        bucketId,
                        new IntactShardScan(storage.store(), Bucket.tableOf(bucketId)),
                        Instant.MAX)
                .collectSlots();
    }

    /** Returns the means to decide about the data of uploads that have not ended. */
    public AbandonedData abandoned() {
        return new AbandonedData(storage, buckets, ids);
    }

    private CompletableFuture<Result> collect(Instant due, boolean isPeriodic) {
        AbandonedData abandoned = abandoned();
        LongAdder removed = new LongAdder();
        LongAdder waiting = new LongAdder();
        Consumer<Result> count = result -> {
            removed.add(result.removed);
            waiting.add(result.waiting);
        };
        Function<Bucket, CompletableFuture<?>> ofBucket = bucket -> {
            Table table = isPeriodic
                    ? SparseScanTable.unlessFull(storage.store(), bucket.table())
                    : storage.store().table(bucket.table());
            return collect(bucket, table, due, abandoned).thenAccept(count);
        };
        WorkDivision division = storage.division();
        Predicate<String> isOwn = task -> !isPeriodic || division.owns(Role.GARBAGE, task);
        List<Supplier<CompletableFuture<?>>> steps = new ArrayList<>();
        if (isOwn.test("abandoned data")) {
            steps.add(() -> storage.reservations().each(reservation -> cancelIfDue(reservation, due, abandoned)));
            steps.add(() -> RepairRecords.expireFences(storage, ids.steadyNow()));
        }
        steps.add(() -> isPeriodic ? division.each(Role.GARBAGE, ofBucket) : buckets.each(ofBucket));
        List<Bucket> gone = new ArrayList<>();
        if (isOwn.test("deleted buckets")) {
            steps.add(() -> buckets.eachDropped(
                    due,
                    bucket -> collectDropped(bucket, due, abandoned).thenCompose(result -> {
                        count.accept(result);
                        return result.waiting > 0 ? CompletableFuture.allOf() : dropIndex(bucket, gone);
                    })));
        }
        DeferredFailure failure = new DeferredFailure();
        return failure.after(AsyncLoop.each(steps, failure::run).thenCompose(x -> buckets.forget(gone)))
                .thenApply(x -> new Result(removed.sum(), waiting.sum()));
    }

    /** A reservation stays until it is really due, because its gateway may still be using it. */
    private CompletableFuture<Boolean> cancelIfDue(
            BlobReservations.Reservation reservation, Instant due, AbandonedData abandoned) {
        boolean hasEnded = !reservation.due().isAfter(ids.steadyNow());
        return reservation.due().isAfter(due)
                ? completedFuture(false)
                : abandoned
                        .cancel(reservation)
                        .thenCompose(x ->
                                hasEnded ? storage.reservations().markExamined(reservation) : completedFuture(false))
                        // The pass over the bucket reports a damaged index, with its name.
                        .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, false))
                        .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, false));
    }

    private CompletableFuture<Result> collect(Bucket bucket, Table table, Instant due, AbandonedData abandoned) {
        IntactShardScan scan = new IntactShardScan(storage.store(), bucket.table(), table);
        BucketGarbage garbage = new BucketGarbage(storage, ids.clock(), abandoned, bucket.id(), scan, due);
        return garbage.collect()
                .thenApply(x -> scan.hasSkipped())
                .exceptionallyCompose(FutureFailures.on(
                        StoreException.TableOrBlobNotFound.class,
                        () -> buckets.findAgain(bucket).thenApply(Objects::nonNull)))
                .thenApply(isDamaged -> {
                    if (isDamaged) {
                        throw new StoreException.Damaged("the index of bucket " + bucket.qualifiedName()
                                + " is damaged, so its garbage waits for 'radosgw-admin bucket check --fix'");
                    }
                    return garbage.result();
                });
    }

    /** Returns the time between two calls of {@link #postponeForDownloads}, given the delay of garbage collection. */
    public static Duration postponePeriod(Duration delay) {
        return Duration.ofMillis(Math.max(1000, delay.toMillis() / 4));
    }

    /**
     * Postpones the garbage collection entries whose data this gateway is still sending, because other gateways do not
     * know its downloads. Afterwards, these entries are due in {@code delay}. Continues after a failure, and then fails
     * at the end.
     */
    public CompletableFuture<Void> postponeForDownloads(Duration delay) {
        Instant due = ids.steadyNow().plus(delay);
        Function<Row, CompletableFuture<?>> postpone = row -> {
            Table table = storage.store().table(row.table());
            ScanPosition start = new ScanPosition(TableSection.GARBAGE, row.key(), Bytes.EMPTY);
            return AsyncLoop.follow(
                            start,
                            from -> table.scanUpTo(from.section(), from.row(), from.column(), row.key(), PAGE)
                                    .thenCompose(
                                            page -> AsyncLoop.each(page.entries(), entry -> postpone(row, entry, due))
                                                    .thenApply(x -> Optional.ofNullable(from.after(page)))))
                    .thenApply(x -> true)
                    // A lost shard lists no garbage.
                    .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, false))
                    .exceptionally(BucketRegistry.ifRemoved(false));
        };
        DeferredFailure failure = new DeferredFailure();
        return failure.after(AsyncLoop.each(
                storage.downloads().rowsOpenFor(postponePeriod(delay)),
                CONCURRENT,
                row -> failure.run(() -> postpone.apply(row))));
    }

    private CompletableFuture<Boolean> postpone(Row row, Table.Entry entry, Instant due) {
        GarbageEntry garbage = GarbageEntry.CODEC.fromBytes(entry.value());
        if (!garbage.due().isBefore(due) || !isDownloaded(row, garbage)) {
            return CompletableFuture.completedFuture(false);
        }
        return reschedule(storage.store().table(row.table()), entry, garbage, due);
    }

    /** Gives an entry another due time, even if its bucket has been deleted. */
    static CompletableFuture<Boolean> reschedule(Table table, Table.Entry entry, GarbageEntry garbage, Instant due) {
        Bytes moved = GarbageEntry.CODEC.toBytes(
                new GarbageEntry(due, garbage.blobs(), garbage.received(), garbage.source()));
        CellAddress cell = new CellAddress(TableSection.GARBAGE, entry.column());
        return table.commit(new RowCompareAndSet(entry.row())
                .replace(cell, entry.value(), moved)
                .evenIfSealed());
    }

    private boolean isDownloaded(Row row, GarbageEntry garbage) {
        return storage.downloads().needsAny(row, BlobRef.ids(garbage.blobs()));
    }

    /** Drops the index of a deleted bucket, unless it still has events to deliver. Adds it to a batch. */
    private CompletableFuture<Void> dropIndex(Bucket bucket, List<Bucket> gone) {
        return new ObjectChangeLog(storage.store().table(bucket.table()))
                .hasEvents()
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, false))
                .exceptionally(BucketRegistry.ifRemoved(false))
                .thenCompose(waits -> waits
                        ? CompletableFuture.allOf()
                        : buckets.evictDeleted(bucket)
                                .thenCompose(x -> storage.store().dropTable(bucket.rebuildTable()))
                                .thenCompose(x -> storage.store().dropTable(bucket.table()))
                                .thenCompose(x -> abandoned().removeJournal(bucket.id()))
                                .thenRun(() -> gone.add(bucket))
                                .thenCompose(x -> gone.size() < FORGOTTEN_AT_ONCE
                                        ? CompletableFuture.allOf()
                                        : buckets.forget(List.copyOf(gone)).whenComplete((y, error) -> gone.clear())));
    }

    /**
     * A garbage collection entry, for listings.
     *
     * @param blobs the placement targets of its blobs, by blob id
     */
    public record PendingEntry(String name, Instant due, Map<String, String> blobs) {}

    /** Passes the garbage entries that are due to {@code reader}, or all entries if {@code evenIfNotDue}. */
    public CompletableFuture<Void> list(boolean evenIfNotDue, Consumer<PendingEntry> reader) {
        Instant due = evenIfNotDue ? Instant.MAX : ids.steadyNow();
        Function<Bucket, CompletableFuture<Void>> lister = bucket -> ScanPosition.start(TableSection.GARBAGE)
                .eachPage(storage.store().table(bucket.table()), PAGE, page -> {
                    for (Table.Entry entry : page) {
                        GarbageEntry garbage = GarbageEntry.CODEC.fromBytes(entry.value());
                        if (!garbage.due().isAfter(due) && BlobRef.lengthOf(garbage.blobs()) > 0) {
                            Map<String, String> places = new LinkedHashMap<>();
                            garbage.blobs().forEach(blob -> places.put(blob.id(), blob.place()));
                            reader.accept(new PendingEntry(entry.column().utf8(), garbage.due(), places));
                        }
                    }
                    return CompletableFuture.allOf();
                });
        return buckets.each(lister).thenCompose(x -> buckets.eachDropped(due, lister));
    }

    private CompletableFuture<Result> collectDropped(Bucket bucket, Instant due, AbandonedData abandoned) {
        IntactShardScan scan = new IntactShardScan(storage.store(), bucket.table());
        BucketGarbage garbage = new BucketGarbage(storage, ids.clock(), abandoned, bucket.id(), scan, due);
        return garbage.collectDeleted()
                .thenCompose(x -> scan.hasSkipped() ? giveUpDamagedShards(bucket) : CompletableFuture.allOf())
                .thenApply(x -> garbage.result())
                .exceptionally(BucketRegistry.ifRemoved(new Result(0, 0)));
    }

    /**
     * Replaces the damaged shards of a deleted bucket, which nobody can repair, with empty ones. The events in the
     * other shards can then be delivered, and these shards can be removed.
     */
    private CompletableFuture<Void> giveUpDamagedShards(Bucket bucket) {
        LOG.warn(
                "the index of the deleted bucket {} has lost undelivered events and garbage entries, if it had any:"
                        + " data objects whose names start with {} may remain",
                bucket.name(),
                BlobOwner.idPrefix(bucket.id()));
        return storage.store()
                .repair()
                .orElseThrow()
                .beginRebuild(bucket.table(), true, () -> {})
                .thenCompose(ranges -> AsyncLoop.each(ranges, StoreRepair.RangeRebuild::finish));
    }
}
