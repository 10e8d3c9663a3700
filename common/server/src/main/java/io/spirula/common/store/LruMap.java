package io.spirula.common.store;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/** A cache that evicts its least recently used entries, and counts its hits. Has no null values. Not thread-safe. */
public final class LruMap<K, V> extends AbstractMap<K, V> {
    private final LinkedHashMap<K, V> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final ToLongBiFunction<K, V> weigher;
    private final long capacity;
    private long weight;
    private long hits;
    private long misses;

    /** Creates a cache for that many entries. */
    public LruMap(int capacity) {
        this(capacity, (key, value) -> 1);
    }

    /**
     * Creates a cache for entries of that total weight. An entry that is heavier evicts all, including itself.
     *
     * @param weigher returns an entry's weight, such as its bytes, which must not change
     */
    public LruMap(long capacity, ToLongBiFunction<K, V> weigher) {
        this.capacity = capacity;
        this.weigher = weigher;
    }

    @Override
    public @Nullable V get(Object key) {
        V value = entries.get(key);
        if (value == null) {
            misses++;
        } else {
            hits++;
        }
        return value;
    }

    @Override
    public boolean containsKey(Object key) {
        return entries.containsKey(key);
    }

    @Override
    public @Nullable V put(K key, V value) {
        V old = entries.put(key, value);
        weight += weigher.applyAsLong(key, value) - (old == null ? 0 : weigher.applyAsLong(key, old));
        while (weight > capacity) {
            Entry<K, V> eldest = entries.pollFirstEntry();
            weight -= weigher.applyAsLong(eldest.getKey(), eldest.getValue());
        }
        return old;
    }

    /** Replaces the value of a cached key. That counts neither as a hit nor as a miss. */
    @Override
    public @Nullable V replace(K key, V value) {
        return containsKey(key) ? put(key, value) : null;
    }

    @Override
    @SuppressWarnings("unchecked") // The key has been in the map.
    public @Nullable V remove(Object key) {
        V old = entries.remove(key);
        weight -= old == null ? 0 : weigher.applyAsLong((K) key, old);
        return old;
    }

    @Override
    public void clear() {
        entries.clear();
        weight = 0;
    }

    @Override
    public int size() {
        return entries.size();
    }

    /** Returns a view that cannot be changed, with the least recently used entry first. */
    @Override
    public Set<Entry<K, V>> entrySet() {
        return Collections.unmodifiableMap(entries).entrySet();
    }

    public long hits() {
        return hits;
    }

    public long misses() {
        return misses;
    }
}
