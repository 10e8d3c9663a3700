package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.stream.FutureFailures;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Stores object data as immutable blobs. A blob consists of pieces (stripes), which may be written in any order and
 * concurrently.
 */
public interface BlobStore {
    /** The largest size of a piece: Ceph's rgw_obj_stripe_size. */
    int PIECE_BYTES = 4 << 20;

    /**
     * Writes one piece durably. Writing the same piece again replaces it.
     *
     * @param id a name that is unique among all blobs: up to 128 letters, digits, dots, hyphens and underscores
     * @param index the piece's number, from 0
     * @param data may be in a {@link io.spirula.common.encoding.PooledBuffer}, which the store retains while it needs
     *     it
     */
    CompletableFuture<Void> write(String id, long index, Bytes data);

    /** Writes one piece together with attributes. Only a driver with {@link GatewayStore#repair} keeps them. */
    default CompletableFuture<Void> write(String id, long index, Bytes data, Map<String, Bytes> attributes) {
        return write(id, index, data);
    }

    /**
     * Reads up to {@code length} bytes of one piece from {@code offset} on. Returns fewer if the piece ends before.
     * Fails with {@link StoreException.TableOrBlobNotFound} if the piece does not exist. The bytes may be in a
     * {@link io.spirula.common.encoding.PooledBuffer}.
     */
    CompletableFuture<Bytes> read(String id, long index, int offset, int length);

    /** Removes the pieces from {@code first} on and before {@code end}. Succeeds if some or all do not exist. */
    CompletableFuture<Void> remove(String id, long first, long end);

    /** Returns whether a piece exists. */
    default CompletableFuture<Boolean> exists(String id, long index) {
        return read(id, index, 0, 1)
                .thenApply(first -> {
                    PooledBuffer.discard(first);
                    return true;
                })
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, false));
    }
}
