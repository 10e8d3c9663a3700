package io.spirula.rgw.repair;

import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BacktraceStore;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An object version as the backtraces of its blobs describe it.
 *
 * @param parts the parts of a multipart object; empty for other objects, and if their list cannot be read
 */
record RecordedVersion(
        Backtrace anchor, Backtrace.VersionRecord record, ObjectVersion version, List<UploadedPart> parts) {
    /** Reads the version that a blob's backtrace records, if it records one. */
    static CompletableFuture<Optional<RecordedVersion>> read(BacktraceStore backtraces, Backtrace anchor) {
        Backtrace.VersionRecord record = anchor.version();
        if (record == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        ObjectVersion version = ObjectVersion.CODEC.fromBytes(record.version());
        return backtraces
                .parts(anchor)
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, List.of()))
                .thenApply(parts -> Optional.of(new RecordedVersion(
                        anchor,
                        record,
                        version,
                        parts.stream().map(UploadedPart.CODEC::fromBytes).toList())));
    }

    /** Returns the version's blobs in order, or none if its list of parts cannot be read. */
    List<BlobRef> blobs() {
        PackSlot slot = version.content().slot();
        BlobRef single = slot == null ? version.content().blob() : referenceTo(slot);
        return single != null
                ? List.of(single)
                : parts.stream().map(UploadedPart::blob).toList();
    }

    /** Returns a reference to the backtrace of a slot. It has no pieces, so garbage collection removes nothing. */
    static BlobRef referenceTo(PackSlot slot) {
        return new BlobRef(slot.pack().place(), slot.address().id(), 0, BlobStore.PIECE_BYTES);
    }

    RecordedVersion withoutParts() {
        return new RecordedVersion(anchor, record, version, List.of());
    }

    /** Adds the list of parts to the change that restores the version. */
    void addBody(RowCompareAndSet change) {
        if (!parts.isEmpty()) {
            change.put(BucketIndexEntry.body(version.id()), UploadedPart.toBytes(parts));
        }
    }
}
