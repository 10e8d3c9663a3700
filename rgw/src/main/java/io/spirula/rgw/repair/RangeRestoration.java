package io.spirula.rgw.repair;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BacktraceStore;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.repair.DoubtfulObject.Reason;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultisiteCallbacks;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.ObjectChangeObserver.ObjectChangeKind;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreRepair.RangeRebuild;
import io.spirula.rgw.store.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The second pass of a rebuild: turns the notes of a {@link BlobScan} into the index entries of one damaged range, key
 * by key. Each backtrace is read again, because a request may have been in flight during the scan.
 */
final class RangeRestoration {
    /** The number of notes whose backtraces are in memory at a time. A list of parts can take megabytes. */
    private static final int PAGE = 32;

    /** A blob as it is now. */
    private record FoundBlob(BlobAddress address, BlobOwner owner, Optional<RecordedVersion> recorded) {
        /** Returns a reference that covers all pieces that the blob can have. */
        BlobRef bound() {
            return new BlobRef(address.place(), address.id(), owner.maxLength(), owner.pieceBytes());
        }
    }

    private final MultisiteLink multisite;
    private final ObjectStorage storage;
    private final IdGenerator ids;
    private final BacktraceStore backtraces;
    private final Bucket bucket;
    private final RangeRebuild target;
    private final RepairProgress progress;
    private long restored;
    private Bytes lastClaim = Bytes.EMPTY;

    /**
     * The key whose notes are being processed, and its entry so far. The entry is written after the key's last note.
     */
    private Bytes key = Bytes.EMPTY;

    private @Nullable BucketIndexEntry entry;
    private boolean hasNull;
    private boolean hasDeletedNull;
    private String oldestOrder = "";

    /** The sort key of the last version about which a slot has decided. Its slots in older packs do not count. */
    private String decidedOrder = "";

    /** The key's versions that have only {@linkplain PackState#isTentative tentative} slots so far, by sort key. */
    private final Map<String, FoundBlob> tentative = new TreeMap<>();

    RangeRestoration(
            MultisiteLink multisite,
            ObjectStorage storage,
            IdGenerator ids,
            BacktraceStore backtraces,
            Bucket bucket,
            RangeRebuild target,
            RepairProgress progress) {
        this.multisite = multisite;
        this.storage = storage;
        this.ids = ids;
        this.backtraces = backtraces;
        this.bucket = bucket;
        this.target = target;
        this.progress = progress;
    }

    /** Writes and opens the range. Returns the number of restored versions, without delete markers. */
    CompletableFuture<Long> run(Table scratch) {
        return new ScanPosition(BlobScan.NOTES, target.range().from(), Bytes.EMPTY)
                .eachPageWhile(scratch, PAGE, note -> target.range().contains(note.row()), this::restorePage)
                .thenCompose(x -> endKey())
                .thenCompose(x -> target.finish())
                .thenApply(x -> restored);
    }

    private CompletableFuture<Void> restorePage(List<Table.Entry> notes) {
        // The reads start at once, and the steps that use them run in order.
        List<Supplier<CompletableFuture<Void>>> steps = new ArrayList<>();
        Map<BlobAddress, CompletableFuture<Optional<PackState>>> packs = new HashMap<>();
        for (Table.Entry note : notes) {
            if (note.value().isEmpty()) {
                lastClaim = note.column();
                continue;
            }
            BlobAddress blob = BlobAddress.CODEC.fromBytes(note.value());
            if (PackSlot.isPack(blob.id())) {
                steps.add(() ->
                        beginKey(note.row()).thenCompose(unused -> target.write(ScannedPack.reminder(key, blob))));
            } else if (PackSlot.isSlot(blob)) {
                CompletableFuture<Optional<PackState>> read =
                        packs.computeIfAbsent(PackSlot.packOf(blob), new PackStore(storage.store())::state);
                steps.add(() -> beginKey(note.row())
                        .thenCompose(unused -> read)
                        .thenCompose(found -> found.map(
                                        pack -> restoreSlot(pack, SlotNote.CODEC.fromBytes(note.value())))
                                .orElseGet(CompletableFuture::allOf)));
            } else if (!lastClaim.equals(BlobScan.claim(blob.id()))) {
                CompletableFuture<Optional<FoundBlob>> read =
                        read(blob, note.column().utf8());
                steps.add(
                        () -> read.thenCompose(found -> found.map(this::restore).orElseGet(CompletableFuture::allOf)));
            }
        }
        progress.advance("blobs processed", steps.size());
        return AsyncLoop.each(steps, Supplier::get);
    }

