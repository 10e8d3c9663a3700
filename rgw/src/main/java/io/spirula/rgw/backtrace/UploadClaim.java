package io.spirula.rgw.backtrace;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The entry in a key's row that names the blob of a {@link ProvisionalUpload}, so that other changes of the key can
 * find its record. A key has at most one. It stays until the upload commits, or the record is certainly gone.
 *
 * @param isRevoked whether the upload can no longer commit the recorded version
 */
public record UploadClaim(BlobAddress blob, boolean isRevoked) {
    static final CellAddress CELL = new CellAddress(TableSection.UPLOAD_CLAIM);

    static final Codec<UploadClaim> CODEC = Codec.struct(
            1,
            1,
            (claim, out) -> out.put(BlobAddress.CODEC, claim.blob).bool(claim.isRevoked),
            (in, version) -> new UploadClaim(in.get(BlobAddress.CODEC), in.bool()));

    private static final int MAX_ATTEMPTS = 100;

    /** Commits a change without preconditions, and with it removes the row's claim if that names a blob. */
    public static CompletableFuture<Boolean> release(Table index, String blobId, RowCompareAndSet with) {
        return AsyncLoop.retry(number -> read(index, with.row(), List.of(), number)
                .thenCompose(cells -> {
                    Bytes stored = cells.get(CELL);
                    RowCompareAndSet change = new RowCompareAndSet(with.row()).expect(CELL, stored);
                    change.addAll(with);
                    if (stored != null && CODEC.fromBytes(stored).blob.id().equals(blobId)) {
                        change.remove(CELL);
                    }
                    return (change.values().isEmpty() ? CompletableFuture.completedFuture(true) : index.commit(change))
                            .thenApply(held -> AttemptOutcome.doneIf(held, true));
                }));
    }

    /** Reads a row's claim and further cells, unless too many attempts have come before. */
    static CompletableFuture<Map<CellAddress, Bytes>> read(
            Table index, Bytes key, Collection<CellAddress> others, int attempts) {
        if (attempts == MAX_ATTEMPTS) {
            throw new StoreException("too many uploads compete for one key");
        }
        Set<CellAddress> cells = new LinkedHashSet<>(others);
        cells.add(CELL);
        return index.read(key, cells);
    }

    /**
     * Makes a blob's provisional record doubtful, if it has one. The upload must be unable to commit that version. A
     * blob that the OSDs cannot access must not block its key.
     */
    public static CompletableFuture<Boolean> revokeRecord(StoreRepair driver, BlobAddress blob) {
        var removal = new StoreRepair.AttributeChange(
                Map.of(Backtrace.REVISION, Backtrace.SET), Map.of(), List.of(Backtrace.REVISION));
        return driver.changeAttributes(blob.place(), blob.id(), removal)
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, false));
    }
}
