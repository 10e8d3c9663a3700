package io.spirula.osd.store.kv;

import io.spirula.osd.store.StoreException;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An ordered key-value database without a write-ahead log of its own. A write is visible immediately, and durable after
 * a flush. A crash may lose the newest writes, but never one before the last completed flush, and all column families
 * return to the same write.
 *
 * <p>Any thread may read. One thread at a time may write. All methods report errors as {@link StoreException}.
 */
public interface KeyValueDatabase {
    /** The result of {@link #findInMemory} on a cache miss. It must be compared by identity. */
    @SuppressWarnings("MutablePublicArray") // It has no elements.
    byte[] ON_DISK = {};

    /** Returns the smallest key that is greater than {@code key}. */
    static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    byte @Nullable [] find(ColumnFamily family, byte[] key);

    /**
     * Looks a key up without disk I/O. Returns its value, null if it does not exist, or {@link #ON_DISK} on a cache
     * miss.
     */
    byte @Nullable [] findInMemory(ColumnFamily family, byte[] key);

    /** Returns a key's value as of the last completed flush, or null if it had none. */
    byte @Nullable [] findFlushed(ColumnFamily family, byte[] key);

    /**
     * Passes the pairs with keys from {@code first} (inclusive) to {@code end} (exclusive) to {@code visitor}, in the
     * order of keys, until it returns false.
     */
    void each(ColumnFamily family, byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor);

    /** Passes all pairs of a range to {@code action}, like {@link #each}. */
    default void forEach(ColumnFamily family, byte[] first, byte[] end, BiConsumer<byte[], byte[]> action) {
        each(family, first, end, (key, value) -> {
            action.accept(key, value);
            return true;
        });
    }

    /**
     * Visits pairs like {@link #each}, but stops at the first one that is not in memory. May also stop where many keys
     * were deleted. Returns the key at which to continue, or null if the range has ended.
     */
    byte @Nullable [] eachInMemory(ColumnFamily family, byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor);

    /**
     * Visits pairs like {@link #each}, but stops at a gap: a run of so many deleted keys that it would take long to
     * skip. Returns the key at which to continue, or null if the range or the visitor has ended.
     */
    default byte @Nullable [] eachBeforeGap(
            ColumnFamily family, byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor) {
        each(family, first, end, visitor);
        return null;
    }

    /**
     * Visits the onodes in a range where {@link #each} has reported damage, including the damaged ones. Returns false
     * if it is uncertain which keys exist.
     */
    boolean eachDamagedRecord(byte[] first, byte[] end, BiPredicate<byte[], byte[]> visitor);

    /** Applies all changes of a batch atomically. */
    void write(KeyValueBatch batch);

    /** Flushes the memtables, which makes all writes durable. If {@code wait} is false, only starts the flush. */
    void flush(boolean wait);

    /** Returns the approximate size of a column family in bytes, including deleted keys that still take space. */
    long bytes(ColumnFamily family);

    /** Returns the approximate size of a range of keys in bytes, including deleted keys that still take space. */
    long bytes(ColumnFamily family, byte[] first, byte[] end);

    /** Estimates, without disk I/O, the keys of a range in the memtables. A database without memtables returns 0. */
    default long unflushedKeys(ColumnFamily family, byte[] first, byte[] end) {
        return 0;
    }

    /** Rewrites all files, which drops deleted keys. May take minutes, in which other threads can read and write. */
    void compact();

    /** Compacts the keys from {@code first} to {@code end}, including those that are only in memory yet. */
    void compact(ColumnFamily family, byte[] first, byte[] end);

    /**
     * Compacts the column families and pools in which deleted keys take much space. The store calls this about once a
     * second.
     *
     * @param isNearlyFull whether the store is nearly full, so that a little space is worth a compaction
     */
    void collectGarbage(boolean isNearlyFull);

    /** Aborts the running compactions. Only reads may follow. */
    void cancelCompactions();

    /**
     * Enables automatic compactions. They start after the journal replay, because a compaction that finds damage would
     * abort it.
     *
     * @param onError gets the error of a compaction, which ends all writes. It runs on any thread
     */
    void startCompactions(Consumer<StoreException> onError);
}
