package io.spirula.rgw.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.journal.DamagedJournalException;
import io.spirula.rgw.journal.JournalReader;
import io.spirula.rgw.journal.JournalStatus;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.BucketJournal;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.DoubtfulObject;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.RecordedVersion;
import io.spirula.rgw.storage.SharedData;
import io.spirula.rgw.storage.StorageUsage;
import io.spirula.rgw.storage.VersionChange;
import io.spirula.rgw.storage.VersionName;
import io.spirula.rgw.storage.VersionState;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.StoreRepair.DamagedRange;
import io.spirula.rgw.store.StoreRepair.RangeRebuild;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks and repairs the index of one bucket while gateways serve. Each step can be repeated after an interruption. On
 * a store without journals, such as that of a standalone gateway, no step finds or changes anything.
 */
public record BucketIndexRepair(
        MultisiteLink multisite, ObjectStorage storage, IdGenerator ids, Bucket bucket, RepairProgress progress) {
    private static final int PAGE = 100;

    /**
     * The result of a rebuild.
     *
     * @param ranges the ranges of keys that were rebuilt. Their unpacked objects and unfinished uploads are lost.
     * @param versions the number of restored versions
     * @param journaledUntil the time from which changes may be undone; null if the bucket had no intact journal
     */
    public record RebuildResult(
            List<DamagedRange> ranges,
            long versions,
            @Nullable Instant journaledUntil) {
        public static final RebuildResult NONE = new RebuildResult(List.of(), 0, null);
    }

    private <T> CompletableFuture<T> ifSupported(T otherwise, Function<StoreRepair, CompletableFuture<T>> step) {
        return storage.store().repair().map(step).orElseGet(() -> CompletableFuture.completedFuture(otherwise));
    }

    /** Reads the whole index, and returns the ranges of keys that are damaged. */
    public CompletableFuture<List<DamagedRange>> findDamage() {
        return ifSupported(List.of(), driver -> driver.findDamage(bucket.table(), this::shardRead));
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
                driver -> driver.beginRebuild(bucket.table(), discardUnreadable, this::shardRead)
                        .thenCompose(ranges -> ranges.isEmpty()
                                ? CompletableFuture.completedFuture(RebuildResult.NONE)
                                : rebuild(ranges))
                        .thenCompose(result -> storage.store()
                                .dropTable(bucket.rebuildTable())
                                .thenCompose(x -> driver.giveUpSegments(
                                        bucket.table(),
                                        discardUnreadable,
                                        () -> reportLostEntries().exceptionally(BucketRegistry.ifRemoved(false))))
                                .thenApply(x -> result)));
    }

    /** Corrects the bucket's counters, and ends the report of lost entries. */
    public CompletableFuture<Void> recount() {
        return ifSupported(
                        false,
                        driver -> driver.recount(
                                        bucket.table(),
                                        StorageUsage.COUNTERS,
                                        StorageUsage.amountsOfEntries(),
                                        this::shardCounted)
                                .thenCompose(x -> storage.journal(bucket.id()).reportLostEntries(false)))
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
                driver -> AsyncLoop.all(
                        List.of(1, 2),
                        pass -> driver.isMiscounted(
                                bucket.table(), StorageUsage.COUNTERS, StorageUsage.amountsOfEntries(), afterShard)));
    }

    /** Tells all gateways that the index has lost entries, until the next {@link #recount}. */
    CompletableFuture<Boolean> reportLostEntries() {
        return storage.journal(bucket.id()).reportLostEntries(true);
    }

    /** Returns whether a gateway has reported lost entries. Takes one read. */
    public CompletableFuture<Boolean> hasReportOfLostEntries() {
        return storage.journal(bucket.id()).hasReportOfLostEntries();
    }

    /**
     * Compares the index with its journal and the data pools, and records as doubtful objects the versions that it
     * lacks, or has although they were deleted. The bucket's counters are wrong afterwards, until {@link #recount} has
     * run.
     */
    public CompletableFuture<Void> compareWithData() {
        return ifSupported(
                        false,
                        driver -> new LostEntrySearch(storage, ids, bucket, progress)
                                .run()
                                .thenApply(x -> true))
                .thenAccept(x -> {});
    }

    private CompletableFuture<RebuildResult> rebuild(List<RangeRebuild> ranges) {
        BucketJournal journal = storage.journal(bucket.id());
        BlobScan scan = new BlobScan(
                storage,
                bucket,
                key -> ranges.stream().anyMatch(lost -> lost.range().contains(key)),
                ranges.stream().map(RangeRebuild::lossId).distinct().toList(),
                progress);
        progress.say("scanning the data pools for " + ranges.size() + " damaged range(s) of keys");
        return AsyncLoop.each(
                        journal.all(),
                        each -> each.beginRebuild()
                                .exceptionallyCompose(FutureFailures.ignoring(DamagedJournalException.class)))
                .thenCompose(x -> scan.run())
                .thenCompose(x -> scan.noteFences())
                .thenCompose(x -> isIntact(journal, ranges))
                .thenCompose(isIntact -> JournalReader.salvage(journal.all(), StoreRepair.RowRange.ALL)
                        .thenCompose(heads -> journal.records()
                                .hasHadCheckpoint()
                                .thenCompose(hasHadCheckpoint -> {
                                    progress.say("writing the index");
                                    Optional<JournalStatus> status =
                                            heads.status().filter(found -> isIntact);
                                    var evidence = new KeyRestoration.Evidence(
                                            isIntact,
                                            isIntact
                                                    && !hasHadCheckpoint
                                                    && status.filter(JournalStatus::isComplete)
                                                            .isEmpty(),
                                            status.map(JournalStatus::lateFrom).orElse(Instant.MAX));
                                    return AsyncLoop.map(ranges, range -> restore(journal, scan, range, evidence))
                                            .thenCompose(counts -> (isIntact
                                                            ? journal.completeIfNeeded()
                                                            : journal.rewrite())
                                                    .exceptionallyCompose(
                                                            FutureFailures.ignoring(StoreException.Full.class))
                                                    .thenCompose(x -> journal.current())
                                                    .thenCompose(current -> current.updateStatus(
                                                            now -> Optional.of(now.rebuiltAt(ids.steadyNow()))))
                                                    .thenApply(x -> new RebuildResult(
                                                            ranges.stream()
                                                                    .map(RangeRebuild::range)
                                                                    .toList(),
                                                            counts.stream()
                                                                    .mapToLong(Long::longValue)
                                                                    .sum(),
                                                            status.map(JournalStatus::coveredUntil)
                                                                    .orElse(null))));
                                })));
    }

    private static StoreRepair.RowRange rowsOf(RangeRebuild lost) {
        return new StoreRepair.RowRange(lost.range().from(), lost.range().to());
    }

    private CompletableFuture<Boolean> isIntact(BucketJournal journal, List<RangeRebuild> ranges) {
        return AsyncLoop.each(
                        ranges,
                        range -> journal.read(rowsOf(range))
                                .thenCompose(reader -> reader.eachPage(page -> CompletableFuture.allOf())))
                .thenApply(x -> true)
                .exceptionallyCompose(FutureFailures.on(DamagedJournalException.class, () -> {
                    progress.say("the journal is damaged, too, so the objects will be listed as doubtful");
                    return completedFuture(false);
                }));
    }

    private CompletableFuture<Long> restore(
            BucketJournal journal, BlobScan scan, RangeRebuild range, KeyRestoration.Evidence evidence) {
        return (evidence.trustsJournal()
                        ? journal.read(rowsOf(range))
                        : JournalReader.salvage(journal.all(), rowsOf(range)))
                .thenCompose(reader -> new RangeRestoration(multisite, storage, ids, bucket, range, progress)
                        .run(reader.under(scan.notes(rowsOf(range))), evidence));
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

    /** Gives up a doubtful object, and queues its data for garbage collection unless its version has been restored. */
    public CompletableFuture<Boolean> delete(DoubtfulObject doubt) {
        Table index = storage.index(bucket);
        List<VersionName> names = Stream.ofNullable(doubt.recorded())
                .map(recorded -> new VersionName(doubt.key(), recorded.version().name()))
                .toList();
        return index.find(doubt.key(), doubt.cell(), value -> value)
                .thenCompose(stored -> stored == null
                        ? completedFuture(false)
                        : VersionState.read(index, names).thenCompose(states -> {
                            // A paused gateway may have listed the version again.
                            boolean isRestored = states.stream()
                                    .flatMap(state -> Stream.ofNullable(state.recorded()))
                                    .anyMatch(indexed -> indexed.holds(doubt.name()));
                            return index.commit(new GarbageEntry(
                                            ids.steadyNow().plus(storage.garbageDelay()),
                                            isRestored ? List.of() : doubt.blobs(),
                                            GarbageEntry.REPAIR)
                                    .addTo(new RowCompareAndSet(doubt.key()).remove(doubt.cell(), stored)));
                        }));
    }

    /**
     * Restores a doubtful version at its old place among the versions of its key. Its last ACL and lock are not known,
     * so it becomes private, and gets a legal hold in a bucket with Object Lock. Returns false, and changes nothing, if
     * no complete version is known, if its data is gone, or if the key has another version with the same id.
     */
    public CompletableFuture<Boolean> restore(DoubtfulObject doubt) {
        return versionOf(doubt)
                .thenCompose(found -> found.isEmpty()
                        ? completedFuture(false)
                        : stopCollectors(found.get())
                                .thenCompose(x -> FoundData.exists(storage.store(), found.get()))
                                .thenCompose(exists -> exists ? keep(found.get()) : completedFuture(false))
                                .thenCompose(isKept -> isKept ? restore(doubt, found.get()) : completedFuture(false)));
    }

    /** The version may have been deleted, and a paused gateway may be about to remove its data. */
    private CompletableFuture<Void> stopCollectors(RecordedVersion version) {
        PackSlot slot = version.version().content().slot();
        var change = AttributeChange.setting(
                Backtrace.RESTORED, new Encoder().time(ids.steadyNow()).toBytes());
        return AsyncLoop.each(
                slot == null ? SharedData.anchorsOf(version.blobs()) : Set.of(slot.pack()),
                blob -> storage.store().attributes().changeAttributes(blob.place(), blob.id(), change));
    }

    /** The upload or the copy of a version may only be paused, and must not remove its data when it fails. */
    private CompletableFuture<Boolean> keep(RecordedVersion version) {
        List<BlobRef> blobs = version.blobs();
        boolean isOneWrite = version.version().content().blob() != null
                || !blobs.isEmpty()
                        && blobs.stream()
                                .allMatch(blob -> blob.share() != null
                                        && blob.hold().equals(blobs.getFirst().hold()));
        return isOneWrite ? FoundData.keep(storage.store(), blobs) : completedFuture(true);
    }

    /** A doubt that an older release has listed has its version in the backtrace. */
    private CompletableFuture<Optional<RecordedVersion>> versionOf(DoubtfulObject doubt) {
        return doubt.recorded() != null || doubt.blobs().isEmpty()
                ? completedFuture(Optional.ofNullable(doubt.recorded()))
                : FoundData.read(storage.store(), doubt.blobs().getFirst())
                        .thenApply(found -> found.flatMap(FoundData::whole));
    }

    /** Returns a version whose last ACL and lock are not known: it is private, and has a legal hold if it can. */
    static ObjectVersion restricted(ObjectVersion version, Bucket bucket) {
        ObjectVersion hidden = version.withAcl(Bytes.EMPTY);
        return bucket.objectLock() && !version.deleteMarker()
                ? hidden.withAttribute(ObjectAttributeNames.LEGAL_HOLD, "ON")
                : hidden;
    }

    /**
     * Moves the data of a doubtful object to the pool of its storage class. Fails like each move of a
     * {@link BlobMover}.
     */
    public CompletableFuture<Void> move(DoubtfulObject doubt) {
        Table index = storage.index(bucket);
        return versionOf(doubt)
                .thenCompose(version -> index.find(doubt.key(), doubt.cell(), value -> value)
                        .thenCompose(stored -> {
                            if (version.filter(found -> found.data().size()
                                                    != doubt.blobs().size())
                                            .isPresent()
                                    || PackSlot.isSlot(doubt.blobs().getFirst().address())) {
                                throw new StoreException("the doubtful object '"
                                        + UriEncoding.encodePath(doubt.key().utf8()) + "' of bucket "
                                        + bucket.qualifiedName()
                                        + " cannot move: restore or delete it with 'radosgw-admin bucket check'");
                            }
                            String storageClass = version.map(
                                            found -> found.version().storageClass())
                                    .orElse("STANDARD");
                            return storage.objects(bucket)
                                    .mover(doubt.key())
                                    .relocateRemains(
                                            version.map(RecordedVersion::blobs).orElse(doubt.blobs()),
                                            storageClass,
                                            copies -> new DoubtfulObject(
                                                            doubt.key(),
                                                            copies.getFirst().id(),
                                                            doubt.reason(),
                                                            doubt.versionId(),
                                                            copies,
                                                            version.map(found -> found.moved(storageClass, copies))
                                                                    .orElse(null))
                                                    .addTo(new RowCompareAndSet(doubt.key())
                                                            .remove(
                                                                    doubt.cell(),
                                                                    S3Error.PRECONDITION_FAILED.throwIfNull(stored))));
                        }));
    }

    private CompletableFuture<Boolean> restore(DoubtfulObject doubt, RecordedVersion recorded) {
        ObjectVersion version = restricted(recorded.version(), bucket);
        Table index = storage.index(bucket);
        CellAddress noncurrent = BucketIndexEntry.older(version.order());
        Bytes order = Bytes.of(version.order()); // A version that was imported again has another one.
        CellAddress keptId = BucketIndexEntry.orderOf(version.id());
        return index.read(doubt.key(), List.of(BucketIndexEntry.CELL, noncurrent, keptId, doubt.cell()))
                .thenCompose(cells -> {
                    Bytes stored = cells.get(BucketIndexEntry.CELL);
                    BucketIndexEntry row = BucketIndexEntry.of(stored);
                    if (!cells.containsKey(doubt.cell())
                            || row != null
                                    && (row.current().id().equals(version.id())
                                            || cells.containsKey(noncurrent)
                                            || !cells.getOrDefault(keptId, order)
                                                    .equals(order)
                                            || version.isNull()
                                                    && !row.olderNull().isEmpty())) {
                        return CompletableFuture.completedFuture(false);
                    }
                    RowCompareAndSet change = new RowCompareAndSet(doubt.key())
                            .expect(BucketIndexEntry.CELL, stored)
                            .expect(noncurrent, null);
                    recorded.blobs().forEach(blob -> change.remove(DoubtfulObject.cell(blob.hold())));
                    change.remove(doubt.cell(), cells.get(doubt.cell()));
                    change.put(
                            BucketIndexEntry.CELL,
                            BucketIndexEntry.withVersion(row, version, change).toBytes());
                    recorded.addBody(change);
                    return storage.steps(bucket.id())
                            .commit(VersionChange.insertion(null, version, change), index::commit);
                });
    }
}
