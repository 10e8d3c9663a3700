package io.spirula.osd.store.kv;

import io.spirula.common.store.LruMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An LRU cache of decoded database values. A changed value is pinned until its transaction has been applied to the
 * database, so the database always has the current value on a cache miss. Only one thread may use the cache.
 */
public final class DecodedValueCache<K, V> {
    /**
     * A dirty value, which the database does not have yet.
     *
     * @param number the number of the transaction that has stored the value
     */
    private record DirtyValue<V>(long number, V value) {}

    private final Map<K, DirtyValue<V>> changed = new LinkedHashMap<>();
    private final Map<K, V> stored;

    /**
     * Creates an empty cache.
     *
     * @param capacity the memory in bytes for values that the database has
     * @param weight returns the approximate heap size of an entry in bytes
     */
    public DecodedValueCache(long capacity, ToIntFunction<V> weight) {
        stored = new LruMap<>(capacity, (_, value) -> weight.applyAsInt(value));
    }

    public @Nullable V get(K key) {
        DirtyValue<V> latest = changed.get(key);
        return latest != null ? latest.value : stored.get(key);
    }

    /** Adds a value that was read from the database. */
    public void loaded(K key, V value) {
        stored.put(key, value);
    }

    /** Adds a value that the transaction with this number stores. */
    public void changed(K key, V value, long number) {
        changed.put(key, new DirtyValue<>(number, value));
    }

    /** Notes that the database has all transactions up to this number. */
    public void applied(long number) {
        for (var all = changed.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<K, DirtyValue<V>> one = all.next();
            if (one.getValue().number <= number) {
                loaded(one.getKey(), one.getValue().value);
                all.remove();
            }
        }
    }

    /** Evicts a value that will not be read again, so that it does not displace others. A dirty one stays pinned. */
    public void evict(K key) {
        stored.remove(key);
    }

    /** Evicts all clean values. Dirty ones stay pinned. */
    public void forget() {
        stored.clear();
    }
}
