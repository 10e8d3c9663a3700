package io.spirula.rgw.backtrace;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.StoreRepair;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The attributes of versions that share one blob. Each such version has an address of its own, its slot. */
public interface SharedBlobAttributes {
    boolean isSlot(BlobAddress address);

    /** Returns the attributes of a slot, or an empty map if it does not exist. */
    CompletableFuture<Map<String, Bytes>> read(BlobAddress slot);

    /** Returns the attributes without those that were written with the data, which take another read. */
    CompletableFuture<Map<String, Bytes>> readChanges(BlobAddress slot);

    /** Changes the attributes of a slot. Returns false if a precondition does not hold or the blob does not exist. */
    CompletableFuture<Boolean> change(BlobAddress slot, StoreRepair.AttributeChange change);
}
