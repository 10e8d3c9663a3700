package io.spirula.common.store;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/** A cache that evicts its least recently used entries, and counts its hits. Has no null values. Not thread-safe. */
public final class LruMap<K, V> extends AbstractMap<K, V> {
    private final LinkedHashMap<K, V> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final ToLongBiFunction<K, V> weigher;
    private final long capacity;
    private final CacheCounters counters;
    private long weight;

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
        this(capacity, weigher, new CacheCounters());
    }

    private LruMap(long capacity, ToLongBiFunction<K, V> weigher, CacheCounters counters) {
        this.counters = counters;
        this.capacity = capacity;
        this.weigher = weigher;
    }

    /** Creates a cache without a limit. Its owner evicts with an iterator, because entries in use must stay. */
    public static <K, V> LruMap<K, V> trimmedByOwner(CacheCounters counters) {
        return new LruMap<>(Long.MAX_VALUE, (key, value) -> 1, counters);
    }

    /** Returns a value and marks it as used, but counts neither a hit nor a miss. */
    public @Nullable V touch(K key) {
        return entries.get(key);
    }

    @Override
    public @Nullable V get(Object key) {
        V value = entries.get(key);
        counters.count(value != null);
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

    /** Returns a view with the least recently used entry first. It can remove entries, but not change them. */
    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<K, V>> iterator() {
                return new EntryIterator();
            }

            @Override
            public int size() {
                return entries.size();
            }
        };
    }

    public CacheCounters counters() {
        return counters;
    }

    private final class EntryIterator implements Iterator<Entry<K, V>> {
        private final Iterator<Entry<K, V>> all = entries.entrySet().iterator();
        private long lastWeight;

        @Override
        public boolean hasNext() {
            return all.hasNext();
        }

        @Override
        public Entry<K, V> next() {
            Entry<K, V> entry = all.next();
            lastWeight = weigher.applyAsLong(entry.getKey(), entry.getValue());
            return Map.entry(entry.getKey(), entry.getValue());
        }

        @Override
        public void remove() {
            all.remove();
            weight -= lastWeight;
        }
    }
}
