package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.MetadataCopy;
import io.spirula.rgw.store.PlacementLease;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreException;
import java.util.concurrent.CompletableFuture;

/** The pools of the storage classes, and the place of the metadata's copy among them. */
public final class StoragePools {
    private final GatewayStore store;
    private final PlacementLease lease;
    private final IdGenerator ids;

    /** Makes the store refuse writes to the pools that the lease does not cover. */
    StoragePools(GatewayStore store, PlacementLease lease, IdGenerator ids) {
        this.store = store;
        this.lease = lease;
        this.ids = ids;
        store.fenceWrites(lease::requireOpen);
    }

    static CompletableFuture<StorageClassPlacement> read(GatewayStore store) {
        return GatewayMetadata.readGlobal(store).thenApply(StorageClassPlacement::of);
    }

    /** Returns the lease for the driver of a further reactor. */
    PlacementLease leaseFor(GatewayStore driver) {
        return new PlacementLease(lease, () -> read(driver));
    }

    /** Returns the pools of the storage classes. A running gateway reads them every few seconds. */
    public StorageClassPlacement placement() {
        return lease.current();
    }

    /** Returns the placement target for new data of a storage class: its own, or the handoff pool in its place. */
    public String placeForWrites(String storageClass) {
        return store.writablePlace(placement().place(storageClass));
    }

    /** Returns whether new data of the class STANDARD goes to the handoff pool. */
    public boolean isHandingOff() {
        return store.isHandoff(placeForWrites("STANDARD"));
    }

    /** Returns the pools of the storage classes as they were a few seconds ago at most. */
    public CompletableFuture<StorageClassPlacement> recent() {
        return lease.recent();
    }

    /** Reads the pools of the storage classes again, for all reactors. */
    public CompletableFuture<StorageClassPlacement> refresh() {
        return lease.renew();
    }

    /** Returns whether objects may begin to use data that is in a pool now: see {@link PlacementLease}. */
    public CompletableFuture<Boolean> isOpen(String pool) {
        return lease.isOpen(pool);
    }

    /** Fails with a StoreException unless the store can read from a pool. */
    public CompletableFuture<Void> check(String pool) {
        return store.blobs(StorageClassPlacement.placeOfPool(pool))
                .read(ids.unique(), 0, 0, 1)
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, Bytes.EMPTY))
                .thenAccept(x -> {});
    }

    CompletableFuture<?> createMetadataCopy() {
        return store.metadataCopy().createIfMissing(placeOfMetadataCopy());
    }

    /**
     * Runs the periodic {@linkplain MetadataCopy#maintain maintenance} of the copy of the users, buckets and settings.
     */
    public CompletableFuture<Void> maintainMetadataCopy() {
        return store.metadataCopy().maintain(placeOfMetadataCopy());
    }

    /** {@linkplain MetadataCopy#moveTo Moves} the copy of the metadata to the present pool of the class STANDARD. */
    public CompletableFuture<Void> moveMetadataCopy() {
        return store.metadataCopy().moveTo(placeOfMetadataCopy());
    }

    private String placeOfMetadataCopy() {
        return placeForWrites("STANDARD");
    }
}
