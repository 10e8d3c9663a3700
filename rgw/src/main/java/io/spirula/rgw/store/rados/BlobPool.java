package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.AttributeChange;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StoreRepair;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The blobs of one pool, with the attributes of their pieces. */
public interface BlobPool extends BlobStore {
    /** Implements {@link StoreRepair#attributes}. */
    CompletableFuture<Map<String, Bytes>> attributes(String id, long index);

    /** Implements {@link StoreRepair#changeAttributes}, and with data {@link StoreRepair#replacePiece}. */
    CompletableFuture<Boolean> change(String id, @Nullable Bytes data, AttributeChange change);

    /** Implements {@link StoreRepair#createPiece}. */
    CompletableFuture<Boolean> create(String id, Bytes data, Map<String, Bytes> attributes);

    /** Implements {@link StoreRepair#removeFirstPiece}. */
    CompletableFuture<Boolean> removeFirst(String id, Map<String, Bytes> expected);

    /** Implements {@link StoreRepair#listBlobs}. */
    CompletableFuture<StoreRepair.BlobPage> list(String prefix, Bytes cursor);
}
