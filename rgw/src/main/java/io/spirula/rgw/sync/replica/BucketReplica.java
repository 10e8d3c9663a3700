package io.spirula.rgw.sync.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.replication.ReplicationMark;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.CommitStep;
import io.spirula.rgw.storage.CommitSteps;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultisiteCallbacks;
import io.spirula.rgw.storage.ObjectChangeObserver;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.RecordedVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Summarized;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** This zone's replica of one bucket in a multisite setup: its object versions, tombstones and sync log. */
public final class BucketReplica implements MultisiteCallbacks.SyncLogWriter {
    /** The result of {@link #merge} if this zone needs no more of the version's data from the sending zone. */
    public static final long COMPLETE = -1;

    /**
     * The maximum size of a page of index entries that is sent to another zone. It is small enough to cross a slow link
     * before the call times out.
     */
    public static final int PAGE_BYTES = 400_000;

    private static final int PAGE = 1000;
    private static final int PARALLEL = 32;

    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final IdGenerator ids;
    private final Bucket bucket;
    private final ReplicationTargets targets;
    private final Table table;

    /** One page of a bucket index section, and the position of the next page, which is null at the section's end. */
    public record IndexSectionPage<T>(
            List<T> entries, @Nullable ScanPosition next) {}

    public BucketReplica(
            GatewayMetadata metadata,
            ObjectStorage storage,
            IdGenerator ids,
            Bucket bucket,
            ReplicationTargets targets) {
        this.metadata = metadata;
        this.storage = storage;
        this.ids = ids;
        this.bucket = bucket;
        this.targets = targets;
        this.table = storage.index(bucket);
    }

    String bucketId() {
        return bucket.id();
    }

    @Override
    public String removedOrder(Bytes removal) {
        return ReplicatedVersionState.ofRemoval(Bytes.EMPTY, ReplicatedVersionState.NULL, removal)
                .order();
    }

    @Override
    public ObjectVersion stamp(ObjectVersion before, ObjectVersion after) {
        return MetadataEditTimestamps.stamp(before, after, ids.clock().now());
    }

    @Override
    public Runnable record(ObjectChangeObserver.ObjectChangeKind kind, ObjectVersion version, RowCompareAndSet change) {
        ReplicatedVersionState item = ReplicatedVersionState.of(change.row(), version);
        return record(
                kind == ObjectChangeObserver.ObjectChangeKind.REMOVED ? item.removed() : item,
                kind == ObjectChangeObserver.ObjectChangeKind.UPDATED,
                "",
                change);
    }

    /**
     * Adds the sync log entries for a version to a change, and a tombstone if the version is deleted. Returns a task to
     * run when the change is durable.
     */
    Runnable record(ReplicatedVersionState item, boolean isEdit, String origin, RowCompareAndSet change) {
        CellAddress removal = ReplicatedVersionState.removalCell(item.id());
        if (item.version() == null) {
            change.put(removal, item.toRemoval(ids.clock().now()));
        } else if (change.expected().getOrDefault(removal, Optional.empty()).isPresent()) {
            change.remove(removal);
        }
        // A version can arrive between two older ones. The removal of the current version, which looks for the next
        // one, notices that only because the value of the key's main cell never repeats.
        Bytes row = change.values()
                .getOrDefault(BucketIndexEntry.CELL, Optional.empty())
                .orElse(null);
        if (row != null) {
            Bytes nonce = Bytes.ofHex(ids.unique().substring(16));
            change.put(BucketIndexEntry.CELL, Bytes.concat(List.of(row, nonce)));
        }
        List<SyncLogEntry> marks = new ArrayList<>();
        targets.zones(bucket, item.key(), origin).forEach(zone -> marks.add(SyncLogEntry.of(item, isEdit, zone, ids)));
        BucketIndexEntry rest = item.version() != null ? null : BucketIndexEntry.of(row);
        if (rest != null && rest.current().order().compareTo(item.order()) > 0) {
            // An older version becomes the current one. A full sync that has passed the current ones would miss it.
            ReplicatedVersionState uncovered = ReplicatedVersionState.of(item.key(), rest.current());
            targets.zones(bucket, item.key(), "")
                    .forEach(zone -> marks.add(SyncLogEntry.of(uncovered, true, zone, ids)));
        }
        marks.forEach(mark -> mark.addTo(change));
        return () -> marks.forEach(mark -> targets.marked(bucket, mark));
    }