    /** Restores a version from the newest of its slots to which the index is known to have referred. */
    private CompletableFuture<Void> restoreSlot(PackState pack, SlotNote note) {
        int number = PackSlot.numberOf(note.slot());
        Backtrace backtrace = pack.backtrace(number, note.written());
        return RecordedVersion.read(backtraces, backtrace).thenCompose(recorded -> {
            if (recorded.isEmpty() || recorded.get().version().order().equals(decidedOrder)) {
                return CompletableFuture.allOf();
            }
            String order = recorded.get().version().order();
            FoundBlob found = new FoundBlob(note.slot(), requireNonNull(backtrace.owner()), recorded);
            if (pack.isTentative(number)) {
                tentative.putIfAbsent(order, found);
                return CompletableFuture.allOf();
            }
            tentative.remove(order);
            decidedOrder = order;
            return restore(found, recorded.get());
        });
    }

    private CompletableFuture<Void> beginKey(Bytes next) {
        return next.equals(key) ? CompletableFuture.allOf() : endKey().thenRun(() -> key = next.compact());
    }

    /**
     * Reads the blob of a note. Ignores parts that the scan has not found, because these are listed as unclaimed, and
     * may be deleted.
     */
    private CompletableFuture<Optional<FoundBlob>> read(BlobAddress blob, String column) {
        return backtraces
                .read(blob)
                .thenCompose(backtrace -> {
                    BlobOwner owner = backtrace.owner();
                    if (owner == null) { // Garbage collection has removed the blob meanwhile.
                        return CompletableFuture.completedFuture(Optional.<FoundBlob>empty());
                    }
                    CompletableFuture<Optional<RecordedVersion>> recorded = column.startsWith(BlobScan.VERSION)
                            ? RecordedVersion.read(backtraces, backtrace)
                            : CompletableFuture.completedFuture(Optional.empty());
                    return recorded.thenApply(version -> Optional.of(new FoundBlob(
                            blob,
                            owner,
                            column.endsWith(BlobScan.INCOMPLETE)
                                    ? version.map(RecordedVersion::withoutParts)
                                    : version)));
                })
                .exceptionallyCompose(error -> BlobScan.skipIfUnreadable(blob, error, progress));
    }

    private CompletableFuture<Void> restore(FoundBlob found) {
        return beginKey(found.owner.key())
                .thenCompose(x -> found.recorded.isEmpty()
                        ? keep(found, Reason.UNCLAIMED_DATA, "", List.of(found.bound()))
                        : restore(found, found.recorded.get()));
    }

    private CompletableFuture<Void> restore(FoundBlob found, RecordedVersion recorded) {
        ObjectVersion version = recorded.version();
        List<BlobRef> blobs = recorded.blobs().isEmpty() ? List.of(found.bound()) : recorded.blobs();
        RowCompareAndSet change = new RowCompareAndSet(key);
        if (recorded.anchor().isDeleted()) {
            GarbageEntry garbage = new GarbageEntry(ids.clock().steadyNow().plus(storage.garbageDelay()), blobs);
            if (recorded.anchor().isDeletedWithoutSuccessor()) {
                addTombstone(version, change);
            }
            return target.write(
                    version.isSmall()
                            ? change
                            : change.put(GarbageEntry.cell(ids.unique()), GarbageEntry.CODEC.toBytes(garbage)));
        }
        if (recorded.blobs().isEmpty()) {
            return keep(found, Reason.PARTS_MISSING, version.id(), blobs);
        }
        if (recorded.anchor().isPending() || !fits(version)) {
            return keep(found, Reason.CHANGE_INTERRUPTED, version.id(), blobs);
        }
        if (!recorded.record().isCurrent()) {
            addMarkers(recorded, change);
        }
        add(version, change);
        recorded.addBody(change);
        restored++;
        return target.write(change);
    }

