package io.spirula.rgw.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.ClockGuard;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.store.ActiveDownloads;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.IntactShardScan;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.stream.DeferredFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** One pass of garbage collection over one bucket. */
final class BucketGarbage {
    private static final int PAGE = 1000;

    /** The number of entries that are collected at the same time. */
    private static final int CONCURRENT = 8;

    /** More than any upload or transfer adds to the grace period. */
    private static final Duration LONGEST_TRANSFER = Duration.ofDays(4);

    private record Listed(Table.Entry entry, GarbageEntry garbage) {
        CellAddress cell() {
            return new CellAddress(TableSection.GARBAGE, entry.column());
        }

        boolean isSlot() {
            return !garbage.blobs().isEmpty()
                    && PackSlot.isSlot(garbage.blobs().getFirst().address());
        }

        Optional<VersionName> version() {
            return Optional.of(garbage.source())
                    .filter(source -> !source.isEmpty()
                            && !source.equals(GarbageEntry.PARTS)
                            && !source.equals(GarbageEntry.REPAIR))
                    .map(source -> new VersionName(entry.row(), source));
        }
    }

    private final ObjectStorage storage;
    private final Clock clock;
    private final AbandonedData abandoned;
    private final SharedData data;
    private final String bucketId;
    private final IntactShardScan scan;
    private final Table table;
    private final Instant due;
    private final Instant start;
    private long removed;
    private long waiting;

    /** @param due the time up to which entries are due */
    BucketGarbage(
            ObjectStorage storage,
            Clock clock,
            AbandonedData abandoned,
            String bucketId,
            IntactShardScan scan,
            Instant due) {
        this.storage = storage;
        this.clock = clock;
        this.abandoned = abandoned;
        this.bucketId = bucketId;
        this.scan = scan;
        this.due = due;
        start = clock.steadyNow();
        data = new SharedData(storage.store(), abandoned);
        table = scan.table();
    }

    GarbageCollector.Result result() {
        return new GarbageCollector.Result(removed, waiting);
    }

    /** Collects the garbage of an existing bucket. If that fails for some of it, the rest is collected nevertheless. */
    CompletableFuture<Void> collect() {
        DeferredFailure failure = new DeferredFailure();
        return failure.after(
                failure.run(this::discardLateParts).thenCompose(x -> collectEntries(listed -> true, false)));
    }

    /** Frees the slots that versions have left. */
    CompletableFuture<Void> collectSlots() {
        return collectEntries(Listed::isSlot, false);
    }

    /**
     * Collects the garbage of a deleted bucket, including its unfinished uploads, its doubtful objects and its packs.
     */
    CompletableFuture<Void> collectDeleted() {
        return each(
                        TableSection.PART,
                        entry -> release(
                                entry,
                                TableSection.PART,
                                UploadedPart.CODEC.fromBytes(entry.value()).blobs(),
                                true))
                .thenCompose(x -> each(
                        TableSection.DOUBTFUL,
                        entry -> release(
                                entry,
                                TableSection.DOUBTFUL,
                                DoubtfulObject.of(entry).blobs(),
                                false)))
                .thenCompose(x -> collectEntries(listed -> true, true))
                .thenCompose(x -> each(
                        TableSection.PACK_NOTE,
                        entry -> AsyncLoop.each(
                                PackTask.packOfNote(entry).stream().toList(), packs()::remove)))
                .thenCompose(x -> each(
                        TableSection.PACK_QUEUE,
                        entry -> packs().remove(PackTask.of(entry).pack())));
    }

    private PackStore packs() {
        return new PackStore(storage.store());
    }

    /** Runs an action for each entry of a section. Continues after a failure, and then fails at the end. */
    private CompletableFuture<Void> each(TableSection section, Function<Table.Entry, CompletableFuture<?>> action) {
        DeferredFailure failure = new DeferredFailure();
        return failure.after(scan.eachPage(
                section,
                PAGE,
                page -> AsyncLoop.each(page, CONCURRENT, entry -> failure.run(() -> action.apply(entry)))));
    }

