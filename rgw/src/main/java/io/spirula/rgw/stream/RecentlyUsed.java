package io.spirula.rgw.stream;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map that forgets its least recently used entry when it has too many. Not thread-safe. */
public final class RecentlyUsed<K, V> extends LinkedHashMap<K, V> {
    private final int max;

    public RecentlyUsed(int max) {
        super(16, 0.75f, true);
        this.max = max;
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > max;
    }
}
