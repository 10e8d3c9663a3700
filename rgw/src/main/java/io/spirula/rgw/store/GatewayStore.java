package io.spirula.rgw.store;

import io.spirula.common.types.Uuid;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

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

    /** Returns a table that exists. Access to a missing table fails with {@link StoreException.Missing}. */
    Table table(String name);

    /** Returns the data of objects in one place of a {@link StorageClassPlacement}, such as STANDARD. */
    BlobStore blobs(String place);

    /**
     * Refuses a new object if a table or a place is known to be full. A full store still accepts small changes of its
     * tables, which deletions need, and a small object is nothing else.
     *
     * @throws StoreException.Full if there is no space
     */
    default void requireSpace(String table, String place) {}

    /** Returns the messages between the gateways that share this store. */
    GatewayNotifier notices();

    /** Returns the fsid of the cluster that holds this store. A store in a folder or in memory has none. */
    default Optional<Uuid> cluster() {
        return Optional.empty();
    }

    /** Returns the number of failures of the driver's own background work, such as resharding. */
    default long backgroundFailures() {
        return 0;
    }

    @Override
    void close();
}
