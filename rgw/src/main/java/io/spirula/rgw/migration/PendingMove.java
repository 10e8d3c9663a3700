package io.spirula.rgw.migration;

import io.spirula.rgw.storage.BlobRef;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Data that is in the wrong pool.
 *
 * @param name the data's name for an administrator
 * @param pool the pool to which it belongs
 */
record PendingMove(String name, List<BlobRef> blobs, String pool, Supplier<CompletableFuture<?>> start) {
    long bytes() {
        return blobs.stream().mapToLong(BlobRef::length).sum();
    }
}