    /**
     * Adds the tombstone and the sync log entries of a deleted version, because other zones may not know of the
     * deletion and would send the version back. All null versions share one tombstone, which the newest one gets.
     */
    private void addTombstone(ObjectVersion version, RowCompareAndSet change) {
        MultisiteCallbacks.SyncLogWriter journal = multisite.callbacks().journal(bucket);
        if (journal != null && !(version.isNull() && (hasNull || hasDeletedNull))) {
            // The entries are not announced, because the range is still closed. The next scan of the log finds them.
            journal.record(ObjectChangeKind.REMOVED, version, change);
        }
        hasDeletedNull |= version.isNull();
    }

    /** Returns whether a version can follow the ones restored so far: it is older, and no second null version. */
    private boolean fits(ObjectVersion version) {
        return version.order().compareTo(oldestOrder) > 0 && !(version.isNull() && hasNull);
    }

    /**
     * Adds the delete markers that followed a noncurrent version. If nothing newer is restored, adds a new marker,
     * because the version must not become current again.
     */
    private void addMarkers(RecordedVersion recorded, RowCompareAndSet change) {
        ObjectVersion hidden = recorded.version();
        List<ObjectVersion> newer = recorded.record().newer().stream()
                .map(ObjectVersion.CODEC::fromBytes)
                .toList();
        boolean isNewestLost = entry == null;
        for (ObjectVersion other : newer) {
            if (other.deleteMarker() && fits(other) && !(other.isNull() && hidden.isNull())) {
                isNewestLost &= !other.equals(newer.getFirst());
                add(other, change);
            }
        }
        if (entry == null) {
            add(hidden.succeedingDeleteMarker(ids.clock().now()), change);
        }
        if (isNewestLost) {
            String lost = newer.isEmpty() ? "" : newer.getFirst().id();
            DoubtfulObject doubt = DoubtfulObject.ofNewest(key, lost);
            change.put(doubt.cell(), doubt.toBytes());
        }
    }

    private void add(ObjectVersion version, RowCompareAndSet change) {
        entry = BucketIndexEntry.withVersion(entry, version, change);
        hasNull |= version.isNull();
        oldestOrder = version.order();
    }

    /** Lists blobs as doubtful. Marks the backtrace first, so that a later rebuild has the same doubt. */
    private CompletableFuture<Void> keep(FoundBlob found, Reason reason, String versionId, List<BlobRef> blobs) {
        DoubtfulObject doubt = new DoubtfulObject(key, found.address.id(), reason, versionId, blobs);
        RowCompareAndSet change = PackSlot.isSlot(found.address)
                ? ScannedPack.reminder(key, PackSlot.packOf(found.address))
                : new RowCompareAndSet(key);
        return backtraces
                .markDoubtful(found.address)
                .thenCompose(x -> target.write(change.put(doubt.cell(), doubt.toBytes())));
    }

    private CompletableFuture<Void> endKey() {
        List<FoundBlob> undecided = List.copyOf(tentative.values());
        tentative.clear();
        decidedOrder = "";
        return AsyncLoop.each(
                        undecided,
                        found -> keep(
                                found,
                                Reason.CHANGE_INTERRUPTED,
                                found.recorded.orElseThrow().version().id(),
                                List.of(found.bound())))
                .thenCompose(unused -> writeEntry());
    }

    private CompletableFuture<Void> writeEntry() {
        BucketIndexEntry complete = entry;
        entry = null;
        hasNull = false;
        hasDeletedNull = false;
        oldestOrder = "";
        return complete == null
                ? CompletableFuture.allOf()
                : target.write(new RowCompareAndSet(key).put(BucketIndexEntry.CELL, complete.toBytes()));
    }
}
