package io.spirula.rgw.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.BacktraceStore;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.backtrace.BucketIndexFormat;
import io.spirula.rgw.backtrace.UploadClaim;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.repair.DoubtfulObject.Reason;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.StoragePools;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Compares an index whose shards can be read with the backtraces in the data pools, while gateways serve. A shard that
 * has lost single entries, or is an older copy, differs from them. Each difference becomes a {@link DoubtfulObject}.
 * The bucket's counters must be corrected afterwards.
 */
final class LostEntrySearch {
    private static final int PAGE = 1000;
    private static final int PARALLEL = 32;

    /** The age up to which an upload that has recorded its version is expected to commit it. */
    private static final Duration COMMIT_TIME = Duration.ofMinutes(1);

    private final GatewayStore store;
    private final StoragePools pools;
    private final IdGenerator ids;
    private final BacktraceStore backtraces;
    private final Bucket bucket;
    private final RepairProgress progress;
    private final Table index;

    LostEntrySearch(
            GatewayStore store,
            StoragePools pools,
            IdGenerator ids,
            BacktraceStore backtraces,
            Bucket bucket,
            RepairProgress progress) {
        this.store = store;
        this.pools = pools;
        this.ids = ids;
        this.backtraces = backtraces;
        this.bucket = bucket;
        this.progress = progress;
        index = store.table(bucket.table());
    }

    CompletableFuture<Void> run() {
        progress.say("comparing the index with the data pools");
        return ScanPosition.start(TableSection.VERSION)
                .eachPage(
                        index,
                        PAGE,
                        page -> AsyncLoop.each(
                                page.stream().map(Table.Entry::row).distinct().toList(),
                                PARALLEL,
                                this::replaceLostNewest))
                .thenCompose(x -> AsyncLoop.each(backtraces.driver().places(pools.placement()), this::scan))
                // This comes last, because the scan points versions to the packs to which they have moved.
                .thenCompose(x -> AsyncLoop.each(
                        List.of(TableSection.CURRENT, TableSection.VERSION),
                        section -> ScanPosition.start(section)
                                .eachPage(index, PAGE, page -> AsyncLoop.each(page, PARALLEL, this::listIfCollected))));
    }

