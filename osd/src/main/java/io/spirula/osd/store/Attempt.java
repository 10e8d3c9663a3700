package io.spirula.osd.store;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One try of work on the reactor that must not wait for the disk. A read of data that is not in memory throws
 * {@link NotInMemory}, which ends the try. Another thread reads the data, and the work starts again from its beginning
 * with the next attempt. A read that was already done for an earlier attempt may wait for the disk, so every attempt
 * gets further than the one before, however small the caches are.
 */
public final class Attempt {
    /** The first attempt, for which nothing has been read from the disk yet. */
    public static final Attempt FIRST = new Attempt(Map.of());

    /**
     * Results of the reads that other threads have done for this work, by the read's key. The result of a failed read
     * is its StoreException.
     */
    private final Map<Object, @Nullable Object> found;

    private Attempt(Map<Object, @Nullable Object> found) {
        this.found = found;
    }

    /**
     * Does the reads that an attempt was missing. Returns their results by the read's key. Any thread may call this.
     */
    public static Map<Object, @Nullable Object> read(List<NotInMemory.Missing> missing) {
        Map<Object, @Nullable Object> results = new HashMap<>();
        for (NotInMemory.Missing one : missing) {
            try {
                results.put(one.key(), one.read().get());
            } catch (StoreException e) {
                results.put(one.key(), e);
            }
        }
        return results;
    }

    /** Returns the next attempt, which also has {@code results}. */
    public Attempt with(Map<Object, @Nullable Object> results) {
        if (this == FIRST) {
            return new Attempt(results);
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
     * Returns the result of {@code read}, which another thread runs. Throws NotInMemory if that has not happened yet,
     * and StoreException if the read failed.
     */
    @Nullable
    public Object fromDisk(Object key, Supplier<@Nullable Object> read) {
        if (!hasRead(key)) {
            throw new NotInMemory(key, read);
        }
        Object result = found.get(key);
        if (result instanceof StoreException e) {
            throw e;
        }
        return result;
    }
}
