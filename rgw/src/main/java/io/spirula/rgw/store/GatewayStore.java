package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.types.Uuid;
import io.spirula.rgw.stream.BufferRetention;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A storage driver of the gateway. All futures complete on the gateway's reactor, and fail with a
 * {@link StoreException} at the latest at the driver's deadline. Changes are durable when their future completes.
 */
public interface GatewayStore extends AutoCloseable {
    /**
     * Creates a table. Succeeds if the table exists already.
     *
     * @param name up to 128 letters, digits, dots, hyphens and underscores
     */
    CompletableFuture<Void> createTable(String name);

    /** Removes a table with all its entries. Succeeds if the table does not exist. */
    CompletableFuture<Void> dropTable(String name);

    /** Returns a table that exists. Access to a missing table fails with {@link StoreException.TableOrBlobNotFound}. */
    Table table(String name);

    /** Returns whether small objects move into packs, which saves space only on a cluster. */
    default boolean keepsPacks() {
        return false;
    }

    /** Returns the second copy of the users, buckets and settings. */
    default MetadataCopy metadataCopy() {
        return MetadataCopy.NONE;
    }

    /** Returns whether two placement targets are names of the same pool. */
    default boolean isSamePool(String place, String other) {
        return place.equals(other);
    }

    /**
     * Makes each write to a blob end with a check of its pool's name, and fail if that does. A driver without pools
     * ignores the check.
     */
    default void fenceWrites(Function<String, CompletableFuture<Void>> check) {}

    /**
     * Returns the placement target that takes new blobs in place of one whose pool has too few OSDs, or that itself.
     */
    default String writablePlace(String place) {
        return place;
    }

    /** Returns whether a placement target has its blobs only until their own pools can take them. */
    default boolean isHandoff(String place) {
        return false;
    }

    /** Returns the size in bytes of a stripe in a placement target, or 0 if its data has whole copies. */
    default int stripeBytes(String place) {
        return 0;
    }

    /** Returns the blob store of a placement target, such as STANDARD; see {@link StorageClassPlacement}. */
    BlobStore blobs(String place);

    /** Writes one piece of a blob with attributes. Those of the first piece are the blob's {@link #attributes}. */
    default CompletableFuture<Void> writePiece(
            String place, String id, long index, Bytes data, Map<String, Bytes> attributes) {
        return index > 0 || repair().isPresent()
                ? blobs(place).write(id, index, data, attributes)
                : BufferRetention.during(
                        data,
                        () -> new TableBlobAttributes(this)
                                .create(id, attributes)
                                .thenCompose(x -> blobs(place).write(id, index, data)));
    }

    /**
     * Counts the removals of first pieces that are in flight, by blob id, for {@link TableBlobAttributes}. A driver
     * without {@link #repair} belongs to one process, and has one such map for all its threads.
     */
    default Map<String, Integer> blobsInRemoval() {
        throw new UnsupportedOperationException("this driver keeps the attributes of blobs with their data");
    }

    /** Returns the attributes of the blobs. */
    default BlobAttributes attributes() {
        return repair().<BlobAttributes>map(driver -> driver).orElseGet(() -> new TableBlobAttributes(this));
    }

    /**
     * Returns the buffers outside the heap in which uploads collect their pieces. A driver that keeps them has none.
     */
    default DataBufferPool buffers() {
        return DataBufferPool.NONE;
    }

    /** Returns whether the data is on this machine, so that a few reads in flight reach the store's full speed. */
    default boolean isLocal() {
        return false;
    }

    /**
     * Rejects a new object if the pool of its bucket index or of its data is known to be full. A full store still
     * accepts small index writes, so that deletions work. Without this check it would also accept small objects, which
     * are stored inline in the index.
     *
     * @throws StoreException.Full if there is no space
     */
    default void requireSpace(String table, String place) {}

    /** Returns the means to rebuild lost shards of tables. A driver that does not shard tables has none. */
    default Optional<StoreRepair> repair() {
        return Optional.empty();
    }

    /**
     * Fails while the gateway's own disk accepts no new objects. Always succeeds on a cluster, where a load balancer
     * has no better gateway to choose.
     */
    default CompletableFuture<Void> checkWritable() {
        return CompletableFuture.allOf();
    }

    /** Returns the channel for cache invalidation notices between the gateways that share this store. */
    CacheInvalidationChannel notices();

    /** Returns the roster of the gateways that share this store. */
    default GatewayRoster roster() {
        return GatewayRoster.ALONE;
    }

    /** Returns the fsid of the cluster that holds this store. A store in a directory or in memory has none. */
    default Optional<Uuid> cluster() {
        return Optional.empty();
    }

    /** Returns whether the store forgets all writes, so that clients and background work must change nothing. */
    default boolean isReadOnly() {
        return false;
    }

    /** Protects the store's pools against deletion, if it has pools. */
    default CompletableFuture<Void> protectPools() {
        return CompletableFuture.allOf();
    }

    /** Returns the number of failures of the driver's own background work, such as resharding. */
    default long backgroundFailures() {
        return 0;
    }

    @Override
    void close();
}
