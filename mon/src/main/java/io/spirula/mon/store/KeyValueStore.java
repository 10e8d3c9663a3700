package io.spirula.mon.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The store of a monitor: ordered keys below prefixes. A read sees all transactions that were applied before. */
public interface KeyValueStore extends AutoCloseable {
    @Nullable
    Bytes get(String prefix, String key);

    /** Visits the keys of a prefix in order, starting at {@code from}, until the visitor returns false. */
    void scan(String prefix, String from, BiPredicate<String, Bytes> visitor);

    /** Receives a key with its value. Returns false to end the visit. */
    @FunctionalInterface
    interface Visitor {
        boolean visit(String prefix, String key, Bytes value);
    }

    /** Visits all keys in order, starting at a prefix and key, until the visitor returns false. */
    void scanAll(String fromPrefix, String fromKey, Visitor visitor);

    /**
     * Applies a transaction atomically. It is durable when this method returns.
     *
     * @throws StoreFailure if the write fails
     */
    void apply(StoreTransaction transaction);

    /** The bytes that a store takes, and the size and the available bytes of its file system. */
    record DiskUsage(long storeBytes, long totalBytes, long availableBytes) {}

    /** Returns the present usage of the store's disk, or null if the store is in memory or the usage is unknown. */
    default @Nullable DiskUsage diskUsage() {
        return null;
    }

    /** Removes overwritten and erased values from the store's files. */
    default void compact() {}

    /** Returns the contents of a backup file, encrypted if this store is. */
    default Bytes sealBackup(Bytes plain) {
        return plain;
    }

    @Override
    void close();

    /**
     * Returns a number that was stored with {@link StoreTransaction#put(String, String, long)}, or 0 if there is none.
     */
    default long number(String prefix, String key) {
        Bytes value = get(prefix, key);
        return value == null ? 0 : new Decoder(value).u64();
    }
}
