package io.spirula.rgw.sync.replica;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.RecordedVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.storage.VersionChange;
import io.spirula.rgw.storage.WrappedDataKey;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Applies an object version that another zone has sent ({@link VersionTransfer}) to this zone's bucket index. Reads the
 * key's index entries, resolves any conflict, and commits only if the entries are unchanged.
 *
 * <p>The data of a large version arrives in many transfers. Until the last one, a garbage collection entry lists the
 * data and the number of pieces received. So any gateway can continue the transfer, and the data of an abandoned
 * transfer is collected.
 */
final class IncomingVersionMerge {

    private static final int MAX_ATTEMPTS = 100;

    /** The time after which the pieces of a transfer without progress are removed. */
    private static final Duration LONGEST_PAUSE = Duration.ofDays(3);

    private final KeyRing keyRing;
    private final ObjectStorage storage;
    private final IdGenerator ids;
    private final BucketReplica replica;
    private final Table table;
    private final VersionTransfer shipment;
    private final ReplicatedVersionState offered;
    private final String origin;
    private final CellAddress transfer;

    IncomingVersionMerge(
            KeyRing keyRing,
            ObjectStorage storage,
            IdGenerator ids,
            BucketReplica replica,
            Table table,
            VersionTransfer shipment,
            String origin) {
        this.keyRing = keyRing;
        this.storage = storage;
        this.ids = ids;
        this.replica = replica;
        this.table = table;
        this.shipment = shipment;
        this.offered = shipment.item();
        this.origin = origin;
        this.transfer = GarbageEntry.cell(GarbageEntry.TRANSFER + offered.order());
    }

    CompletableFuture<Long> run() {
        List<CellAddress> cells = List.of(BucketIndexEntry.body(offered.id()), transfer);
        return AsyncLoop.retry(number -> number == MAX_ATTEMPTS
                ? failedFuture(
                        new StoreException("cannot merge a replicated version: too many concurrent writes of its key"))
                : StoredVersionState.read(table, offered.key(), offered.id(), cells)
                        .thenCompose(this::attempt));
    }

    private CompletableFuture<AttemptOutcome<Long>> attempt(StoredVersionState stored) {
        ReplicatedVersionState local = stored.item();
        ReplicatedVersionState joined = offered.join(local);
        ObjectVersion version = joined.version();
        if (joined.isSameAs(local)) {
            return completedFuture(AttemptOutcome.done(BucketReplica.COMPLETE));
        }
        if (version == null) {
            return replace(stored, joined, Bytes.EMPTY, stored.change());
        }
        if (local != null && local.version() != null && local.order().equals(joined.order())) {
            return edit(stored, joined, version);
        }
        return switch (version.content().place()) {
            case NONE, INLINE, PACKED ->
                admit(version).thenCompose(unused -> replace(stored, joined, shipment.body(), stored.change()));
            case BLOB, PARTS -> receive(stored, version);
        };
    }

    private CompletableFuture<Void> admit(ObjectVersion version) {
        return version.deleteMarker()
                ? CompletableFuture.allOf()
                : storage.packAdmission().awaitRoom(version.storageClass()).thenAccept(hasRoom -> {
                    if (!hasRoom) {
                        throw new StoreException("too many small objects wait for the data pool");
                    }
                });
    }

    private CompletableFuture<AttemptOutcome<Long>> edit(
            StoredVersionState stored, ReplicatedVersionState joined, ObjectVersion version) {
        BucketIndexEntry row = requireNonNull(stored.row());
        RowCompareAndSet change = stored.change();
        if (row.current().order().equals(version.order())) {
            change.put(BucketIndexEntry.CELL, new BucketIndexEntry(version, row.olderNull()).toBytes());
        } else {
            change.put(stored.older(), ObjectVersion.CODEC.toBytes(version));
        }
        // The merged state differs from both inputs, so the origin zone needs it too.
        return commit(replica.steps(joined, true, joined.isSameAs(offered) ? origin : "")
                .commit(
                        VersionChange.edit(
                                requireNonNull(requireNonNull(stored.item()).version()), version, change),
                        table::commit));
    }

    /** Writes the received data pieces, and commits the version if they were the last ones. */
    private CompletableFuture<AttemptOutcome<Long>> receive(StoredVersionState stored, ObjectVersion version) {
        Bytes listed = stored.cells().get(transfer);
        GarbageEntry begun = listed == null ? null : GarbageEntry.CODEC.fromBytes(listed);
        boolean lacksParts = version.content().place() == ObjectVersion.DataLayout.PARTS
                && shipment.body().isEmpty();
        if (listed != null && begun != null && begun.received() >= 0) {
            return proceed(stored, version, listed, begun, lacksParts);
        }
        if (lacksParts) {
            return completedFuture(AttemptOutcome.done(0L));
        }
        String place = storage.pools().placeForWrites(version.storageClass());
        List<BlobRef> blobs = VersionTransfer.blobs(version, shipment.body()).stream()
                .map(blob -> new BlobRef(place, ids.blob(replica.bucketId()), blob.length(), blob.pieceBytes()))
                .toList();
        GarbageEntry fresh = new GarbageEntry(ids.clock().steadyNow().plus(LONGEST_PAUSE), blobs, 0, "");
        Bytes value = GarbageEntry.CODEC.toBytes(fresh);
        RowCompareAndSet change = new RowCompareAndSet(offered.key()).replace(transfer, listed, value);
        if (begun != null) { // The collector has ended an earlier transfer, and may not have removed its blobs yet.
            begun.blobs().forEach(blob -> new GarbageEntry(begun.due(), List.of(blob), "").addTo(change));
        }
        return table.commit(change)
                .thenCompose(held ->
                        held ? proceed(stored, version, value, fresh, false) : completedFuture(AttemptOutcome.again()));
    }

