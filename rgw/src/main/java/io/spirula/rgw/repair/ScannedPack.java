package io.spirula.rgw.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackNote;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.RowCompareAndSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A pack that a repair has found in a data pool. */
record ScannedPack(PackState state, List<PackEntry> entries) {
    /** Reads a pack, unless it is gone or belongs to another bucket. Reports and skips one that cannot be read. */
    static CompletableFuture<Optional<ScannedPack>> read(
            GatewayStore store, Bucket bucket, BlobAddress pack, RepairProgress progress) {
        PackStore packs = new PackStore(store);
        return packs.state(pack)
                .thenCompose(found -> found.filter(
                                state -> state.header().bucketId().equals(bucket.id()))
                        .map(state -> packs.directory(state)
                                .thenApply(entries -> Optional.of(new ScannedPack(state, entries))))
                        .orElseGet(() -> completedFuture(Optional.empty())))
                .thenApply(found -> found.filter(scanned -> !scanned.entries.isEmpty()))
                .exceptionallyCompose(error -> BlobScan.skipIfUnreadable(pack, error, progress));
    }

    /** Returns the change of an index that makes the gateways look at a pack, whose tasks may have been lost. */
    static RowCompareAndSet reminder(Bytes key, BlobAddress pack) {
        return new PackNote.Changed(pack, 0).addTo(new RowCompareAndSet(key));
    }
}