    /**
     * Queues the parts of ended uploads. The gateway that has ended an upload normally does that, but may have failed.
     */
    private CompletableFuture<Void> discardLateParts() {
        Map<CellAddress, CompletableFuture<Boolean>> lastUpload = new HashMap<>();
        return each(TableSection.PART, entry -> {
            CellAddress upload = MultipartUploads.uploadOfPart(entry.column());
            lastUpload.keySet().retainAll(List.of(upload));
            return lastUpload
                    .computeIfAbsent(
                            upload,
                            x -> table.read(entry.row(), List.of(upload)).thenApply(Map::isEmpty))
                    .thenCompose(ended -> ended ? discardPart(entry) : completedFuture(false));
        });
    }

    /**
     * Does nothing if the part's entry has gone since it was read, because a completed object may then use the part.
     */
    private CompletableFuture<Boolean> discardPart(Table.Entry entry) {
        UploadedPart part = UploadedPart.CODEC.fromBytes(entry.value());
        return table.commit(new GarbageEntry(Instant.EPOCH, part.blobs(), GarbageEntry.PARTS)
                .addTo(new RowCompareAndSet(entry.row())
                        .remove(new CellAddress(TableSection.PART, entry.column()), entry.value())
                        .add(BucketIndex.PARTS, -Quota.rounded(part.size()))));
    }

    private CompletableFuture<Void> collectEntries(Predicate<Listed> isWanted, boolean isDeleted) {
        DeferredFailure failure = new DeferredFailure();
        return failure.after(scan.eachPage(TableSection.GARBAGE, PAGE, page -> {
            Map<Boolean, List<Listed>> byIsDue = page.stream()
                    .map(entry -> new Listed(entry, GarbageEntry.CODEC.fromBytes(entry.value())))
                    .filter(isWanted)
                    .collect(Collectors.partitioningBy(this::isDue));
            List<Listed> ready = byIsDue.getOrDefault(true, List.of());
            return AsyncLoop.each(
                            byIsDue.getOrDefault(false, List.of()), listed -> failure.run(() -> postponed(listed)))
                    .thenCompose(x -> failure.run(() -> (isDeleted ? completedFuture(ready) : journaled(ready))
                            .thenCompose(free -> collect(free, isDeleted, failure))));
        }));
    }

    private boolean isDue(Listed listed) {
        return !listed.garbage.due().isAfter(due)
                && !storage.downloads()
                        .needsAny(
                                new ActiveDownloads.Row(Bucket.tableOf(bucketId), listed.entry.row()),
                                BlobRef.ids(listed.garbage.blobs()));
    }

    /** Counts an entry that is not due. Starts its grace period again if a clock that was ahead has put its end off. */
    private CompletableFuture<Boolean> postponed(Listed listed) {
        waiting += listed.garbage.blobs().size();
        Instant latest = clock.steadyNow().plus(storage.garbageDelay());
        return ClockGuard.isInFuture(listed.garbage.due(), latest.plus(LONGEST_TRANSFER)) && clock.isTrusted()
                ? GarbageCollector.reschedule(table, listed.entry, listed.garbage, latest)
                : completedFuture(false);
    }

    /**
     * Returns the entries whose changes the journal has. A full pool has no space for the journal, and must still give
     * up deleted data. A rebuild then finds that data missing, and does not restore its version.
     */
    private CompletableFuture<List<Listed>> journaled(List<Listed> entries) {
        List<VersionName> versions = entries.stream()
                .flatMap(listed -> listed.version().stream())
                .distinct()
                .toList();
        return storage.journalNow(bucketId, versions, start)
                .thenApply(x -> entries)
                .exceptionallyCompose(FutureFailures.on(
                        StoreException.Full.class,
                        () -> VersionState.read(table, versions).thenApply(states -> {
                            Set<VersionName> needed = states.stream()
                                    .filter(state -> state.mark() != null && state.version() != null)
                                    .map(VersionState::name)
                                    .collect(Collectors.toSet());
                            return entries.stream()
                                    .filter(listed -> listed.version()
                                            .filter(needed::contains)
                                            .isEmpty())
                                    .toList();
                        })));
    }

