package io.spirula.osd.store;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** Limits the bytes of the large entries in a cache that otherwise limits only the number of its entries. */
public final class CacheByteLimit<K> {
    private final long bytesMax;
    private final Map<K, Long> weights = new LinkedHashMap<>();
    private long bytes;

    public CacheByteLimit(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Accounts for a new or changed cache entry of {@code weight} bytes, after evicting the oldest entries that exceed
     * the limit.
     *
     * @param evict removes an entry if the cache still has it; returns false if the entry is in use
     */
    public void add(K key, long weight, Predicate<K> evict) {
        bytes += weight - Objects.requireNonNullElse(weights.remove(key), 0L);
        for (var oldest = weights.entrySet().iterator(); bytes > bytesMax && oldest.hasNext(); ) {
            Map.Entry<K, Long> entry = oldest.next();
            if (evict.test(entry.getKey())) {
                bytes -= entry.getValue();
                oldest.remove();
            }
        }
        weights.put(key, weight);
    }
}