    /**
     * Returns the replication state of an object version, or null if this zone has neither the version nor its
     * tombstone.
     */
    public CompletableFuture<@Nullable ReplicatedVersionState> find(Bytes key, String id) {
        return StoredVersionState.read(table, key, id, List.of()).thenApply(StoredVersionState::item);
    }

    /**
     * Reads a version's state and some of its data for sending to another zone. Returns null if this zone has neither
     * the version nor its tombstone.
     *
     * @param first the number of the first piece that is wanted
     * @param maxBytes the most bytes of pieces
     */
    public CompletableFuture<@Nullable VersionTransfer> ship(Bytes key, String id, long first, int maxBytes) {
        return StoredVersionState.read(table, key, id, List.of(BucketIndexEntry.body(id)))
                .thenCompose(stored -> {
                    ReplicatedVersionState item = stored.item();
                    if (item == null || item.version() == null) {
                        return completedFuture(
                                item == null ? null : new VersionTransfer(item, Bytes.EMPTY, 0, List.of()));
                    }
                    if (item.version().content().slot() != null) {
                        return storage.objects(bucket)
                                .smallBody(key, item.version())
                                .thenCompose(small -> shipment(item, small, first, List.of()))
                                .exceptionallyCompose(FutureFailures.on(
                                        VersionReplacedException.class, () -> ship(key, id, first, maxBytes)));
                    }
                    List<CompletableFuture<Bytes>> reads = new ArrayList<>();
                    RecordedVersion own = new RecordedVersion(item.version(), stored.body());
                    List<BlobRef> data = own.blobs();
                    Bytes body = own.parts().isEmpty()
                            ? own.body()
                            : UploadedPart.toBytes(own.parts().stream()
                                    .map(UploadedPart::unshared)
                                    .toList());
                    Iterator<VersionTransfer.BlobPieceId> pieces = VersionTransfer.BlobPieceId.from(
                            VersionTransfer.blobs(item.version().forOtherZones(), body), first);
                    for (long bytes = 0; pieces.hasNext(); ) {
                        VersionTransfer.BlobPieceId piece = pieces.next();
                        bytes += piece.length();
                        if (bytes > maxBytes) {
                            // A part list may be long, and only the first and the last transfer need it. Transfers with
                            // a smaller size limit share their request with many others.
                            boolean withParts = first == 0 && maxBytes >= BlobStore.PIECE_BYTES;
                            return shipment(item, withParts ? body : Bytes.EMPTY, first, reads);
                        }
                        reads.add(BlobRef.read(storage.store(), BlobRef.slice(data, piece.position(), piece.length()))
                                .thenApply(PooledBuffer::keep));
                    }
                    return shipment(item, body, first, reads);
                });
    }

    private static CompletableFuture<@Nullable VersionTransfer> shipment(
            ReplicatedVersionState item, Bytes body, long first, List<CompletableFuture<Bytes>> reads) {
        return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                .thenApply(x -> new VersionTransfer(
                        item,
                        body,
                        first,
                        reads.stream().map(CompletableFuture::resultNow).toList()));
    }

    /**
     * Merges a version that another zone has sent into this replica, and resolves conflicts with
     * {@link ReplicatedVersionState#join}.
     *
     * @param origin the id of that zone
     * @return the number of the next piece that is needed, or {@link #COMPLETE}
     */
    public CompletableFuture<Long> merge(VersionTransfer shipment, String origin) {
        return new IncomingVersionMerge(metadata.keyRing(), storage, ids, this, table, shipment, origin).run();
    }

    /**
     * Reads a page of version states: current versions, noncurrent versions or tombstones, depending on the section of
     * {@code from}.
     */
    public CompletableFuture<IndexSectionPage<ReplicatedVersionState>> items(ScanPosition from) {
        return page(
                from,
                entry -> from.section() == TableSection.REMOVED
                        ? ReplicatedVersionState.ofRemoval(
                                entry.row(), entry.column().utf8(), entry.value())
                        : ReplicatedVersionState.of(entry.row(), ObjectVersion.CODEC.fromBytes(entry.value())));
    }

    /** Reads a page of the bucket's sync log, which lists the changes that other zones have not acknowledged yet. */
    public CompletableFuture<IndexSectionPage<SyncLogEntry>> marks(ScanPosition from) {
        return from.scan(table, PAGE).thenApply(page -> zoneMarks(from, page));
    }

    /** Returns a page of the sync log like {@link #marks}, but reads only the shards that are known to have entries. */
    public CompletableFuture<Summarized<IndexSectionPage<SyncLogEntry>>> knownMarks(ScanPosition from) {
        return table.scanSparse(from, PAGE).thenApply(found -> found.map(page -> zoneMarks(from, page)));
    }