    private CompletableFuture<AttemptOutcome<Long>> proceed(
            StoredVersionState stored, ObjectVersion version, Bytes listed, GarbageEntry begun, boolean lacksParts) {
        if (shipment.first() > begun.received()) {
            return completedFuture(AttemptOutcome.done(begun.received()));
        }
        long received =
                Math.max(begun.received(), shipment.first() + shipment.pieces().size());
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        Iterator<VersionTransfer.BlobPieceId> missing =
                VersionTransfer.BlobPieceId.from(begun.blobs(), begun.received());
        for (long number = begun.received(); number < received; number++) {
            Bytes data = shipment.pieces().get((int) (number - shipment.first()));
            VersionTransfer.BlobPieceId piece = missing.hasNext() ? missing.next() : null;
            if (piece == null || piece.length() != data.size()) {
                throw new StoreException("piece " + number + " of the data has a wrong length");
            }
            BlobRef blob = piece.blob();
            writes.add(blob.owner(replica.bucketId(), offered.key())
                    .write(storage.store(), blob.address(), piece.index(), data, Map.of()));
        }
        return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new)).thenCompose(x -> {
            if (!missing.hasNext() && !lacksParts) {
                return adopt(stored, version, begun.blobs(), stored.change().remove(transfer, listed));
            }
            if (writes.isEmpty()) {
                return completedFuture(AttemptOutcome.done(received));
            }
            GarbageEntry progress =
                    new GarbageEntry(ids.clock().steadyNow().plus(LONGEST_PAUSE), begun.blobs(), received, "");
            return table.commit(new RowCompareAndSet(offered.key())
                            .replace(transfer, listed, GarbageEntry.CODEC.toBytes(progress)))
                    .thenApply(held -> AttemptOutcome.doneIf(held, received));
        });
    }

    /** Commits a fully received version, with its blob references replaced by the local blobs. */
    private CompletableFuture<AttemptOutcome<Long>> adopt(
            StoredVersionState stored, ObjectVersion version, List<BlobRef> blobs, RowCompareAndSet change) {
        if (version.content().place() == ObjectVersion.DataLayout.BLOB) {
            ObjectVersion moved =
                    version.moved(version.storageClass(), ObjectVersion.DataLocation.of(blobs.getFirst()));
            return replace(stored, ReplicatedVersionState.of(offered.key(), moved), Bytes.EMPTY, change);
        }
        List<UploadedPart> parts = new ArrayList<>();
        for (UploadedPart part : UploadedPart.all(shipment.body())) {
            parts.add(part.moved(List.of(blobs.get(parts.size()))));
        }
        return replace(stored, ReplicatedVersionState.of(offered.key(), version), UploadedPart.toBytes(parts), change);
    }

    /** Replaces the local state of the version with {@code next} in the bucket index, and commits the change. */
    private CompletableFuture<AttemptOutcome<Long>> replace(
            StoredVersionState stored, ReplicatedVersionState next, Bytes body, RowCompareAndSet change) {
        return remove(stored, change).thenCompose(rest -> {
            ObjectVersion sent = next.version(); // It may have left its zone before a rotation.
            ObjectVersion version = sent == null
                    ? null
                    : WrappedDataKey.rewrapped(sent, keyRing.store().known());
            BucketIndexEntry row = version == null ? rest : BucketIndexEntry.withVersion(rest, version, change);
            change.set(BucketIndexEntry.CELL, row == null ? null : row.toBytes());
            if (!body.isEmpty()) {
                change.put(BucketIndexEntry.body(next.id()), body);
            }
            ReplicatedVersionState local = stored.item();
            ObjectVersion old = local == null ? null : local.version();
            RecordedVersion replaced = old == null ? null : new RecordedVersion(old, stored.body());
            if (version == null && replaced == null) { // Only the tombstone changes.
                Runnable logged = replica.record(next, false, origin, change);
                return commit(table.commit(change).thenApply(held -> {
                    if (held) {
                        logged.run();
                    }
                    return held;
                }));
            }
            return commit(replica.steps(next, false, origin)
                    .commit(
                            version == null
                                    ? VersionChange.removal(requireNonNull(replaced), change)
                                    : VersionChange.insertion(replaced, version, change),
                            table::commit));
        });
    }

    /**
     * Adds the removal of the local version to a change. Returns the key's remaining index entry, or null if no version
     * is left.
     */
    private CompletableFuture<@Nullable BucketIndexEntry> remove(StoredVersionState stored, RowCompareAndSet change) {
        BucketIndexEntry row = stored.row();
        ReplicatedVersionState local = stored.item();
        ObjectVersion old = local == null ? null : local.version();
        if (row == null || old == null) {
            return completedFuture(row);
        }
        BucketIndexEntry.forget(old, change);

        if (!row.current().order().equals(old.order())) {
            change.remove(stored.older());
            return completedFuture(new BucketIndexEntry(row.current(), old.isNull() ? "" : row.olderNull()));
        }
        return table.scanUpTo(TableSection.VERSION, stored.key(), Bytes.EMPTY, stored.key(), 1)
                .thenApply(page -> row.withoutCurrent(page, change));
    }

    private static CompletableFuture<AttemptOutcome<Long>> commit(CompletableFuture<Boolean> committed) {
        return committed.thenApply(held -> AttemptOutcome.doneIf(held, BucketReplica.COMPLETE));
    }
}