    private CompletableFuture<Void> collect(List<Listed> entries, boolean isDeleted, DeferredFailure failure) {
        Map<BlobAddress, List<Listed>> byPack = entries.stream()
                .filter(Listed::isSlot)
                .collect(Collectors.groupingBy(
                        listed -> PackSlot.packOf(
                                listed.garbage.blobs().getFirst().address()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return AsyncLoop.each(
                        byPack.entrySet(),
                        CONCURRENT,
                        pack -> failure.run(() -> freeSlots(pack.getKey(), pack.getValue(), isDeleted)))
                .thenCompose(x -> AsyncLoop.each(
                        entries.stream().filter(listed -> !listed.isSlot()).toList(),
                        CONCURRENT,
                        listed -> failure.run(() -> listed.garbage.isOfUpload(listed.cell())
                                ? cancel(listed, isDeleted)
                                : release(listed, isDeleted))));
    }

    private CompletableFuture<Void> freeSlots(BlobAddress pack, List<Listed> entries, boolean isDeleted) {
        BitSet slots = new BitSet();
        entries.forEach(listed ->
                slots.set(PackSlot.numberOf(listed.garbage.blobs().getFirst().address())));
        CompletableFuture<?> freed = isDeleted
                ? packs().remove(pack)
                : packs().markDead(pack, slots, start)
                        // The task reports a pack that the OSDs cannot access.
                        .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, true))
                        .thenCompose(exists -> exists
                                ? table.commit(
                                        PackTask.changed(pack).insertion().evenIfSealed())
                                : completedFuture(false));
        return freed.thenCompose(x -> AsyncLoop.each(
                entries,
                BucketJournal.PARALLEL_COMMITS,
                listed -> table.commit(new RowCompareAndSet(listed.entry.row())
                        .remove(listed.cell())
                        .oneOfMany())));
    }

    /** An older copy of a shard may still have the parts of an upload that was completed since. */
    private CompletableFuture<?> release(Listed listed, boolean isDeleted) {
        Bytes key = listed.entry.row();
        List<BlobRef> blobs = listed.garbage.blobs();
        return (isDeleted || !listed.garbage.source().equals(GarbageEntry.PARTS)
                        ? completedFuture(Optional.<RecordedVersion>empty())
                        : storage.journal(bucketId)
                                .holder(key, blobs.stream().map(BlobRef::hold).collect(Collectors.toSet())))
                .thenCompose(holder -> holder.isEmpty()
                        ? release(
                                listed.entry,
                                TableSection.GARBAGE,
                                blobs,
                                listed.garbage.source().equals(GarbageEntry.PARTS))
                        : table.commit(DoubtfulObject.of(key, DoubtfulObject.Reason.MISSING_IN_INDEX, holder.get())
                                .addTo(new RowCompareAndSet(key).remove(listed.cell(), listed.entry.value()))));
    }

    /** Releases blobs, and then removes the entry that lists them. */
    private CompletableFuture<Boolean> release(
            Table.Entry entry, TableSection section, List<BlobRef> blobs, boolean areParts) {
        return (areParts ? data.releaseParts(blobs) : data.release(blobs)).thenCompose(isDone -> {
            waiting += isDone ? 0 : blobs.size();
            removed += isDone ? blobs.size() : 0;
            return isDone
                    ? table.commit(new RowCompareAndSet(entry.row())
                            .remove(new CellAddress(section, entry.column()), entry.value())
                            .oneOfMany())
                    : completedFuture(false);
        });
    }

    /**
     * Removes the data of a fence, an upload or a transfer. First rewrites the entry, which makes a commit fail that
     * expects it. The entry stays until it is due, because its gateway may still be writing.
     */
    private CompletableFuture<?> cancel(Listed listed, boolean isDeleted) {
        GarbageEntry garbage = listed.garbage;
        Bytes key = listed.entry.row();
        boolean stays = garbage.due().isAfter(clock.steadyNow());
        Bytes canceled = GarbageEntry.CODEC.toBytes(
                garbage.canceled(stays ? garbage.due().plusSeconds(1) : Instant.EPOCH));
        return table.commit(new RowCompareAndSet(key)
                        .replace(listed.cell(), listed.entry.value(), canceled)
                        .evenIfSealed())
                .thenCompose(held -> !held
                        ? completedFuture(false)
                        : abandoned
                                .removeFenced(bucketId, key, garbage.blobs(), isDeleted)
                                .thenCompose(x -> {
                                    removed += garbage.blobs().size();
                                    return stays
                                            ? completedFuture(false)
                                            : table.commit(new RowCompareAndSet(key).remove(listed.cell(), canceled));
                                }));
    }
}
