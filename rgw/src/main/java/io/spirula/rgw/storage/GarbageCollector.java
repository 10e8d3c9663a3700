package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.ClockGuard;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.backtrace.UploadClaim;
import io.spirula.rgw.pack.PackNote;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.store.ActiveDownloads;
import io.spirula.rgw.store.ActiveDownloads.Row;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RGW garbage collection: removes object data that no object refers to once its grace period has passed, and the
 * indexes of deleted buckets. Several gateways may collect at the same time. The data of a download in progress is
 * kept.
 *
 * @param delay the grace period of deleted data
 */
public record GarbageCollector(
        GatewayStore store, BucketRegistry buckets, ActiveDownloads downloads, Clock clock, Duration delay) {
    private static final Logger LOG = LoggerFactory.getLogger(GarbageCollector.class);
    private static final int PAGE = 1000;
    private static final int FORGOTTEN_AT_ONCE = 100;

    /** More than any upload or transfer adds to the grace period. */
    private static final Duration LONGEST_TRANSFER = Duration.ofDays(4);

    /** The number of entries that are collected at the same time. */
    private static final int CONCURRENT = 8;

    /** The result of a garbage collection pass: the number of blobs removed, and of blobs that are not due yet. */
    public record Result(long removed, long waiting) {}

    /** Counts the blobs during a collection. */
    private static final class BlobCounts {
        private long removed;
        private long waiting;

        void add(Result more) {
            removed += more.removed;
            waiting += more.waiting;
        }

        Result total() {
            return new Result(removed, waiting);
        }
    }

    /** Collects the garbage of all buckets. If that fails for some of it, the rest is collected nevertheless. */
    public CompletableFuture<Result> collect(boolean evenIfNotDue) {
        return collect(evenIfNotDue ? Instant.MAX : clock.steadyNow(), bucket -> store.table(bucket.table()));
    }

    /** Collects the garbage that is due, but reads only the shards that are known to list some. */
    public CompletableFuture<Result> collectKnown() {
        return collect(clock.steadyNow(), bucket -> SparseScanTable.unlessFull(store, bucket.table()));
    }

    private CompletableFuture<Result> collect(Instant due, Function<Bucket, Table> tables) {
        BlobCounts tally = new BlobCounts();
        CompletableFuture<Void> existing = buckets.each(bucket -> {
            IntactShardScan scan = new IntactShardScan(store, bucket.table(), tables.apply(bucket));
            return inAnyCase(
                            discardLateParts(scan),
                            () -> collect(bucket, scan, due, false).thenAccept(tally::add))
                    .thenRun(() -> {
                        if (scan.hasSkipped()) {
                            throw new StoreException.Damaged("the index of bucket " + bucket.name() + " is damaged");
                        }
                    });
        });
        List<Bucket> gone = new ArrayList<>();
        Function<Bucket, CompletableFuture<Void>> dropper =
                bucket -> collectDropped(bucket, due).thenCompose(c -> {
                    tally.add(c);
                    return c.waiting > 0 ? CompletableFuture.completedFuture(null) : dropIndex(bucket, gone);
                });
        return inAnyCase(existing, () -> inAnyCase(buckets.eachDropped(due, dropper), () -> buckets.forget(gone)))
                .thenApply(x -> tally.total());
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
        Instant due = clock.steadyNow().plus(delay);
        Function<Row, CompletableFuture<?>> postpone = row -> {
            Table table = store.table(row.table());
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
                downloads.rowsOpenFor(postponePeriod(delay)),
                CONCURRENT,
                row -> failure.run(() -> postpone.apply(row))));
    }

    private CompletableFuture<Boolean> postpone(Row row, Table.Entry entry, Instant due) {
        GarbageEntry garbage = GarbageEntry.CODEC.fromBytes(entry.value());
        if (!garbage.due().isBefore(due) || !isDownloaded(row, garbage)) {
            return CompletableFuture.completedFuture(false);
        }
        return reschedule(store.table(row.table()), entry, garbage, due);
    }

    /** Gives an entry another due time, even if its bucket has been deleted. */
    private static CompletableFuture<Boolean> reschedule(
            Table table, Table.Entry entry, GarbageEntry garbage, Instant due) {
        Bytes moved = GarbageEntry.CODEC.toBytes(new GarbageEntry(due, garbage.blobs(), garbage.received()));
        CellAddress cell = new CellAddress(TableSection.GARBAGE, entry.column());
        return table.commit(new RowCompareAndSet(entry.row())
                .replace(cell, entry.value(), moved)
                .evenIfSealed());
    }

    private boolean isDownloaded(Row row, GarbageEntry garbage) {
        return downloads.needsAny(row, BlobRef.ids(garbage.blobs()));
    }

    /** Drops the index of a deleted bucket, unless it still has events to deliver. Adds it to a batch. */
    private CompletableFuture<Void> dropIndex(Bucket bucket, List<Bucket> gone) {
        return new ObjectChangeLog(store.table(bucket.table()))
                .hasEvents()
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, false))
                .exceptionally(BucketRegistry.ifRemoved(false))
                .thenCompose(waits -> waits
                        ? CompletableFuture.allOf()
                        : buckets.evictDeleted(bucket)
                                .thenCompose(x -> store.dropTable(bucket.rebuildTable()))
                                .thenCompose(x -> store.dropTable(bucket.table()))
                                .thenRun(() -> gone.add(bucket))
                                .thenCompose(x -> gone.size() < FORGOTTEN_AT_ONCE
                                        ? CompletableFuture.allOf()
                                        : buckets.forget(List.copyOf(gone)).whenComplete((y, error) -> gone.clear())));
    }

    /** Runs {@code second} after {@code first} has completed, even if it failed. Fails if either fails. */
    private static CompletableFuture<Void> inAnyCase(
            CompletableFuture<Void> first, Supplier<CompletableFuture<Void>> second) {
        return first.handle((x, error) -> true).thenCompose(x -> second.get()).thenCompose(x -> first);
    }

    /**
     * A garbage collection entry, for listings.
     *
     * @param blobs the placement targets of its blobs, by blob id
     */
    public record PendingEntry(String name, Instant due, Map<String, String> blobs) {}

    /** Passes the garbage entries that are due to {@code reader}, or all entries if {@code evenIfNotDue}. */
    public CompletableFuture<Void> list(boolean evenIfNotDue, Consumer<PendingEntry> reader) {
        Instant due = evenIfNotDue ? Instant.MAX : clock.steadyNow();
        Function<Bucket, CompletableFuture<Void>> lister =
                bucket -> ScanPosition.start(TableSection.GARBAGE).eachPage(store.table(bucket.table()), PAGE, page -> {
                    for (Table.Entry entry : page) {
                        GarbageEntry garbage = GarbageEntry.CODEC.fromBytes(entry.value());
                        if (!garbage.due().isAfter(due)) {
                            Map<String, String> places = new LinkedHashMap<>();
                            garbage.blobs().forEach(blob -> places.put(blob.id(), blob.place()));
                            reader.accept(new PendingEntry(entry.column().utf8(), garbage.due(), places));
                        }
                    }
                    return CompletableFuture.allOf();
                });
        return buckets.each(lister).thenCompose(x -> buckets.eachDropped(due, lister));
    }

    /**
     * Runs an action for each entry of a table section, several concurrently. Continues after a failure, and then fails
     * at the end.
     */
    private static CompletableFuture<Void> each(
            IntactShardScan scan, TableSection section, Function<Table.Entry, CompletableFuture<Void>> action) {
        DeferredFailure failure = new DeferredFailure();
        return failure.after(scan.eachPage(
                section,
                PAGE,
                page -> AsyncLoop.each(page, CONCURRENT, entry -> failure.run(() -> action.apply(entry)))));
    }

    /**
     * Finds leftover parts of multipart uploads that were completed or aborted, and queues them for garbage collection.
     * The gateway that ended the upload normally does that, but may have failed.
     */
    private static CompletableFuture<Void> discardLateParts(IntactShardScan scan) {
        Table table = scan.table();
        Map<CellAddress, CompletableFuture<Boolean>> lastUpload = new HashMap<>();
        return each(scan, TableSection.PART, entry -> {
            CellAddress upload = MultipartUploads.uploadOfPart(entry.column());
            lastUpload.keySet().retainAll(List.of(upload));
            return lastUpload
                    .computeIfAbsent(
                            upload,
                            x -> table.read(entry.row(), List.of(upload)).thenApply(Map::isEmpty))
                    .thenCompose(ended -> ended ? discardPart(table, entry) : CompletableFuture.completedFuture(null));
        });
    }

    /**
     * Queues one leftover multipart part for garbage collection. Does nothing if the part's index entry has gone since
     * it was read, because a completed object may then use the part.
     */
    private static CompletableFuture<Void> discardPart(Table table, Table.Entry entry) {
        CellAddress cell = new CellAddress(TableSection.PART, entry.column());
        UploadedPart part = UploadedPart.CODEC.fromBytes(entry.value());
        GarbageEntry garbage = new GarbageEntry(Instant.EPOCH, List.of(part.blob()));
        return table.commit(new RowCompareAndSet(entry.row())
                        .remove(cell, entry.value())
                        .add(BucketIndex.PARTS, -Quota.rounded(part.size()))
                        .put(GarbageEntry.cell(entry.column().utf8()), GarbageEntry.CODEC.toBytes(garbage)))
                .thenAccept(x -> {});
    }

    /**
     * Collects the garbage of a deleted bucket, including the parts of its unfinished uploads and its doubtful objects.
     */
    private CompletableFuture<Result> collectDropped(Bucket bucket, Instant due) {
        IntactShardScan scan = new IntactShardScan(store, bucket.table());
        Table table = scan.table();
        return each(scan, TableSection.PART, entry -> {
                    BlobRef blob = UploadedPart.CODEC.fromBytes(entry.value()).blob();
                    return remove(
                            table, entry.row(), new CellAddress(TableSection.PART, entry.column()), List.of(blob));
                })
                .thenCompose(x -> each(
                        scan,
                        TableSection.DOUBTFUL,
                        entry -> remove(
                                table,
                                entry.row(),
                                new CellAddress(TableSection.DOUBTFUL, entry.column()),
                                GarbageEntry.CODEC.fromBytes(entry.value()).blobs())))
                .thenCompose(x -> collect(bucket, scan, due, true))
                .thenCompose(result -> removePacks(scan, due, result))
                .thenCompose(result -> scan.hasSkipped()
                        ? giveUpDamagedShards(bucket).thenApply(x -> result)
                        : CompletableFuture.completedFuture(result))
                .exceptionally(BucketRegistry.ifRemoved(new Result(0, 0)));
    }

    /**
     * Removes the packs of a deleted bucket, each of which a note or a task names. Counts those that may still appear
     * as waiting.
     */
    private CompletableFuture<Result> removePacks(IntactShardScan scan, Instant due, Result others) {
        BlobCounts tally = new BlobCounts();
        tally.add(others);
        Map<BlobAddress, CompletableFuture<Void>> removals = new LruMap<>(PAGE);
        Function<BlobAddress, CompletableFuture<Void>> remove =
                pack -> removals.computeIfAbsent(pack, new PackStore(store)::remove);
        return each(
                        scan,
                        TableSection.PACK_NOTE,
                        entry -> PackNote.of(entry) instanceof PackNote.Changed note
                                ? remove.apply(note.pack())
                                : CompletableFuture.allOf())
                .thenCompose(unused -> each(scan, TableSection.PACK_QUEUE, entry -> {
                    PackTask task = PackTask.of(entry);
                    tally.waiting += task.mayAppearAfter(due) ? 1 : 0;
                    return remove.apply(task.pack());
                }))
                .thenApply(unused -> tally.total());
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
        return store.repair()
                .orElseThrow()
                .beginRebuild(bucket.table(), true, () -> {})
                .thenCompose(ranges -> AsyncLoop.each(ranges, StoreRepair.RangeRebuild::finish));
    }

    /**
     * Removes the object data listed in those garbage collection entries of a bucket that are due.
     *
     * @param isSealed whether the bucket index is sealed against new entries, so that no upload in flight can still
     *     commit
     */
    private CompletableFuture<Result> collect(Bucket bucket, IntactShardScan scan, Instant due, boolean isSealed) {
        BlobCounts tally = new BlobCounts();
        return each(scan, TableSection.GARBAGE, entry -> {
                    GarbageEntry garbage = GarbageEntry.CODEC.fromBytes(entry.value());
                    if (garbage.due().isAfter(due) || isDownloaded(new Row(bucket.table(), entry.row()), garbage)) {
                        tally.waiting += garbage.blobs().size();
                        return bringForward(scan.table(), entry, garbage);
                    }
                    tally.removed += garbage.blobs().size();
                    return collect(scan.table(), entry, garbage, isSealed);
                })
                .thenApply(x -> tally.total());
    }

    /** Starts the grace period of an entry again if a clock that was ahead has put its end off. */
    private CompletableFuture<Void> bringForward(Table table, Table.Entry entry, GarbageEntry garbage) {
        Instant due = clock.steadyNow().plus(delay);
        if (!ClockGuard.isInFuture(garbage.due(), due.plus(LONGEST_TRANSFER)) || !clock.isTrusted()) {
            return CompletableFuture.allOf();
        }
        return reschedule(table, entry, garbage, due).thenAccept(x -> {});
    }

    /**
     * Removes the object data that one garbage collection entry lists. If the entry belongs to an unfinished upload,
     * first rewrites the entry, which makes the upload's commit fail. If that upload may still be writing data, the
     * entry is kept until it is due.
     */
    private CompletableFuture<Void> collect(Table table, Table.Entry entry, GarbageEntry garbage, boolean isSealed) {
        CellAddress cell = new CellAddress(TableSection.GARBAGE, entry.column());
        if (isSealed || !garbage.isOfUpload(cell)) {
            return remove(table, entry.row(), cell, garbage.blobs());
        }
        boolean isUpload = garbage.due().isAfter(clock.steadyNow());
        Instant due = isUpload ? garbage.due().plusSeconds(1) : Instant.EPOCH;
        Bytes doomed = GarbageEntry.CODEC.toBytes(new GarbageEntry(due, garbage.blobs()));
        return table.commit(new RowCompareAndSet(entry.row()).replace(cell, entry.value(), doomed))
                .thenCompose(held -> {
                    if (!held) {
                        return CompletableFuture.completedFuture(null);
                    }
                    RowCompareAndSet removal = new RowCompareAndSet(entry.row()).remove(cell);
                    return removeUpload(garbage)
                            .thenCompose(x -> isUpload
                                    ? CompletableFuture.allOf()
                                    : UploadClaim.release(table, entry.column().utf8(), removal)
                                            .thenAccept(y -> {}));
                });
    }

    /** Removes blobs of object data, and then the garbage collection entry that lists them. */
    private CompletableFuture<Void> remove(Table table, Bytes row, CellAddress cell, List<BlobRef> blobs) {
        return remove(blobs)
                .thenCompose(x -> table.commit(new RowCompareAndSet(row).remove(cell)))
                .thenAccept(x -> {});
    }

    private CompletableFuture<Void> remove(List<BlobRef> blobs) {
        return AsyncLoop.each(blobs, blob -> store.blobs(blob.place()).remove(blob.id(), blob.pieces()));
    }

    /**
     * Removes the data of an upload that can no longer commit, so that no rebuild of the index restores a part of it.
     */
    public CompletableFuture<Void> removeUpload(GarbageEntry upload) {
        return store.repair()
                .filter(driver -> upload.blobs().size() == 1)
                .map(driver -> UploadClaim.revokeRecord(
                        driver, upload.blobs().getFirst().address()))
                .orElseGet(() -> CompletableFuture.completedFuture(false))
                .thenCompose(x -> remove(upload.blobs()));
    }
}
