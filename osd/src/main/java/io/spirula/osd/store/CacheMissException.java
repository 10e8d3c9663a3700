package io.spirula.osd.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a read on the reactor needs data that is not in memory; see {@link NonBlockingStoreAttempt}. The store
 * catches it, reads the data on a worker thread, and retries the operation. It has no stack trace.
 */
public final class CacheMissException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * A disk read that a worker thread must do before the aborted operation is retried.
     *
     * @param key identifies the read; equal reads have equal keys
     * @param read does the read; runs on any thread and may take long
     */
    public record DiskReadBeforeRetry(Object key, Supplier<@Nullable Object> read) {}

    public final transient List<DiskReadBeforeRetry> missing;

    public CacheMissException(Object key, Supplier<@Nullable Object> read) {
        this(List.of(new DiskReadBeforeRetry(key, read)));
    }

    public CacheMissException(List<DiskReadBeforeRetry> missing) {
        super("not in memory", null, false, false);
        this.missing = missing;
    }

    /**
     * Runs {@code read} for each item and combines the cache misses into one exception, so that all missing data is
     * read from the disk in one batch.
     */
    public static <T> void readAll(Iterable<T> items, Consumer<T> read) {
        List<DiskReadBeforeRetry> all = null;
        for (T item : items) {
            try {
                read.accept(item);
            } catch (CacheMissException e) {
                all = all == null ? new ArrayList<>() : all;
                all.addAll(e.missing);
            }
        }
        if (all != null) {
            throw new CacheMissException(all);
        }
    }
}
