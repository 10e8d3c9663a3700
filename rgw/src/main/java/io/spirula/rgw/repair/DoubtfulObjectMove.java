package io.spirula.rgw.repair;

import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.Backtrace;
import io.spirula.rgw.backtrace.BacktraceStore;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.store.RowCompareAndSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Moves the data of a doubtful object to another pool, from which it can still be restored or deleted. */
public final class DoubtfulObjectMove {
    private final BacktraceStore backtraces;
    private final DoubtfulObject doubt;
    private final Optional<RecordedVersion> recorded;

    private DoubtfulObjectMove(BacktraceStore backtraces, DoubtfulObject doubt, Optional<RecordedVersion> recorded) {
        this.backtraces = backtraces;
        this.doubt = doubt;
        this.recorded = recorded;
    }

    /** Reads the backtrace of a doubtful object that has blobs. */
    public static CompletableFuture<DoubtfulObjectMove> of(BacktraceStore backtraces, DoubtfulObject doubt) {
        return backtraces
                .read(doubt.blobs().getFirst().address())
                .thenCompose(anchor -> RecordedVersion.read(backtraces, anchor))
                .thenApply(found -> new DoubtfulObjectMove(
                        backtraces,
                        doubt,
                        found.filter(version -> !version.anchor().isDeleted())));
    }

    public String storageClass() {
        return recorded.map(found -> found.version().storageClass()).orElse("STANDARD");
    }

    /**
     * Returns false for an object in a pack, and if its parts are listed as other doubtful objects, from which a move
     * would separate it for good.
     */
    public boolean isPossible() {
        return !PackSlot.isSlot(doubt.blobs().getFirst().address())
                && recorded.map(found -> found.blobs().size() == doubt.blobs().size())
                        .orElse(true);
    }

    /** Moves the data to the pool of its storage class. Fails like each move of a {@link BlobMover}. */
    public CompletableFuture<Void> run(BucketObjects objects) {
        List<BlobRef> blobs = recorded.map(RecordedVersion::blobs).orElse(doubt.blobs());
        return objects.mover(doubt.key()).relocateRemains(blobs, storageClass(), copies -> {
            BlobRef anchor = copies.getFirst();
            var moved = new DoubtfulObject(doubt.key(), anchor.id(), doubt.reason(), doubt.versionId(), copies);
            return backtraces
                    .markDoubtful(anchor.address())
                    .thenCompose(x -> AsyncLoop.each(recorded.stream().toList(), found -> record(found, copies)))
                    .thenApply(x -> new RowCompareAndSet(doubt.key())
                            .remove(doubt.cell(), doubt.toBytes())
                            .put(moved.cell(), moved.toBytes()));
        });
    }

    private CompletableFuture<Boolean> record(RecordedVersion found, List<BlobRef> copies) {
        boolean inParts = !found.parts().isEmpty();
        ObjectVersion version = inParts
                ? found.version()
                : found.version().moved(storageClass(), ObjectVersion.DataLocation.of(copies.getFirst()));
        return backtraces.recordDoubtful(
                copies.getFirst().address(),
                new Backtrace.VersionRecord(
                        ObjectVersion.CODEC.toBytes(version),
                        found.record().isCurrent(),
                        found.record().newer()),
                inParts ? UploadedPart.toBytes(UploadedPart.moved(found.parts(), copies)) : null);
    }
}
