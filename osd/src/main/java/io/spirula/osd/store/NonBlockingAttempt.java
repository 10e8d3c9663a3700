package io.spirula.osd.store;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a store operation on the reactor, which must not block on the disk. A cache miss throws
 * {@link CacheMissException} and aborts the attempt; a worker thread reads the data, and the operation restarts. A read
 * that was already done for an earlier attempt may block, so each attempt makes progress however small the caches are.
 */
public final class NonBlockingAttempt {
    /** The first attempt, for which nothing has been read from the disk yet. */
    public static final NonBlockingAttempt FIRST = new NonBlockingAttempt(Map.of());

    /**
     * Results of the reads that other threads have done for this work, by the read's key. The result of a failed read
     * is its StoreException.
     */
    private final Map<Object, @Nullable Object> found;

    private NonBlockingAttempt(Map<Object, @Nullable Object> found) {
        this.found = found;
    }

    /** Performs the disk reads that aborted an attempt, and returns their results by key. Any thread may call this. */
    public static Map<Object, @Nullable Object> read(List<CacheMissException.RequiredRead> missing) {
        Map<Object, @Nullable Object> results = new HashMap<>();
        for (CacheMissException.RequiredRead one : missing) {
            try {
                results.put(one.key(), one.read().get());
            } catch (StoreException e) {
                results.put(one.key(), e);
            }
        }
        return results;
    }

    /** Returns the attempt for the retry, which has the results of earlier disk reads plus {@code results}. */
    public NonBlockingAttempt with(Map<Object, @Nullable Object> results) {
        if (this == FIRST) {
            return new NonBlockingAttempt(results);
        }
        found.putAll(results);
        return this;
    }

    /** Returns the result of a read to the first caller, and null to later ones. The read still counts as done. */
    public @Nullable Object take(Object key) {
        return hasRead(key) ? found.put(key, null) : null;
    }

    public boolean hasRead(Object key) {
        return found.containsKey(key);
    }

    /**
     * Returns the result of a disk read that a worker thread has run for this operation.
     *
     * @throws CacheMissException if the read has not run yet
     * @throws StoreException if the read failed
     */
    @Nullable
    public Object fromDisk(Object key, Supplier<@Nullable Object> read) {
        if (!hasRead(key)) {
            throw new CacheMissException(key, read);
        }
        Object result = found.get(key);
        if (result instanceof StoreException e) {
            throw e;
        }
        return result;
    }
}