    /**
     * Lists a version whose data is gone. Garbage collection removes the mark of a deletion together with the data, but
     * only data that the index has given up, so its absence is evidence of the deletion that never expires.
     */
    private CompletableFuture<Boolean> listIfCollected(Table.Entry entry) {
        Bytes key = entry.row();
        BucketIndexFormat.Version version = backtraces.format().version(entry.value());
        return backtraces
                .anchorWithoutBacktrace(index, key, version)
                // The scan has reported the backtraces that cannot be read.
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, Optional.empty()))
                .thenCompose(anchor -> anchor.isEmpty()
                        ? completedFuture(false)
                        : isGone(anchor.get())
                                // A client may have deleted the version since its page was read.
                                .thenCompose(isGone -> isGone
                                        ? backtraces.isIndexed(index, key, version, anchor.get())
                                        : completedFuture(false))
                                .thenCompose(isIndexed -> isIndexed
                                        ? listUndone(key, anchor.get(), ObjectVersion.CODEC.fromBytes(version.stored()))
                                        : completedFuture(false)));
    }

    private CompletableFuture<Boolean> isGone(BlobAddress anchor) {
        return PackSlot.isSlot(anchor)
                ? new PackStore(store).state(PackSlot.packOf(anchor)).thenApply(Optional::isEmpty)
                : store.blobs(anchor.place())
                        .read(anchor.id(), 0, 0, 1)
                        .thenApply(first -> {
                            PooledBuffer.release(first);
                            return false;
                        })
                        .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, true));
    }

    private CompletableFuture<Boolean> listUndone(Bytes key, BlobAddress anchor, ObjectVersion version) {
        DoubtfulObject doubt = new DoubtfulObject(key, anchor.id(), Reason.DELETION_UNDONE, version.id(), List.of());
        return list(doubt, new RowCompareAndSet(key).expect(doubt.cell(), null));
    }

    /** Gives a key that has only noncurrent versions a delete marker, without which clients cannot reach them. */
    private CompletableFuture<Boolean> replaceLostNewest(Bytes key) {
        return has(key, BucketIndexEntry.CELL).thenCompose(hasNewest -> {
            if (hasNewest) {
                return completedFuture(false);
            }
            RowCompareAndSet change = new RowCompareAndSet(key).expect(BucketIndexEntry.CELL, null);
            List<ObjectVersion> firstAndNull = new ArrayList<>();
            return eachOfKey(TableSection.VERSION, key, entry -> {
                        ObjectVersion version = ObjectVersion.CODEC.fromBytes(entry.value());
                        if (firstAndNull.isEmpty() || version.isNull()) {
                            firstAndNull.add(version);
                            change.expect(new CellAddress(TableSection.VERSION, entry.column()), entry.value());
                        }
                    })
                    .thenCompose(x -> {
                        if (firstAndNull.isEmpty()) { // A client has deleted the versions meanwhile.
                            return completedFuture(false);
                        }
                        ObjectVersion marker = firstAndNull
                                .getFirst()
                                .succeedingDeleteMarker(ids.clock().now());
                        ObjectVersion last = firstAndNull.getLast();
                        BucketIndexEntry entry = new BucketIndexEntry(marker, last.isNull() ? last.order() : "");
                        return list(
                                DoubtfulObject.ofNewest(key, ""), change.put(BucketIndexEntry.CELL, entry.toBytes()));
                    });
        });
    }

    private CompletableFuture<Void> scan(String place) {
        return AsyncLoop.follow(
                Bytes.EMPTY,
                cursor -> backtraces
                        .driver()
                        .listBlobs(place, BlobOwner.idPrefix(bucket.id()), cursor)
                        .thenCompose(page -> AsyncLoop.each(
                                        page.ids(),
                                        PARALLEL,
                                        id -> PackSlot.isPack(id)
                                                ? new PackComparison(store, ids, backtraces, bucket, progress)
                                                        .run(new BlobAddress(place, id))
                                                : compare(new BlobAddress(place, id)))
                                .thenApply(x -> {
                                    progress.advance("data objects scanned", page.examined());
                                    return Optional.ofNullable(page.next());
                                })));
    }

    private CompletableFuture<Boolean> compare(BlobAddress blob) {
        return backtraces
                .read(blob)
                .thenCompose(backtrace -> {
                    BlobOwner owner = backtrace.owner();
                    return owner != null && owner.bucketId().equals(bucket.id())
                            ? RecordedVersion.read(backtraces, backtrace)
                            : completedFuture(Optional.<RecordedVersion>empty());
                })
                .exceptionallyCompose(error -> BlobScan.skipIfUnreadable(blob, error, progress))
                .thenCompose(found -> found.isEmpty() ? completedFuture(false) : compare(blob, found.get()));
    }

    /**
     * Compares a record with the index. A provisional one may belong to a running upload, so the upload's garbage entry
     * is read first: without it, no commit can follow. The upload may also have committed another version.
     */
    private CompletableFuture<Boolean> compare(BlobAddress blob, RecordedVersion recorded) {
        Bytes key = Objects.requireNonNull(recorded.anchor().owner()).key();
        if (!recorded.anchor().isProvisional()) {
            return compare(blob, recorded, new RowCompareAndSet(key));
        }
        CellAddress cell = GarbageEntry.cell(blob.id());
        return index.read(key, List.of(cell)).thenCompose(cells -> {
            Bytes upload = cells.get(cell);
            if (upload != null && GarbageEntry.CODEC.fromBytes(upload).due().equals(Instant.EPOCH)) {
                return completedFuture(false); // The upload has failed, and its data is being removed.
            }
            if (upload != null
                    && recorded.version()
                            .modified()
                            .plus(COMMIT_TIME)
                            .isAfter(ids.clock().now())) {
                progress.say("skipping the blob " + blob.id() + ", whose upload is less than a minute old");
                return completedFuture(false);
            }
            return backtraces
                    .read(blob)
                    .thenCompose(now -> recorded.record().equals(now.version())
                            ? compare(blob, recorded, new RowCompareAndSet(key).expect(cell, upload))
                            : completedFuture(false));
        });
    }

    /**
     * Looks for a blob among the doubtful objects, the versions and the garbage. A blob moves only in this direction,
     * so a concurrent change cannot hide it.
     *
     * @param change the preconditions for listing the version as missing
     */
    private CompletableFuture<Boolean> compare(BlobAddress blob, RecordedVersion recorded, RowCompareAndSet change) {
        Bytes key = change.row();
        return has(key, DoubtfulObject.cell(blob.id()))
                .thenCompose(isListed -> isListed
                        ? completedFuture(false)
                        : backtraces
                                .isIndexed(
                                        index,
                                        key,
                                        backtraces
                                                .format()
                                                .version(recorded.record().version()),
                                        blob)
                                .thenCompose(isIndexed -> {
                                    if (isIndexed != recorded.anchor().isDeleted()) {
                                        return completedFuture(false);
                                    }
                                    return isIndexed
                                            ? listUndone(key, blob, recorded.version())
                                            : listUnlessGarbage(change, blob, recorded);
                                }));
    }

    /**
     * Lists a version that the index lacks, unless it was deleted. An older copy of the shard may still have the
     * entries of the version's upload. These are removed, because garbage collection or an abort would destroy its
     * data.
     */
    private CompletableFuture<Boolean> listUnlessGarbage(
            RowCompareAndSet change, BlobAddress blob, RecordedVersion recorded) {
        BlobOwner owner = Objects.requireNonNull(recorded.anchor().owner());
        List<BlobRef> blobs = recorded.blobs().isEmpty()
                ? List.of(new BlobRef(blob.place(), blob.id(), owner.maxLength(), owner.pieceBytes()))
                : recorded.blobs();
        Set<String> ids = Set.copyOf(blobs.stream().map(BlobRef::id).toList());
        Bytes key = change.row();
        List<GarbageEntry> deletions = new ArrayList<>();
        return eachOfKey(TableSection.GARBAGE, key, entry -> {
                    CellAddress cell = new CellAddress(TableSection.GARBAGE, entry.column());
                    GarbageEntry garbage = GarbageEntry.CODEC.fromBytes(entry.value());
                    if (garbage.blobs().stream().map(BlobRef::id).anyMatch(ids::contains)) {
                        change.remove(cell);
                        if (!garbage.isOfUpload(cell)) {
                            deletions.add(garbage);
                        }
                    }
                })
                .thenCompose(x -> eachOfKey(TableSection.PART, key, entry -> {
                    if (ids.contains(
                            UploadedPart.CODEC.fromBytes(entry.value()).blob().id())) {
                        change.remove(new CellAddress(TableSection.PART, entry.column()));
                    }
                }))
                // The mark is for later rebuilds. It fails if garbage collection has removed the blob and its entry.
                .thenCompose(x -> deletions.isEmpty() ? backtraces.markDoubtful(blob) : completedFuture(false))
                .thenCompose(isLost -> isLost
                        ? list(
                                new DoubtfulObject(
                                        key,
                                        blob.id(),
                                        Reason.MISSING_IN_INDEX,
                                        recorded.version().id(),
                                        blobs),
                                change)
                        : completedFuture(false))
                .thenCompose(isListed -> isListed
                        ? UploadClaim.release(index, blob.id(), new RowCompareAndSet(key))
                        : completedFuture(false));
    }

    private CompletableFuture<Boolean> list(DoubtfulObject doubt, RowCompareAndSet change) {
        return index.commit(change.put(doubt.cell(), doubt.toBytes()));
    }

    private CompletableFuture<Boolean> has(Bytes key, CellAddress cell) {
        return index.read(key, List.of(cell)).thenApply(cells -> !cells.isEmpty());
    }

    private CompletableFuture<Void> eachOfKey(TableSection section, Bytes key, Consumer<Table.Entry> visitor) {
        return AsyncLoop.follow(
                new ScanPosition(section, key, Bytes.EMPTY),
                from -> index.scanUpTo(section, key, from.column(), key, PAGE).thenApply(page -> {
                    page.entries().forEach(visitor);
                    return Optional.ofNullable(from.after(page));
                }));
    }
}
