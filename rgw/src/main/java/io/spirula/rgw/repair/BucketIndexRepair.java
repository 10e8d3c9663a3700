package io.spirula.rgw.repair;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.BacktraceStore;
import io.spirula.rgw.backtrace.BucketIndexFormat;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.StorageUsage;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair.DamagedRange;
import io.spirula.rgw.store.StoreRepair.RangeRebuild;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks and repairs the index of one bucket while gateways serve. Each step can be repeated after an interruption. On
 * a store without backtraces, such as that of a standalone gateway, no step finds or changes anything.
 */
public record BucketIndexRepair(
        MultisiteLink multisite, ObjectStorage storage, IdGenerator ids, Bucket bucket, RepairProgress progress) {
    private static final int PAGE = 100;
    private static final int PARALLEL = 16;

    /** The kind and the name of the bucket's document that says that its index has lost entries. */
    private static final String INDEX = "index";

    private static final String ENTRIES_LOST = "entries-lost";

    /**
     * The result of a rebuild.
     *
     * @param ranges the ranges of keys that were rebuilt. Their unpacked objects and unfinished uploads are lost.
     * @param versions the number of restored versions
     */
    public record RebuildResult(List<DamagedRange> ranges, long versions) {
        public static final RebuildResult NONE = new RebuildResult(List.of(), 0);
    }

    private <T> CompletableFuture<T> ifSupported(T otherwise, Function<BacktraceStore, CompletableFuture<T>> step) {
        return storage.backtraces().map(step).orElseGet(() -> CompletableFuture.completedFuture(otherwise));
    }

    /** Reads the whole index, and returns the ranges of keys that are damaged. */
    public CompletableFuture<List<DamagedRange>> findDamage() {
        return ifSupported(List.of(), store -> store.driver().findDamage(bucket.table(), this::shardRead));
    }

    private void shardRead() {
        progress.advance("index shards read", 1);
    }

    /**
     * Rebuilds the damaged shards. The bucket's counters are wrong afterwards, until {@link #recount} has run.
     *
     * @param discardUnreadable whether to replace shards that exist but cannot be read. Otherwise such a shard fails
     *     the call with {@link StoreException.Damaged}.
     */
    public CompletableFuture<RebuildResult> rebuild(boolean discardUnreadable) {
        return ifSupported(
                RebuildResult.NONE,
                store -> store.driver()
                        .beginRebuild(bucket.table(), discardUnreadable, this::shardRead)
                        .thenCompose(ranges -> ranges.isEmpty()
                                ? CompletableFuture.completedFuture(RebuildResult.NONE)
                                : rebuild(store, ranges))
                        .thenCompose(result -> storage.store()
                                .dropTable(bucket.rebuildTable())
                                .thenCompose(x -> store.driver()
                                        .giveUpSegments(
                                                bucket.table(),
                                                discardUnreadable,
                                                () -> reportLostEntries()
                                                        .exceptionally(BucketRegistry.ifRemoved(false))))
                                .thenApply(x -> result)));
    }

    /** Corrects the bucket's counters, and ends the report of lost entries. */
    public CompletableFuture<Void> recount() {
        return ifSupported(
                        false,
                        store -> store.driver()
                                .recount(
                                        bucket.table(),
                                        StorageUsage.COUNTERS,
                                        StorageUsage.amountsOfEntries(),
                                        this::shardCounted)
                                .thenCompose(x -> storage.settings(bucket).replace(INDEX, ENTRIES_LOST, "yes", null)))
                .thenAccept(x -> {});
    }

    private void shardCounted() {
        progress.advance("index shards counted", 1);
    }

    /**
     * Returns whether the index has lost single entries, which shows in its counters. Reads the whole index, and needs
     * all shards. A difference must show twice, because a concurrent {@link #recount} can feign one.
     */
    public CompletableFuture<Boolean> findLostEntries() {
        return findLostEntries(() -> CompletableFuture.allOf().thenRun(this::shardCounted));
    }

    /** Looks for lost entries, and waits for the future of {@code afterShard} between two shards. */
    CompletableFuture<Boolean> findLostEntries(Supplier<CompletableFuture<?>> afterShard) {
        return ifSupported(
                false,
                store -> AsyncLoop.all(
                        List.of(1, 2),
                        pass -> store.driver()
                                .isMiscounted(
                                        bucket.table(),
                                        StorageUsage.COUNTERS,
                                        StorageUsage.amountsOfEntries(),
                                        afterShard)));
    }

    /** Tells all gateways that the index has lost entries, until the next {@link #recount}. */
    CompletableFuture<Boolean> reportLostEntries() {
        return storage.settings(bucket).replace(INDEX, ENTRIES_LOST, null, "yes");
    }

    /** Returns whether a gateway has reported lost entries. Takes one read. */
    public CompletableFuture<Boolean> hasReportOfLostEntries() {
        return storage.settings(bucket).find(INDEX, ENTRIES_LOST).thenApply(Objects::nonNull);
    }

    /**
     * Lists the data pools, and records as doubtful objects the versions that the index lacks, or has although they
     * were deleted. The bucket's counters are wrong afterwards, until {@link #recount} has run.
     */
    public CompletableFuture<Void> compareWithBacktraces() {
        return storage.backtraces()
                .map(store -> new LostEntrySearch(storage.store(), storage.pools(), ids, store, bucket, progress).run())
                .orElseGet(CompletableFuture::allOf);
    }

    private CompletableFuture<RebuildResult> rebuild(BacktraceStore store, List<RangeRebuild> ranges) {
        progress.say("scanning the data pools for " + ranges.size() + " damaged range(s) of keys");
        return new BlobScan(storage.store(), storage.pools(), store, bucket, ranges, progress)
                .run()
                .thenCompose(scratch -> {
                    progress.say("writing the index");
                    return AsyncLoop.map(
                            ranges,
                            range -> new RangeRestoration(multisite, storage, ids, store, bucket, range, progress)
                                    .run(scratch));
                })
                .thenApply(counts -> new RebuildResult(
                        ranges.stream().map(RangeRebuild::range).toList(),
                        counts.stream().mapToLong(Long::longValue).sum()));
    }

    /** Corrects the backtraces that gateways have left incomplete. Returns their number. */
    public CompletableFuture<Long> refreshBacktraces() {
        Table index = storage.store().table(bucket.table());
        LongAdder changed = new LongAdder();
        return ifSupported(0L, store -> {
            Function<Table.Entry, CompletableFuture<Void>> refresh =
                    entry -> store.refresh(index, entry.row(), store.format().version(entry.value()), false)
                            .thenAccept(isChanged -> {
                                changed.add(isChanged ? 1 : 0);
                                progress.advance("versions compared with their backtraces", 1);
                            });
            return AsyncLoop.each(
                            List.of(TableSection.CURRENT, TableSection.VERSION),
                            section -> ScanPosition.start(section)
                                    .eachPage(index, PAGE, page -> AsyncLoop.each(page, PARALLEL, refresh)))
                    .thenApply(x -> changed.sum());
        });
    }

    /**
     * Passes the doubtful objects to a visitor, one after the other in the order of their keys.
     *
     * @param key the only key that is wanted; empty for all
     */
    public CompletableFuture<Void> eachDoubtful(Bytes key, Function<DoubtfulObject, CompletableFuture<?>> visitor) {
        return new ScanPosition(TableSection.DOUBTFUL, key, Bytes.EMPTY)
                .eachPageWhile(
                        storage.store().table(bucket.table()),
                        PAGE,
                        entry -> key.isEmpty() || entry.row().equals(key),
                        page -> AsyncLoop.each(page, entry -> visitor.apply(DoubtfulObject.of(entry))));
    }

    /** Gives up a doubtful object, and queues its data for garbage collection. */
    public CompletableFuture<Boolean> delete(DoubtfulObject doubt) {
        RowCompareAndSet change = new RowCompareAndSet(doubt.key()).remove(doubt.cell(), doubt.toBytes());
        if (doubt.blobs().stream().map(BlobRef::address).anyMatch(PackSlot::isSlot)) {
            change.addAll(ScannedPack.reminder(
                    doubt.key(), PackSlot.packOf(doubt.blobs().getFirst().address())));
        } else if (!doubt.blobs().isEmpty()) {
            GarbageEntry garbage =
                    new GarbageEntry(ids.clock().steadyNow().plus(storage.garbageDelay()), doubt.blobs());
            change.put(GarbageEntry.cell(ids.unique()), GarbageEntry.CODEC.toBytes(garbage));
        }
        return storage.store().table(bucket.table()).commit(change);
    }

    /**
     * Restores a doubtful version at its old place among the versions of its key. Its last ACL and lock are not known,
     * so it becomes private, and gets a legal hold in a bucket with Object Lock. Returns false, and changes nothing, if
     * the backtrace records no complete version, or if the key has another version with the same id.
     */
    public CompletableFuture<Boolean> restore(DoubtfulObject doubt) {
        if (doubt.blobs().isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        return ifSupported(
                false,
                store -> store.read(doubt.blobs().getFirst().address())
                        .thenCompose(anchor -> RecordedVersion.read(store, anchor))
                        .thenCompose(found -> found.filter(
                                        recorded -> !recorded.anchor().isDeleted()
                                                && !recorded.blobs().isEmpty())
                                .map(recorded -> restore(store, doubt, recorded))
                                .orElseGet(() -> CompletableFuture.completedFuture(false))));
    }

    private CompletableFuture<Boolean> restore(BacktraceStore store, DoubtfulObject doubt, RecordedVersion recorded) {
        ObjectVersion restricted = recorded.version().withAcl(Bytes.EMPTY);
        ObjectVersion version =
                bucket.objectLock() ? restricted.withAttribute(ObjectAttributeNames.LEGAL_HOLD, "ON") : restricted;
        Table index = storage.index(bucket);
        CellAddress noncurrent = BucketIndexEntry.older(version.order());
        Bytes order = Bytes.of(version.order()); // A version that was imported again has another one.
        CellAddress keptId = BucketIndexEntry.orderOf(version.id());
        return index.read(doubt.key(), List.of(BucketIndexEntry.CELL, noncurrent, keptId))
                .thenCompose(cells -> {
                    Bytes stored = cells.get(BucketIndexEntry.CELL);
                    BucketIndexEntry row = BucketIndexEntry.of(stored);
                    if (row != null
                            && (row.current().id().equals(version.id())
                                    || cells.containsKey(noncurrent)
                                    || !cells.getOrDefault(keptId, order).equals(order)
                                    || version.isNull() && !row.olderNull().isEmpty())) {
                        return CompletableFuture.completedFuture(false);
                    }
                    RowCompareAndSet change = new RowCompareAndSet(doubt.key())
                            .expect(BucketIndexEntry.CELL, stored)
                            .expect(noncurrent, null);
                    recorded.blobs().forEach(blob -> change.remove(DoubtfulObject.cell(blob.id())));
                    change.remove(doubt.cell(), doubt.toBytes());
                    change.put(
                            BucketIndexEntry.CELL,
                            BucketIndexEntry.withVersion(row, version, change).toBytes());
                    recorded.addBody(change);
                    BucketIndexFormat.Version restored = store.format().version(ObjectVersion.CODEC.toBytes(version));
                    return index.commit(change)
                            .thenCompose(held -> held
                                    ? store.refresh(index, doubt.key(), restored, true)
                                            .thenApply(x -> true)
                                    : CompletableFuture.completedFuture(false));
                });
    }
}