    /** Decodes a page of the sync log without the marks for a replication target. */
    private static IndexSectionPage<SyncLogEntry> zoneMarks(ScanPosition from, Table.Page read) {
        IndexSectionPage<Table.Entry> page = decode(from, read, entry -> entry);
        return new IndexSectionPage<>(
                page.entries.stream()
                        .filter(entry -> !ReplicationMark.isMark(entry))
                        .map(SyncLogEntry::of)
                        .toList(),
                page.next);
    }

    /** Returns whether the sync log has an entry for any zone. */
    public CompletableFuture<Boolean> hasMarks() {
        return AsyncLoop.iterate(
                ScanPosition.start(TableSection.PENDING),
                from -> marks(from)
                        .thenApply(page -> page.next == null || !page.entries.isEmpty()
                                ? LoopStep.last(!page.entries.isEmpty())
                                : LoopStep.next(page.next)));
    }

    /**
     * Returns the steps of a change that another zone has sent. It causes no events, and is logged for further zones.
     */
    CommitSteps steps(ReplicatedVersionState next, boolean isEdit, String origin) {
        return storage.steps(bucket.id()).and(change -> {
            metadata.multisite().callbacks().markForTarget(ids, bucket, change.kind(), change.version(), change.row());
            return CommitStep.FollowUp.of(record(next, isEdit, origin, change.row()));
        });
    }

    private <T> CompletableFuture<IndexSectionPage<T>> page(ScanPosition from, Function<Table.Entry, T> decode) {
        return from.scan(table, PAGE).thenApply(page -> decode(from, page, decode));
    }

    private static <T> IndexSectionPage<T> decode(ScanPosition from, Table.Page read, Function<Table.Entry, T> decode) {
        Table.Page page = read.limitedTo(PAGE_BYTES);
        return new IndexSectionPage<>(page.entries().stream().map(decode).toList(), from.after(page));
    }

    /** Returns whether the bucket index has any entry of one kind, such as a current version or a sync log entry. */
    public CompletableFuture<Boolean> has(TableSection section) {
        return ScanPosition.start(section)
                .scan(table, 1)
                .thenApply(page -> !page.entries().isEmpty());
    }

    /** Returns whether the sync log has an entry that sends this version to a zone. */
    public CompletableFuture<Boolean> isMarked(ReplicatedVersionState item, String zone) {
        Bytes prefix = SyncLogEntry.prefix(zone, item.id());
        return table.scanUpTo(TableSection.PENDING, item.key(), prefix, item.key(), 1)
                .thenApply(page ->
                        page.entries().stream().anyMatch(entry -> entry.column().startsWith(prefix)));
    }

    /** Adds a sync log entry that sends a version to a zone that lacks it. */
    public CompletableFuture<Void> mark(ReplicatedVersionState item, String zone) {
        SyncLogEntry mark = SyncLogEntry.of(item, false, zone, ids);
        RowCompareAndSet change = new RowCompareAndSet(item.key());
        mark.addTo(change);
        return table.commit(change).thenRun(() -> targets.marked(bucket, mark));
    }

    /** Removes sync log entries, which must all belong to one object key. */
    public CompletableFuture<Boolean> unmark(List<SyncLogEntry> marks) {
        RowCompareAndSet change = new RowCompareAndSet(marks.getFirst().key());
        marks.forEach(mark -> change.remove(mark.cell()));
        return table.commit(change);
    }

    /** Trims the tombstones that are older than {@code before}, except those of keys with entries in the sync log. */
    public CompletableFuture<Void> trimTombstones(Instant before) {
        return ScanPosition.start(TableSection.REMOVED).eachPage(table, PAGE, page -> {
            List<Table.Entry> old = page.stream()
                    .filter(entry ->
                            ReplicatedVersionState.timeOfRemoval(entry.value()).isBefore(before))
                    .toList();
            return AsyncLoop.each(old, PARALLEL, this::forget);
        });
    }

    private CompletableFuture<Boolean> forget(Table.Entry removal) {
        CellAddress cell = new CellAddress(TableSection.REMOVED, removal.column());
        RowCompareAndSet change = new RowCompareAndSet(removal.row()).remove(cell, removal.value());
        return table.scanUpTo(TableSection.PENDING, removal.row(), Bytes.EMPTY, removal.row(), 1)
                .thenCompose(log -> log.entries().isEmpty() ? table.commit(change) : completedFuture(false));
    }
}
